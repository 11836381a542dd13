package raft.shell.live;

/**
 * Number of operations of a workload, by outcome.
 *
 * @param unequal compare-and-sets that found another value
 * @param failed other operations that certainly had no effect
 * @param unknown operations that may have had an effect
 */
public record Tally(
        String workload, long started, long ok, long unequal, long failed, long unknown) {
    /** Returns a short summary, for example "120 ok, 3 unknown". */
    public String words() {
        return ok
                + " ok"
                + (unequal > 0 ? ", " + unequal + " cas mismatched" : "")
                + (failed > 0 ? ", " + failed + " failed" : "")
                + (unknown > 0 ? ", " + unknown + " unknown" : "");
    }
}
