package raft.harness.real.docker.engine;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.ContainerConfig;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the image that adds Java to a base image. The last step of the build starts Java, so the
 * image exists only if its Java works. If one {@link Source} fails, the next one is tried.
 */
final class NodeJava {
    private static final String IMAGE = "raftlab/runtime";
    private static final String OFFICIAL = "eclipse-temurin:25-jre";

    /** Label of the image; its value is {@link Source#words}. */
    private static final String ORIGIN = "raftlab.java";

    /** A library's file in the output of ldd. */
    private static final Pattern LIBRARY = Pattern.compile("/\\S+(?= \\(0x)");

    /** Where Java can come from, the cheapest first. */
    enum Source {
        OWN("this machine's Java"),

        /** For a Java that needs a newer C library than the image has. */
        OWN_WITH_LIBRARIES("this machine's Java with its system libraries"),

        OFFICIAL_IMAGE("the Java of " + OFFICIAL),
        DOWNLOAD("a download of Temurin 25");

        final String words;

        Source(String words) {
            this.words = words;
        }
    }

    private final ImageStore store;
    private final String official;

    NodeJava(ImageStore store) {
        this(store, OFFICIAL);
    }

    /**
     * @param official an image with a Java runtime in /opt/java/openjdk
     */
    NodeJava(ImageStore store, String official) {
        this.store = store;
        this.official = official;
    }

    String tag(String base, RuntimeImage runtime) throws IOException {
        return store.tagOn(base, IMAGE, store.definition("runtime.Dockerfile") + runtime.key());
    }

    /** Says where the Java in one of these images came from. */
    String origin(String tag) {
        ContainerConfig config = store.engine().commands().inspectImageCmd(tag).exec().getConfig();
        Map<String, String> labels = config == null ? null : config.getLabels();
        return labels == null ? "Java" : labels.getOrDefault(ORIGIN, "Java");
    }

    /**
     * Returns the image's tag, and builds the image if it is missing.
     *
     * @throws EngineException if no source gives a Java that starts
     */
    String ensure(String base, RuntimeImage runtime) throws IOException {
        String tag = tag(base, runtime);
        try (var _ = store.lock(tag)) {
            if (!store.has(tag)) {
                buildFromAny(
                        sources(store.engine().runsProgramsOfThisMachine()), base, runtime, tag);
            }
        }
        return tag;
    }

    static List<Source> sources(boolean ownCanRun) {
        return ownCanRun
                ? List.of(Source.values())
                : List.of(Source.OFFICIAL_IMAGE, Source.DOWNLOAD);
    }

    void buildFromAny(List<Source> sources, String base, RuntimeImage runtime, String tag)
            throws IOException {
        for (Source source : sources) {
            Path context = TemporaryFiles.folder(store.cache(), "context.");
            try {
                put(source, runtime, Files.createDirectory(context.resolve("opt")));
                Files.writeString(
                        context.resolve("Dockerfile"), store.definition("runtime.Dockerfile"));
                store.build(context, Map.of("BASE", base, "ORIGIN", source.words), tag);
                if (source != Source.OWN) {
                    store.progress().accept("the nodes get " + source.words);
                }
                return;
            } catch (EngineException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                String why =
                        e instanceof ImageStore.BuildFailure failed
                                ? failed.lastWords
                                : e.problem();
                store.progress().accept("the nodes cannot use " + source.words + ": " + why);
            } finally {
                FileTools.deleteTree(context);
            }
        }
        throw new EngineException(
                "no Java starts in the nodes' image (Linux on "
                        + store.engine().architecture()
                        + ")",
                "run 'docker pull " + OFFICIAL + "', or load that image with 'docker load'",
                null);
    }

    /** Fills the folder that becomes /opt in the image. */
    private void put(Source source, RuntimeImage runtime, Path opt) throws IOException {
        Path java = opt.resolve("java");
        switch (source) {
            case OWN, OWN_WITH_LIBRARIES -> {
                Path own =
                        runtime.ensure(store.cache(), store.progress()).resolve("jre").toRealPath();
                Files.createSymbolicLink(java, own);
                if (source == Source.OWN_WITH_LIBRARIES) {
                    linkLibraries(own, Files.createDirectory(opt.resolve("libraries")));
                }
            }
            case OFFICIAL_IMAGE -> copyOfficial(java);
            case DOWNLOAD -> Files.createSymbolicLink(java, download());
        }
    }

    /** Links the system libraries that a Java runtime needs, and their loader, into a folder. */
    private static void linkLibraries(Path runtime, Path folder) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("ldd", runtime.resolve("bin/java").toString()));
        try (Stream<Path> files = Files.walk(runtime)) {
            files.map(Path::toString).filter(file -> file.endsWith(".so")).forEach(command::add);
        }
        String needed;
        try (InputStream output =
                new ProcessBuilder(command).redirectErrorStream(true).start().getInputStream()) {
            needed = new String(output.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new EngineException("ldd is missing", e);
        }
        for (MatchResult found : LIBRARY.matcher(needed).results().toList()) {
            Path library = Path.of(found.group());
            Path link = folder.resolve(library.getFileName());
            if (Files.exists(library)
                    && !library.toRealPath().startsWith(runtime)
                    && !Files.exists(link)) {
                Files.createSymbolicLink(link, library);
            }
        }
    }

    /** Copies the runtime out of the official image, through a container that never starts. */
    private void copyOfficial(Path target) throws IOException {
        store.fetch(official);
        DockerClient docker = store.engine().commands();
        String run = "java-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        try {
            String container =
                    docker.createContainerCmd(official)
                            .withLabels(Owner.here(run).labels())
                            .withCmd("true")
                            .exec()
                            .getId();
            try (var tar =
                    new TarArchiveInputStream(
                            docker.copyArchiveFromContainerCmd(container, "/opt/java/openjdk")
                                    .exec())) {
                for (TarArchiveEntry entry; (entry = tar.getNextEntry()) != null; ) {
                    Path file =
                            target.resolve(entry.getName().replaceFirst("^[^/]*/", "")).normalize();
                    // The only links are those among the licence files.
                    if (entry.isFile() && !entry.isSymbolicLink() && file.startsWith(target)) {
                        Files.createDirectories(file.getParent());
                        Files.copy(tar, file);
                        var _ = file.toFile().setExecutable((entry.getMode() & 0100) != 0);
                    }
                }
            }
        } catch (RuntimeException e) {
            throw new EngineException(Engine.rootMessage(e), e);
        } finally {
            Cleaner.removeRun(store.engine(), run);
        }
    }

    private Path download() throws IOException {
        String tool = "jre-linux-" + store.engine().architecture();
        Path folder = store.cache().resolve(tool);
        if (!Files.isDirectory(folder)) {
            store.progress().accept("downloading Java for the nodes (once)");
            Script.run(
                    store.project().resolve(".ci/get"),
                    Map.of("XDG_CACHE_HOME", String.valueOf(store.cache().getParent())),
                    tool,
                    store.cache().resolve(tool + ".log"),
                    Script.USUAL_LIMIT,
                    why -> why.replaceFirst("^raft: ", ""));
        }
        return folder;
    }
}
