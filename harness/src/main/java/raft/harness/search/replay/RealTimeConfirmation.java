package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.FindingKind;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.PlanParts;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.warm.MeasuredTimers;
import raft.harness.search.warm.ProcessRunPool;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/**
 * Checks whether a violation that showed with fast clocks or in virtual time also shows at normal
 * speed, on new clusters. Such clusters need much time and little of the processor, so they run
 * beside the search, and beside each other if they start cheaply.
 */
public final class RealTimeConfirmation {
    /** How long the faults of a run may go on. */
    private static final int ELECTIONS = 15;

    private static final Duration TIME_MIN = Duration.ofSeconds(20);

    /** A run ends at its time limit, or at the finding. */
    private static final int ROUNDS = 8;

    private static final int RUNS_MAX = 3;

    public final Finding suspicion;
    public final Deadline deadline;
    private final ProcessRunPool pool;
    private final Deque<Scenario> waiting;
    private final List<RunPool.Job> jobs = new ArrayList<>();
    private @Nullable Finding confirmed;
    private boolean wasTried;
    private boolean hasPassed;
    private final List<RunResult> failedRuns = new ArrayList<>();

    /**
     * @param patience how long the whole plan may go on, for a bug that needs a long past; zero to
     *     try only its last episodes
     */
    public RealTimeConfirmation(Finding suspicion, ProcessRunPool pool, Duration patience)
            throws IOException {
        this.suspicion = suspicion;
        this.pool = pool;
        long electionMillis = suspicion.run().scenario().plan().electionMillis();
        Duration time =
                Collections.max(List.of(TIME_MIN, Duration.ofMillis(ELECTIONS * electionMillis)));
        List<Scenario> candidates = candidates(time, patience);
        // A plan from virtual time is already shrunk, so only the whole of it is worth a run.
        this.waiting = new ArrayDeque<>(isSimulated() ? PlanParts.last(candidates, 1) : candidates);
        // The second span is for the start and for the final reads.
        this.deadline =
                Deadline.after(
                        Collections.max(List.of(time, patience))
                                .plus(time)
                                .plusMillis(FaultPlan.stallMillis(electionMillis)));
    }

    private boolean isSimulated() {
        return suspicion.run().mode().usesScheduler();
    }

    private List<Scenario> candidates(Duration time, Duration patience) throws IOException {
        Scenario whole = suspicion.run().scenario();
        List<List<PlannedFault>> episodes = suspicion.episodes();
        if (episodes.isEmpty()) {
            return List.of(whole.with(FaultPlan.NONE).lasting(time.toNanos()));
        }
        boolean isStall = suspicion.kind() == FindingKind.STALL;
        // Nodes that only answer late have not stalled.
        Scenario base =
                isStall
                        ? whole.with(
                                MeasuredTimers.patient(whole.load(), whole.plan().electionMillis()))
                        : whole;
        List<Scenario> all = new ArrayList<>();
        for (int count : List.of(1, 2, 4)) {
            boolean isWhole = count == 4 && patience.compareTo(time) > 0;
            FaultPlan last =
                    PlanParts.joined(
                            whole.plan(),
                            isWhole || isSimulated() ? episodes : PlanParts.last(episodes, count));
            FaultPlan plan = PlanParts.early(PlanParts.repeated(last, ROUNDS));
            all.add(base.with(plan).lasting((isWhole ? patience : time).toNanos()));
            // With fast clocks all work seems slow, and a slow network comes close to that. But a
            // stall counts only without such a fault.
            if (!isStall && count < 4) {
                all.add(all.getLast().with(PlanParts.delayed(plan)));
            }
        }
        return List.copyOf(all);
    }

    /** Starts the next run if there is room. Returns whether no more runs will matter. */
    public boolean advance() {
        jobs.removeIf(job -> !pool.isRunning(job));
        if (confirmed != null || deadline.hasPassed() || (jobs.isEmpty() && waiting.isEmpty())) {
            jobs.forEach(job -> job.handle.abort());
            return true;
        }
        if (!waiting.isEmpty()
                && ((pool.startsCheaply() && pool.hasBooted() && jobs.size() < RUNS_MAX)
                        || (jobs.isEmpty() && !pool.isAnyStarting()))) {
            jobs.add(pool.confirm(waiting.removeFirst(), suspicion, this::ended));
        }
        return false;
    }

    /** Plays all runs that matter, and nothing beside them. */
    public void await(SearchListener listener, String progress)
            throws IOException, InterruptedException {
        while (!advance() && !listener.isStopped()) {
            listener.progress(progress);
            pool.poll();
        }
        pool.abortAll();
    }

    private void ended(RunResult run) throws IOException {
        Finding shown = Finding.of(run);
        boolean isClean =
                run.isComplete()
                        && !run.wasAborted()
                        && !suspicion.signature().isAmong(run.signatures())
                        && !run.mayHide(suspicion.signature());
        wasTried |= isClean;
        hasPassed |= isClean && shown == null && hasAllFaults(run);
        if (shown != null) {
            failedRuns.add(run);
        }
        if (confirmed == null && suspicion.signature().isAmong(run.signatures())) {
            confirmed = Objects.requireNonNull(shown).from(suspicion.origin());
        }
    }

    /** Returns whether a run has injected each kind of fault that the finding had. */
    private boolean hasAllFaults(RunResult run) {
        return injectedKinds(run.results().faults()).containsAll(injectedKinds(suspicion.faults()));
    }

    private static List<String> injectedKinds(List<Results.FaultResult> faults) {
        return faults.stream()
                .filter(fault -> !fault.injected().equals("skipped"))
                .map(Results.FaultResult::kind)
                .toList();
    }

    /**
     * Returns whether a run with all the finding's kinds of faults has come to its end without a
     * violation.
     */
    public boolean hasPassed() {
        return hasPassed;
    }

    /** Returns the finding as a run at true speed has shown it, or null. */
    public @Nullable Finding confirmed() {
        return confirmed;
    }

    /** Returns whether no run has shown the finding, and one has come to its end without it. */
    public boolean hasRefuted() {
        return confirmed == null && wasTried;
    }

    /** Returns the runs with any violation. */
    List<RunResult> failedRuns() {
        return failedRuns;
    }
}
