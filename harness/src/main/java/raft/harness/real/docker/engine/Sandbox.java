package raft.harness.real.docker.engine;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.Shell;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The one container in which the scheduler runs the nodes of images. Its first process is a shell
 * that reads from the lab, so the engine ends and removes it even if the lab is killed.
 */
public final class Sandbox implements AutoCloseable {
    private static final long COMMAND_MILLIS = 60_000;

    /**
     * With this setting, Ubuntu gives rights in a user namespace only to a process that has
     * SYS_ADMIN. Only the sandbox can read it, because the engine may be in a virtual machine.
     */
    private static final String RESTRICTION =
            "/proc/sys/kernel/apparmor_restrict_unprivileged_userns";

    /** The engines on which this process has met that restriction. */
    private static final Set<URI> RESTRICTED = ConcurrentHashMap.newKeySet();

    private final Engine engine;
    private final List<String> given;
    private final String container;
    private final PodShell shell;
    private final @Nullable Path fifos;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private Sandbox(Engine engine, List<String> given, String container, @Nullable Path fifos)
            throws IOException {
        this.engine = engine;
        this.given = given;
        this.container = container;
        this.fifos = fifos;
        this.shell = PodShell.ofFirstProcess(engine, container);
    }

    /**
     * Starts a sandbox with the images and files that these containers need.
     *
     * @throws IOException with one sentence for the user
     */
    public static Sandbox start(String runId, List<ContainerSpec> specs, Consumer<String> progress)
            throws IOException {
        Engine engine = Engine.connect();
        try {
            Cleaner.cleanStale(engine).forEach(report -> progress.accept(report.words()));
            List<String> given =
                    specs.stream()
                            .flatMap(spec -> spec.mounts().stream())
                            .filter(ContainerSpec.Mount::isOfMachine)
                            .map(ContainerSpec.Mount::source)
                            .distinct()
                            .toList();
            List<Mount> mounts = new ArrayList<>(images(engine, specs));
            for (String source : given) {
                String obstacle = whyNotGiven(Path.of(source));
                if (!obstacle.isEmpty()) {
                    throw new IOException(
                            "virtual time does not work here, because "
                                    + obstacle
                                    + "; use --no-virtual-time");
                }
                mounts.add(readOnly(MountType.BIND, source, "/given/" + given.indexOf(source)));
            }
            String tools =
                    Images.ensure(
                                    engine,
                                    new ImageSource.Named(Images.tools(engine, progress)),
                                    progress)
                            .net();
            Path fifos = engine.sharesKernel() ? SandboxProgram.makeFifos() : null;
            boolean isRestricted = RESTRICTED.contains(engine.host());
            var sandbox =
                    new Sandbox(
                            engine,
                            given,
                            create(engine, runId, tools, mounts, fifos, isRestricted),
                            fifos);
            Shell.Answer trial = sandbox.tryUserNamespace();
            if (!trial.ok() && !isRestricted && sandbox.seesRestriction()) {
                RESTRICTED.add(engine.host());
                sandbox.remove();
                sandbox =
                        new Sandbox(
                                engine,
                                given,
                                create(engine, runId, tools, mounts, fifos, true),
                                fifos);
                trial = sandbox.tryUserNamespace();
            }
            if (!trial.ok()) {
                throw sandbox.noUserNamespace(trial);
            }
            sandbox.begin();
            return sandbox;
        } catch (IOException | RuntimeException e) {
            // An interrupt would abort the cleanup too.
            boolean wasInterrupted = Thread.interrupted();
            engine.close();
            Cleaner.removeRuns(List.of(runId));
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            throw engine.explain(
                    e instanceof IOException
                            ? e
                            : new EngineException(
                                    "the container for virtual time could not be started: "
                                            + Engine.rootMessage(e),
                                    e));
        }
    }

    /** Returns why a sandbox must not get a path of this machine, or "". */
    public static String whyNotGiven(Path source) throws IOException {
        if (!Files.exists(source)) {
            return "";
        }
        Path real = source.toRealPath();
        for (Path socket :
                Stream.of(
                                DockerSettings.ofUser().address().socket(),
                                Path.of("/var/run/docker.sock"))
                        .filter(Objects::nonNull)
                        .filter(Files::exists)
                        .toList()) {
            if (socket.toRealPath().startsWith(real)) {
                return "a mount of " + source + " would lead to the Docker daemon";
            }
        }
        return Files.isDirectory(real) || Files.isRegularFile(real)
                ? ""
                : "the mount " + source + " is a socket or a device";
    }

    private static List<Mount> images(Engine engine, List<ContainerSpec> specs) throws IOException {
        Map<String, Mount> mounts = new TreeMap<>();
        for (UnpackedImage image :
                specs.stream()
                        .map(ContainerSpec::image)
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList()) {
            if (!UnpackedImages.exists(engine, image.key())) {
                throw new EngineException(
                        "the unpacked image "
                                + image.name()
                                + " has been removed meanwhile; run this command again");
            }
            mounts.put(
                    image.key(),
                    readOnly(
                            MountType.VOLUME,
                            UnpackedImages.volume(image.key()),
                            "/images/" + image.key()));
        }
        return List.copyOf(mounts.values());
    }

    private static Mount readOnly(MountType type, String source, String target) {
        return new Mount().withType(type).withSource(source).withTarget(target).withReadOnly(true);
    }

    private static String create(
            Engine engine,
            String runId,
            String image,
            List<Mount> mounts,
            @Nullable Path fifos,
            boolean isRestricted) {
        List<Mount> all = new ArrayList<>(mounts);
        if (fifos != null) {
            all.add(readOnly(MountType.BIND, fifos.toString(), SandboxProgram.FIFOS));
        }
        try {
            return engine.commands()
                    .createContainerCmd(image)
                    .withName(
                            Containers.prefix(runId) + (isRestricted ? "admin-sandbox" : "sandbox"))
                    .withLabels(Owner.here(runId).labels())
                    .withEntrypoint("bash", "--norc", "--noprofile")
                    .withCmd(List.of())
                    .withStdinOpen(true)
                    .withStdInOnce(true)
                    .withAttachStdin(true)
                    .withHostConfig(
                            SandboxRights.of(engine, isRestricted)
                                    .withMounts(all)
                                    .withAutoRemove(true)
                                    .withLogConfig(new LogConfig(LogConfig.LoggingType.NONE)))
                    .exec()
                    .getId();
        } catch (DockerException e) {
            if (fifos == null) {
                throw e;
            }
            // The lab itself may be in a container, whose files the engine does not see.
            return create(engine, runId, image, mounts, null, isRestricted);
        }
    }

    private Shell.Answer tryUserNamespace() throws IOException {
        return shell.run(
                "/opt/faults/lib/container userns mount -n -t tmpfs none /hosts", COMMAND_MILLIS);
    }

    /** A setting that the sandbox may not read counts as turned on. */
    private boolean seesRestriction() throws IOException {
        return shell.run("test -e %1$s && ! grep -qx 0 %1$s".formatted(RESTRICTION), COMMAND_MILLIS)
                .ok();
    }

    private IOException noUserNamespace(Shell.Answer trial) throws IOException {
        String remedy =
                seesRestriction()
                        ? "run 'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0' there"
                                + " (with Colima: after 'colima ssh'), or "
                        : "";
        return new IOException(
                "virtual time does not work here, because the Docker daemon's machine allows no user namespaces (%s); %suse --no-virtual-time"
                        .formatted(trial.output().strip().lines().findFirst().orElse(""), remedy));
    }

    private void begin() throws IOException {
        shell.replaceBy("/opt/faults/lib/container userns bash --norc --noprofile");
        var _ =
                shell.check(
                        "export LC_ALL=C; . /opt/faults/sandbox && begin_sandbox", COMMAND_MILLIS);
    }

    /** Returns a shell that has the functions of harness/native/sandbox. */
    public Shell shell() {
        return shell;
    }

    /** Returns why the container has gone although the lab still needs it, or "". */
    public String whyLost() {
        try {
            // The shell's stream may end a moment after the streams of a program.
            var _ = shell.run("true", COMMAND_MILLIS);
            return "";
        } catch (IOException e) {
            return shell.hasEnded() && !isClosed.get() ? engine.lossOfContainers() : "";
        }
    }

    /** Returns the path at which the shell sees a source of a mount. */
    public String pathOf(ContainerSpec.Mount mount) {
        return "/given/" + given.indexOf(mount.source());
    }

    /** Returns the memory of the engine's machine. */
    public long memoryBytes() throws IOException {
        return Long.parseLong(
                        shell.check("read -r _ size _ </proc/meminfo; echo $size", COMMAND_MILLIS)
                                .strip())
                << 10;
    }

    /** Starts a program in the shell's namespaces. Call it once. */
    public SandboxProgram start(List<String> command) throws IOException {
        return SandboxProgram.start(command, shell, fifos, () -> new PodShell(engine, container));
    }

    /** Ends all its processes. Any thread may call this. */
    @Override
    public void close() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        boolean wasInterrupted = Thread.interrupted();
        try (engine) {
            remove();
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void remove() {
        try (shell) {
            engine.commands().removeContainerCmd(container).withForce(true).exec();
        } catch (RuntimeException e) {
            // The engine removes it by itself, because its input has ended.
        }
    }
}
