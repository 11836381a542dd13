package raft.harness.support.text;

/** Writes a number with its noun, as in "1 node" and "3 nodes". */
public final class Plural {
    private Plural() {}

    public static String of(long count, String noun) {
        return of(count, noun, noun + "s");
    }

    public static String of(long count, String one, String several) {
        return count + " " + (count == 1 ? one : several);
    }
}
