package raft.harness.explain.query;

import raft.harness.support.text.Spelling;

import java.util.List;

/** A mistake in a filter. The message says what to write instead. */
public final class FilterException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int LISTED_MAX = 12;

    FilterException(String message) {
        super(message);
    }

    /**
     * Suggests the closest name, or else lists the first ones. All short names and numbers resemble
     * each other, so they get the list.
     *
     * @param what for example "node"
     */
    static FilterException unknown(String what, String word, List<String> names) {
        String problem = "there is no " + what + " '" + word + "'";
        List<String> similar = canBeMistyped(word) ? Spelling.similar(word, names) : List.of();
        if (!similar.isEmpty()) {
            return new FilterException(problem + "; did you mean '" + similar.getFirst() + "'?");
        }
        if (names.isEmpty()) {
            return new FilterException(problem + "; this history has none");
        }
        String listed = String.join(", ", names.subList(0, Math.min(LISTED_MAX, names.size())));
        return new FilterException(
                problem + "; choose from " + listed + (names.size() > LISTED_MAX ? ", …" : ""));
    }

    static boolean canBeMistyped(String word) {
        return word.length() >= 3 && !word.matches(".*\\d");
    }
}
