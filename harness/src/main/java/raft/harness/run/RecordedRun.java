package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.harness.explain.report.Results;
import raft.harness.judge.Evidence;
import raft.harness.judge.Overheard;

import java.util.List;
import java.util.Map;

/**
 * All that a test has shown, after its cluster was closed.
 *
 * @param played the run, with the faults that were added to its plan
 * @param hasBegun whether its clients and faults were started
 * @param foundLive a violation that the live check has found
 * @param messages see {@link Results#messages}
 * @param situations see {@link Results#situations}
 */
record RecordedRun(
        PreparedRun played,
        Evidence evidence,
        boolean hasBegun,
        Verdict.@Nullable Violation foundLive,
        StallCheck stallCheck,
        Overheard.@Nullable Reading messages,
        Map<String, Long> situations,
        List<String> warnings,
        double secondsToFirstOperation) {}
