package raft.harness.clients.program;

import raft.harness.support.files.FileTools;

import raftlab.RaftLab;

import tools.jackson.core.JsonParser;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the user's client, and lets it import the client kits for Python and Java. */
public final class Kits {
    private static final String JAVA = "java";

    private Kits() {}

    /**
     * Finds the program that {@code --client} names. The lab's own Java runs a bare Java file, and
     * stands in for a missing "java".
     */
    public static Program client(String command) throws IOException {
        String ownJava = Path.of(System.getProperty("java.home"), "bin", JAVA).toString();
        List<String> words = Program.words(command);
        String first = words.getFirst();
        if (first.matches(".*\\.(java|go)") && !Files.isExecutable(Path.of(first))) {
            if (!Files.isRegularFile(Path.of(first))) {
                throw new IOException(
                        first + " does not exist; --client takes the path of your program");
            }
            return first.endsWith(".java")
                    ? Program.find("--client", ownJava, words)
                    : goSource(words);
        }
        boolean lacksJava =
                first.equals(JAVA)
                        && FileTools.program(JAVA, System.getenv().getOrDefault("PATH", ""))
                                .isEmpty();
        return lacksJava
                ? Program.find("--client", ownJava, words.subList(1, words.size()))
                : Program.find("--client", command, List.of());
    }

    /**
     * Returns the interpreter for the lab's own clients. They need no packages, and the system's
     * Python is the same for every user, so a run repeats with any PATH.
     */
    public static String ownPython() {
        try {
            Path system = Path.of("/usr/bin/python3");
            boolean isRecent = system.toRealPath().toString().matches(".*/python3\\.(9|\\d\\d)");
            return isRecent ? system.toString() : "python3";
        } catch (IOException e) {
            return "python3";
        }
    }

    /** Such a program runs only after {@link ClientCompiler#compiled}. */
    private static Program goSource(List<String> words) {
        List<String> command = new ArrayList<>(words);
        command.set(0, Path.of(words.getFirst()).toAbsolutePath().normalize().toString());
        return new Program(command);
    }

    /**
     * Returns the program with the kits at the end of its search paths.
     *
     * @param python the folder with the kit for Python
     */
    public static Program around(Program client, Path python) {
        String pythonPath = System.getenv().getOrDefault("PYTHONPATH", "");
        String jars = jars();
        // Python's cache files must land neither in the lab nor in the user's project.
        return new Program(withClassPath(client.command(), jars), client.launcher())
                .inside(
                        List.of(
                                "env",
                                "PYTHONPATH="
                                        + (pythonPath.isEmpty() ? "" : pythonPath + ":")
                                        + python,
                                "PYTHONDONTWRITEBYTECODE=1",
                                "CLASSPATH=" + classPath()));
    }

    /** Returns the class path of a client whose command names none. */
    static String classPath() {
        return System.getenv().getOrDefault("CLASSPATH", ".") + jars();
    }

    private static String jars() {
        return Stream.of(RaftLab.class, JsonParser.class)
                .map(type -> File.pathSeparator + location(type))
                .collect(Collectors.joining());
    }

    /** Java ignores the variable CLASSPATH if its command has a class path. */
    private static List<String> withClassPath(List<String> command, String jars) {
        List<String> words = new ArrayList<>(command);
        if (Path.of(words.getFirst()).endsWith(JAVA)) {
            for (int i = 1; i < words.size() && !words.get(i).matches("-jar|.*\\.java"); i++) {
                if (words.get(i - 1).matches(Program.CLASS_PATH_OPTION)
                        || words.get(i).startsWith("--class-path=")) {
                    words.set(i, words.get(i) + jars);
                    break;
                }
            }
        }
        return words;
    }

    /**
     * Returns the jar or the folder of a class. Its code source would be unknown if it comes from
     * the class cache of a lab that was moved.
     */
    private static Path location(Class<?> type) {
        String name = type.getName().replace('.', '/') + ".class";
        String url = String.valueOf(type.getResource("/" + name));
        String root = url.substring(0, url.length() - name.length());
        return Path.of(URI.create(root.replaceFirst("^jar:(.*)!/$", "$1")));
    }
}
