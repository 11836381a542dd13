package raft.shell.repl;

import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Completes commands, options and their values.
 *
 * <p>If an argument has {@code completionCandidates}, those are offered. For a path, file names are
 * offered. Otherwise the argument's label, such as NODE, KEY or RUN, decides what is offered.
 */
public final class Completions implements Completer {
    private final CommandLine tree;
    private final Map<String, Supplier<List<String>>> byLabel;

    /**
     * @param tree all commands; they are never executed
     * @param byLabel the values to offer, by the label of an argument, for example NODE
     */
    public Completions(CommandLine tree, Map<String, Supplier<List<String>>> byLabel) {
        this.tree = tree;
        this.byLabel = byLabel;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        List<String> before = new ArrayList<>();
        for (String word : line.words().subList(0, line.wordIndex())) {
            if (word.equals(";")) {
                before.clear();
            } else {
                before.add(word);
            }
        }
        if (!before.isEmpty() && before.getFirst().equals("try")) {
            before.removeFirst();
        }
        // In a list such as "n1,n2,…", only the last name is completed.
        int comma = line.word().lastIndexOf(',') + 1;
        String kept = line.word().substring(0, comma);
        for (Named named : candidates(before, line.word().substring(comma))) {
            if (List.of(kept.split(",", -1)).contains(named.name)) {
                continue;
            }
            String whole = kept + named.name;
            boolean complete = !named.name.endsWith("/");
            candidates.add(
                    new Candidate(whole, named.name, null, named.words, null, null, complete));
        }
    }

    /** A name to offer, with an optional description. */
    public record Named(String name, @org.jspecify.annotations.Nullable String words) {}

    /**
     * Returns everything that can follow the words {@code before}. The caller filters the result by
     * the prefix {@code begun}.
     */
    public List<Named> candidates(List<String> before, String begun) {
        CommandLine command = tree;
        int at = 0;
        while (at < before.size()) {
            CommandLine sub = command.getSubcommands().get(before.get(at));
            if (sub == null) {
                break;
            }
            command = sub;
            at++;
        }
        CommandSpec spec = command.getCommandSpec();
        List<Named> found = new ArrayList<>();
        List<String> given = before.subList(at, before.size());
        if (given.isEmpty() && !command.getSubcommands().isEmpty()) {
            command.getSubcommands()
                    .forEach((name, sub) ->
                            found.add(new Named(name, firstSentence(sub.getCommandSpec()))));
            if (at == 0) {
                found.add(new Named("exit", "leave the shell"));
            }
        }
        OptionSpec waiting = given.isEmpty() ? null : option(spec, given.getLast());
        if (waiting != null && waiting.arity().max() > 0) {
            values(waiting, begun, found);
            return found;
        }
        if (begun.startsWith("-")) {
            for (OptionSpec option : spec.options()) {
                if (!option.hidden() && !given.contains(option.longestName())) {
                    found.add(
                            new Named(
                                    option.longestName(), String.join(" ", option.description())));
                }
            }
            return found;
        }
        int position = positions(spec, given);
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            if (positional.index().contains(position)) {
                values(positional, begun, found);
            }
        }
        return found;
    }

    private static String firstSentence(CommandSpec spec) {
        String[] description = spec.usageMessage().description();
        return description.length == 0 ? "" : description[0];
    }

    private static @org.jspecify.annotations.Nullable OptionSpec option(
            CommandSpec spec, String word) {
        return word.startsWith("-") ? spec.findOption(word) : null;
    }

    private static int positions(CommandSpec spec, List<String> given) {
        int count = 0;
        for (int i = 0; i < given.size(); i++) {
            OptionSpec option = option(spec, given.get(i));
            if (option != null) {
                i += option.arity().max() > 0 ? 1 : 0;
            } else if (!given.get(i).startsWith("-")) {
                count++;
            }
        }
        return count;
    }

    private void values(ArgSpec argument, String begun, List<Named> found) {
        if (argument.completionCandidates() != null) {
            argument.completionCandidates()
                    .forEach(value -> found.add(new Named(value.toLowerCase(Locale.ROOT), null)));
            return;
        }
        String label = argument.paramLabel();
        // A label such as "auto|docker|sim" lists the values itself.
        if (label.matches("[a-z0-9-]+(\\|[a-z0-9-]+)+")) {
            for (String value : label.split("\\|", -1)) {
                found.add(new Named(value, null));
            }
            return;
        }
        if (label.matches("[a-z]+|EIO")) {
            // A label such as "log" or "EIO" is the very word that the user types.
            found.add(new Named(label, null));
            return;
        }
        if (argument.type().equals(Path.class)) {
            files(begun, found);
            return;
        }
        // A label such as "WORKLOAD|stop" has both words and names.
        Stream.of(label.split("\\|", -1))
                .filter(word -> word.matches("[a-z]+"))
                .forEach(word -> found.add(new Named(word, null)));
        for (String word : label.split("[^A-Z-]+", -1)) {
            Supplier<List<String>> names = byLabel.get(word);
            if (names != null) {
                names.get().forEach(name -> found.add(new Named(name, null)));
            }
        }
    }

    /**
     * Adds all entries of the folder that {@code begun} names up to its last slash. Names of
     * folders end with a slash.
     */
    private static void files(String begun, List<Named> found) {
        String folder = begun.substring(0, begun.lastIndexOf('/') + 1);
        try (Stream<Path> all = Files.list(Path.of(folder.isEmpty() ? "." : folder))) {
            all.sorted()
                    .map(path -> path.getFileName() + (Files.isDirectory(path) ? "/" : ""))
                    .forEach(name -> found.add(new Named(folder + name, null)));
        } catch (IOException e) {
            // There is nothing to offer in a folder that cannot be read.
        }
    }
}
