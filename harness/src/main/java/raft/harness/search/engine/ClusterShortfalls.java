package raft.harness.search.engine;

import raft.harness.explain.report.Results;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.MemberChanges;
import raft.harness.judge.Outcome;
import raft.harness.search.RunResult;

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
}
