package raft.shell.subject;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;

import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileWarnings;
import raft.harness.support.files.NewerFormatException;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;
import raft.harness.support.files.ShellWords.Word;
import raft.harness.support.files.UserText;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.Trust;
import raft.shell.command.TypedPaths;
import raft.shell.live.Session;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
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

    /** A command that takes options from the file. Each is registered as a service. */
    public interface User {
        /** Receives the line to print first. */
        void tookOptions(String line);
    }

    /** The file and line of each option that the command took, by the option's long name. */
    private final Map<String, List<String>> places = new HashMap<>();

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
    public boolean preprocess(
            Stack<String> arguments, CommandSpec spec, ArgSpec none, Map<String, Object> info) {
        places.clear();
        Path file = Home.projectFile();
        Set<String> given = given(arguments, spec);
        if (file != null
                && knows(spec, "--system")
                && !given.contains("--on")
                && Sets.intersection(given, NAMING).equals(Set.of("--image"))) {
            FileWarnings.warn(
                    "--image alone needs a node with the lab's protocol, and ignores %s; to start the file's --run in this image, put --image into the file"
                            .formatted(shown(file)));
        }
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
        List<String> ignored = new ArrayList<>();
        for (WrittenOption option : options(file, spec)) {
            String name = option.name().text();
            if (name.equals("--image") && knows(spec, "--node-image")) {
                name = "--node-image";
            }
            OptionSpec known = spec.findOption(name);
            if (NAMING.contains(name) && !knows(spec, name)) {
                places.clear();
                return false;
            }
            if (known == null) {
                leaveOut(option, file, spec);
                ignored.add(name + " in line " + option.name().line());
                continue;
            }
            requireValues(option, Math.min(1, known.arity().max()), file, spec);
            if (!given.contains(known.longestName())) {
                taken.addAll(take(known.longestName(), option, file));
            }
        }
        List<String> words = RelativePaths.rebased(taken, file.resolveSibling(""));
        if (given.contains("--workdir") && words.contains("--workdir")) {
            words = words.subList(0, words.size() - 2);
        }
        words.reversed().forEach(arguments::push);
        if (spec.userObject() instanceof User user) {
            user.tookOptions(shown(file) + ": " + summary(words, ignored));
        }
        return false;
    }

    /**
     * Returns the file's options that say what is under test, for use in the working folder.
     *
     * @throws ParameterException if the file cannot be read
     */
    static List<String> subjectWords(Path file) {
        return words(file, new CommandLine(new SubjectOptions.All()).getCommandSpec());
    }

    /** Sets the options of an object to their values in the project's file, if there is one. */
    public static void fill(Object options) {
        Path file = Home.trustedProjectFile();
        CommandLine parser =
                new CommandLine(options).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
        if (file != null) {
            parser.parseArgs(words(file, parser.getCommandSpec()).toArray(String[]::new));
        }
    }

    private static List<String> words(Path file, CommandSpec spec) {
        List<String> words = new ArrayList<>();
        for (WrittenOption option : options(file, spec)) {
            String name = option.name().text().replace("--node-image", "--image");
            OptionSpec known = spec.findOption(name);
            if (known != null) {
                requireValues(option, Math.min(1, known.arity().max()), file, spec);
                words.add(name);
                option.values()
                        .forEach(value -> words.add(RelativePaths.withHome(name, value.text())));
            }
        }
        return RelativePaths.rebased(words, file.resolveSibling(""));
    }

    /** Returns the value that the project's file gives a variable with {@code --env}, or null. */
    static @Nullable String variable(String name) {
        Path file = Home.trustedProjectFile();
        List<String> words = file == null ? List.of() : subjectWords(file);
        for (int i = words.size() - 1; i > 0; i--) {
            if (words.get(i - 1).equals("--env") && words.get(i).startsWith(name + "=")) {
                return words.get(i).substring(name.length() + 1);
            }
        }
        return null;
    }

    private static boolean knows(CommandSpec spec, String option) {
        return spec.findOption(option) != null;
    }

    private static String summary(List<String> taken, List<String> ignored) {
        String options =
                taken.isEmpty()
                        ? "no options"
                        : TextLines.abridged(ShellWords.line(SecretVariables.withoutValues(taken)));
        if (ignored.isEmpty()) {
            return options;
        }
        return options
                + " (this command ignores "
                + TextLines.abridged(String.join(", ", ignored))
                + ")";
    }

    /** Returns an option's words for the command line, and remembers its place. */
    private List<String> take(String name, WrittenOption option, Path file) {
        String place = place(file, option.name().line());
        places.computeIfAbsent(name, _ -> new ArrayList<>()).add(place);
        if (option.values().isEmpty()) {
            return List.of(name);
        }
        String value = option.values().getFirst().text();
        if (RelativePaths.takesPath(name) && TypedPaths.needsShell(value)) {
            FileWarnings.warn(
                    "%s: only ~ and $HOME are expanded in '%s'; write the path in full"
                            .formatted(place, value));
        }
        return List.of(name, RelativePaths.withHome(name, value));
    }

    /** Handles an option that this command lacks. Only {@code test} must have every option. */
    private static void leaveOut(WrittenOption option, Path file, CommandSpec spec) {
        Word name = option.name();
        if (spec.name().equals("test")) {
            throw problem(
                    file,
                    name.line(),
                    spec,
                    "'test' has no option " + name.text() + "; correct it");
        }
        if (!KnownOptions.NAMES.contains(name.text())) {
            FileWarnings.warn(
                    "%s: %s is ignored, because no command that reads this file has it; correct it"
                            .formatted(place(file, name.line()), name.text()));
        }
        for (Word word : option.misspelledOptions()) {
            FileWarnings.warn(place(file, word.line()) + ": " + WrittenOption.whyNoOption(word));
        }
    }

    /** The options of all commands that read the file. Finding them is slow and rarely needed. */
    private static final class KnownOptions {
        static final List<String> NAMES =
                ServiceLoader.load(User.class, User.class.getClassLoader()).stream()
                        .map(command -> CommandSpec.forAnnotatedObject(command.get()))
                        .flatMap(command -> command.optionsMap().keySet().stream())
                        .toList();
    }

    private static void requireValues(
            WrittenOption option, int count, Path file, CommandSpec spec) {
        List<Word> values = option.values();
        if (values.size() == count) {
            return;
        }
        Word name = option.name();
        List<Word> strays = new ArrayList<>(option.misspelledOptions());
        if (values.size() > count && values.get(count).line() > name.line()) {
            strays.add(values.get(count));
        }
        if (!strays.isEmpty()) {
            Word stray = strays.getFirst();
            throw problem(file, stray.line(), spec, WrittenOption.whyNoOption(stray));
        }
        String rule =
                count == 0
                        ? " takes no value; remove it"
                        : " needs one value; put quotes around a value with spaces";
        throw problem(file, name.line(), spec, name.text() + rule);
    }

    /** Returns the message of a usage error, with the line if the option came from the file. */
    public static String located(ParameterException problem) {
        ArgSpec argument =
                problem instanceof OverwrittenOptionException twice
                        ? twice.getOverwritten()
                        : problem.getArgSpec();
        CommandSpec command = problem.getCommandLine().getCommandSpec();
        if (command.preprocessor() instanceof ProjectFile file
                && argument instanceof OptionSpec option) {
            List<String> found = file.places.get(option.longestName());
            if (found != null) {
                return String.join(" and ", found.stream().distinct().toList())
                        + ": "
                        + problem.getMessage();
            }
        }
        return String.valueOf(problem.getMessage());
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
        if (given.contains("--on") || !knows(spec, "--system")) {
            naming.remove("--image"); // It names the lab's own image.
        }
        return !Collections.disjoint(given, naming);
    }

    /** Returns each option of the file with its values. */
    private static List<WrittenOption> options(Path file, CommandSpec spec) {
        if (!Files.isRegularFile(file)) {
            throw new RefusedException(
                    spec, shown(file) + " is a pipe or a device; replace it by a file");
        }
        List<Word> words;
        try {
            String text = UserText.read(file, SIZE_MAX);
            FileFormat.OPTIONS.requireKnownComment(text.lines().findFirst().orElse(""), file);
            words = ShellWords.words(text);
        } catch (NewerFormatException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        } catch (AccessDeniedException e) {
            throw new RefusedException(
                    spec, "you may not read " + shown(file) + "; change its permissions");
        } catch (IOException e) {
            throw new RefusedException(spec, String.valueOf(e.getMessage()));
        } catch (ShellWords.OpenQuoteException e) {
            throw problem(file, e.line, spec, e.getMessage() + "; close it");
        }
        List<WrittenOption> options = new ArrayList<>();
        for (Word word : words) {
            String text = word.text();
            boolean isValue = !options.isEmpty() && options.getLast().values().isEmpty();
            if (text.startsWith("@") && !isValue) {
                throw problem(
                        file,
                        word.line(),
                        spec,
                        "it cannot include " + text + "; copy those options into it");
            } else if (text.matches("--?[a-z][-a-z]*(=.*)?")) {
                String[] parts = text.split("=", 2);
                options.add(new WrittenOption(new Word(parts[0], word.line()), new ArrayList<>()));
                if (parts.length == 2) {
                    options.getLast().values().add(new Word(parts[1], word.line()));
                }
            } else if (options.isEmpty()) {
                throw problem(file, word.line(), spec, WrittenOption.whyNoOption(word));
            } else {
                options.getLast().values().add(word);
            }
        }
        return options;
    }

    private static String shown(Path file) {
        return Path.of("").toAbsolutePath().relativize(file).toString();
    }

    private static String place(Path file, int line) {
        return shown(file) + ":" + line;
    }

    private static ParameterException problem(Path file, int line, CommandSpec spec, String words) {
        return new ParameterException(spec.commandLine(), place(file, line) + ": " + words);
    }
}
