package raft.harness.subject;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.ClientSystem;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.cluster.SlowStep;
import raft.harness.explain.report.RunParameters;
import raft.harness.real.compose.ComposeFile;
import raft.harness.real.compose.ComposedSystem;
import raft.harness.real.docker.engine.ContainerDrafts;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.ProjectFolder;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.real.docker.engine.UnpackedImage;
import raft.harness.support.files.FileTools;
import raft.harness.system.Deployment;
import raft.harness.virtual.scheduled.HostRole;
import raft.harness.virtual.scheduled.SandboxClient;
import raft.harness.virtual.scheduled.Service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** The services of a Compose file under the scheduler. */
final class ComposedNodes implements ImageNodes {
    private final Composed subject;
    private final ComposedSystem services;
    private final Path kits;
    private @Nullable Map<String, ContainerSpec> specs;
    private @Nullable SandboxClient client;

    ComposedNodes(Composed subject, ComposedSystem services, Path kits) {
        this.subject = subject;
        this.services = services;
        this.kits = kits;
    }

    @Override
    public String obstacle() throws IOException {
        List<String> obstacles = new ArrayList<>(List.of(services.file().whyNotSimulated()));
        for (Path source : services.file().mounted()) {
            obstacles.add(Sandbox.whyNotGiven(source));
        }
        Program program = subject.compiledClient();
        obstacles.add(
                SandboxClient.obstacle(
                        program, ClientCompiler.isGo(program), subject.choice().client().leader()));
        return obstacles.stream().filter(words -> !words.isEmpty()).findFirst().orElse("");
    }

    private synchronized Map<String, ContainerSpec> specs(Consumer<String> progress)
            throws IOException {
        if (specs == null) {
            var drafted = new ComposedSystem(services, subject.user(), Map.of());
            // On a Mac, an engine may see only the home folder.
            drafted.draftsIn(FileTools.temporaryFolder(ProjectFolder.cache(), "compose."));
            Images.ensure(drafted.image(), progress);
            try (var _ = new SlowStep("preparing the images of the services", progress)) {
                specs = ContainerDrafts.specs(drafted, RunParameters.newRunId(), progress);
            }
        }
        return specs;
    }

    @Override
    public Collection<ContainerSpec> containers(Consumer<String> progress) throws IOException {
        return specs(progress).values();
    }

    /** If a build may have put a secret into the image's layers, its sources stand for those. */
    @Override
    public String digest(UnpackedImage image) throws IOException {
        ComposeFile file = services.file();
        if (!file.readyImages().contains(image.name())) {
            var sources =
                    new ProgramParts(
                            subject.projects().getFirst(),
                            withNamedFiles(file.buildSources()),
                            List.of(),
                            "",
                            file.secretFiles(),
                            "");
            if (file.buildsWithSecrets() || ProjectFiles.haveSecrets(sources)) {
                return "sha256:" + ProgramDigest.of(sources, _ -> {}).checksum();
            }
        }
        return image.identity().digest();
    }

    /** Adds the files that a Dockerfile copies by name, which need not look like code. */
    private static List<Path> withNamedFiles(List<Path> sources) throws IOException {
        List<Path> all = new ArrayList<>(sources);
        for (Path dockerfile : sources.stream().filter(Files::isRegularFile).toList()) {
            List<String> lines = Files.readAllLines(dockerfile, StandardCharsets.ISO_8859_1);
            for (Path context : sources.stream().filter(Files::isDirectory).toList()) {
                ProgramParts.namedIn(context, lines).stream()
                        .filter(file -> file.startsWith(context))
                        .forEach(all::add);
            }
        }
        return all;
    }

    @Override
    public synchronized SandboxClient client(Consumer<String> progress) throws IOException {
        if (client == null) {
            client = Sandboxed.client(subject.compiledClient(), subject.choice(), kits, progress);
        }
        return client;
    }

    @Override
    public Lineup lineup(Setup setup) throws IOException {
        ComposeFile file = services.file();
        Map<String, List<Deployment.VolumeOwner>> owners = file.volumeOwners();
        List<Service> all = new ArrayList<>();
        for (String name : Iterables.concat(services.hosts().keySet(), services.helpers())) {
            ContainerSpec container =
                    Objects.requireNonNull(specs(setup.progress()).get(name))
                            .withMounts(
                                    owners.getOrDefault(name, List.of()).stream()
                                            .map(ContainerSpec.Mount::new)
                                            .toList());
            boolean isHelper = services.helpers().contains(name);
            Deployment.Host network = file.network(name);
            all.add(
                    new Service(
                            name,
                            isHelper ? HostRole.HELPER : HostRole.MEMBER,
                            network,
                            network.port(),
                            isHelper
                                    ? container
                                    : container
                                            .withEnvironment(setup.environment())
                                            .withEnvironment(
                                                    subject.choice().nodes().environment()),
                            file.dependencies(name)));
        }
        UserClient user = subject.user();
        return new Lineup(
                all,
                new ClientSystem(subject.system(), user),
                user,
                subject.projects(),
                null,
                subject.choice().nodes().startupMillis());
    }
}
