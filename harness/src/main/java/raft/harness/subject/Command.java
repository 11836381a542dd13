package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ScaledClock;
import raft.harness.compose.ComposedSystem;
import raft.harness.docker.DockerCluster;
import raft.harness.docker.engine.DockerOptions;
import raft.harness.docker.engine.FaultTools;
import raft.harness.files.ShellWords;
import raft.harness.host.Forwarding;
import raft.harness.messages.Names;
import raft.harness.netns.LocalCluster;
import raft.harness.netns.LocalHosts;
import raft.harness.netns.LocalNode;
import raft.harness.netns.Workplace;
import raft.harness.plan.Policy;
import raft.harness.program.ClientCompiler;
import raft.harness.program.ClientSystem;
import raft.harness.program.Program;
import raft.harness.program.UserClient;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The user's command line, started once for each node: in namespaces of this machine, or in
 * containers of an image.
 */
final class Command implements Subject {
    /** A Raft of a course may need most of a minute for its first election. */
    private static final long STARTUP_MILLIS = 120_000;

    private static final String DATA_IN_CONTAINERS = "/raftlab-data";
    private static final String FILES_IN_CONTAINERS = "/raftlab-files";

    private final Choice choice;
    private final String command;
    private final String port;
    private final Path workingFolder;
    private final Installation lab;
    private final ConfigFiles files;
    private @Nullable Program compiledClient;

    Command(Choice choice, String command, Installation lab) throws IOException {
        this.choice = choice;
        this.command = command;
        this.lab = lab;
        this.workingFolder =
                Objects.requireNonNullElse(choice.workingFolder(), Path.of(""))
                        .toAbsolutePath()
                        .normalize();
        String given = choice.client().port();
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
        var _ = client(choice.client().find("--run", lab));
        var _ = Names.find(List.of(workingFolder));
        var _ = localNodes(List.of("n1"));
    }

    /** Returns the options that may have placeholders. */
    private Stream<String> options() {
        return Stream.concat(Stream.of(command), choice.nodes().environment().values().stream());
    }

    private Stream<String> templates() {
        return Stream.concat(options(), files.texts());
    }

    private UserClient client(Program program) throws IOException {
        return new UserClient(program, choice.client().leader(), true);
    }

    private synchronized Program compiledClient() throws IOException {
        if (compiledClient == null) {
            compiledClient = ClientCompiler.compiled(choice.client().find("--run", lab));
        }
        return compiledClient;
    }

    private List<LocalNode> localNodes(List<String> names) {
        boolean local = choice.image() == null;
        Template.Cluster cluster =
                new Template.Cluster(
                        names,
                        local
                                ? IntStream.range(0, names.size())
                                        .mapToObj(LocalHosts::address)
                                        .toList()
                                : names,
                        port,
                        local ? LocalHosts.DATA_FOLDER : DATA_IN_CONTAINERS,
                        files.paths(local ? LocalHosts.FILES_FOLDER : FILES_IN_CONTAINERS));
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
    public String kind() {
        return choice.image() == null ? LocalCluster.KIND : "docker";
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
    public void prepare(List<String> members) {
        var _ = localNodes(members);
    }

    @Override
    public Policy policy() {
        Policy plain = Policy.STORE.with(Policy.Trait.MEASURES_PACE, true);
        return choice.image() == null ? plain.withRelay() : plain;
    }

    @Override
    public boolean offersSearch() {
        return choice.image() == null;
    }

    @Override
    public String whyNot(String workload) {
        return Subjects.whyNoClient(workload);
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        UserClient user = client(compiledClient());
        user.record(setup.folder(), setup.functions(), setup.progress());
        user.shareSecrets(setup.secrets());
        List<LocalNode> nodes = localNodes(setup.members());
        nodes.forEach(node -> setup.secrets().addVariables(node.environment()));
        Forwarding.Mode mode =
                templates().anyMatch(text -> text.contains("{host}"))
                        ? Forwarding.Mode.HOSTS
                        : Forwarding.Mode.LOOPBACK;
        long startupMillis =
                Math.min(
                        setup.startupMillisMax(),
                        choice.nodes().startup() == null
                                ? STARTUP_MILLIS
                                : choice.nodes().startupMillis());
        if (choice.image() != null) {
            ComposedSystem services =
                    new ComposedSystem(
                            CommandServices.write(
                                    nodes,
                                    choice.image(),
                                    workingFolder,
                                    DATA_IN_CONTAINERS,
                                    setup.folder()),
                            List.of(),
                            null,
                            user);
            services.record(setup.folder(), setup.functions(), setup.progress());
            return DockerCluster.start(
                    DockerOptions.ofSystem(setup.runId(), nodes.size(), services)
                            .withStartupTimeout(startupMillis),
                    Wiretaps.equipment(choice, setup, user, workingFolder, ScaledClock.TRUE),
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
                                choice.diskBytes()));
        try {
            hosts.create(
                    lab.folder().resolve("docker/faults"),
                    FaultTools.find(setup.progress()),
                    setup.needs(),
                    clock,
                    setup.progress());
            user.runInside(hosts.launcher());
            return LocalCluster.start(
                    hosts,
                    new ClientSystem(system(), user),
                    mode,
                    startupMillis,
                    Wiretaps.equipment(choice, setup, user, workingFolder, clock),
                    setup.progress());
        } catch (IOException | RuntimeException e) {
            hosts.close();
            throw e;
        }
    }

    @Override
    public String words(List<String> members) {
        return members.size()
                + (members.size() == 1 ? " node" : " nodes")
                + (choice.image() == null
                        ? " on this machine"
                        : " in containers of " + choice.image());
    }

    @Override
    public List<String> originWords() {
        List<String> words = new ArrayList<>(List.of("--run", command));
        ShellWords.add(words, "--workdir", choice.workingFolder());
        words.addAll(choice.client().words());
        return words;
    }

    @Override
    public String identity() {
        return "run " + workingFolder + " " + command;
    }
}
