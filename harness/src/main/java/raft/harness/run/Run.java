package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Trigger;
import raft.harness.judge.RunRecord;

import java.io.IOException;
import java.util.function.Function;

/**
 * What the parts of the {@link Interpreter} share. This class owns the run's time, which counts
 * from the start of the workload, and the order of its history.
 */
final class Run {
    /** The run wakes up this often to notice a request to stop. */
    private static final long POLL_NANOS_MAX = 200_000_000L;

    /** How long a paced plan waits for an event, which other faults may have made impossible. */
    static final long PATIENCE_ELECTIONS = 3;

    final Cluster cluster;
    final ClusterTraits traits;
    final @Nullable Steering steering;
    final RunRecord record = new RunRecord();
    final ClusterState state;

    // These two change with each episode of a steered run, and with the second try of a fault.
    FaultPlan plan;
    Interpreter.Options options;

    private final Interpreter.EventLog history;
    private final HistoryEventFactory historyEventFactory = new HistoryEventFactory();
    private long startNanos;

    Run(
            Cluster cluster,
            FaultPlan plan,
            Interpreter.Options options,
            Interpreter.EventLog history,
            @Nullable Steering steering) {
        this.steering = steering;
        this.cluster = cluster;
        this.traits = cluster.traits();
        this.plan = plan;
        this.options = options;
        this.state =
                new ClusterState(
                        cluster.nodes(), plan, traits.has(ClusterTraits.Flag.MUST_RECOVER));
        this.history = history;
    }

    /** Begins to wait for a trigger. */
    Wait await(Trigger trigger) {
        return new Wait(state, trigger, now() / 1_000_000, this::patienceMillis);
    }

    /** A storm skips the wait for an event that cannot come, or that the lab cannot see. */
    private long patienceMillis(Trigger step) {
        boolean isInVain =
                plan.isStorm()
                        && switch (step) {
                            case Trigger.Heard _ -> !cluster.messages().hearsRaft();
                            case Trigger.LeaderElected _ ->
                                    plan.isPaced() && cluster.nodes().size() == 1;
                            default -> false;
                        };
        return isInVain ? 0 : PATIENCE_ELECTIONS * electionMillis();
    }

    /** Returns how long an election is taken to last. */
    long electionMillis() {
        return plan.isPaced() ? plan.electionMillis() : FaultPlan.USUAL_ELECTION_MILLIS;
    }

    /** Returns how long a cluster without faults may make no progress. */
    long stallNanos() {
        return Math.max(options.finalPhaseNanos(), steering == null ? 0 : steering.stallNanosMin());
    }

    void start() {
        startNanos = cluster.nowNanos();
    }

    long now() {
        return cluster.nowNanos() - startNanos;
    }

    /** Waits for the next completion. Returns null at the deadline, and sometimes earlier. */
    @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
        return cluster.poll(startNanos + Math.min(deadlineNanos, now() + POLL_NANOS_MAX));
    }

    /** Appends the event that {@code entry} makes to the history, and returns that event. */
    HistoryEvent write(Function<HistoryEventFactory, HistoryEvent> entry) {
        HistoryEvent event = entry.apply(historyEventFactory);
        try {
            history.append(event);
        } catch (IOException e) {
            throw new Interpreter.RecordingFailedException(e);
        }
        return event;
    }

    void injects(ActiveFault fault) {
        try {
            history.injects(fault);
        } catch (IOException e) {
            throw new Interpreter.RecordingFailedException(e);
        }
    }
}
