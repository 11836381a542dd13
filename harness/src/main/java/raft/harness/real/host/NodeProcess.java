package raft.harness.real.host;

import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.Exit;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.real.host.NodeControl.State;
import raft.harness.support.files.OutputFile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Kills, starts, pauses and resumes the process of one node, and proves each change. Several faults
 * may keep the same node down or paused; the node runs again when the last of them is healed. Call
 * this class only from the node's fault thread, its {@link Lane}.
 */
final class NodeProcess {
    /** Exit code of a process that SIGKILL ended: 128 + 9. */
    private static final int KILLED_EXIT_CODE = 137;

    private static final long KILL_MILLIS = 10_000;

    /** A node that is silent for this long counts as paused; a running one answers much faster. */
    private static final long SILENCE_MILLIS = 250;

    private static final long POLL_MILLIS = 20;
    private static final long QUORUM_MILLIS = 700;

    /**
     * How long a node with damaged files may take to answer, and how long it must then keep
     * running.
     */
    private static final long REFUSAL_MILLIS = 20_000;

    private static final long WATCH_MILLIS = 2_000;

    private final NodeControl control;
    private final Timeline timeline;
    private final NodeHost host;
    private final Eavesdropper eavesdropper;

    private final StatusProbe statuses;
    private final long startupMillis;
    private final int shutdownSeconds;

    /**
     * Whether a node that listens counts as back. Some stores answer only with a quorum, and a
     * paced plan would wait for that answer before it heals the next fault.
     */
    private final boolean mayAwaitQuorum;

    private final TreeSet<Long> killedBy = new TreeSet<>();
    private final TreeSet<Long> pausedBy = new TreeSet<>();

    /** Faults whose pause ended early, because the paused process was killed and started again. */
    private final TreeSet<Long> overtaken = new TreeSet<>();

    /** Faults that stopped the node in order to start it again, but did not get it back. */
    private final Set<Long> unreturned = ConcurrentHashMap.newKeySet();

    /** How often the lab has killed the node because it did not end after SIGTERM. */
    private final AtomicInteger forcedEndCount = new AtomicInteger();

    /** Whether a fault would explain an exit of the process. Reset once a new process answers. */
    private boolean harmed;

    /** Whether this process has met a fault after which it may stop on purpose, at any time. */
    private boolean mayStopLate;

    // Guarded by this, because the thread of the run reads them at its end.
    private final List<Exit> exits = new ArrayList<>();
    private long logBytesAtStart;

    /** Where in the node's output a fault began to provoke errors, or -1. */
    private long provokedFrom = -1;

    private final BooleanSupplier isEndangered;
    private final Consumer<String> restarts;
    private volatile boolean mayRefuse;
    private BooleanSupplier hasFailingDisk = () -> false;

    /**
     * Whether the lab could not bring the node's disk back after a power loss. Nothing that follows
     * is the node's fault.
     */
    private volatile boolean isSpoiled;

    /** Whether the end of the current process is explained by a signal, or already in exits. */
    private volatile boolean accounted;

    /**
     * @param isEndangered whether a fault gives the node a reason to end
     * @param restarts gets the name of the node after each start
     */
    NodeProcess(
            NodeHost host,
            StatusProbe statuses,
            HostCluster.Settings settings,
            BooleanSupplier isEndangered,
            Consumer<String> restarts) {
        this.restarts = restarts;
        this.timeline = statuses.timeline();
        this.isEndangered = isEndangered;
        this.control = host.process();
        this.host = host;
        this.eavesdropper = settings.equipment().eavesdropper();

        this.statuses = statuses;
        this.mayAwaitQuorum =
                settings.equipment().needs().relay()
                        && settings.presence() == HostCluster.Presence.STATUS_PORT;
        this.startupMillis = settings.startupTimeoutMillis();
        this.shutdownSeconds =
                Math.clamp(
                        Math.ceilDiv(settings.equipment().shutdownMillis(), 1_000),
                        1,
                        Integer.MAX_VALUE);
    }

    FaultOutcome kill(long fault) {
        return guarded(() -> killNow(fault));
    }

    FaultOutcome restart(long fault) {
        return guarded(() -> restartNow(fault));
    }

    /**
     * Sends SIGTERM, and kills a node that does not exit in time. {@link #restart} starts the node
     * again.
     */
    FaultOutcome stop(long fault) {
        return guarded(() -> stopNow(fault));
    }

    /**
     * Stops the node with SIGTERM, runs {@code work} while it is down, starts it, and waits until
     * it answers a status request.
     */
    FaultOutcome bounce(long fault, WhileDown work) {
        FaultOutcome stopped =
                guarded(() -> {
                    FaultOutcome outcome = stopNow(fault);
                    if (outcome.status() == Status.INSTALLED) {
                        work.run();
                    }
                    return outcome;
                });
        if (!killedBy.contains(fault)) {
            return stopped;
        }
        // The node returns even if its stop is not proven.
        FaultOutcome started = restart(fault);
        if (started.status() != Status.INSTALLED) {
            unreturned.add(fault);
        }
        return Findings.all(List.of(stopped, started));
    }

    /**
     * Returns whether {@link #bounce} has left the node without an answer. Any thread may call
     * this.
     */
    boolean hasNotReturned(long fault) {
        return unreturned.contains(fault);
    }

    /** Says how often the lab had to kill this node. Any thread may call this. */
    Stream<String> warnings() {
        int count = forcedEndCount.get();
        return count == 0
                ? Stream.empty()
                : Stream.of(
                        "the lab killed %s%s, because it had not ended %d s after SIGTERM; --shutdown gives it more time"
                                .formatted(
                                        host.node(),
                                        count == 1 ? "" : " " + count + " times",
                                        shutdownSeconds));
    }

    /**
     * Kills the node unless it has ended, and runs {@code work}. {@link #restart} starts the node
     * again.
     */
    FaultOutcome keepDown(long fault, WhileDown work) {
        return guarded(() -> {
            var _ = killNow(fault);
            killedBy.add(fault);
            if (isRunning()) {
                return found(Status.INDETERMINATE, "does not end");
            }
            work.run();
            return found(Status.INSTALLED, "is down");
        });
    }

    /** Work that needs the process to be down. */
    interface WhileDown {
        void run() throws IOException;
    }

    /**
     * Starts a node that this fault had killed, and describes the result. The node may refuse to
     * run; that is not a failure of the harness.
     */
    String tryStart(long fault, long timeoutMillis) throws IOException {
        killedBy.remove(fault);
        if (!killedBy.isEmpty()) {
            return "stays down because of fault " + killedBy.first();
        }
        start();
        boolean ended = false;
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (timeline.nanoTime() - deadline < 0 && !ended) {
            if (statuses.askNow(host.node(), 500).reachable()) {
                return "started and answers";
            }
            ended = !state().running();
        }
        return ended
                ? "refuses to run: it ended with exit code " + state().exitCode()
                : "does not answer within " + timeoutMillis + " ms";
    }

    /**
     * How a node took its damaged files.
     *
     * @param answered whether it answered before it ended
     */
    record Trial(boolean answered, boolean ended, String words) {}

    /**
     * Starts a node that this fault had killed, and watches it for a moment. If it ends, the fault
     * keeps it down again.
     */
    Trial trial(long fault) throws IOException {
        killedBy.remove(fault);
        if (!killedBy.isEmpty()) {
            return new Trial(false, false, "stays down because of fault " + killedBy.first());
        }
        start();
        boolean answered =
                waitFor(
                                () -> !isRunning() || statuses.askNow(host.node(), 500).reachable(),
                                REFUSAL_MILLIS)
                        && isRunning();
        if (answered && !waitFor(() -> !isRunning(), WATCH_MILLIS)) {
            return new Trial(true, false, "runs with it");
        }
        String words =
                isRunning()
                        ? "does not answer within " + REFUSAL_MILLIS + " ms"
                        : "refuses to run: it ended with exit code " + state().exitCode();
        if (isRunning()) {
            var _ = killNow(fault);
        }
        killedBy.add(fault);
        return new Trial(answered, true, words);
    }

    boolean isKeptDownBy(long fault) {
        return killedBy.contains(fault);
    }

    /** Sets whether the node's files are damaged, so that it is right if it does not start. */
    void mayRefuse(boolean may) {
        mayRefuse = may;
    }

    /** Sets the test for a fault that fails the node's writes. Its heal must start the node. */
    void watchDisk(BooleanSupplier isFailing) {
        hasFailingDisk = isFailing;
    }

    /** Returns whether the node is down because of its damaged files. */
    boolean refuses() {
        return mayRefuse && !isRunning();
    }

    /**
     * Pauses the node, cuts the power of its disk, and kills it. {@link #restart} starts it again.
     */
    FaultOutcome losePower(long fault, PowerSwitch power) {
        return guarded(() -> {
            State before = state();
            if (!before.running()) {
                return Findings.all(
                        List.of(
                                killNow(fault),
                                found(
                                        Status.INDETERMINATE,
                                        "was down, so it had no unsynced data")));
            }
            FaultOutcome killed;
            boolean lost;
            if (!before.paused()) {
                power.awaitWeakMoment();
                control.pause();
            }
            boolean wasSpoiled = isSpoiled;
            isSpoiled = true;
            try {
                power.cut();
            } finally {
                killed = killNow(fault);
                lost = power.restore();
                isSpoiled = wasSpoiled || !lost;
            }
            return Findings.all(
                    List.of(
                            killed,
                            lost
                                    ? found(Status.INSTALLED, power.evidence())
                                    : found(
                                            Status.INDETERMINATE,
                                            "still has a file that was not synced")));
        });
    }

    /**
     * Notes that a fault gives the node a reason to print errors and to end, until it is started
     * without such a fault.
     */
    synchronized void provoke() {
        provokedFrom = provokedFrom < 0 ? control.output(false).size() : provokedFrom;
    }

    boolean isRunning() {
        return state().running();
    }

    /** Starts the node if it has ended, unless a fault keeps it down. */
    FaultOutcome startIfEnded(String how) {
        return guarded(() -> {
            if (!killedBy.isEmpty()) {
                return found(
                        Status.INSTALLED,
                        how + ", but stays down because of fault " + killedBy.first());
            }
            State state = state();
            // Do not wait for an answer: the end of the pause is queued behind this work.
            if (state.paused() && !pausedBy.isEmpty()) {
                return found(
                        Status.INSTALLED,
                        how + ", but stays paused because of fault " + pausedBy.first());
            }
            if (state.running()) {
                FaultOutcome outcome = proveAnswering(how);
                state = state();
                if (state.running()) {
                    return outcome;
                }
                // The node exited just after it was checked.
            }
            start();
            return proveStarted(
                    how
                            + "; it had ended with exit code "
                            + state.exitCode()
                            + " and was started again");
        });
    }

    FaultOutcome pause(long fault) {
        return guarded(() -> pauseNow(fault));
    }

    FaultOutcome resume(long fault) {
        return guarded(() -> resumeNow(fault));
    }

    /** Notes that a fault may still end this process, so an exit does not count as a crash. */
    void markHarmed() {
        mayStopLate = true;
        harmed = true;
    }

    /** Describes how the node ended. Returns "" if it still runs or if a fault explains its end. */
    String endedByItself() {
        try {
            State state = state();
            if (state.running() || state.paused() || !killedBy.isEmpty() || harmed || isSpoiled) {
                return "";
            }
            return host.node()
                    + " ended by itself with exit code "
                    + state.exitCode()
                    + (state.outOfMemory() ? ", because it had used up its memory" : "");
        } catch (RuntimeException e) {
            return "";
        }
    }

    /**
     * Returns whether the node ends at its start since a fault, although none has damaged its
     * files.
     */
    boolean endsAtStart() {
        try {
            return harmed && killedBy.isEmpty() && !mayRefuse && !isSpoiled && !isRunning();
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** Resumes or starts the node, no matter why it is paused or down. */
    FaultOutcome recover() {
        return guarded(() -> {
            killedBy.clear();
            pausedBy.clear();
            overtaken.clear();
            State state = state();
            if (state.paused()) {
                control.resume();
            } else if (!state.running()) {
                start();
            }
            return awaitAnswer("runs");
        });
    }

    interface Work {
        FaultOutcome run() throws IOException;
    }

    /** Turns an error of the work into an indeterminate outcome. */
    FaultOutcome guarded(Work work) {
        try {
            return work.run();
        } catch (IOException | RuntimeException e) {
            return found(
                    Status.INDETERMINATE,
                    "is in an unknown state after an error: " + Failures.rootMessage(e));
        }
    }

    private FaultOutcome killNow(long fault) throws IOException {
        State before = state();
        if (!before.running()) {
            if (killedBy.isEmpty() && mayStopLate) {
                killedBy.add(fault);
                return proveDead("had stopped after an earlier fault", false);
            }
            if (killedBy.isEmpty()) {
                return found(
                        Status.SKIPPED,
                        "was not running any more (exit code " + before.exitCode() + ")");
            }
            killedBy.add(fault);
            return proveDead("was already dead because of fault " + killedBy.first(), false);
        }
        killedBy.add(fault);
        harmed = true;
        accounted = true;
        control.kill();
        waitFor(() -> !state().running(), KILL_MILLIS);
        return proveDead("(process " + before.pid() + ") got SIGKILL", true);
    }

    private FaultOutcome stopNow(long fault) throws IOException {
        State before = state();
        if (!before.running()) {
            return killNow(fault);
        }
        if (before.paused()) {
            return found(Status.SKIPPED, "is frozen and cannot shut down");
        }
        killedBy.add(fault);
        harmed = true;
        accounted = true;
        long sinceNanos = timeline.nanoTime();
        control.stop(shutdownSeconds);
        boolean isLate =
                timeline.nanoTime() - sinceNanos >= TimeUnit.SECONDS.toNanos(shutdownSeconds);
        State after = state();
        Long exitCode = after.exitCode();
        boolean isForced = isLate && exitCode != null && exitCode == KILLED_EXIT_CODE;
        if (isForced) {
            forcedEndCount.incrementAndGet();
        }
        boolean silent = host.portRefuses();
        return found(
                !after.running() && silent ? Status.INSTALLED : Status.INDETERMINATE,
                "(process "
                        + before.pid()
                        + ") got SIGTERM"
                        + (isForced ? ", and SIGKILL " + shutdownSeconds + " s later; " : "; ")
                        + after.words()
                        + " with exit code "
                        + exitCode
                        + ", its client port "
                        + (silent ? "refuses connections" : "still accepts connections"));
    }

    private FaultOutcome proveDead(String how, boolean bySigkill) throws IOException {
        State state = state();
        Long exitCode = state.exitCode();
        boolean exited =
                !state.running()
                        && exitCode != null
                        && (exitCode == KILLED_EXIT_CODE || !bySigkill);
        boolean silent = host.portRefuses();
        return found(
                exited && silent ? Status.INSTALLED : Status.INDETERMINATE,
                how
                        + "; "
                        + state.words()
                        + " with exit code "
                        + exitCode
                        + ", its client port "
                        + (silent ? "refuses connections" : "still accepts connections"));
    }

    private FaultOutcome restartNow(long fault) throws IOException {
        if (!killedBy.remove(fault)) {
            return found(Status.SKIPPED, "was not killed by this fault");
        }
        if (!killedBy.isEmpty()) {
            return found(Status.INSTALLED, "stays down because of fault " + killedBy.first());
        }
        State before = state();
        if (before.running()) {
            return found(Status.INDETERMINATE, "should have been down, but was already running");
        }
        start();
        State after = state();
        boolean mayEnd = mayRefuse || hasFailingDisk.getAsBoolean();
        if ((!after.running() && !mayEnd) || after.start().equals(before.start())) {
            return found(
                    Status.INDETERMINATE,
                    "did not start: " + after.words() + " with exit code " + after.exitCode());
        }
        return proveStarted("started again as process " + after.pid());
    }

    /** Returns the ends of this node's processes without a signal. Any thread may call this. */
    synchronized List<Exit> exits() {
        try {
            if (!state().running()) {
                noteExit();
            }
        } catch (RuntimeException e) {
            // The host has failed, which the run reports anyway.
        }
        return Stream.concat(
                        exits.stream(),
                        provokedFrom < 0
                                ? Stream.empty()
                                : Stream.of(
                                        new Exit(host.node(), provokedFrom, Long.MAX_VALUE, true)))
                .toList();
    }

    private void noteExit() {
        if (!accounted) {
            OutputFile output = control.output(true);
            if (provokedFrom < 0) {
                output.keepPresent();
            }
            exits.add(new Exit(host.node(), logBytesAtStart, output.size()));
            accounted = true;
        }
    }

    private void start() {
        eavesdropper.beforeStart(host.node());
        startProcess();
    }

    private synchronized void startProcess() {
        noteExit();
        if (isSpoiled) {
            provoke();
        } else if (provokedFrom >= 0 && !isEndangered.getAsBoolean()) {
            exits.add(new Exit(host.node(), provokedFrom, control.output(true).size(), true));
            provokedFrom = -1;
        }
        logBytesAtStart = control.output(false).size();

        control.start();
        restarts.accept(host.node());
        accounted = false;
        mayStopLate = false;
        // The new process is not paused, even if the old one was.
        overtaken.addAll(pausedBy);
        pausedBy.clear();
    }

    private FaultOutcome proveStarted(String how) throws IOException {
        FaultOutcome outcome = proveAnswering(how);
        if (outcome.status() == Status.INSTALLED) {
            harmed = false;
        }
        return outcome;
    }

    private FaultOutcome proveAnswering(String how) throws IOException {
        return mayAwaitQuorum && listensSilently()
                ? found(Status.INSTALLED, how + "; the node listens, but does not answer yet")
                : awaitAnswer(how);
    }

    private boolean listensSilently() throws IOException {
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(startupMillis);
        BooleanSupplier answers = () -> statuses.askNow(host.node(), QUORUM_MILLIS).reachable();
        while (isRunning() && timeline.nanoTime() - deadline < 0) {
            boolean listens = !host.portRefuses();
            if (waitFor(answers, listens ? QUORUM_MILLIS : 4 * POLL_MILLIS)) {
                return false;
            }
            if (listens) {
                return isRunning();
            }
        }
        return false;
    }

    private FaultOutcome awaitAnswer(String how) throws IOException {
        // Keep the first answer, because a busy node might not answer a second time.
        NodeStatus[] last = {NodeStatus.unreachable(host.node())};
        boolean settled =
                waitFor(
                        () -> {
                            last[0] = statuses.askNow(host.node(), 1000);
                            return last[0].reachable() || !state().running();
                        },
                        startupMillis);
        NodeStatus status = last[0];
        if (settled && status.reachable()) {
            String role = status.role().isEmpty() ? "" : " as " + status.role();
            String term = status.termIsCounted() ? "" : " in term " + status.term();
            return found(Status.INSTALLED, how + "; the node answers" + role + term);
        }
        if (hasFailingDisk.getAsBoolean() && !isRunning()) {
            return found(
                    Status.INSTALLED, how + "; it has ended, because another fault fails its disk");
        }
        return refuses()
                ? found(Status.INSTALLED, how + "; it refuses to run with its damaged files")
                : found(
                        Status.INDETERMINATE,
                        how + "; the node does not answer (" + state().words() + ")");
    }

    private FaultOutcome pauseNow(long fault) throws IOException {
        State state = state();
        if (!state.running()) {
            return found(Status.SKIPPED, "cannot be frozen, " + state.words());
        }
        pausedBy.add(
                fault); // Do this first: the pause may succeed even if its confirmation is lost.
        if (!state.paused()) {
            control.pause();
        }
        State after = state();
        boolean paused = after.paused();
        boolean silent = !statuses.askNow(host.node(), SILENCE_MILLIS).reachable();
        return found(
                paused && silent ? Status.INSTALLED : Status.INDETERMINATE,
                "was told to pause; "
                        + after.words()
                        + control.pauseEvidence()
                        + ", /status "
                        + (silent
                                ? "did not answer within " + SILENCE_MILLIS + " ms"
                                : "still answers"));
    }

    private FaultOutcome resumeNow(long fault) throws IOException {
        State state = state();
        if (overtaken.remove(fault)) {
            return found(Status.INSTALLED, "is not frozen any more: it was killed and restarted");
        }
        if (!pausedBy.remove(fault)) {
            return found(Status.SKIPPED, "was not frozen by this fault");
        }
        if (!state.running()) {
            return found(Status.INSTALLED, "is not frozen any more, because it was killed");
        }
        if (!pausedBy.isEmpty()) {
            return found(Status.INSTALLED, "stays frozen because of fault " + pausedBy.first());
        }
        if (!state.paused()) {
            return found(Status.INDETERMINATE, "was resumed early by another program");
        }
        control.resume();
        if (state().paused()) {
            return found(Status.INDETERMINATE, "is still paused");
        }
        return proveAnswering("runs again" + control.pauseEvidence());
    }

    private State state() {
        return control.state();
    }

    private boolean waitFor(BooleanSupplier condition, long timeoutMillis) throws IOException {
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        while (!condition.getAsBoolean()) {
            if (timeline.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                timeline.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        return true;
    }

    private FaultOutcome found(Status status, String what) {
        return Findings.of(status, host.node() + " " + what);
    }
}
