package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.BuildImageCmd;
import com.github.dockerjava.api.command.BuildImageResultCallback;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.AuthConfigurations;
import com.github.dockerjava.api.model.BuildResponseItem;

import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

import raft.checker.history.TemporaryFiles;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The images of an engine, and the means to build more.
 *
 * @param project the lab's own folder
 * @param cache folder for build contexts and logs
 * @param progress receives one sentence about each step that takes time
 */
record ImageStore(Engine engine, Path project, Path cache, Consumer<String> progress) {
    /** The lock of a file keeps out only other processes. */
    private static final ReentrantLock IN_PROCESS = new ReentrantLock();

    private static final long BUILD_SECONDS = 300;

    /** A base image whose name does not depend on an argument of the build. */
    private static final Pattern FROM =
            Pattern.compile("(?im)^\\s*FROM\\s+(?:--\\S+\\s+)*([^\\s$]+)");

    /** A step of a Dockerfile failed. */
    static final class BuildFailure extends EngineException {
        private static final long serialVersionUID = 1L;

        /** The last line that the failed step printed, or else the engine's error. */
        final String lastWords;

        BuildFailure(String tag, String lastWords, Throwable cause) {
            super("building the image " + tag + " failed: " + lastWords, cause);
            this.lastWords = lastWords;
        }
    }

    /** Collects what the current step of a build prints. */
    private static final class Output extends BuildImageResultCallback {
        private volatile String lastLine = "";

        @Override
        public void onNext(BuildResponseItem item) {
            String text = Objects.requireNonNullElse(item.getStream(), "");
            for (String raw : text.replaceAll("\u001b\\[[0-9;]*m", "").lines().toList()) {
                String line = raw.strip();
                if (line.matches("(?i)step \\d+/\\d+.*")) {
                    lastLine = "";
                } else if (!line.isEmpty()
                        && !line.matches("(--+>|Removing intermediate|: exit status).*")) {
                    lastLine = line;
                }
            }
            super.onNext(item);
        }
    }

    /**
     * Locks this image, so that two runs do not both build it. Each image locks its own byte of the
     * lock file, so a long build does not hold up runs that need other images.
     */
    Closeable lock(String tag) throws IOException {
        IN_PROCESS.lock();
        try {
            Closeable file = lockFile(tag);
            return () -> {
                try {
                    file.close();
                } finally {
                    IN_PROCESS.unlock();
                }
            };
        } catch (IOException | RuntimeException e) {
            IN_PROCESS.unlock();
            throw e;
        }
    }

    private Closeable lockFile(String tag) throws IOException {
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

    /** Pulls an image unless it is present. */
    void fetch(String image) throws EngineException {
        if (!has(image)) {
            Pull.run(engine, image, progress);
        }
    }

    /** Builds an image from the Dockerfile in a folder. */
    void build(Path context, Map<String, String> arguments, String tag) throws IOException {
        Path archive = TemporaryFiles.file(cache, "context.", ".tar");
        Output output = new Output();
        try (output) {
            packed(context, archive);
            try (InputStream content = Files.newInputStream(archive)) {
                BuildImageCmd command =
                        engine.streams()
                                .buildImageCmd(content)
                                .withTags(Set.of(tag))
                                .withLabels(Map.of(Owner.IMAGE, tag))
                                .withBuildAuthConfigs(logins(context.resolve("Dockerfile")))
                                .withRemove(true)
                                .withForcerm(true)
                                .withPull(false);
                engine.settings().proxies(engine.host()).forEach(command::withBuildArg);
                arguments.forEach(command::withBuildArg);
                String id = command.exec(output).awaitImageId(BUILD_SECONDS, TimeUnit.SECONDS);
                assert !id.isEmpty();
            }
        } catch (RuntimeException e) {
            throw new BuildFailure(
                    tag, output.lastLine.isEmpty() ? Engine.rootMessage(e) : output.lastLine, e);
        } finally {
            Files.deleteIfExists(archive);
        }
    }

    /** Returns the user's logins for the base images of a Dockerfile. */
    private AuthConfigurations logins(Path dockerfile) throws IOException {
        AuthConfigurations logins = new AuthConfigurations();
        for (var from : FROM.matcher(Files.readString(dockerfile)).results().toList()) {
            AuthConfig login =
                    from.group(1).equals("scratch")
                            ? null
                            : Logins.of(engine.settings(), new ImageName(from.group(1))).login();
            if (login != null) {
                logins.addConfig(login);
            }
        }
        return logins;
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

    boolean has(String image) {
        try {
            engine.commands().inspectImageCmd(image).exec();
            return true;
        } catch (NotFoundException e) {
            return false;
        }
    }

    /**
     * Returns the tag for an image that is built on another one. It is the same in each of Docker's
     * image stores, so a copied image is not built again.
     *
     * @param recipe a text that changes with everything else that the build uses
     */
    String tagOn(String base, String repository, String recipe) {
        ImageIdentity identity = ImageIdentity.of(engine.commands().inspectImageCmd(base).exec());
        String version = Hashes.shortHash(identity.digest() + recipe);
        String tag = repository + ":" + version;
        if (!has(tag)) {
            // The tags of 0.4.0 depend on the base's ID. Saved runs need those very images.
            identity.ids().stream()
                    .map(id -> repository + ":" + Hashes.shortHash(id + recipe))
                    .filter(this::has)
                    .findFirst()
                    .ifPresent(earlier ->
                            engine.commands().tagImageCmd(earlier, repository, version).exec());
        }
        return tag;
    }

    /** Returns the text of a file in the folder docker/. */
    String definition(String name) throws IOException {
        return Files.readString(project.resolve("docker").resolve(name));
    }
}
