package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Overheard;

/** What the search of {@code test --search} has covered, in real or in virtual time. */
record SearchTally(long runCount, CoverageTotals messages) {
    static final SearchTally NONE = new SearchTally(0, CoverageTotals.NONE);

    /** Adds the messages of the test that follows the search. */
    SearchTally with(Overheard.@Nullable Reading test) {
        return new SearchTally(runCount, messages.plus(CoverageTotals.of(test)));
    }
}
