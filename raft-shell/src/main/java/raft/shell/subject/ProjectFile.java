package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

import raft.harness.files.FileFormat;
import raft.harness.files.NewerFormatException;
import raft.harness.files.ShellWords;
import raft.harness.files.UserText;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.Trust;
import raft.shell.live.Session;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Stack;

/**
 * Adds the options of the project's file to a command. The file holds options of {@code test};
 * other commands take those that they have.
 *
 * <p>An option on the command line replaces the same one in the file. A command line that names
 * something to test is complete, and gets nothing from the file.
 */
public final class ProjectFile implements IParameterPreprocessor, InSession {
    private static final int SIZE_MAX = 100_000;

    private static final Set<String> NAMING =
            Set.of(
                    "--run",
                    "--bin",
                    "--image",
                    "--node-image",
                    "--system",
                    "--compose",
                    "--bug",
                    "--cluster",
                    "--tls");

    /** The file cannot be used at all, so the command's help would not help. */
    public static final class RefusedException extends ParameterException {
        private static final long serialVersionUID = 1;

        private RefusedException(CommandSpec spec, String sentence) {
            super(spec.commandLine(), sentence);
        }
    }

    /** A command that takes options from the file. */
    public interface User {
        /** Receives the line to print first. */
        void tookOptions(String line);
    }

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
    public boolean preprocess(
            Stack<String> arguments, CommandSpec spec, ArgSpec none, Map<String, Object> info) {
        Path file = Home.projectFile();
        Set<String> given = given(arguments, spec);
        if (file == null || isComplete(given, spec)) {
            return false;
        }
        String distrust = Trust.ofUser().problem(file);
        if (!distrust.isEmpty()) {
            throw new RefusedException(spec, distrust);
        }
        if (session != null && session.store() != null) {
            given.add("--store"); // The shell's command line counts too.
        }
        List<String> taken = new ArrayList<>();
        for (List<String> option : options(file, spec)) {
            String name =
                    option.getFirst().equals("--image") && spec.findOption("--node-image") != null
                            ? "--node-image"
                            : option.getFirst();
            OptionSpec known = spec.findOption(name);
            if (known == null && NAMING.contains(name)) {
                return false;
            }
            if (known == null && spec.name().equals("test")) {
                throw problem(file, spec, "'test' has no option " + name + "; correct it");
            }
            if (known != null && option.size() - 1 != Math.min(1, known.arity().max())) {
                throw problem(
                        file,
                        spec,
                        name
                                + (known.arity().max() == 0
                                        ? " takes no value; remove it"
                                        : " needs one value; put quotes around a value with"
                                                + " spaces"));
            }
            if (known != null && !given.contains(known.longestName())) {
                taken.add(known.longestName());
                taken.addAll(option.subList(1, option.size()));
            }
        }
        List<String> words = RelativePaths.rebased(taken, file.resolveSibling(""));
        if (given.contains("--workdir") && words.contains("--workdir")) {
            words = words.subList(0, words.size() - 2);
        }
        words.reversed().forEach(arguments::push);
        if (spec.userObject() instanceof User user) {
            user.tookOptions(
                    shown(file)
                            + ": "
                            + (words.isEmpty()
                                    ? "no options"
                                    : TextLines.abridged(ShellWords.line(words))));
        }
        return false;
    }

    /** Returns the long names of the options on the command line, and the other words. */
    private static Set<String> given(List<String> arguments, CommandSpec spec) {
        Set<String> given = new HashSet<>();
        boolean isValue = false;
        for (String word : arguments.reversed()) {
            if (word.equals("--")) {
                break;
            }
            OptionSpec option =
                    isValue || !word.startsWith("-")
                            ? null
                            : spec.findOption(word.split("=", 2)[0]);
            if (!isValue) {
                given.add(option == null ? word : option.longestName());
            }
            isValue = option != null && option.arity().max() > 0 && !word.contains("=");
        }
        return given;
    }

    private static boolean isComplete(Set<String> given, CommandSpec spec) {
        Set<String> naming = new HashSet<>(NAMING);
        naming.addAll(List.of("--help", "--merge", "sim", "docker"));
        if (given.contains("--on") || spec.findOption("--system") == null) {
            naming.remove("--image"); // It names the lab's own image.
        }
        return !Collections.disjoint(given, naming);
    }

    /** Returns each option of the file with its values. */
    private static List<List<String>> options(Path file, CommandSpec spec) {
        if (!Files.isRegularFile(file)) {
            throw new RefusedException(
                    spec, shown(file) + " is a pipe or a device; replace it by a file");
        }
        List<String> words;
        try {
            String text = UserText.readWords(file, SIZE_MAX);
            FileFormat.OPTIONS.requireKnownComment(text.lines().findFirst().orElse(""), file);
            words = ShellWords.split(text);
        } catch (NewerFormatException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        } catch (AccessDeniedException e) {
            throw new RefusedException(
                    spec, "you may not read " + shown(file) + "; change its permissions");
        } catch (IOException e) {
            throw new RefusedException(spec, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw problem(file, spec, e.getMessage() + "; correct the file, or remove it");
        }
        List<List<String>> options = new ArrayList<>();
        for (String word : words) {
            boolean isValue = !options.isEmpty() && options.getLast().size() == 1;
            if (word.startsWith("@") && !isValue) {
                throw problem(
                        file, spec, "it cannot include " + word + "; copy those options into it");
            } else if (word.matches("--?[a-z][-a-z]*(=.*)?")) {
                options.add(new ArrayList<>(List.of(word.split("=", 2))));
            } else if (options.isEmpty()) {
                throw problem(
                        file,
                        spec,
                        "'"
                                + word
                                + "' is not an option; write options as on the command line, for"
                                + " example --bin ./my-node");
            } else {
                options.getLast().add(word);
            }
        }
        return options;
    }

    private static String shown(Path file) {
        return Path.of("").toAbsolutePath().relativize(file).toString();
    }

    private static ParameterException problem(Path file, CommandSpec spec, String words) {
        return new ParameterException(spec.commandLine(), shown(file) + ": " + words);
    }
}
