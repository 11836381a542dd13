package raft.harness.search.engine;

import raft.harness.explain.report.Results;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.MemberChanges;
import raft.harness.judge.Outcome;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchEvidence;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Puts into the record of a search what its clusters have left undone. */
final class ClusterShortfalls {

    private final CommandRecord record;

    /** The kinds of change that have not succeeded on any cluster, by the name of their gate. */
    private final Map<String, CommandRecord.Work> owedChanges = new HashMap<>();

    private final Set<String> madeChanges = new HashSet<>();

    ClusterShortfalls(CommandRecord record) {
        this.record = record;
    }

    void add(RunResult run) {
        if (run.lacksCheck()) {
            record.add(
                    Outcome.UNKNOWN,
                    "the history of a cluster was not checked to its end: " + run.trouble());
        }
        for (Results.GateResult gate : run.results().gates()) {
            if (!MemberChanges.isGate(gate.name()) || madeChanges.contains(gate.name())) {
                continue;
            }
            if (gate.passed()) {
                madeChanges.add(gate.name());
                Optional.ofNullable(owedChanges.remove(gate.name()))
                        .ifPresent(CommandRecord.Work::finish);
            } else if (!run.wasAborted()) {
                owedChanges.computeIfAbsent(gate.name(), _ -> record.owe(gate.words()));
            }
        }
    }

    /** Takes a cluster that has ended with an error, after so many episodes. */
    void addFailure(RunResult run, int episodeCount) {
        if (episodeCount > 0 || !run.mayHaveFailedByClocks()) {
            record.add(Outcome.ERROR, "a cluster failed: " + run.trouble());
        }
    }

    /**
     * @param abandonedCount see {@link RunPool#abandonedCount}
     */
    void addEnd(SearchEvidence evidence, int abandonedCount) {
        if (!evidence.isEnough()) {
            record.add(Outcome.INSUFFICIENT_EVIDENCE, evidence.caveat());
        }
        if (abandonedCount > 0) {
            record.add(
                    Outcome.UNKNOWN,
                    "a cluster did not end in time, so it was not judged; search again");
        }
    }
}
