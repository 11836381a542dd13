package raft.harness.search;

import raft.harness.judge.Outcome;

/**
 * The verdict of a {@code WarmClusterLoop}.
 *
 * @param caveat why the search proves little, and what to do; "" if there is nothing to say
 */
public record SearchVerdict(Outcome outcome, String caveat) {
    /** One storm usually has more, so only a search that hardly ran stays below this. */
    static final int LEADER_CHANGES_MIN = 10;

    /** A smaller cluster has no majority without its leader. */
    private static final int NODES_MIN = 3;

    private static final String MORE_TIME =
            "give it more time (search --budget, nightly --budget and --time-limit)";

    /** Judges a search without a finding. */
    static SearchVerdict of(
            SearchOptions options, boolean hasCompleteStorm, boolean sawLeader, long leaderCount) {

        if (!hasCompleteStorm) {
            return new SearchVerdict(
                    Outcome.INSUFFICIENT_EVIDENCE,
                    "the search finished no fault schedule; " + MORE_TIME);
        }
        if (leaderCount >= LEADER_CHANGES_MIN) {
            return new SearchVerdict(Outcome.VALID, "");
        }
        if (options.nodes() > 0 && options.nodes() < NODES_MIN) {
            return uncounted("fewer than three nodes cannot replace a leader");
        }
        if (!sawLeader) {
            return uncounted("the lab cannot see which node leads");
        }
        String tooFew =
                "the search saw fewer than "
                        + LEADER_CHANGES_MIN
                        + " changes of leader, so it proves little; ";
        return options.count() > 0
                ? new SearchVerdict(Outcome.VALID, tooFew + "raise --count")
                : new SearchVerdict(Outcome.INSUFFICIENT_EVIDENCE, tooFew + MORE_TIME);
    }

    private static SearchVerdict uncounted(String why) {
        return new SearchVerdict(Outcome.VALID, "elections could not be counted, because " + why);
    }

    public boolean isInconclusive() {
        return outcome == Outcome.INSUFFICIENT_EVIDENCE;
    }
}
