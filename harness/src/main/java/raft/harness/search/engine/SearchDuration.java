package raft.harness.search.engine;

import com.google.common.collect.Comparators;

import raft.harness.search.Deadline;
import raft.harness.search.RunPool;
import raft.harness.search.SearchOptions;

import java.time.Duration;

/** Plans the time of a whole search: its budget, and what must fit before its deadline. */
final class SearchDuration {

    private static final Duration USUAL_BUDGET = Duration.ofMinutes(2);
    private static final Duration STALL_GRACE = Duration.ofSeconds(45);
    private static final Duration FINAL_READS_MIN = Duration.ofSeconds(2);
    private static final Duration SHRINKING_ROOM = Duration.ofMinutes(1);

    /** Each reserve before the deadline gets at most a fifth of the time. */
    private static final int TIME_PER_RESERVE = 5;

    private final SearchOptions options;
    private final Duration reserveMax;

    SearchDuration(SearchOptions options) {
        this.options = options;
        this.reserveMax =
                Duration.ofMillis(
                        (long)
                                (1e3
                                        * Math.max(0, options.deadline().secondsLeft())
                                        / TIME_PER_RESERVE));
    }

    /** Returns the user's budget, or the usual one. */
    Duration budget() {

        return options.budget().isZero() ? USUAL_BUDGET : options.budget();
    }

    /**
     * Returns how long the running clusters may go on after the budget. Without a budget from the
     * user, one that seems stuck may show whether it is.
     *
     * @param hasEvidence whether the verdict can do without them
     */
    Duration overtime(double startSeconds, boolean hasEvidence) {
        if (options.budget().isZero()) {
            return STALL_GRACE.plus(lastEpisode(startSeconds));
        }
        // A night cannot make up for lost time.
        return hasEvidence || options.isOfSeries()
                ? RunPool.GRACE
                : RunPool.GRACE.plus(lastEpisode(startSeconds));
    }

    /** An episode may restart all nodes, and the final reads follow it. */
    private static Duration lastEpisode(double startSeconds) {
        return Duration.ofMillis((long) (2e3 * startSeconds));
    }

    /**
     * Returns the latest end of the budget.
     *
     * @param mustShrink whether a finding is known to need time after the budget
     */
    Deadline latestEnd(double startSeconds, boolean mustShrink) {
        Duration reads = Comparators.max(FINAL_READS_MIN, lastEpisode(startSeconds));
        Duration shrinking = mustShrink && options.shrinks() ? SHRINKING_ROOM : Duration.ZERO;
        return options.deadline()
                .minus(Comparators.min(reads, reserveMax))
                .minus(Comparators.min(shrinking, reserveMax));
    }

    /** Returns how long the search will probably take, if its budget ends it. */
    String forecast() {
        double secondsMax = options.deadline().secondsLeft();
        if (options.hasDeadline()) {
            return "the search takes about "
                    + words(Math.min(secondsMax, (double) budget().toSeconds()))
                    + ", and ends by its deadline";
        }
        return "the search takes about "
                + words((double) budget().toSeconds())
                + (options.shrinks()
                        ? ", and more if its nodes are slow or it finds something"
                        : ", and more if its nodes are slow")
                + "; --deadline sets a limit";
    }

    private static String words(double seconds) {
        return seconds < 170
                ? Math.max(1, Math.round(seconds)) + " s"
                : Math.round(seconds / 60) + " min";
    }
}
