package raft.harness.virtual.scheduled;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;
import raft.harness.real.netns.LocalHost;
import raft.harness.real.netns.LocalHosts;
import raft.harness.real.netns.NodeCommand;
import raft.harness.support.files.OutputPipe;
import raft.harness.support.files.ShellWords;
import raft.harness.support.os.OperatingSystem;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Hosts with the files of this machine, for {@code --run}. */
public final class LocalPlaces extends Places {
    private static final long COMMAND_MILLIS = 20_000;
    private static final long END_SECONDS = 10;

    /**
     * Hides what differs in each run: the addresses that the kernel draws, the figures of control
     * groups, and the files of other JVMs.
     */
    private static final String LEVEL =
            """
            echo 1 >/proc/sys/net/ipv6/conf/eth0/disable_ipv6
            mount -n -t tmpfs -o ro none /sys/fs/cgroup
            for folder in /tmp/hsperfdata_*; do
              mount -n -t tmpfs -o "mode=755,size=8m,uid=$(stat -c %u "$folder")" none "$folder"
            done
            """;

    private final LocalHosts hosts;
    private final Path tools;
    private final @Nullable Path built;
    private final RestoredEnvironment restored;

    /**
     * @param hosts with a host for the clients
     * @param tools the folder with the scheduler
     * @param built a temporary folder with programs that the lab has compiled, or null
     */
    public LocalPlaces(
            LocalHosts hosts, Path tools, @Nullable Path built, RestoredEnvironment restored)
            throws IOException {
        this.hosts = hosts;
        this.tools = tools;
        this.built = built;
        this.restored = restored;
        int count = 0;
        for (LocalHost host : Iterables.concat(hosts.nodeHosts(), List.of(hosts.clientHost()))) {
            host.shell()
                    .check(
                            LEVEL
                                    + "ip link set eth0 address 02:00:00:00:00:%02x"
                                            .formatted(++count),
                            COMMAND_MILLIS);
            if (built != null) {
                host.shell()
                        .check(
                                "mkdir %2$s && mount -n --bind %1$s %2$s"
                                        .formatted(
                                                ShellWords.quoted(built.toString()),
                                                LocalHosts.BUILT_FOLDER),
                                COMMAND_MILLIS);
            }
            if (!restored.mounts().isEmpty()) {
                host.shell().check(restored.mounts(), COMMAND_MILLIS);
            }
        }
    }

    @Override
    List<Place> all() {
        return Stream.concat(
                        Stream.of(place(hosts.clientHost(), "the client", HostRole.CLIENTS, null)),
                        hosts.nodeHosts().stream()
                                .map(host ->
                                        place(
                                                host,
                                                host.node(),
                                                HostRole.MEMBER,
                                                ofNode(host.command()))))
                .toList();
    }

    private static Place place(LocalHost host, String name, HostRole role, @Nullable Launch start) {
        return new Place(
                name,
                role,
                host.address(),
                host.port(),
                host.port(),
                host.namespaces(),
                start,
                NodeCommand.DEPTH,
                host.shell(),
                host.instruments().files());
    }

    private Launch ofNode(NodeCommand command) {
        return launch(
                command.builder(words -> words).directory(new File("/")),
                command.environment().keySet());
    }

    @Override
    Launch ofClient(ProcessBuilder command) {
        return launch(command, Set.of());
    }

    @Override
    Launch ofTool(String name) {
        return ofClient(
                new ProcessBuilder(LocalHosts.TOOLS_FOLDER + "/" + name).directory(new File("/")));
    }

    /**
     * @param ownVariables those that it does not inherit
     */
    private Launch launch(ProcessBuilder command, Set<String> ownVariables) {
        return new Launch(
                command.command().stream().map(this::withFixedNames).map(restored::moved).toList(),
                restored.variables(Variables.steady(command.environment()), ownVariables),
                restored.moved(
                        Objects.requireNonNullElse(command.directory(), new File(""))
                                .getAbsolutePath()),
                OutputPipe.logOf(command));
    }

    private String withFixedNames(String word) {
        return built == null ? word : word.replace(built.toString(), LocalHosts.BUILT_FOLDER);
    }

    @Override
    SchedulerProcess startScheduler(long seed, Instant date) throws IOException {
        List<String> command = new ArrayList<>(hosts.asRoot());
        command.addAll(List.of(tools.resolve("scheduler").toString(), Long.toUnsignedString(seed)));
        var builder = new ProcessBuilder(OperatingSystem.current().inOwnSession(command));
        builder.environment().put(SchedulerProcess.START, Long.toString(date.getEpochSecond()));
        return new Child(builder.start());
    }

    private record Child(Process process) implements SchedulerProcess {
        @Override
        public OutputStream requests() {
            return process.getOutputStream();
        }

        @Override
        public InputStream events() {
            return process.getInputStream();
        }

        @Override
        public boolean isOnThisKernel() {
            return true;
        }

        @Override
        public String lastWords() throws IOException {
            return Objects.requireNonNullElse(process.errorReader().readLine(), "");
        }

        /** The parent of the programs ends only after them. */
        @Override
        public void close() {
            process.children().forEach(ProcessHandle::destroyForcibly);
            try {
                process.getOutputStream().close();
            } catch (IOException e) {
                // It has ended already.
            }
            var _ =
                    process.onExit()
                            .completeOnTimeout(process, END_SECONDS, TimeUnit.SECONDS)
                            .join()
                            .destroyForcibly();
        }
    }

    @Override
    void startAll(StartOrder.Starter starter) {
        hosts.nodeHosts().forEach(host -> starter.start(host.node()));
    }

    @Override
    String whatItSaid(String node) {
        return hosts.whatItSaid(node);
    }

    @Override
    ClusterReport withHindrances(ClusterReport report, List<Exit> exits) {
        return hosts.withHindrances(report, exits);
    }

    @Override
    boolean hasMetLimit(List<Exit> exits) {
        return hosts.hasMetLimit(exits);
    }

    @Override
    public void close() {
        hosts.close();
    }
}
