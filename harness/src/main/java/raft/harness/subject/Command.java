package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.ClientHost;
import raft.harness.clients.program.ClientSystem;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ExecutionMode;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.compose.ComposedSystem;
import raft.harness.real.docker.DockerCluster;
import raft.harness.real.docker.engine.DockerOptions;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Hosts;
import raft.harness.real.host.Tool;
import raft.harness.real.mit.MitBuild;
import raft.harness.real.mit.MitSolution;
import raft.harness.real.netns.LocalCluster;
import raft.harness.real.netns.LocalHosts;
import raft.harness.real.netns.LocalNode;
import raft.harness.real.netns.Namespaces;
import raft.harness.real.netns.Workplace;
import raft.harness.support.files.FileWarnings;
import raft.harness.support.files.SecretFreeText;
import raft.harness.support.files.ShellWords;
import raft.harness.support.os.OperatingSystem;
import raft.harness.support.text.Plural;
import raft.harness.system.ImageSource;
import raft.harness.traffic.messages.UserFieldNames;
import raft.harness.virtual.scheduled.Debugger;
import raft.harness.virtual.scheduled.LocalPlaces;
import raft.harness.virtual.scheduled.RestoredEnvironment;
import raft.harness.virtual.scheduled.ScheduledCluster;
import raft.harness.virtual.scheduled.ScheduledHosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The user's command line, started once for each node: in namespaces of this machine, or in
 * containers of an image.
 */
final class Command implements Subject {
    /** A Raft of a course may need most of a minute for its first election. */
    private static final long STARTUP_MILLIS = 120_000;

    static final String DATA_IN_CONTAINERS = "/raftlab-data";
    private static final String FILES_IN_CONTAINERS = "/raftlab-files";

    private static final Pattern WAY_UP = Pattern.compile("(\\.\\./)+");

    private final Choice choice;
    private final String command;
    private final String port;
    private final Path workingFolder;
    private final Installation lab;
    private final ConfigFiles files;

    /** Not null if the command names a solution to MIT's labs. It brings its own client. */
    private final @Nullable MitBuild build;

    /** False if the nodes run in containers. */
    private final boolean isLocal;

    private final boolean isScheduled;

    /** Null in real time. */
    private final @Nullable RestoredEnvironment restored;

    private final @Nullable Debugger debugger;

    private @Nullable Program compiledClient;

    Command(Choice choice, String command, Installation lab) throws IOException {
        this(choice, command, lab, null, null);
    }

    private Command(
            Choice choice,
            String command,
            Installation lab,
            @Nullable RestoredEnvironment restored,
            @Nullable Debugger debugger)
            throws IOException {
        this.debugger = debugger;
        this.restored = restored;
        this.isScheduled = restored != null;
        this.choice = choice;
        this.lab = lab;
        this.workingFolder =
                Objects.requireNonNullElse(choice.workingFolder(), Path.of(""))
                        .toAbsolutePath()
                        .normalize();
        MitSolution solution = MitSolution.namedIn(command, workingFolder);
        this.isLocal = choice.image() == null && (solution == null || !needsContainers(choice));
        this.build = solution == null ? null : mitBuild(choice, solution, lab, !isLocal);
        this.command = build == null ? command : build.expand(command);
        String given = choice.client().port();
        given = given == null && build != null ? MitBuild.PORT : given;
        if (given == null) {
            throw new IOException(
                    "--run needs --port, the port on which a node listens for clients, for example"
                            + " --port '{7000+index}'");
        }
        if (command.isBlank() || !Files.isDirectory(workingFolder)) {
            throw new IOException(
                    command.isBlank()
                            ? "--run needs a command"
                            : workingFolder + " is not a folder; correct --workdir");
        }
        this.port = given;
        this.files = ConfigFiles.namedIn(options(), workingFolder);
        // These show mistakes before anything starts.
        var _ = client(findClient());
        var _ = UserFieldNames.find(List.of(workingFolder));
        var _ = localNodes(List.of("n1"));
    }

    /**
     * A node that the lab builds runs in any image, so a machine without namespaces needs no
     * option. If Linux has no engine either, the advice about namespaces helps more.
     */
    private static boolean needsContainers(Choice choice) {
        if (choice.nodes().data() != null
                || choice.diskBytes() != null
                || Namespaces.problem().isEmpty()) {
            return false;
        }
        try (var _ = Engine.connect()) {
            return true;
        } catch (EngineException e) {
            return !OperatingSystem.current().isLinux();
        }
    }

    private static MitBuild mitBuild(
            Choice choice, MitSolution solution, Installation lab, boolean isForContainers)
            throws IOException {
        if (choice.client().program() != null || !choice.client().builtIn().isEmpty()) {
            throw new IOException(
                    "{mit:…} runs with its own client; leave the options for clients out");
        }
        return new MitBuild(solution, lab.kits().resolve("mit"), isForContainers);
    }

    String image(Consumer<String> progress) throws IOException {
        return choice.image() == null ? Images.base(progress) : choice.image();
    }

    private Program findClient() throws IOException {
        return build == null
                ? choice.client().find("--run", lab)
                : new Program(List.of(build.client().toString()));
    }

    /** Returns the options that may have placeholders. */
    private Stream<String> options() {
        return Stream.concat(Stream.of(command), choice.nodes().environment().values().stream());
    }

    private Stream<String> templates() {
        return Stream.concat(options(), files.texts());
    }

    UserClient client(Program program) throws IOException {
        return new UserClient(program, choice.client().leader(), true);
    }

    synchronized Program compiledClient() throws IOException {
        if (compiledClient == null) {
            compiledClient = ClientCompiler.compiled(findClient(), lab.kits());
        }
        return compiledClient;
    }

    private List<LocalNode> localNodes(List<String> names) {

        Template.Cluster cluster =
                new Template.Cluster(
                        names,
                        isLocal
                                ? IntStream.range(0, names.size())
                                        .mapToObj(LocalHosts::address)
                                        .toList()
                                : names,
                        port,
                        isLocal ? LocalHosts.DATA_FOLDER : DATA_IN_CONTAINERS,
                        files.paths(isLocal ? LocalHosts.FILES_FOLDER : FILES_IN_CONTAINERS));
        Template run = new Template(cluster, "--run");
        Template variables = new Template(cluster, "--env");
        List<LocalNode> nodes = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            int index = i;
            Map<String, String> environment = new TreeMap<>(choice.nodes().environment());
            environment.replaceAll((_, value) -> variables.filled(value, index));
            nodes.add(
                    new LocalNode(
                            names.get(i),
                            cluster.hosts().get(i),
                            run.port(i),
                            run.filled(command, i),
                            environment,
                            files.filled(cluster, i)));
        }
        return nodes;
    }

    @Override
    public Choice choice() {
        return choice;
    }

    @Override
    public ClusterKind kind() {
        return isScheduled
                ? ClusterKind.SCHEDULED
                : isLocal ? ClusterKind.LOCAL : ClusterKind.DOCKER;
    }

    @Override
    public ExecutionMode mode() {
        return isScheduled ? ExecutionMode.SCHEDULED : ExecutionMode.REAL;
    }

    @Override
    public Subject inVirtualTime(Consumer<String> remarks) throws IOException {
        if (!isLocal) {
            return Sandboxed.of(this, imageNodes(), remarks);
        }
        if (!FaultTools.hasScheduler()) {
            remarks.accept(
                    "virtual time needs Linux on x86-64 or arm64, so this run uses real time");
            return this;
        }
        return new Command(
                choice,
                written(),
                lab,
                isScheduled ? restored : RestoredEnvironment.none(),
                debugger);
    }

    private ImageNodes imageNodes() {
        return new CommandNodes(this, workingFolder, build, lab.kits());
    }

    @Override
    public String whyNotScheduled() throws IOException {
        return !isLocal
                ? imageNodes().obstacle()
                : FaultTools.hasScheduler() ? "" : "virtual time needs Linux on x86-64 or arm64";
    }

    @Override
    public @Nullable SavedNodeEnvironment environment() throws IOException {
        return restored == null
                ? null
                : restored.given(workingFolder, ProjectFiles.interpreters(parts()));
    }

    @Override
    public Subject inEnvironment(SavedNodeEnvironment saved) throws IOException {
        // A path that leaves the working folder must still lead to today's files.
        int levelsUp =
                Stream.concat(templates(), choice.client().words().stream())
                        .flatMap(text -> WAY_UP.matcher(text).results())
                        .mapToInt(way -> way.group().length() / "../".length())
                        .max()
                        .orElse(0);
        return new Command(
                choice,
                written(),
                lab,
                RestoredEnvironment.of(saved, workingFolder, levelsUp),
                debugger);
    }

    @Override
    public Subject debugged(Debugger other) throws IOException {
        return new Command(choice, written(), lab, restored, other);
    }

    @Override
    public void requireDebuggable() throws IOException {
        if (!isScheduled) {
            Subject.super.requireDebuggable();
        }
    }

    @Override
    public String system() {
        return String.valueOf(Objects.requireNonNullElse(workingFolder.getFileName(), "run"));
    }

    @Override
    public boolean takesAnySize() {
        return templates().anyMatch(text -> text.matches("(?s).*\\{([^{}]*count|all|peers).*"));
    }

    @Override
    public void prepare(List<String> members) throws IOException {
        var _ = localNodes(members);
        if (build != null) {
            build.run();
            build.solution().unfinished().forEach(FileWarnings::warn);
        }
        var _ = compiledClient();
    }

    @Override
    public boolean hasClientProgram() {
        return true;
    }

    @Override
    public SubjectRunDefaults policy() {
        SubjectRunDefaults plain =
                SubjectRunDefaults.STORE
                        .with(SubjectRunDefaults.Trait.MEASURES_PACE, true)
                        .with(SubjectRunDefaults.Trait.IS_SCHEDULED, isScheduled)
                        .with(SubjectRunDefaults.Trait.RETRIES_FAULTS, !isScheduled);
        SubjectRunDefaults placed = isLocal ? plain.withRelay() : plain;
        if (build != null) {
            return placed.with(SubjectRunDefaults.Trait.TESTS_CLIENT, false)
                    .with(SubjectRunDefaults.Trait.REPORTS_DELIVERIES, true)
                    .with(
                            SubjectRunDefaults.Trait.LACKS_PERSISTENCE,
                            !build.solution().hasPersistence());
        }
        return placed;
    }

    @Override
    public String whyNot(String workload) {
        return Subjects.whyNoClient(workload);
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        if (!isLocal) {
            Images.ensure(new ImageSource.Named(image(progress)), progress);
        } else if (isScheduled) {
            var _ = FaultTools.findWithScheduler(progress);
        }
    }

    /** Returns the nodes of a cluster, whose programs have been built. */
    List<LocalNode> nodesFor(Setup setup) throws IOException {
        if (build != null) {
            build.run();
        }
        List<LocalNode> nodes = localNodes(setup.members());
        nodes.forEach(node -> setup.secrets().addVariables(node.environment()));
        return nodes;
    }

    Forwarding.Mode forwarding() {
        return templates().anyMatch(text -> text.contains("{host}"))
                ? Forwarding.Mode.HOSTS
                : Forwarding.Mode.LOOPBACK;
    }

    long startupMillis() {
        return choice.nodes().startup() != null
                ? choice.nodes().startupMillis()
                : build == null ? STARTUP_MILLIS : build.startupMillis();
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        List<LocalNode> nodes = nodesFor(setup);
        UserClient user = client(compiledClient());
        user.record(setup.folder(), setup.functions(), setup.progress());
        user.shareSecrets(setup.secrets());
        Forwarding.Mode mode = forwarding();
        long startupMillis = Math.min(setup.startupMillisMax(), startupMillis());
        if (!isLocal) {
            ComposedSystem services =
                    new ComposedSystem(
                            CommandServices.write(
                                    nodes,
                                    image(setup.progress()),
                                    workingFolder,
                                    DATA_IN_CONTAINERS,
                                    build == null ? null : build.folder(),
                                    setup.folder()),
                            List.of(),
                            null,
                            user);
            services.record(setup.folder(), setup.functions(), setup.progress());
            return DockerCluster.start(
                    DockerOptions.ofSystem(setup.runId(), nodes.size(), services)
                            .withStartupTimeout(startupMillis),
                    Wiretaps.equipment(choice, setup, user, List.of(workingFolder)),
                    mode,
                    setup.folder(),
                    setup.progress());
        }
        ScaledClock clock = setup.clock();
        String data = choice.nodes().data();
        LocalHosts hosts =
                new LocalHosts(
                        setup.folder(),
                        nodes,
                        new Workplace(
                                workingFolder,
                                data == null ? null : Path.of(data),
                                choice.diskBytes(),
                                restored == null ? "" : restored.ids()));
        if (isScheduled) {
            return startScheduled(hosts, user, mode, startupMillis, setup);
        }
        try {
            hosts.create(
                    lab.folder().resolve("harness/native"),
                    FaultTools.find(setup.progress()),
                    setup.needs(),
                    clock,
                    setup.progress());
            user.runInside(hosts.launcher(), ClientHost.MACHINE);
            return LocalCluster.start(
                    hosts,
                    new ClientSystem(system(), user),
                    mode,
                    startupMillis,
                    Wiretaps.equipment(choice, setup, user, List.of(workingFolder)),
                    setup.progress());
        } catch (IOException | RuntimeException e) {
            hosts.close();
            throw e;
        }
    }

    private Cluster startScheduled(
            LocalHosts places,
            UserClient user,
            Forwarding.Mode mode,
            long startupMillis,
            Setup setup)
            throws IOException {
        Hosts opened = places;
        try {
            Tool<Path> tools = FaultTools.findWithScheduler(setup.progress());
            if (tools.value() == null) {
                throw new IOException(tools.whyNot());
            }
            places.addClientHost();
            places.create(
                    lab.folder().resolve("harness/native"),
                    tools,
                    Needs.NONE,
                    ScaledClock.TRUE,
                    setup.progress());
            Path built = build == null ? ClientCompiler.folderOf(compiledClient()) : build.folder();
            RestoredEnvironment environment = Objects.requireNonNull(restored);
            var hosts =
                    new ScheduledHosts(
                            new LocalPlaces(places, tools.get(), built, environment),
                            mode,
                            setup.simulation().seed(),
                            environment.date);
            opened = hosts;
            if (debugger != null) {
                hosts.attach(debugger);
            }
            // The client's decoder belongs to the lab, so it stays outside the simulation.
            user.runInside(places.launcher(), ClientHost.MACHINE);
            Setup virtual =
                    setup.with(setup.needs(), ScaledClock.of(hosts.timeline()), startupMillis);
            Equipment equipment = Wiretaps.equipment(choice, virtual, user, List.of(workingFolder));
            user.runInside(places.asUser(), hosts);
            return ScheduledCluster.start(
                    hosts,
                    new ClientSystem(system(), user),
                    startupMillis,
                    equipment,
                    setup.progress());
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    @Override
    public String words(List<String> members) {
        return Plural.of(members.size(), "node")
                + (isLocal
                        ? isScheduled ? " in virtual time" : " on this machine"
                        : " in containers"
                                + (choice.image() == null ? "" : " of " + choice.image()));
    }

    @Override
    public List<String> originWords() {
        List<String> words = new ArrayList<>(List.of("--run", written()));
        ShellWords.add(words, "--workdir", choice.workingFolder());
        words.addAll(choice.client().words());
        return words;
    }

    @Override
    public String identity() {
        return "run " + workingFolder + " " + written();
    }

    private String written() {
        return Objects.requireNonNull(choice.run());
    }

    @Override
    public ProgramParts parts() {
        List<Path> paths = new ArrayList<>(List.of(workingFolder));
        paths.addAll(ProgramParts.namedIn(workingFolder, List.of(written())));
        paths.addAll(ProgramParts.onSearchPaths(workingFolder, choice.nodes().environment()));
        paths.addAll(choice.client().files());
        if (build != null) {
            paths.addAll(build.solution().files());
        }
        return new ProgramParts(
                workingFolder,
                paths,
                Stream.ofNullable(choice.image()).toList(),
                files.texts().map(SecretFreeText::ofSettings).collect(Collectors.joining()),
                choice.secretFiles(workingFolder),
                files.texts().collect(Collectors.joining()));
    }
}
