package raft.harness.real.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.client.Answer;
import raft.harness.clients.program.Contact;
import raft.harness.clients.program.Program;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Needs;
import raft.harness.plan.SimOptions;
import raft.harness.plan.SimulatedFaults;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.launcher.Launcher;
import raft.harness.system.Operator;
import raft.harness.system.SystemUnderTest;
import raft.harness.virtual.bin.ProgramClusters;
import raft.harness.virtual.bin.ProgramSettings;
import raft.harness.virtual.scheduled.ScheduledHosts;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks the table "Which faults work with which way" in docs/faults.md against the code that
 * decides. For real nodes that is {@link Obstacles}, which gets imitations of each way's hosts.
 */
final class FaultTableTest {
    /** Five members and a spare node. */
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5", "n6");

    private static final Set<String> CONDITIONS =
            Set.of("admin", "maintain", "rejoin", "volume", "root", "size");

    @TempDir private Path folder;

    /** Says which kinds are impossible if the user has met only these conditions. */
    private interface Way {
        Map<FaultKind, String> impossible(Set<String> met) throws IOException;
    }

    @Test
    void simulator() throws IOException {
        assertColumn("own node, simulator", _ -> SimulatedFaults.impossible());
    }

    @ParameterizedTest
    @CsvSource({"'`--bin`, simulator', raft.py", "'`--bin`, real time', store.py"})
    @NeedsPrograms("python3")
    @Tag("slow")
    void programs(String column, String example) throws Exception {
        String whyNoTools = FaultTools.find(_ -> {}).whyNot();
        assumeTrue(whyNoTools.isEmpty(), whyNoTools);
        Program program =
                Program.find(
                        ProjectFolder.find().resolve("examples/" + example).toString(), List.of());
        List<String> nodes = NODES.subList(0, 3);
        ProgramSettings settings =
                new ProgramSettings(
                        program,
                        Contact.with(program, nodes),
                        nodes,
                        1,
                        true,
                        SimOptions.Network.PERFECT,
                        folder);
        try (Cluster cluster =
                ProgramClusters.start(settings, Needs.ALL, ScaledClock.TRUE, _ -> {})) {
            Map<FaultKind, String> impossible = cluster.impossible();
            assertColumn(column, _ -> impossible);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "own node, real time",
                "`--run`, real time",
                "`--run`, virtual time",
                "`--image`, real time",
                "`--compose`, real time",
                "`--system`, real time"
            })
    void realNodes(String column) throws IOException {
        assertColumn(column, met -> FaultKind.impossible(obstacles(column, met)::to));
    }

    private Obstacles obstacles(String column, Set<String> met) throws IOException {
        boolean ours = column.startsWith("own node");
        boolean run = column.startsWith("`--run`");
        boolean isScheduled = column.endsWith("virtual time");
        boolean compose = column.equals("`--compose`, real time");
        boolean files = !compose || met.contains("volume");
        Instruments instruments =
                new Instruments(
                        ours,
                        "",
                        "",
                        !run && !compose && met.contains("size"),
                        Tool.of(new Launcher(Launcher.at(folder), Needs.ALL)),
                        tool(NodeFiles.class, files),
                        tool(PowerSwitch.class, run ? isScheduled || met.contains("root") : files));
        NodeControl process =
                fake(
                        NodeControl.class,
                        run ? Map.of() : Map.of("limits", fake(Limits.class, Map.of())));
        List<NodeHost> hosts = new ArrayList<>();
        for (String node : NODES) {
            hosts.add(
                    fake(
                            NodeHost.class,
                            Map.of(
                                    "node",
                                    node,
                                    "shell",
                                    new WillingShell(),
                                    "process",
                                    process,
                                    "instruments",
                                    instruments)));
        }
        boolean administers =
                ours || column.equals("`--image`, real time") || met.contains("admin");
        Operator operator =
                fake(
                        Operator.class,
                        Map.of(
                                "changesMembers",
                                administers,
                                "transfersLeadership",
                                administers,
                                "maintains",
                                !ours
                                        && !column.equals("`--image`, real time")
                                        && met.contains("maintain"),
                                "rejoinsEmpty",
                                met.contains("rejoin")));
        return new Obstacles(
                isScheduled ? scheduled(hosts) : fake(Hosts.class, Map.of("all", hosts)),
                ours || column.equals("`--image`, real time")
                        ? ProtocolSystem.ofImage("node")
                        : fake(SystemUnderTest.class, Map.of("cannot", Map.of(), "name", "store")),
                () -> operator,
                isScheduled
                        ? fake(Eavesdropper.class, Map.of("carrier", fake(Carrier.class, Map.of())))
                        : Eavesdropper.NONE);
    }

    private static Hosts scheduled(List<NodeHost> hosts) {
        Hosts plain = fake(Hosts.class, Map.of("all", hosts));
        return (Hosts)
                Proxy.newProxyInstance(
                        Hosts.class.getClassLoader(),
                        new Class<?>[] {Hosts.class},
                        (_, method, arguments) ->
                                method.getName().equals("whyNot")
                                        ? ScheduledHosts.obstacle((FaultAction) arguments[0])
                                        : method.invoke(plain, arguments));
    }

    /** A cell's conditions must be enough together, and each of them must be necessary. */
    private static void assertColumn(String column, Way way) throws IOException {
        Map<Set<String>, Map<FaultKind, String>> answers = new HashMap<>();
        for (Map.Entry<FaultKind, String> cell : cells(column).entrySet()) {
            String text = cell.getValue();
            Set<String> met =
                    switch (text) {
                        case "yes" -> Set.of();
                        case "–" -> CONDITIONS;
                        default -> Set.of(text.split(", "));
                    };
            assertThat(CONDITIONS).containsAll(met);
            Map<Set<String>, Boolean> works = new HashMap<>(Map.of(met, !text.equals("–")));
            for (String condition : met) {
                Set<String> others = new HashSet<>(CONDITIONS);
                others.remove(condition);
                works.put(others, false);
            }
            for (Set<String> given : works.keySet()) {
                if (!answers.containsKey(given)) {
                    answers.put(given, way.impossible(given));
                }
                String reason = answers.get(given).getOrDefault(cell.getKey(), "");
                assertThat(reason.isEmpty())
                        .as(
                                "%s works for %s with %s (%s)",
                                cell.getKey().label(), column, given, reason)
                        .isEqualTo(works.get(given));
            }
        }
    }

    /** Returns the cell of every kind. A kind belongs to the first row that matches it. */
    private static Map<FaultKind, String> cells(String column) throws IOException {
        List<List<String>> rows =
                Files.readAllLines(ProjectFolder.find().resolve("docs/faults.md")).stream()
                        .dropWhile(line -> !line.startsWith("| faults | own node"))
                        .takeWhile(line -> line.startsWith("|"))
                        .filter(line -> !line.startsWith("|-"))
                        .map(line ->
                                Arrays.stream(line.split("\\|"))
                                        .skip(1)
                                        .map(String::strip)
                                        .toList())
                        .toList();
        int index = rows.getFirst().indexOf(column);
        Map<FaultKind, String> cells = new EnumMap<>(FaultKind.class);
        for (List<String> row : rows.subList(1, rows.size())) {
            for (var name : Pattern.compile("`(.+?)`").matcher(row.getFirst()).results().toList()) {
                String pattern = name.group(1).replace("*", ".*");
                List<FaultKind> kinds =
                        Arrays.stream(FaultKind.values())
                                .filter(kind -> !cells.containsKey(kind))
                                .filter(kind ->
                                        kind.label().matches(pattern)
                                                || kind.family().label().equals(pattern))
                                .toList();
                assertThat(kinds).as(name.group()).isNotEmpty();
                kinds.forEach(kind -> cells.put(kind, row.get(index)));
            }
        }
        assertThat(cells).containsOnlyKeys(FaultKind.values());
        return cells;
    }

    private static <T> Tool<T> tool(Class<T> type, boolean isThere) {
        return isThere ? Tool.of(fake(type, Map.of())) : Tool.missing("missing");
    }

    /** Returns an object whose methods give these answers, by name, and otherwise null. */
    private static <T> T fake(Class<T> type, Map<String, Object> answers) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (self, method, arguments) ->
                                type == Hosts.class && method.isDefault()
                                        ? InvocationHandler.invokeDefault(self, method, arguments)
                                        : answers.get(method.getName())));
    }

    /** The shell of a host whose kernel supports everything. It runs nothing. */
    private static final class WillingShell extends Shell {
        WillingShell() {
            super("a test");
        }

        @Override
        public Answer run(String command, long timeoutMillis) {
            return new Answer(0, "");
        }

        @Override
        protected void send(String text) {}

        @Override
        public void close() {}
    }
}
