package raft.harness.real.docker.engine;

import raft.checker.history.TemporaryFiles;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Builds a small Java runtime for a node. The tool jlink makes it from the JDK that runs this
 * program, even if that JDK has no jmods. The result is cached, so only the first run spends 5 to
 * 15 seconds on it.
 *
 * <p>A release of the lab has no jlink. Its own runtime is small and has all modules that nodes
 * need, so the nodes use that runtime. {@link NodeJava} has other sources if this one does not
 * start in the image.
 */
enum RuntimeImage {
    /** Runtime of our own node, whose jar has no dependencies. */
    OWN_NODE("java.base,java.management,jdk.httpserver"),

    /**
     * Runtime of other stores under test. It has all standard modules, and the JDK modules that
     * libraries often use.
     */
    ANY_SYSTEM("java.se,jdk.httpserver,jdk.management,jdk.net,jdk.unsupported");

    /** Debian's JDK comes with 700 MB of debug symbols. */
    private static final String WITHOUT_SYMBOLS = "--exclude-files=**.debuginfo,**.diz";

    private static final long LINK_SECONDS = 300;
    static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));
    private static final Path JLINK = JAVA_HOME.resolve("bin/jlink");

    private final String modules;

    RuntimeImage(String modules) {
        this.modules = modules;
    }

    /** Returns false in a release, which has only a small runtime. */
    private static boolean runsOnFullJdk() {
        return Files.isExecutable(JLINK);
    }

    /** Returns a hash of everything that affects the runtime. */
    String key() {
        return Hashes.shortHash(
                System.getProperty("java.runtime.version", "")
                        + " "
                        + System.getProperty("java.vendor.version", "")
                        + " "
                        + System.getProperty("os.arch", "")
                        + " "
                        + (runsOnFullJdk() ? modules + WITHOUT_SYMBOLS : JAVA_HOME));
    }

    /**
     * Returns the folder that contains {@code jre/}, and creates it if it is missing.
     *
     * @throws EngineException if jlink fails or the cache cannot be written
     */
    Path ensure(Path cache, Consumer<String> progress) throws EngineException {
        Path ready = cache.resolve("jre-" + key());
        if (Files.isDirectory(ready)) {
            return ready;
        }
        progress.accept("preparing a Java runtime for the nodes (once)");
        try {
            Files.createDirectories(cache);
            Path work = TemporaryFiles.folder(cache, "link.");
            try {
                if (runsOnFullJdk()) {
                    link(work);
                } else {
                    Files.createSymbolicLink(work.resolve("jre"), JAVA_HOME);
                }
                // Move the folder atomically, so that other processes never see a partial one.
                Files.move(work, ready, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                FileTools.deleteTree(work);
            }
        } catch (IOException e) {
            if (Files.isDirectory(ready)) {
                return ready; // Another process was faster.
            }
            throw new EngineException(
                    "cannot prepare the nodes' Java runtime in "
                            + cache
                            + ": "
                            + Engine.rootMessage(e),
                    e);
        }
        return ready;
    }

    private void link(Path work) throws IOException {
        Path log = work.resolve("jlink.log");
        Process process =
                new ProcessBuilder(
                                JLINK.toString(),
                                "-J-XX:TieredStopAtLevel=1",
                                "-J-XX:+UseSerialGC",
                                "--add-modules",
                                modules,
                                WITHOUT_SYMBOLS,
                                "--no-man-pages",
                                "--no-header-files",
                                "--generate-cds-archive",
                                "--output",
                                work.resolve("jre").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            if (!process.waitFor(LINK_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException("jlink did not end within " + LINK_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while jlink ran", e);
        }
        if (process.exitValue() != 0) {
            List<String> lines = Files.readAllLines(log);
            throw new IOException(
                    "jlink failed: " + (lines.isEmpty() ? "" : lines.getLast().strip()));
        }
        Files.delete(log);
        // Only heaps above 32 GB need this class-data archive. It takes up a sixth of the runtime.
        Files.deleteIfExists(work.resolve("jre/lib/server/classes_nocoops.jsa"));
    }
}
