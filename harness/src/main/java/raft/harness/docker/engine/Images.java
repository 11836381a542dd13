package raft.harness.docker.engine;

import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.command.BuildImageResultCallback;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.PullResponseItem;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;

import raft.harness.files.FileTools;
import raft.harness.system.ImageSource;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Builds the images of a pod if they are missing. Their tags are hashes of the files they are built
 * from, so nothing is built twice and any edit causes a new build.
 *
 * <p>{@code raftlab/net} is Debian with the fault tools. {@code raftlab/node} has three parts:
 * Debian's essential packages, the Java runtime, and the node's jar. A different jar (such as a
 * node with a planted bug) needs only one new small layer, which takes well under a second.
 *
 * <p>Both start from {@code debian:bookworm-slim}. If that image cannot be pulled or used, {@code
 * docker/bootstrap} builds a replacement from this machine's packages.
 */
public final class Images {
    private static final String DEBIAN = "debian:bookworm-slim";
    private static final String BASE = "raftlab/base";
    private static final String NET = "raftlab/net";
    private static final String RUNTIME = "raftlab/runtime";
    private static final String NODE = "raftlab/node";

    /**
     * Name of an optional program in an {@link ImageSource.Folder}. The program runs on this
     * machine and fetches files that the build copies.
     */
    private static final String PREPARE = "prepare";

    /** Maximum time to pull an image. After that, the image counts as unavailable. */
    private static final long PULL_SECONDS = 60;

    private static final long BUILD_SECONDS = 300;
    private static final Duration PROGRAM_LIMIT = Duration.ofMinutes(10);

    private final Engine engine;
    private final Path definitions;
    private final Path cache;
    private final Consumer<String> progress;

    private Images(Engine engine, Consumer<String> progress) throws EngineException {
        this.engine = engine;
        this.definitions = ProjectFolder.find().resolve("docker");
        this.cache = ProjectFolder.cache();
        this.progress = progress;
    }

    /**
     * Tags of a pod's two images, which are ready to use.
     *
     * @param node "" if an external tool such as Compose creates the nodes' containers
     */
    public record Ready(String net, String node) {}

    /**
     * Builds the images that are missing.
     *
     * @param node source of the node's image
     * @param progress receives one sentence about each step that takes time
     * @throws EngineException if an image can be neither built nor pulled; the message says why
     */
    public static Ready ensure(Engine engine, ImageSource node, Consumer<String> progress)
            throws EngineException {
        Images images = new Images(engine, progress);
        try {
            return withOtherNet(
                    switch (node) {
                        case ImageSource.NodeJar(Path jar) -> images.withNode(jar);
                        case ImageSource.Named(String image) -> images.withImage(image);
                        case ImageSource.Folder folder -> images.withFolder(folder);
                        case ImageSource.Deployed _ -> new Ready(images.bases().net(), "");
                    });
        } catch (EngineException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new EngineException("the images could not be built: " + Engine.rootMessage(e), e);
        }
    }

    /**
     * Which images are present, determined without building any.
     *
     * @param net tag of the network container's image, or null if it is missing
     * @param canBeMade whether the missing images can be built, as far as that is known
     * @param words the state of the images in a few words, for the user
     * @param present whether all images are present
     */
    public record Outlook(@Nullable String net, boolean present, boolean canBeMade, String words) {}

    public static Outlook outlook(Engine engine, Path nodeJar) throws IOException {
        Images images = new Images(engine, line -> {});
        Bases made = images.basesOfNow();
        String net = images.has(made.net()) ? made.net() : null;
        if (net != null && images.has(made.base())) {
            String runtime = images.runtimeTag(made.base(), RuntimeImage.OWN_NODE);
            boolean whole =
                    images.has(runtime)
                            && Files.isReadable(nodeJar)
                            && images.has(images.nodeTag(runtime, Files.readAllBytes(nodeJar)));
            return new Outlook(
                    net,
                    whole,
                    true,
                    whole
                            ? "all present"
                            : "base images present; the node's image will be built in seconds");
        }
        if (images.has(DEBIAN)) {
            return new Outlook(
                    net, false, true, "will be built from " + DEBIAN + ", which is present");
        }
        boolean bootstrap =
                "root".equals(System.getProperty("user.name"))
                        && Files.isExecutable(Path.of("/usr/bin/apt-get"));
        return new Outlook(
                net,
                false,
                bootstrap,
                bootstrap
                        ? "will be pulled, or built from this machine's Debian packages"
                        : DEBIAN + " is not present, and building it here needs root and apt");
    }

    /**
     * Locks this image, so that two runs do not both build it. Each image locks its own byte of the
     * lock file, so a long build does not hold up runs that need other images.
     */
    private Closeable lock(String tag) throws IOException {
        Files.createDirectories(cache);
        FileChannel channel =
                FileChannel.open(
                        cache.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            channel.lock(Integer.toUnsignedLong(tag.hashCode()), 1, false);
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /** If RAFT_NET_IMAGE is set, uses that image for the network containers. */
    private static Ready withOtherNet(Ready made) {
        String told = System.getenv("RAFT_NET_IMAGE");
        return told == null || told.isBlank() ? made : new Ready(told, made.node());
    }

    private record Bases(String base, String net) {}

    private Ready withImage(String image) throws IOException {
        if (!has(image) && !pulled(image)) {
            throw new EngineException(
                    "there is no image "
                            + image
                            + " and it cannot be pulled; build it, or load it with 'docker load'");
        }
        return new Ready(bases().net(), image);
    }

    /**
     * Builds an image from a folder. The tag is a hash of the folder's files and the base image, so
     * any edit causes a new build.
     */
    private Ready withFolder(ImageSource.Folder source) throws IOException {
        Path folder = source.folder();
        Bases bases = bases();
        boolean needsJava =
                Files.readAllLines(folder.resolve("Dockerfile")).contains("FROM ${JAVA}");
        Map<String, String> base =
                needsJava
                        ? Map.of("JAVA", runtime(bases.base(), RuntimeImage.ANY_SYSTEM))
                        : Map.of("BASE", bases.base());
        StringBuilder parts = new StringBuilder(id(base.values().iterator().next()));
        parts.append(new TreeMap<>(source.environment()));
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        for (Path file : files) {
            parts.append(folder.relativize(file))
                    .append(Hashes.shortHash(Files.readAllBytes(file)));
        }
        String image = source.tag() + ":" + Hashes.shortHash(parts.toString());
        try (var _ = lock(source.tag())) {
            if (!has(image)) {
                buildFolder(source, files, base, image);
            }
        }
        return new Ready(bases.net(), image);
    }

    private void buildFolder(
            ImageSource.Folder source, List<Path> files, Map<String, String> base, String image)
            throws IOException {
        progress.accept("building the image " + source.tag());
        Path context = Files.createTempDirectory(cache, "context.");
        try {
            if (Files.isExecutable(source.folder().resolve(PREPARE))) {
                prepare(source, context);
            }
            for (Path file : files) {
                Path copy = context.resolve(source.folder().relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
            build(context, base, image);
        } finally {
            FileTools.deleteTree(context);
        }
    }

    private void prepare(ImageSource.Folder source, Path context) throws IOException {
        Path log = cache.resolve(source.tag().replace('/', '-') + ".log");
        Path program = source.folder().resolve(PREPARE);
        String took =
                run(
                        program,
                        source.environment(),
                        context,
                        log,
                        PROGRAM_LIMIT,
                        why -> program + " failed: " + why + " (full log: " + log + ")");
        progress.accept("the image " + source.tag() + " uses " + took);
    }

    private Ready withNode(Path nodeJar) throws IOException {
        if (!Files.isReadable(nodeJar)) {
            throw new EngineException("the node's jar " + nodeJar + " is missing; build it first");
        }
        Bases bases = bases();
        String runtime = runtime(bases.base(), RuntimeImage.OWN_NODE);
        return new Ready(bases.net(), node(runtime, nodeJar));
    }

    private String node(String runtime, Path nodeJar) throws IOException {
        byte[] jar = Files.readAllBytes(nodeJar);
        String dockerfile = definition("node.Dockerfile");
        String tag = nodeTag(runtime, jar);
        try (var _ = lock(tag)) {
            if (!has(tag)) {
                progress.accept("building the image of " + nodeJar.getFileName());
                Path context = Files.createTempDirectory(cache, "context.");
                try {
                    Files.write(context.resolve("raft-node.jar"), jar);
                    Files.writeString(context.resolve("Dockerfile"), dockerfile);
                    build(context, Map.of("RUNTIME", runtime), tag);
                } finally {
                    FileTools.deleteTree(context);
                }
            }
        }
        return tag;
    }

    private String nodeTag(String runtime, byte[] jar) throws IOException {
        return NODE
                + ":"
                + Hashes.shortHash(runtime + definition("node.Dockerfile") + Hashes.shortHash(jar));
    }

    private String runtimeTag(String base, RuntimeImage java) throws IOException {
        return RUNTIME
                + ":"
                + Hashes.shortHash(id(base) + definition("runtime.Dockerfile") + java.key());
    }

    private String runtime(String base, RuntimeImage java) throws IOException {
        String dockerfile = definition("runtime.Dockerfile");
        String tag = runtimeTag(base, java);
        try (var _ = lock(tag)) {
            if (!has(tag)) {
                Path context = java.ensure(cache, progress);
                Files.writeString(context.resolve("Dockerfile"), dockerfile);
                build(context, Map.of("BASE", base), tag);
            }
        }
        return tag;
    }

    /**
     * Returns the tags of raftlab/base and raftlab/net, and builds these images if they are
     * missing. They are based on debian:bookworm-slim if possible, otherwise on this machine's
     * packages.
     */
    private Bases bases() throws IOException {
        Bases made = basesOfNow();
        try (var _ = lock(BASE)) {
            if (!has(made.base()) || !has(made.net())) {
                buildBases(made);
            }
        }
        return made;
    }

    private void buildBases(Bases made) throws IOException {
        boolean present = has(DEBIAN);
        if (present || pulled(DEBIAN)) {
            progress.accept("base image: " + DEBIAN + (present ? " is present" : " was pulled"));
            if (fromDebian(definition("net.Dockerfile"), made)) {
                return;
            }
        }
        bootstrap(made);
    }

    private Bases basesOfNow() throws IOException {
        String version =
                Hashes.shortHash(
                        definition("bootstrap")
                                + definition("net.Dockerfile")
                                + definition("faults/disk.c")
                                + definition("faults/packets.c")
                                + definition("faults/make")
                                + definition("faults/run"));
        return new Bases(BASE + ":" + version, NET + ":" + version);
    }

    private boolean fromDebian(String netDockerfile, Bases made) throws IOException {
        Path context = Files.createTempDirectory(cache, "context.");
        try {
            Files.writeString(context.resolve("Dockerfile"), netDockerfile);
            Path faults = Files.createDirectory(context.resolve("faults"));
            for (String file : List.of("disk.c", "packets.c", "make", "run")) {
                Files.copy(
                        definitions.resolve("faults").resolve(file),
                        faults.resolve(file),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
            build(context, Map.of("BASE", DEBIAN), made.net());
        } catch (EngineException e) {
            progress.accept(
                    "packages cannot be installed in a container here (" + e.getMessage() + ")");
            return false;
        } finally {
            FileTools.deleteTree(context);
        }
        String version = made.base().substring(BASE.length() + 1);
        engine.commands().tagImageCmd(DEBIAN, BASE, version).exec();
        return true;
    }

    private void bootstrap(Bases made) throws IOException {
        progress.accept(
                "building a base image from this machine's Debian packages (once, about 30 s)");
        Path work = Files.createTempDirectory(cache, "bootstrap.");
        try {
            runBootstrap(work);
            importImage(work, "net.tar", made.net());
            importImage(work, "base.tar", made.base());
        } finally {
            FileTools.deleteTree(work);
        }
    }

    private void runBootstrap(Path work) throws IOException {
        Path log = cache.resolve("bootstrap.log");
        String tool =
                run(
                        definitions.resolve("bootstrap"),
                        Map.of(),
                        work,
                        log,
                        PROGRAM_LIMIT,
                        why ->
                                "no base image: "
                                        + DEBIAN
                                        + " is unavailable or unusable here, and building a"
                                        + " replacement failed: "
                                        + why
                                        + " (full log: "
                                        + log
                                        + ")");
        progress.accept("base image: built with " + tool);
    }

    /**
     * Runs a program on this machine, with one folder as its argument.
     *
     * @return the first line that the program printed
     * @param failure turns the last line of standard error into an error message
     */
    static String run(
            Path program,
            Map<String, String> environment,
            Path folder,
            Path log,
            Duration limit,
            UnaryOperator<String> failure)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(program.toString(), folder.toString())
                        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                        .redirectError(log.toFile());
        // The program may run Maven, and the lab's Java may be the only one on the machine.
        builder.environment().put("JAVA_HOME", RuntimeImage.JAVA_HOME.toString());
        builder.environment().putAll(environment);
        // Use a file, because reading from a pipe has no timeout.
        Path output = Files.createTempFile(log.getParent(), "output.", ".txt");
        try {
            Process process = builder.redirectOutput(output.toFile()).start();
            try {
                if (!process.waitFor(limit)) {
                    end(process);
                    throw new EngineException(program + " did not end in time; see " + log);
                }
            } catch (InterruptedException e) {
                end(process);
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted while " + program + " ran", e);
            }
            if (process.exitValue() != 0) {
                throw new EngineException(failure.apply(lastLine(log)));
            }
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
        } finally {
            Files.deleteIfExists(output);
        }
    }

    /** Ends a script and the tools that it started. */
    private static void end(Process process) {
        List<ProcessHandle> tools = process.descendants().toList();
        process.destroy();
        tools.forEach(ProcessHandle::destroy);
    }

    private static String lastLine(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank())
                .reduce("", (before, line) -> line.strip());
    }

    /**
     * Turns an archive into an image. This method uses a Dockerfile with ADD, because the Docker
     * client library's import command sends an empty body.
     */
    private void importImage(Path work, String archive, String tag) throws IOException {
        Path context = Files.createDirectory(work.resolve("context-" + archive));
        Files.move(work.resolve(archive), context.resolve(archive));
        Files.writeString(
                context.resolve("Dockerfile"),
                "FROM scratch\nADD " + archive + " /\nCMD [\"bash\"]\n");
        build(context, Map.of(), tag);
    }

    private boolean pulled(String image) {
        progress.accept("pulling " + image);
        try {
            ResultCallback.Adapter<PullResponseItem> pull =
                    engine.streams().pullImageCmd(image).start();
            boolean ended = pull.awaitCompletion(PULL_SECONDS, TimeUnit.SECONDS);
            pull.close();
            return ended && has(image);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (IOException | RuntimeException e) {
            return false; // The registry is unreachable or lacks the image.
        }
    }

    private void build(Path context, Map<String, String> arguments, String tag) throws IOException {
        Path archive = Files.createTempFile(cache, "context.", ".tar");
        try {
            packed(context, archive);
            try (InputStream content = Files.newInputStream(archive)) {
                BuildImageCmd command =
                        engine.streams()
                                .buildImageCmd(content)
                                .withTags(Set.of(tag))
                                .withLabels(Map.of(Owner.IMAGE, tag))
                                .withRemove(true)
                                .withForcerm(true)
                                .withPull(false);
                arguments.forEach(command::withBuildArg);
                String id =
                        command.exec(new BuildImageResultCallback())
                                .awaitImageId(BUILD_SECONDS, TimeUnit.SECONDS);
                assert !id.isEmpty();
            }
        } catch (RuntimeException e) {
            throw new EngineException(
                    "building the image " + tag + " failed: " + Engine.rootMessage(e), e);
        } finally {
            Files.deleteIfExists(archive);
        }
    }

    /**
     * Packs the build context without compression. The Docker client library would compress it,
     * which takes longer than the rest of the build.
     */
    private static void packed(Path context, Path archive) throws IOException {
        try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(archive));
                TarArchiveOutputStream tar = new TarArchiveOutputStream(file);
                // The Java runtime can be a link to a folder.
                Stream<Path> all = Files.walk(context, FileVisitOption.FOLLOW_LINKS)) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            for (Path path : all.filter(Files::isRegularFile).sorted().toList()) {
                TarArchiveEntry entry = new TarArchiveEntry(context.relativize(path).toString());
                entry.setSize(Files.size(path));
                entry.setMode(Files.isExecutable(path) ? 0100755 : 0100644);
                // Leave out times and owners, so that the same content gives the same layer.
                entry.setModTime(0);
                tar.putArchiveEntry(entry);
                Files.copy(path, tar);
                tar.closeArchiveEntry();
            }
        }
    }

    private boolean has(String image) {
        try {
            engine.commands().inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }

    private String id(String image) {
        return String.valueOf(engine.commands().inspectImageCmd(image).exec().getId());
    }

    private String definition(String name) throws IOException {
        return Files.readString(definitions.resolve(name));
    }
}
