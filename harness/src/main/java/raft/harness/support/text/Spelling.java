package raft.harness.support.text;

import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Finds what a mistyped word may have meant. */
public final class Spelling {
    private Spelling() {}

    /** Returns the names that resemble a word or begin with it, the closest first. */
    public static List<String> similar(String word, Collection<String> names) {
        // Allow one typo in a short word, and two in a longer one.
        int slips = word.length() < 4 ? 1 : 2;
        return names.stream()
                .filter(name -> word.length() <= name.length() + slips)
                .filter(name -> distance(word, name) <= slips || begins(word, name))
                .sorted(Comparator.comparingInt(name -> distance(word, name)))
                .toList();
    }

    private static boolean begins(String word, String name) {
        return word.length() >= 2 && name.startsWith(word);
    }

    /** Returns the edit distance. Swapping two adjacent letters counts as one edit. */
    private static int distance(String one, String other) {
        return new DamerauLevenshteinDistance(null).apply(one, other);
    }
}
