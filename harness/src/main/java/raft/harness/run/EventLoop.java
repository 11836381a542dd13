package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * The two steps that every phase of a run repeats while it waits: {@link #look} at the nodes, and
 * {@link #take} the cluster's next answer to the class that asked for it.
 */
final class EventLoop {
    static final long OBSERVE_EVERY_NANOS = 500_000_000L;

    /** Nodes are observed more often while the run waits for an event. */
    private static final long OBSERVE_SOON_NANOS = 50_000_000L;

    private static final long PROGRESS_EVERY_NANOS = 5_000_000_000L;
    private static final long QUIET_PROGRESS_NANOS = 60_000_000_000L;

    private final Run run;
    private final Clients clients;
    private final FaultSchedule schedule;
    private final ActiveFaults faults;
    private final Interpreter.Observer observer;
    private final Consumer<String> progress;

    private boolean observing;
    private long nextObserveNanos;
    private long nextProgressNanos;
    private String toldState = "";
    private long toldNanos;

    EventLoop(
            Run run,
            Clients clients,
            FaultSchedule schedule,
            ActiveFaults faults,
            Interpreter.Observer observer,
            Consumer<String> progress) {
        this.run = run;
        this.clients = clients;
        this.schedule = schedule;
        this.faults = faults;
        this.observer = observer;
        this.progress = progress;
    }

    /**
     * Waits for the next completion, at most until {@code deadlineNanos}. Returns the history event
     * if an operation ended, otherwise null.
     */
    @Nullable HistoryEvent take(long deadlineNanos) throws InterruptedException {
        return switch (run.poll(deadlineNanos)) {
            case null -> null;
            case Completion.Operation operation ->
                    clients.localReads.take(operation) ? null : clients.ended(operation);
            case Completion.FaultChange change -> {
                faults.changed(change);
                yield null;
            }
            case Completion.Heard heard -> {
                heard(heard);
                yield null;
            }
            case Completion.Observation(List<NodeStatus> nodes) -> {
                observed(nodes);
                yield null;
            }
        };
    }

    /**
     * Requests the nodes' status and reports progress, each at its interval. Returns the time at
     * which to call this method again.
     */
    long look() {
        long sinceNanos = Math.max(run.state.recoveringSinceNanos(), run.state.lastWriteNanos());
        return look(
                run.steering != null && faults.hasInjectedAny() && faults.allowsWrites()
                        ? run.now() - sinceNanos
                        : 0);
    }

    /**
     * As {@link #look()}, for a caller that knows better how long the cluster has made no progress.
     */
    long look(long outageNanos) {
        if (run.steering != null) {
            run.steering.look(
                    faults.isRestarting(),
                    faults.inForce()
                            .anyMatch(fault ->
                                    fault.kind().family() == FaultKind.Family.PACKETS
                                            || fault.clients() == ClientPattern.BURST),
                    outageNanos);
        }
        if (!observing && run.now() >= nextObserveNanos) {
            observing = true;
            nextObserveNanos = run.now() + observeEveryNanos();
            run.cluster.observe();
        }
        if (run.now() >= nextProgressNanos) {
            nextProgressNanos = run.now() + PROGRESS_EVERY_NANOS;
            tellProgress();
        }
        return observing ? nextProgressNanos : Math.min(nextObserveNanos, nextProgressNanos);
    }

    private void heard(Completion.Heard message) {
        long termBefore = run.state.leaderTerm();
        boolean isAwaited = schedule.cues().contains(message.cue());
        run.state.heard(message, isAwaited);
        if (isAwaited) {
            run.record.triggeredBy(message.cue());
        }
        // With fast clocks, whole terms pass between two observations.
        if (run.steering != null && run.state.leaderTerm() > termBefore) {
            run.record.elected(run.now(), message.from(), message.term());
        }
    }

    private long observeEveryNanos() {
        if (run.plan.isPaced()) {
            long electionNanos = run.electionMillis() * 1_000_000;
            // If the recorded roles come from a client's status, rare samples would miss whole
            // terms.
            long heardNanos =
                    run.cluster.speed() > 1
                            ? 2 * electionNanos
                            : Math.min(2 * electionNanos, OBSERVE_EVERY_NANOS);
            // Counted terms cannot be compared with those in messages, so only samples show a
            // leader.
            return run.cluster.messages().hearsRaft() && !run.state.countsTerms()
                    ? heardNanos
                    : askedEveryNanos(electionNanos);
        }
        return schedule.awaitsEvent() ? OBSERVE_SOON_NANOS : OBSERVE_EVERY_NANOS;
    }

    /** While a search measures the election, it must not rely on the plan's guess. */
    private long askedEveryNanos(long electionNanos) {
        if (run.steering == null) {
            return electionNanos / 3;
        }
        return Math.min(
                electionNanos / 3,
                run.steering.allowsRareSamples()
                        ? OBSERVE_EVERY_NANOS
                        : 2 * OBSERVE_SOON_NANOS * run.cluster.speed());
    }

    void observeSoon() {
        nextObserveNanos = Math.min(nextObserveNanos, run.now() + OBSERVE_SOON_NANOS);
    }

    /** A log gets a line only for another leader or fault, or once a minute. */
    private void tellProgress() {
        String state = stateWords();
        if (Boolean.getBoolean("raft.terminal.err")
                || !state.equals(toldState)
                || run.now() >= toldNanos + QUIET_PROGRESS_NANOS) {
            toldState = state;
            toldNanos = run.now();
            // The line fits into 80 columns with one active fault.
            progress.accept(
                    String.format(
                            "%3d s  %d ok %d failed %d unknown%s",
                            run.now() / 1_000_000_000,
                            run.record.count(Type.OK),
                            run.record.count(Type.FAIL),
                            run.record.count(Type.INFO),
                            state));
        }
    }

    private String stateWords() {
        List<String> kinds = faults.unhealed().map(fault -> fault.kind().label()).toList();
        String leader =
                run.state.leader() != null
                        ? "  "
                                + run.state.leader()
                                + " leads"
                                + (run.state.countsTerms() ? "" : " term " + run.state.leaderTerm())
                        : run.state.seesTerms() ? "  no leader" : "";
        return leader + "  " + (kinds.isEmpty() ? "no fault" : String.join(", ", kinds));
    }

    private void observed(List<NodeStatus> nodes) {
        List<String> serving = clients.serving();
        observing = false;
        run.record.observed(run.now(), nodes);
        if (run.plan.isPaced()
                && run.record.crashNanos < 0
                && !nodes.stream().allMatch(NodeStatus::reachable)
                && faults.hasLostNode()) {
            run.record.crashNanos = run.now();
        }
        if (!run.cluster.messages().showsRoles()) {
            run.record
                    .laggards()
                    .observed(
                            run.now(),
                            nodes.stream().filter(node -> serving.contains(node.node())).toList(),
                            !run.record.hasActiveFault());
        }
        try {
            observer.observed(run.now(), nodes);
            if (run.state.awaitsLogLines()) {
                run.state.logged(observer.newLogLines());
            }
        } catch (IOException e) {
            throw new Interpreter.RecordingFailedException(e);
        }
        run.state.observed(nodes, run.now());
    }
}
