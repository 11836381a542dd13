package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.files.FileTools;
import raft.harness.support.os.User;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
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

    private static final String NODE = "raftlab/node";

    /**
     * Name of an optional program in an {@link ImageSource.Folder}. The program runs on this
     * machine and fetches files that the build copies.
     */
    private static final String PREPARE = "prepare";

    private final ImageStore store;
    private final NodeJava java;
    private final Path definitions;
    private final Path cache;
    private final Consumer<String> progress;

    private Images(Engine engine, Consumer<String> progress) throws EngineException {
        this.store = new ImageStore(engine, ProjectFolder.find(), ProjectFolder.cache(), progress);
        this.java = new NodeJava(store);
        this.definitions = store.project().resolve("docker");
        this.cache = store.cache();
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
            throw engine.explain(e);
        } catch (IOException | RuntimeException e) {
            throw engine.explain(
                    new EngineException(
                            "the images could not be built: " + Engine.rootMessage(e), e));
        }
    }

    /** Builds the images that are missing, before any cluster needs them. */
    public static void ensure(ImageSource node, Consumer<String> progress) throws EngineException {
        try (Engine engine = Engine.connect()) {
            var _ = ensure(engine, node, progress);
        }
    }

    /**
     * Which images are present, determined without building any.
     *
     * @param net tag of the network container's image, or null if it is missing
     * @param words the state of the images in a few words, for the user
     * @param present whether all images are present
     */
    public record Outlook(@Nullable String net, boolean present, String words) {}

    public static Outlook outlook(Engine engine, Path nodeJar) throws IOException {
        Images images = new Images(engine, line -> {});
        Bases made = images.basesOfNow();
        String net = images.store.has(made.net()) ? made.net() : null;
        if (net != null && images.store.has(made.base())) {
            String runtime = images.java.tag(made.base(), RuntimeImage.OWN_NODE);
            boolean whole =
                    images.store.has(runtime)
                            && Files.isReadable(nodeJar)
                            && images.store.has(
                                    images.nodeTag(runtime, Files.readAllBytes(nodeJar)));
            return new Outlook(
                    net,
                    whole,
                    whole
                            ? "all present"
                            : "base images present; the node's image will be built in seconds");
        }
        if (images.store.has(DEBIAN)) {
            return new Outlook(net, false, "will be built from " + DEBIAN + ", which is present");
        }
        return new Outlook(
                net,
                false,
                images.canBootstrap()
                        ? "will be pulled, or built from this machine's Debian packages"
                        : "the first run pulls " + DEBIAN + ", so it needs the network");
    }

    /**
     * Makes sure that Java starts in the nodes' image, as a run does, and keeps the image for later
     * runs.
     *
     * @return which Java the nodes get, or null if there is no base image to try it in
     * @throws EngineException if no Java starts
     */
    public static @Nullable String checkJava(Engine engine, Consumer<String> progress)
            throws IOException {
        Images images = new Images(engine, progress);
        for (String base : List.of(images.basesOfNow().base(), DEBIAN)) {
            if (images.store.has(base)) {
                return images.java.origin(images.java.ensure(base, RuntimeImage.OWN_NODE));
            }
        }
        return null;
    }

    /** Returns the tag of the image with the fault tools, which is built if it is missing. */
    static String tools(Engine engine, Consumer<String> progress) throws IOException {
        return new Images(engine, progress).bases().net();
    }

    /**
     * Returns the tag of the image with Debian's essential packages, which is built if it is
     * missing.
     */
    public static String base(Consumer<String> progress) throws IOException {
        try (Engine engine = Engine.connect()) {
            return new Images(engine, progress).bases().base();
        }
    }

    /**
     * Identifies an image, which is pulled if it is missing. If that fails, its digest is ""; a run
     * then says why.
     */
    public static ImageIdentity identity(String image, Consumer<String> progress) {
        try (Engine engine = Engine.connect()) {
            new Images(engine, progress).store.fetch(image);
            return ImageIdentity.of(engine.commands().inspectImageCmd(image).exec());
        } catch (EngineException | RuntimeException e) {
            return ImageIdentity.MISSING;
        }
    }

    /**
     * Returns the IDs that an image has here and in the other store. That reads the whole image.
     */
    public static Set<String> idsInAnyStore(String image) {
        Set<String> ids = new LinkedHashSet<>(identity(image, _ -> {}).ids());
        try (Engine engine = Engine.connect()) {
            // Without a tag, the archive would have all images of the repository.
            String id = String.valueOf(engine.commands().inspectImageCmd(image).exec().getId());
            ids.addAll(ImageIdentity.idsIn(engine.commands().saveImageCmd(id).exec()));
            return ids;
        } catch (IOException | RuntimeException e) {
            return ids;
        }
    }

    /** If RAFT_NET_IMAGE is set, uses that image for the network containers. */
    private static Ready withOtherNet(Ready made) {
        String told = System.getenv("RAFT_NET_IMAGE");
        return told == null || told.isBlank() ? made : new Ready(told, made.node());
    }

    private record Bases(String base, String net) {}

    private Ready withImage(String image) throws IOException {
        store.fetch(image);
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
                        ? Map.of("JAVA", java.ensure(bases.base(), RuntimeImage.ANY_SYSTEM))
                        : Map.of("BASE", bases.base());
        StringBuilder parts = new StringBuilder();
        parts.append(new TreeMap<>(source.environment()));
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        for (Path file : files) {
            parts.append(folder.relativize(file))
                    .append(Hashes.shortHash(Files.readAllBytes(file)));
        }
        String image = store.tagOn(base.values().iterator().next(), source.tag(), parts.toString());
        try (var _ = store.lock(source.tag())) {
            if (!store.has(image)) {
                buildFolder(source, files, base, image);
            }
        }
        return new Ready(bases.net(), image);
    }

    private void buildFolder(
            ImageSource.Folder source, List<Path> files, Map<String, String> base, String image)
            throws IOException {
        progress.accept("building the image " + source.tag());
        Path context = TemporaryFiles.folder(cache, "context.");
        try {
            if (Files.isExecutable(source.folder().resolve(PREPARE))) {
                prepare(source, context);
            }
            for (Path file : files) {
                Path copy = context.resolve(source.folder().relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
            store.build(context, base, image);
        } finally {
            FileTools.deleteTree(context);
        }
    }

    private void prepare(ImageSource.Folder source, Path context) throws IOException {
        Path log = cache.resolve(source.tag().replace('/', '-') + ".log");
        Path program = source.folder().resolve(PREPARE);
        String took =
                Script.run(
                        program,
                        source.environment(),
                        context.toString(),
                        log,
                        Script.USUAL_LIMIT,
                        why -> program + " failed: " + why + " (full log: " + log + ")");
        progress.accept("the image " + source.tag() + " uses " + took);
    }

    private Ready withNode(Path nodeJar) throws IOException {
        if (!Files.isReadable(nodeJar)) {
            throw new EngineException("the node's jar " + nodeJar + " is missing; build it first");
        }
        Bases bases = bases();
        String runtime = java.ensure(bases.base(), RuntimeImage.OWN_NODE);
        return new Ready(bases.net(), node(runtime, nodeJar));
    }

    private String node(String runtime, Path nodeJar) throws IOException {
        byte[] jar = Files.readAllBytes(nodeJar);
        String dockerfile = store.definition("node.Dockerfile");
        String tag = nodeTag(runtime, jar);
        try (var _ = store.lock(tag)) {
            if (!store.has(tag)) {
                progress.accept("building the image of " + nodeJar.getFileName());
                Path context = TemporaryFiles.folder(cache, "context.");
                try {
                    Files.write(context.resolve("raft-node.jar"), jar);
                    Files.writeString(context.resolve("Dockerfile"), dockerfile);
                    store.build(context, Map.of("RUNTIME", runtime), tag);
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
                + Hashes.shortHash(
                        runtime + store.definition("node.Dockerfile") + Hashes.shortHash(jar));
    }

    /**
     * Returns the tags of raftlab/base and raftlab/net, and builds these images if they are
     * missing. They are based on debian:bookworm-slim if possible, otherwise on this machine's
     * packages.
     */
    private Bases bases() throws IOException {
        Bases made = basesOfNow();
        try (var _ = store.lock(BASE)) {
            if (!store.has(made.base()) || !store.has(made.net())) {
                buildBases(made);
            }
        }
        return made;
    }

    private void buildBases(Bases made) throws IOException {
        String why;
        try {
            store.fetch(DEBIAN);
            progress.accept("building the image with the fault tools (once)");
            fromDebian(store.definition("net.Dockerfile"), made);
            return;
        } catch (ImageStore.BuildFailure e) {
            why = "packages cannot be installed in a container here (" + e.lastWords + ")";
        } catch (EngineException e) {
            if (!canBootstrap() || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            why = e.problem();
        }
        if (!canBootstrap() || !store.engine().answers()) {
            throw new EngineException(
                    why,
                    "check the network; behind a proxy, set \"proxies\" in "
                            + store.engine().settings().configFile(),
                    null);
        }
        progress.accept(why);
        bootstrap(made);
    }

    /** Whether {@code docker/bootstrap} can build the base images from this machine's packages. */
    private boolean canBootstrap() {
        return store.engine().runsProgramsOfThisMachine()
                && User.ofProcess().isRoot()
                && Files.isExecutable(Path.of("/usr/bin/apt-get"));
    }

    private Bases basesOfNow() throws IOException {
        String version =
                Hashes.shortHash(
                        store.definition("bootstrap")
                                + store.definition("net.Dockerfile")
                                + FaultSources.version(store.project()));
        return new Bases(BASE + ":" + version, NET + ":" + version);
    }

    private void fromDebian(String netDockerfile, Bases made) throws IOException {
        Path context = TemporaryFiles.folder(cache, "context.");
        try {
            Files.writeString(context.resolve("Dockerfile"), netDockerfile);
            for (Path file : FaultSources.of(store.project())) {
                Path copy = context.resolve(store.project().relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
            store.build(context, Map.of("BASE", DEBIAN), made.net());
        } finally {
            FileTools.deleteTree(context);
        }
        String version = made.base().substring(BASE.length() + 1);
        store.engine().commands().tagImageCmd(DEBIAN, BASE, version).exec();
    }

    private void bootstrap(Bases made) throws IOException {
        progress.accept(
                "building a base image from this machine's Debian packages (once, about 30 s)");
        Path work = TemporaryFiles.folder(cache, "bootstrap.");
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
                Script.run(
                        definitions.resolve("bootstrap"),
                        Map.of(),
                        work.toString(),
                        log,
                        Script.USUAL_LIMIT,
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
     * Turns an archive into an image. This method uses a Dockerfile with ADD, because the Docker
     * client library's import command sends an empty body.
     */
    private void importImage(Path work, String archive, String tag) throws IOException {
        Path context = Files.createDirectory(work.resolve("context-" + archive));
        Files.move(work.resolve(archive), context.resolve(archive));
        Files.writeString(
                context.resolve("Dockerfile"),
                "FROM scratch\nADD " + archive + " /\nCMD [\"bash\"]\n");
        store.build(context, Map.of(), tag);
    }
}
