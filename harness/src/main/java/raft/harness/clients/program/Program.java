package raft.harness.clients.program;

import raft.harness.support.files.FileTools;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The program under test.
 *
 * @param command full path of the program, then its arguments
 * @param launcher the words of a command that runs the program, for example in another network
 * @param compiled a command with the same effect that starts faster; empty if there is none
 */
public record Program(List<String> command, List<String> launcher, List<String> compiled) {
    static final String CLASS_PATH_OPTION = "-cp|-classpath|--class-path";

    public Program(List<String> command, List<String> launcher) {
        this(command, launcher, List.of());
    }

    public Program(List<String> command) {
        this(command, List.of());
    }

    /** Returns this program, run by one more command. */
    public Program inside(List<String> outer) {
        return new Program(
                command, Stream.concat(outer.stream(), launcher.stream()).toList(), compiled);
    }

    /** Returns the folders of the files that the command names, from the last to the first. */
    public List<Path> folders() {
        return command.reversed().stream()
                .filter(word -> word.startsWith("/") && word.indexOf(0) < 0)
                .map(Path::of)
                .filter(Files::isRegularFile)
                .map(Path::getParent)
                .toList();
    }

    /** Returns the whole command that starts the program. */
    public List<String> launched() {
        return Stream.concat(launcher.stream(), (compiled.isEmpty() ? command : compiled).stream())
                .toList();
    }

    public Program {
        command = List.copyOf(command);
    }

    /** Finds the program that {@code --bin} names. */
    public static Program find(String bin, List<String> arguments) throws IOException {
        return find("--bin", bin, arguments);
    }

    /**
     * Finds a program by its path, or by its name in PATH.
     *
     * <p>Nodes do not run in the current folder. So an argument that names an existing file is
     * replaced by its full path.
     *
     * @param option the option that names the program, for error messages
     * @param bin the program, perhaps with arguments after it: {@code python3 my_raft.py}
     * @param arguments more arguments
     * @throws IOException if the program cannot be run; the message says what to do
     */
    public static Program find(String option, String bin, List<String> arguments)
            throws IOException {
        List<String> words = new ArrayList<>(words(bin));
        words.addAll(arguments);
        List<String> command = new ArrayList<>();
        command.add(executable(option, words.getFirst()).toString());
        for (String argument : words.subList(1, words.size())) {
            Path file = Path.of(argument);
            boolean isClassPath = command.getLast().matches(CLASS_PATH_OPTION);
            command.add(
                    Files.isRegularFile(file) || (isClassPath && Files.isDirectory(file))
                            ? absolute(file).toString()
                            : argument);
        }
        return new Program(command);
    }

    /** Splits a command, unless it is the path of a file. */
    static List<String> words(String command) {
        if (Files.exists(Path.of(command))) {
            return List.of(command);
        }
        try {
            List<String> words = ShellWords.split(command);
            return words.isEmpty() ? List.of(command) : words;
        } catch (IllegalArgumentException e) {
            return List.of(command.strip().split("\\s+"));
        }
    }

    private static Path absolute(Path file) {
        return file.toAbsolutePath().normalize();
    }

    private static Path executable(String option, String name) throws IOException {
        Path file = Path.of(name);
        if (Files.isRegularFile(file)) {
            if (!Files.isExecutable(file)) {
                throw new IOException(name + " is not executable; run 'chmod +x " + name + "'");
            }
            return absolute(file);
        }
        String path = System.getenv("PATH");
        if (!name.contains("/") && path != null) {
            Optional<Path> found = FileTools.program(name, path);
            if (found.isPresent()) {
                return absolute(found.get());
            }
        }
        throw new IOException(
                name
                        + (Files.isDirectory(file) ? " is a folder" : " does not exist")
                        + "; "
                        + option
                        + " takes the path of your program");
    }

    /**
     * Returns the program's name and the files among its arguments, without their folders, for
     * example "python3 raft.py".
     */
    public String name() {
        return Stream.concat(
                        Stream.of(Path.of(command.getFirst())),
                        command.stream().skip(1).map(Path::of).filter(Files::isRegularFile))
                .map(file -> String.valueOf(file.getFileName()))
                .collect(Collectors.joining(" "));
    }
}
