package raft.harness.subject;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ClientCompiler;
import raft.harness.clients.program.ClientSystem;
import raft.harness.clients.program.Program;
import raft.harness.clients.program.UserClient;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.ContainerSpec.Mount;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.real.docker.engine.UnpackedImages;
import raft.harness.real.mit.MitBuild;
import raft.harness.real.netns.LocalNode;
import raft.harness.support.files.ShellWords;
import raft.harness.system.Deployment;
import raft.harness.system.ImageSource;
import raft.harness.virtual.scheduled.HostRole;
import raft.harness.virtual.scheduled.SandboxClient;
import raft.harness.virtual.scheduled.Service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The nodes of {@code --run} with an image, under the scheduler. Their folders have the same paths
 * on every machine.
 */
final class CommandNodes implements ImageNodes {
    private static final String PROJECT = "/raftlab-project";
    private static final String BUILT = "/raftlab-built";

    private final Command subject;
    private final Path workingFolder;
    private final @Nullable MitBuild build;
    private final Path kits;
    private @Nullable ContainerSpec image;
    private @Nullable SandboxClient client;

    CommandNodes(Command subject, Path workingFolder, @Nullable MitBuild build, Path kits) {
        this.subject = subject;
        this.workingFolder = workingFolder;
        this.build = build;
        this.kits = kits;
    }

    @Override
    public String obstacle() throws IOException {
        String folder = Sandbox.whyNotGiven(workingFolder);
        Program program = subject.compiledClient();
        return !folder.isEmpty()
                ? folder
                : SandboxClient.obstacle(
                        program,
                        build != null || ClientCompiler.isGo(program),
                        subject.choice().client().leader());
    }

    private synchronized ContainerSpec image(Consumer<String> progress) throws IOException {
        if (image == null) {
            List<Mount> mounts =
                    new ArrayList<>(
                            List.of(
                                    new Mount(Mount.Kind.VOLUME, Command.DATA_IN_CONTAINERS),
                                    new Mount(
                                            Mount.Kind.PROJECT,
                                            PROJECT,
                                            workingFolder.toString())));
            if (build != null) {
                mounts.add(new Mount(Mount.Kind.READ_ONLY, BUILT, build.folder().toString()));
            }
            image =
                    UnpackedImages.of(new ImageSource.Named(subject.image(progress)), progress)
                            .with(
                                    ContainerSpec.Rights.USUAL,
                                    Set.of(
                                            ContainerSpec.Trait.INIT,
                                            ContainerSpec.Trait.OPEN_INPUT))
                            .withEnvironment(Map.of("PYTHONUNBUFFERED", "1"))
                            .withMounts(mounts);
        }
        return image;
    }

    @Override
    public List<ContainerSpec> containers(Consumer<String> progress) throws IOException {
        return List.of(image(progress));
    }

    @Override
    public synchronized SandboxClient client(Consumer<String> progress) throws IOException {
        if (client == null) {
            Program program = subject.compiledClient();
            client =
                    build == null
                            ? Sandboxed.client(program, subject.choice(), kits, progress)
                            : SandboxClient.of(
                                    program,
                                    build::clientForContainers,
                                    subject.choice().client().leader(),
                                    kits,
                                    progress);
        }
        return client;
    }

    @Override
    public Lineup lineup(Setup setup) throws IOException {
        List<LocalNode> nodes = subject.nodesFor(setup);
        List<Service> services = new ArrayList<>();
        for (LocalNode node : nodes) {
            ContainerSpec container =
                    image(setup.progress())
                            .withCommand(
                                    List.of(
                                            "sh",
                                            "-c",
                                            withFixedNames(node.writeFiles())
                                                    + " && exec sh -c \"$1\"",
                                            node.name(),
                                            withFixedNames(node.command())),
                                    PROJECT)
                            .withEnvironment(
                                    Maps.transformValues(node.environment(), this::withFixedNames));
            var network =
                    new Deployment.Host(
                            node.port(),
                            node.hostName(nodes),
                            node.aliases(nodes),
                            List.of(),
                            List.of(),
                            Map.of());
            services.add(
                    new Service(
                            node.name(),
                            HostRole.MEMBER,
                            network,
                            node.port(),
                            container,
                            Collections.emptySortedMap()));
        }
        UserClient user = subject.client(subject.compiledClient());
        return new Lineup(
                services,
                new ClientSystem(subject.system(), user),
                user,
                List.of(workingFolder),
                subject.forwarding(),
                subject.startupMillis());
    }

    private String withFixedNames(String text) {
        String moved = build == null ? text : text.replace(build.folder().toString(), BUILT);
        return ShellWords.withMoved(moved, workingFolder, Path.of(PROJECT));
    }
}
