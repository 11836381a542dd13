package raft.harness.support.text;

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
        int[][] cost = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                boolean same = one.charAt(i - 1) == other.charAt(j - 1);
                cost[i][j] =
                        Math.min(
                                cost[i - 1][j - 1] + (same ? 0 : 1),
                                Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
                boolean swapped =
                        i > 1
                                && j > 1
                                && one.charAt(i - 1) == other.charAt(j - 2)
                                && one.charAt(i - 2) == other.charAt(j - 1);
                if (swapped) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[one.length()][other.length()];
    }
}
