package raft.harness.real.host;

import com.google.common.base.Throwables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClientSide;
import raft.harness.cluster.ElectionProgress;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.UnservedException;
import raft.harness.system.SystemClients;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Waits until a new cluster serves its clients. Meanwhile it watches for causes that the clients
 * cannot see: nodes that have ended, that never talk to each other, or that elect nobody.
 */
final class FirstAnswers {
    private static final long LOOK_MILLIS = 100;
    private static final long NOTICE_NANOS = 3_000_000_000L;

    private final Hosts hosts;
    private final List<String> members;
    private final Eavesdropper eavesdropper;
    private final ScaledClock clock;
    private final Consumer<String> progress;

    /** The engine may restart the containers of other clusters. */
    private final boolean endsAreFinal;

    /** When the messages last showed no leader. */
    private long leaderlessNanos;

    private boolean hasToldElections;

    FirstAnswers(
            Hosts hosts,
            List<String> members,
            HostCluster.Settings settings,
            Consumer<String> progress) {
        this.hosts = hosts;
        this.members = members;
        this.eavesdropper = settings.equipment().eavesdropper();
        this.clock = settings.equipment().clock();
        this.endsAreFinal = settings.presence() == HostCluster.Presence.LISTENS;
        this.progress = progress;
    }

    /**
     * @param millis the true time that the clients get. Nodes that are silent or elect nobody get
     *     as much on their own clocks, which may run fast
     * @throws IOException with one sentence for the user
     */
    void await(SystemClients clients, ClientSide programs, long millis)
            throws IOException, InterruptedException {
        Future<@Nullable Void> answers =
                hosts.workers()
                        .submit(() -> {
                            clients.awaitAnswers(millis);
                            return null;
                        });
        try {
            watch(answers, programs, millis);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            if (cause instanceof UnservedException unserved) {
                throw withMessages(unserved);
            }
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IOException(Failures.rootMessage(e), e);
        } finally {
            answers.cancel(true);
        }
    }

    /** Adds what the messages say about the cause. */
    private UnservedException withMessages(UnservedException unserved) {
        if (unserved.obstacle() == UnservedException.Obstacle.MAYBE_NO_LEADER) {
            if (eavesdropper.hearsSilence()) {
                return UnservedException.ofSilence(unserved.failure());
            }
            if (eavesdropper.electionProgress() == ElectionProgress.FAILING) {
                eavesdropper.catchUp();
                return UnservedException.ofElections(unserved.failure());
            }
        }
        boolean hasStarted = clock.timeline().nanoTime() - leaderlessNanos > NOTICE_NANOS;
        return hasStarted ? unserved : unserved.orStillStarting();
    }

    private void watchElections(long beginNanos) {
        ElectionProgress elections = eavesdropper.electionProgress();
        if (elections != ElectionProgress.WON) {
            leaderlessNanos = clock.timeline().nanoTime();
        }
        if (elections == ElectionProgress.FAILING
                && !hasToldElections
                && leaderlessNanos - beginNanos > NOTICE_NANOS) {
            hasToldElections = true;
            progress.accept("the nodes talk, but have elected nobody so far");
        }
    }

    private void watch(Future<@Nullable Void> answers, ClientSide programs, long millis)
            throws IOException, InterruptedException, ExecutionException {
        long trueBegin = clock.timeline().nanoTime();
        long nodesBegin = clock.nanoTime();
        boolean hasTold = false;
        long begin = trueBegin;
        long nodesEnd = nodesBegin + millis * 1_000_000;
        leaderlessNanos = begin;
        while (!endsSoon(answers)) {
            requireMajority();
            watchElections(begin);
            if (hasToldElections
                    && clock.speed() > 1
                    && clock.nanoTime() > nodesEnd
                    && eavesdropper.electionProgress() == ElectionProgress.FAILING) {
                throw UnservedException.ofElections("");
            }
            // Some stores stay silent until a step of their client has initiated them.
            if (!programs.isProbing() || !eavesdropper.hearsSilence()) {
                trueBegin = clock.timeline().nanoTime();
                nodesBegin = clock.nanoTime();
                continue;
            }
            if (!hasTold && clock.timeline().nanoTime() - trueBegin > NOTICE_NANOS) {
                hasTold = true;
                progress.accept("no node has sent a message so far, so there are no elections yet");
            }
            if (clock.speed() > 1 && clock.nanoTime() - nodesBegin > millis * 1_000_000) {
                throw UnservedException.ofSilence("");
            }
        }
    }

    private boolean endsSoon(Future<@Nullable Void> answers)
            throws InterruptedException, ExecutionException {
        boolean isDone = clock.timeline().await(answers, LOOK_MILLIS * 1_000_000);
        if (isDone) {
            answers.get();
        }
        return isDone;
    }

    /** With a majority, the run begins, and reports the end of the others as a crash. */
    private void requireMajority() throws IOException {
        List<String> ended =
                members.stream()
                        .filter(node ->
                                endsAreFinal && !hosts.named(node).process().state().running())
                        .toList();
        if (2 * ended.size() > members.size()) {
            throw new IOException(
                    "the node "
                            + ended.getFirst()
                            + " ended during startup"
                            + hosts.whatItSaid(ended.getFirst()));
        }
    }
}
