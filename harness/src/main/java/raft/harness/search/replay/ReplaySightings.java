package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.ShortPath;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.search.Finding;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.warm.ProcessRunPool;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Puts what each run of a replay has seen into a {@link CommandRecord}, as soon as the run has
 * ended. Another finding than the saved one stands, unless the user has accepted it.
 */
final class ReplaySightings {

    final CommandRecord record;

    /**
     * Whether the user has accepted the saved finding, and asks only whether anything else is
     * wrong.
     */
    final boolean acceptsOwn;

    private final @Nullable FindingSignature finding;
    private final KeptFindings kept;
    private final Set<AcceptedFinding> accepted = new LinkedHashSet<>();
    private final List<ReplayRun> others = new ArrayList<>();
    private final Map<ReplayRun, CommandRecord.Sighting> suspicions = new LinkedHashMap<>();

    /**
     * @param finding the saved one; null if any violation counts as that
     */
    ReplaySightings(
            CommandRecord record,
            @Nullable FindingSignature finding,
            KeptFindings kept,
            boolean acceptsOwn) {
        this.record = record;
        this.finding = finding;
        this.kept = kept;
        this.acceptsOwn = acceptsOwn;
    }

    /** Returns whether the result may have to point to this run. */
    boolean add(ReplayRun run) throws IOException {
        RunResult saved = run.saved();
        if (run.outcome() != Outcome.VIOLATION) {
            addTrouble(run);
            return false;
        }
        boolean isOwn = run.shows(finding);
        String words =
                run.signatures().stream()
                        .findFirst()
                        .map(FindingSignature::words)
                        .orElse("a violation");
        CommandRecord.Sighting entry =
                record.suspect(
                        saved == null ? words : words + " in " + ShortPath.of(saved.folder()));
        if (isOwn || run.isCertain()) {
            entry.confirm();
        }
        AcceptedFinding covering =
                saved == null || (isOwn && !acceptsOwn) ? null : kept.covering(saved.folder());
        if (covering != null) {
            entry.dismiss(CommandRecord.Dismissal.ACCEPTED);
            accepted.add(covering);
            return isOwn;
        }
        if (isOwn) {
            return true;
        }
        if (!run.isCertain()) {
            suspicions.put(run, entry);
            return true;
        }
        others.add(run);
        return others.size() == 1;
    }

    /**
     * Other runs make up for one with too little evidence, but not for one that may hide a
     * violation.
     */
    private void addTrouble(ReplayRun run) {
        RunResult saved = run.saved();
        if (saved == null) {
            record.add(run.outcome() == Outcome.ERROR ? Outcome.ERROR : Outcome.VALID, run.words());
        } else if (saved.lacksCheck()) {
            record.add(Outcome.UNKNOWN, saved.trouble());
        } else if (run.outcome() == Outcome.ERROR
                && (run.variation().isExact() || !saved.mayHaveFailedByClocks())) {
            record.add(Outcome.ERROR, saved.trouble());
        }
    }

    /**
     * Repeats the first run of each kind that only fast clocks may have failed.
     *
     * @return the repetitions that have failed again
     */
    List<ReplayRun> confirm(ProcessRunPool pool, SearchListener listener)
            throws IOException, InterruptedException {
        List<ReplayRun> confirmed = new ArrayList<>();
        Set<FindingKind> tried = EnumSet.noneOf(FindingKind.class);
        for (ReplayRun run : List.copyOf(suspicions.keySet())) {
            Finding seen = run.saved() == null ? null : Finding.of(run.saved());
            if (seen == null || !tried.add(seen.kind()) || record.outcome() == Outcome.VIOLATION) {
                continue;
            }
            listener.tell("saw " + seen.title() + " with fast clocks; trying it at normal speed");
            var repetition = new RealTimeConfirmation(seen, pool, Duration.ZERO);
            repetition.await(listener, "confirming");
            for (RunResult failed : repetition.failedRuns()) {
                confirmed.add(ReplayRun.of(run.variation(), failed, false));
                var _ = add(confirmed.getLast());
            }
            // If it has shown again, the entry of the repetition stands for it.
            if (repetition.hasRefuted() || repetition.confirmed() != null) {
                dismiss(seen.kind());
            }
        }
        return confirmed;
    }

    private void dismiss(FindingKind kind) {
        for (ReplayRun run : List.copyOf(suspicions.keySet())) {
            if (run.signatures().getFirst().kind() == kind) {
                Objects.requireNonNull(suspicions.remove(run))
                        .dismiss(CommandRecord.Dismissal.REFUTED);
            }
        }
    }

    /** Returns the first run with only other findings, which stand; or null. */
    @Nullable ReplayRun other() {
        return others.isEmpty() ? null : others.getFirst();
    }

    List<AcceptedFinding> accepted() {
        return List.copyOf(accepted);
    }
}
