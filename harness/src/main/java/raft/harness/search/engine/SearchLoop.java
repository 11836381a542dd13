package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.search.Deadline;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchTotals;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.replay.ReplayResult;

import java.io.IOException;
import java.util.List;

/**
 * The part of a {@link Search} that depends on the kind of time. It saves each finding in the
 * search's folder.
 */
interface SearchLoop extends AutoCloseable {
    /**
     * Runs an earlier failure again. If it comes back, it is a finding of this search.
     *
     * @param share when to stop repeating it
     * @param end when to give up
     * @return null if the time has ended before its first run
     */
    @Nullable ReplayResult retry(SavedFailure saved, Deadline share, Deadline end)
            throws IOException, InterruptedException;

    /** Runs new storms, until there were enough of them or of their findings. */
    SearchTotals generate(Deadline budget) throws IOException, InterruptedException;

    /** Shrinks and saves the findings that have waited for the end. */
    default void saveFindings() throws IOException, InterruptedException {}

    /** Returns whether it has not begun all the seeds of {@code --count}. */
    boolean hasSeedsLeft();

    PlayedEpisodeTally episodes();

    /** Returns the accepted findings that have shown. */
    List<AcceptedFinding> accepted();

    /** See {@link TimeModesUsed#whyReal}. */
    default String whyReal() {
        return "";
    }

    default @Nullable WarmSearchResults clusters() {
        return null;
    }

    @Override
    default void close() {}
}
