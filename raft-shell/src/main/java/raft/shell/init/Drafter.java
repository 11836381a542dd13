package raft.shell.init;

import org.jspecify.annotations.Nullable;

import raft.shell.init.Draft.Setting;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the source of a draft: a Compose file, else start lines, else the main program. */
public final class Drafter {
    private static final Setting USUAL_PORT =
            new Setting("--port", "{7000+index}", "the port for clients; only an example");
    private static final Setting USUAL_NODES =
            new Setting("--nodes", Integer.toString(OtherNodes.USUAL_COUNT), "the usual size");

    private static final String STATE =
            "(?i).*\\.(wal|snap|bolt)|.*(raft|state|node-?\\d)[^/]*\\.(db|dat|bin)|([\\w-]*data|storage)/[^/]*\\d[^/]*/.*";

    private final Project project;
    private final List<MainProgram> programs;
    private final Launchers launchers;
    private final ClientPort ports;
    private final Map<String, String> skipped = new LinkedHashMap<>();

    public Drafter(Path folder) {
        this.project = new Project(folder);
        this.programs = MainPrograms.of(project);
        this.launchers = new Launchers(project, programs);
        this.ports = new ClientPort(project);
    }

    public Draft draft() {
        Optional<StartLines> lines = StartLines.find(project, launchers, skipped::put);
        ComposeCluster cluster = findCluster(programs.isEmpty() && lines.isEmpty());
        if (cluster == null) {
            return lines.map(this::ofLines).orElseGet(this::ofMainProgram);
        }
        Optional<Draft> local =
                lines.filter(StartLines::isWritten)
                        .map(this::ofLines)
                        .or(() -> withoutContainers(cluster))
                        .or(() -> lines.map(this::ofLines));
        String obstacle = cluster.obstacle();
        if (!obstacle.isEmpty()) {
            Draft other = local.orElseGet(this::ofMainProgram);
            return new Draft(
                    other.settings(),
                    other.build(),
                    "The lab cannot use " + cluster.file() + ": " + obstacle + ".",
                    List.of());
        }
        List<Setting> settings = new ArrayList<>(services(cluster));
        settings.addFirst(
                new Setting(
                        "--compose",
                        cluster.file(),
                        "this file has " + cluster.nodes().size() + " similar services"));
        return local.map(run ->
                        new Draft(
                                settings,
                                "",
                                "For a test without Docker, replace the"
                                        + " options above by the guesses below."
                                        + (run.build().isEmpty()
                                                ? ""
                                                : "\nBuild first: " + run.build()),
                                run.settings()))
                .orElse(new Draft(settings, ""));
    }

    private @Nullable ComposeCluster findCluster(boolean acceptsOtherStores) {
        for (String file : ComposeCluster.files(project)) {
            try {
                return ComposeCluster.in(project, file, acceptsOtherStores);
            } catch (IOException e) {
                skipped.put(file, String.valueOf(e.getMessage()));
            }
        }
        return null;
    }

    /** Returns the files that {@link #draft} has passed over, each with the reason. */
    public Map<String, String> skipped() {
        return skipped;
    }

    /** Returns the draft for the user's own command. */
    public static Draft ofCommand(String run) {
        return new Draft(
                List.of(
                        new Setting("--run", run, ""),
                        USUAL_PORT,
                        new Setting("--nodes", "5", "the lab's default")),
                "");
    }

    /** Returns the draft for the user's own file. Guesses are only offered, as it may need none. */
    public Draft ofComposeFile(String file) {
        List<Setting> guesses;
        try {
            guesses = services(ComposeCluster.in(project, file, true));
        } catch (IOException e) {
            // A test gives the file to Compose, which names its mistakes.
            guesses = List.of();
        }
        return new Draft(
                List.of(new Setting("--compose", file, "")),
                "",
                guesses.isEmpty() ? "" : "Guess: you may need these too.",
                guesses);
    }

    private List<Setting> services(ComposeCluster cluster) {
        List<Setting> settings = new ArrayList<>();
        if (cluster.hasOthers()) {
            settings.add(
                    new Setting(
                            "--services",
                            String.join(",", cluster.nodes().keySet()),
                            "the other services are not nodes"));
        }
        Optional<ClientPort.Guess> port = cluster.port(project, ports);
        if (port.isPresent() || !cluster.publishesPorts()) {
            settings.add(port(port));
        }
        return settings;
    }

    /** Starts the project's main program with the settings of the services. */
    private Optional<Draft> withoutContainers(ComposeCluster cluster) {
        List<Launchers.Launch> launches =
                cluster.lines(project).stream()
                        .filter(line -> line.words().stream().noneMatch(word -> word.contains("$")))
                        .flatMap(line ->
                                launchers.recognise(line).or(() -> ofEntryPoint(line)).stream())
                        .toList();
        Optional<Series> names = Series.of(List.copyOf(cluster.nodes().keySet()), 0);
        if (launches.size() < cluster.nodes().size() || names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new Draft(
                        List.of(
                                new Setting(
                                        "--run",
                                        RunTemplate.of(
                                                launches.stream()
                                                        .map(Launchers.Launch::line)
                                                        .toList()),
                                        "from the services of " + cluster.file()),
                                new Setting(
                                        "--env",
                                        "HOSTNAME=" + names.get().template(),
                                        "their names"),
                                port(cluster.port(project, ports)),
                                new Setting(
                                        "--nodes",
                                        Integer.toString(launches.size()),
                                        "their number")),
                        launches.getFirst().build()));
    }

    private Optional<Launchers.Launch> ofEntryPoint(StartLine line) {
        boolean hasOnlyArguments =
                line.words().isEmpty()
                        || line.words().getFirst().matches("(?s)[-\\d].*|server?|start");
        return programs.stream()
                .filter(_ -> hasOnlyArguments)
                .findFirst()
                .map(program -> Launchers.launch(program, line, line.words()));
    }

    private Draft ofLines(StartLines found) {
        List<StartLine> lines = found.lines();
        StartLine first = lines.getFirst();
        List<String> files =
                Stream.concat(
                                ports.namedFiles(first).stream(),
                                programs.stream().limit(1).map(MainProgram::source))
                        .toList();
        boolean isCounted = found.isWritten() || OtherNodes.listedCount(first) > 0;
        return new Draft(
                List.of(
                        new Setting(
                                "--run",
                                RunTemplate.of(lines),
                                (found.isWritten()
                                                ? "from the commands at "
                                                : "from one node's command at ")
                                        + first.origin()
                                        + (isCounted
                                                ? ""
                                                : "; check how the nodes find each other")),
                        port(
                                ports.of(lines)
                                        .or(() ->
                                                ports.mentioned(
                                                        files,
                                                        String.join(" ", first.allWords())))),
                        isCounted
                                ? new Setting(
                                        "--nodes",
                                        Integer.toString(lines.size()),
                                        "the size of that cluster")
                                : USUAL_NODES),
                found.build());
    }

    private Draft ofMainProgram() {
        if (programs.isEmpty()) {
            return new Draft(
                    List.of(
                            new Setting(
                                    "--run",
                                    "./server {index}",
                                    "only an example, because the lab found no main program"),
                            USUAL_PORT,
                            USUAL_NODES),
                    "");
        }
        MainProgram program = programs.getFirst();
        String arguments = DeclaredFlags.arguments(project.text(program.source()));
        String command =
                RunTemplate.of(
                        List.of(new StartLine(program.source(), "", List.of(), program.words())));
        return new Draft(
                List.of(
                        new Setting(
                                "--run",
                                command + " " + arguments,
                                "the main program is "
                                        + program.source()
                                        + "; correct its arguments"),
                        port(ports.mentioned(List.of(program.source()), "")),
                        USUAL_NODES),
                program.build());
    }

    private static Setting port(Optional<ClientPort.Guess> guess) {
        return guess.map(found ->
                        new Setting(
                                "--port",
                                found.series().template(),
                                "the port for clients, from " + found.origin()))
                .orElse(USUAL_PORT);
    }

    /** Returns a file that looks like a node's state from an earlier trial. */
    public Optional<String> oldState() {
        return project.files(".*").stream()
                .filter(file -> file.matches(STATE) && !MainProgram.isTool(file))
                .findFirst();
    }

    /** Returns whether the main program's source has this extension. */
    public boolean isWrittenIn(String extension) {
        return !programs.isEmpty() && programs.getFirst().isIn(extension);
    }

    /** Returns whether the project's dependencies or imports suggest that it serves gRPC. */
    public boolean usesGrpc() {
        return GrpcUse.isLikelyIn(project);
    }

    /** Returns whether clients probably need Go's net/rpc, which Python cannot speak. */
    public boolean needsGoClient() {
        return (project.files(".*\\.proto").isEmpty() || !usesGrpc())
                && project.files(".*\\.go").stream()
                        .anyMatch(file -> project.text(file).contains("\"net/rpc\""))
                && project.files("readme.*").stream()
                        .noneMatch(file -> project.text(file).contains("curl "));
    }

    /** Returns the folder in which a client can import the main program's packages, or "". */
    public String goModule() {
        return programs.stream()
                .flatMap(program ->
                        project.above(Project.folder(program.source()), "go.mod").stream())
                .map(Project::folder)
                .findFirst()
                .orElse("");
    }
}
