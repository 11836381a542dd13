package raft.harness.explain.why;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Formats times, lists and quotes in the same way in all sentences of a diagnosis. */
public final class SentenceFormat {
    private SentenceFormat() {}

    /** Joins names, for example "n1, n2 and n3". */
    static String list(Collection<String> all) {
        List<String> names = List.copyOf(all);
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    static String duration(long nanos) {
        if (nanos < 1_000_000) {
            return "less than 1 ms";
        }
        return nanos < 1_000_000_000
                ? Math.round(nanos / 1e6) + " ms"
                : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }

    /** Returns a moment of the run. It is rounded down, as the nodes' reports are. */
    static String time(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", Math.floorDiv(nanos, 1_000_000) / 1e3);
    }

    static String capital(String words) {
        return words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }

    static String sentence(String words) {
        return words.endsWith(".") ? words : words + ".";
    }

    /** Returns a program's text without colours, and without what could steer a terminal. */
    public static String harmless(String text) {
        return text.replaceAll("\u001b\\[[0-9;]*[A-Za-z]", "").replaceAll("\\p{Cc}", " ").strip();
    }
}
