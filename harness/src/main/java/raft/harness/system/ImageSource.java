package raft.harness.system;

import java.nio.file.Path;
import java.util.Map;

/** The source of a node's image. */
public sealed interface ImageSource {
    /** An image that the engine has or can pull. It is used unchanged. */
    record Named(String image) implements ImageSource {}

    /** Our own node's image with this jar. */
    record NodeJar(Path jar) implements ImageSource {}

    /**
     * An image that is built from a folder, unless the engine already has that image. Its {@code
     * Dockerfile} must begin with {@code ARG BASE} and {@code FROM ${BASE}}, or with {@code ARG
     * JAVA} and {@code FROM ${JAVA}}. BASE is an image with Debian's essential packages. JAVA also
     * has a Java runtime.
     *
     * <p>If the folder has a program {@code prepare}, that program runs on this machine before the
     * build. Its argument is an empty folder, where it puts the files that the Dockerfile copies,
     * so no container needs network access. The first line of its output must name the software and
     * version that it used. If it fails, the last line of its standard error must say why.
     *
     * @param tag the image's name without a version, for example "raftlab/etcd"
     * @param environment environment variables for {@code prepare}, for example the version to
     *     fetch
     */
    record Folder(String tag, Path folder, Map<String, String> environment) implements ImageSource {
        public Folder {
            environment = Map.copyOf(environment);
        }

        public Folder(String tag, Path folder) {
            this(tag, folder, Map.of());
        }
    }

    /**
     * An external tool creates the containers, so {@link SystemUnderTest#start} is never called.
     */
    record Deployed(Deployment deployment) implements ImageSource {}
}
