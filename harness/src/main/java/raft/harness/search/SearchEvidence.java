package raft.harness.search;

/**
 * Whether a search on warm clusters has tested enough.
 *
 * @param caveat why the search proves little, and what to do; "" if there is nothing to say
 */
public record SearchEvidence(boolean isEnough, String caveat) {

    /** One storm usually has more, so only a search that hardly ran stays below this. */
    static final int LEADER_CHANGES_MIN = 10;

    /** A smaller cluster has no majority without its leader. */
    private static final int NODES_MIN = 3;

    private static final String MORE_TIME =
            "give it more time (search --budget, nightly --budget and --time-limit)";

    static SearchEvidence of(SearchOptions options, SearchStatistics done) {
        return of(options, done.hasCompleteStorm(), done.sawLeader(), done.leaderCount());
    }

    static SearchEvidence of(
            SearchOptions options, boolean hasCompleteStorm, boolean sawLeader, long leaderCount) {
        if (!hasCompleteStorm) {
            return new SearchEvidence(false, "the search finished no fault schedule; " + MORE_TIME);
        }
        if (leaderCount >= LEADER_CHANGES_MIN) {
            return new SearchEvidence(true, "");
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
                ? new SearchEvidence(true, tooFew + "raise --count")
                : new SearchEvidence(false, tooFew + MORE_TIME);
    }

    private static SearchEvidence uncounted(String why) {
        return new SearchEvidence(true, "elections could not be counted, because " + why);
    }
}
