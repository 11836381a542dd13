package raft.shell.earlier;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The words of one command while they are translated, and what was changed. */
final class Line {
    /** The options without a value, in the commands whose parameters are translated. */
    private static final Set<String> FLAGS =
            Set.of("-h", "--help", "-V", "--version", "-f", "--watch", "--pause");

    private final List<String> words;
    private final Set<String> changes = new LinkedHashSet<>();
    private @Nullable Class<?> command;

    Line(List<String> words) {
        this.words = new ArrayList<>(words);
    }

    List<String> words() {
        return List.copyOf(words);
    }

    /** Returns "" if the line is shorter. */
    String word(int index) {
        return index < words.size() ? words.get(index) : "";
    }

    /** Whether the line had words that only an earlier release knew. */
    boolean isOld() {
        return !changes.isEmpty();
    }

    List<String> changes() {
        return List.copyOf(changes);
    }

    /** Returns the class that runs the line, or null for today's command of that name. */
    @Nullable Class<?> command() {
        return command;
    }

    Line runBy(Class<?> chosen) {
        command = chosen;
        return this;
    }

    Line note(String change) {
        changes.add(change);
        return this;
    }

    Line isNow(String old, String now) {
        return note("'" + old + "' is now '" + now + "'");
    }

    /** Replaces the first words, and notes that. */
    Line rename(String old, String now) {
        return replaceStart(old, now).isNow(old, now);
    }

    Line replaceStart(String old, String now) {
        words.subList(0, old.split(" ", -1).length).clear();
        words.addAll(0, List.of(now.split(" ", -1)));
        return this;
    }

    /** Renames an option wherever it occurs. */
    Line option(String old, String now) {
        int end = end();
        for (int i = 0; i < end; i++) {
            if (names(i, old)) {
                words.set(i, now + words.get(i).substring(old.length()));
                isNow(old, now);
            }
        }
        return this;
    }

    /** Replaces each word that matches, and notes that. */
    Line replaceWords(String regex, UnaryOperator<String> now) {
        for (int i = 1; i < words.size(); i++) {
            String old = words.get(i);
            if (old.matches(regex)) {
                words.set(i, now.apply(old));
                isNow(old, words.get(i));
            }
        }
        return this;
    }

    /** Joins the words around an arrow into one, because some arrows look like options. */
    Line joinAround(String arrows) {
        String rest = String.join(" ", words.subList(1, words.size()));
        words.subList(1, words.size()).clear();
        String joined =
                rest.replaceFirst(" *(" + arrows + ")(?!output|help|version|for\\b) *", "$1");
        words.addAll(joined.isEmpty() ? List.of() : List.of(joined.split(" ", -1)));
        return this;
    }

    boolean has(String option) {
        int end = end();
        for (int i = 0; i < end; i++) {
            if (names(i, option)) {
                return true;
            }
        }
        return false;
    }

    boolean asksForHelp() {
        return has("--help") || has("-h");
    }

    /** Removes an option that has no value, and returns whether it was there. */
    boolean takeFlag(String option) {
        return words.subList(0, end()).removeIf(option::equals);
    }

    /** Returns the values of an option. */
    List<String> values(String option) {
        return new Line(words).take(option);
    }

    /** Removes an option and returns its values. An option that lacks its value stays. */
    List<String> take(String option) {
        List<String> values = new ArrayList<>();
        int at = 0;
        int afterEnd = words.size() - end();
        while (at < words.size() - afterEnd) {
            if (words.get(at).startsWith(option + "=")) {
                values.add(words.remove(at).substring(option.length() + 1));
            } else if (words.get(at).equals(option)
                    && at + 1 < words.size() - afterEnd
                    && !words.get(at + 1).matches("--.*|-[a-zA-Z]")) {
                words.remove(at);
                values.add(words.remove(at));
            } else {
                at++;
            }
        }
        return values;
    }

    /** Adds options or parameters. */
    Line add(String... more) {
        words.addAll(end(), List.of(more));
        return this;
    }

    /** Returns the words after the first that are neither options nor their values. */
    List<String> parameters() {
        return new Line(words).takeParameters();
    }

    List<String> takeParameters() {
        List<String> parameters = new ArrayList<>();
        int at = 1;
        while (at < end()) {
            String word = words.get(at);
            if (word.matches("--?[a-zA-Z].*")) {
                at += FLAGS.contains(word) || word.contains("=") ? 1 : 2;
            } else {
                parameters.add(words.remove(at));
            }
        }
        List<String> rest = words.subList(end(), words.size());
        parameters.addAll(rest.subList(Math.min(1, rest.size()), rest.size()));
        rest.clear();
        return parameters;
    }

    private boolean names(int index, String option) {
        return words.get(index).equals(option) || words.get(index).startsWith(option + "=");
    }

    /** Returns where the options end. */
    private int end() {
        int separator = words.indexOf("--");
        return separator < 0 ? words.size() : separator;
    }
}
