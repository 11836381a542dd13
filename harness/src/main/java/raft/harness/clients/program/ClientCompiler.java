package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileTools;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compiles a client of the form {@code java [-cp PATH] Client.java} once, instead of at each start.
 * In every other case, the client stays as it is, and Java itself shows any compiler error.
 */
public final class ClientCompiler {
    private static final Duration COMPILE_TIME_MAX = Duration.ofMinutes(1);

    /** The optimising compiler would only compete with the nodes. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private ClientCompiler() {}

    /** The classes are deleted when the lab ends. */
    public static Program compiled(Program client) throws IOException {
        List<String> words = client.command();
        int at = words.size() > 3 && words.get(1).matches(Program.CLASS_PATH_OPTION) ? 3 : 1;
        if (words.size() <= at
                || !Path.of(words.getFirst()).endsWith("java")
                || !words.get(at).endsWith(".java")) {
            return client;
        }
        String classPath = at == 1 ? Kits.classPath() : words.get(2);
        Path source = Path.of(words.get(at));
        String name = String.valueOf(source.getFileName()).replaceFirst("\\.java$", "");
        Path classes = FileTools.temporaryFolder("raft-client");
        if (!compile(words.getFirst(), classPath, source, classes) || !hasOnly(name, classes)) {
            return client;
        }
        List<String> command =
                new ArrayList<>(
                        List.of(
                                words.getFirst(),
                                QUICK_START,
                                "-cp",
                                classes + File.pathSeparator + classPath,
                                name));
        command.addAll(words.subList(at + 1, words.size()));
        return new Program(words, client.launcher(), command);
    }

    /** Returns the temporary folder of a {@link #compiled} client, or null if it has none. */
    public static @Nullable Path folderOf(Program client) {
        List<String> words = client.compiled();
        return words.isEmpty()
                ? null
                : Path.of(words.get(words.indexOf("-cp") + 1).split(File.pathSeparator, 2)[0]);
    }

    private static boolean compile(String java, String classPath, Path source, Path classes)
            throws IOException {
        // Only the launcher expands a * in the class path, and the compiler inherits the result.
        Process compiler =
                new ProcessBuilder(
                                java,
                                QUICK_START,
                                "-cp",
                                classPath,
                                "com.sun.tools.javac.Main",
                                "-proc:none",
                                "-d",
                                classes.toString(),
                                source.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            return compiler.waitFor(COMPILE_TIME_MAX) && compiler.exitValue() == 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the client was compiled", e);
        } finally {
            compiler.destroyForcibly();
        }
    }

    /** With several top-level classes, or in a package, only Java knows which one it would run. */
    private static boolean hasOnly(String name, Path classes) throws IOException {
        try (Stream<Path> files = Files.list(classes)) {
            List<Path> outer =
                    files.filter(file -> !String.valueOf(file.getFileName()).contains("$"))
                            .toList();
            return outer.equals(List.of(classes.resolve(name + ".class")))
                    && Files.getPosixFilePermissions(outer.getFirst())
                            .contains(PosixFilePermission.OTHERS_READ);
        }
    }
}
