package raft.harness.subject;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.SlowStep;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.compose.ComposeFile;
import raft.harness.real.compose.ComposedSystem;
import raft.harness.real.compose.ServicePorts;
import raft.harness.real.docker.DockerCluster;
import raft.harness.real.docker.engine.ContainerDrafts;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.support.files.ShellWords;
import raft.harness.system.Deployment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** The services of a Compose file, with the user's client program. */
final class Composed extends InContainers {
    private final Path file;
    private final Program client;
    private final Path kits;
    private @Nullable Program compiledClient;
    private final ComposedSystem services;

    /** Empty outside a search. */
    private volatile Map<String, Deployment.Draft> drafts = Map.of();

    Composed(Choice choice, Path file, Installation lab) throws IOException {
        super(choice);
        this.file = file;
        this.kits = lab.kits();
        String port = choice.client().port();
        if (port != null && !port.matches("[0-9]{1,9}|.*\\{.*")) {
            throw new IOException(
                    "with --compose, --port takes a number or a sum such as {8000+index}, not '"
                            + port
                            + "'");
        }
        this.client = choice.client().find("--compose", lab);
        UserClient user = new UserClient(client, choice.client().leader(), false);
        this.services =
                new ComposedSystem(
                        file, choice.services(), port == null ? null : ports(port), user);
        if (choice.nodes().data() != null) {
            services.keepsFilesIn(choice.nodes().data());
        }
    }

    private static ServicePorts ports(String port) {
        return (names, index) ->
                new Template(new Template.Cluster(names, names, port, "", Map.of()), "--port")
                        .port(index);
    }

    @Override
    public String system() {
        return services.name();
    }

    @Override
    public List<String> nodes() {
        return List.copyOf(services.hosts().keySet());
    }

    @Override
    public SubjectRunDefaults policy() {
        return SubjectRunDefaults.STORE;
    }

    @Override
    public String whyNot(String workload) {
        return Subjects.whyNoClient(workload);
    }

    @Override
    public void cleanUp(Collection<String> ids) {
        drafts = Map.of();
        super.cleanUp(ids);
    }

    @Override
    public void buildImages(String searchId, Path scratch, Consumer<String> progress)
            throws IOException {
        Images.ensure(services.image(), progress);
        services.record(Files.createDirectories(scratch), List.of(), progress);
        try (var _ = new SlowStep("preparing the images of the services", progress)) {
            drafts = Engine.with(engine -> ContainerDrafts.of(engine, services, searchId));
        }
    }

    @Override
    ImageNodes imageNodes() {
        return new ComposedNodes(this, services, kits);
    }

    @Override
    public Cluster start(Setup setup) throws IOException {
        UserClient user = user();
        ComposedSystem cluster = new ComposedSystem(services, user, drafts);
        cluster.record(setup.folder(), setup.functions(), setup.progress());

        user.shareSecrets(setup.secrets());
        return DockerCluster.start(
                options(cluster, setup),
                Wiretaps.equipment(choice(), setup, user, projects()),
                null,
                setup.folder(),
                setup.progress());
    }

    /** A Compose file often lies in a subfolder. Then the working directory above it counts too. */
    List<Path> projects() {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().normalize().getParent());
        Path working = Path.of("").toAbsolutePath();
        return working.equals(folder.getParent()) ? List.of(folder, working) : List.of(folder);
    }

    UserClient user() throws IOException {
        return new UserClient(compiledClient(), choice().client().leader(), false);
    }

    synchronized Program compiledClient() throws IOException {
        if (compiledClient == null) {
            compiledClient = ClientCompiler.compiled(client, kits);
        }
        return compiledClient;
    }

    @Override
    public Cluster attach(RunningCluster at, Path folder) {
        ComposedSystem cluster;
        try {
            cluster = new ComposedSystem(services, user(), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        cluster.record(folder, List.of(), _ -> {});
        return FollowedCluster.live(at.asHost(), kind(), at.nodes())
                .withClients(cluster, at.clients());
    }

    @Override
    public String words(List<String> members) {
        return super.words(members) + " (" + String.join(", ", members) + ")";
    }

    @Override
    public List<String> originWords() {
        List<String> words = new ArrayList<>(List.of("--compose", file.toString()));
        ShellWords.add(
                words,
                "--services",
                choice().services().isEmpty() ? null : String.join(",", choice().services()));
        words.addAll(choice().client().words());
        return words;
    }

    @Override
    public String identity() {
        return "compose " + file.toAbsolutePath().normalize() + " " + String.join(",", nodes());
    }

    @Override
    public ProgramParts parts() {
        List<Path> paths = new ArrayList<>(services.file().buildSources());
        paths.addAll(services.file().mounted());
        paths.addAll(choice().client().files());
        Set<Path> leftOut = new HashSet<>(services.file().secretFiles());
        leftOut.addAll(ComposeFile.withBase(file.toAbsolutePath().normalize()));
        leftOut.addAll(choice().secretFiles(Path.of("").toAbsolutePath()));
        return new ProgramParts(
                projects().getFirst(),
                paths,
                services.file().readyImages(),
                services.file().content(),
                leftOut,
                services.file().settings());
    }
}
