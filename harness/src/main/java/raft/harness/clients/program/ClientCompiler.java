package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.go.GoClient;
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

/** Compiles a client that is one source file in Java or Go, once for all its starts. */
public final class ClientCompiler {
    private static final Duration COMPILE_TIME_MAX = Duration.ofMinutes(1);

    /** The optimising compiler would only compete with the nodes. */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private ClientCompiler() {}

    /**
     * Returns any other client as it is. The compiled files are deleted when the lab ends.
     *
     * @param kits the folder kit of the lab
     * @throws IOException if a client in Go has a mistake
     */
    public static Program compiled(Program client, Path kits) throws IOException {
        List<String> words = client.command();
        int at = indexOfGoSource(words);
        if (at < 0) {
            return compiledJava(client);
        }
        Path scratch = FileTools.temporaryFolder("raft-client");
        if (words.size() > at + 1 && words.get(at + 1).endsWith(".go")) {
            throw new IOException(
                    "a client in Go is one file; move "
                            + words.get(at + 1)
                            + " into a package, and import that");
        }
        Path source = Path.of(words.get(at));
        GoClient.compile(source, source, kits, null, scratch);
        List<String> command = new ArrayList<>(words.subList(at, words.size()));
        command.set(0, GoClient.program(scratch).toString());
        return new Program(words, client.launcher(), command);
    }

    /** Returns whether {@link #compiled} has made this client from Go. */
    public static boolean isGo(Program client) throws IOException {
        return !client.compiled().isEmpty() && indexOfGoSource(client.command()) >= 0;
    }

    /** Compiles such a client for Linux on a processor, and returns the program's path. */
    public static Path compiledFor(Program client, Path kits, String processor, Path scratch)
            throws IOException {
        Path source = Path.of(client.command().get(indexOfGoSource(client.command())));
        GoClient.compile(source, source, kits, processor, scratch);
        return GoClient.program(scratch);
    }

    /**
     * Takes {@code client.go}, and {@code go run client.go} if that needs the kit. Otherwise
     * returns -1.
     */
    private static int indexOfGoSource(List<String> words) throws IOException {
        boolean isRun =
                words.size() > 2
                        && Path.of(words.getFirst()).endsWith("go")
                        && words.get(1).equals("run");
        int at = isRun ? 2 : 0;
        Path source = Path.of(words.get(at));
        if (!words.get(at).endsWith(".go") || !Files.isRegularFile(source)) {
            return -1;
        }
        return GoClient.importsKit(source) || (!isRun && !Files.isExecutable(source)) ? at : -1;
    }

    /** Takes {@code java [-cp PATH] Client.java}. After a compiler error, Java itself shows it. */
    private static Program compiledJava(Program client) throws IOException {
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
        if (words.isEmpty()) {
            return null;
        }
        Path program = Path.of(words.getFirst());
        return !program.endsWith("java")
                ? program.getParent()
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
