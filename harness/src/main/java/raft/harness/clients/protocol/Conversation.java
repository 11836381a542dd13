package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.Request;
import raft.client.Result;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.workload.Retry;

/**
 * Runs one operation as a series of attempts. This class decides which request to send next, and
 * how the operation ended. It needs neither connections nor a clock, so the simulation uses it too.
 *
 * <p>If a write attempt ends without an answer, only the answer to a retry in the same session can
 * tell whether the write happened. Most refusals of a retry say nothing about the earlier attempt.
 */
public final class Conversation {
    /**
     * Maximum number of leader hints that a client follows in a row. One is usually enough; while
     * the leader changes, one or two more may be needed.
     */
    public static final int HOPS_MAX = 3;

    /** Pause before the next attempt, which goes to another node. */
    public static final long RETRY_PAUSE_NANOS = 20_000_000;

    private final ClientSession session;
    private final Request request;
    private final Retry retry;
    private Request.@Nullable InSession inSession;
    private boolean uncertain;

    /** What to do after an attempt. */
    public sealed interface Next {
        /**
         * Send {@link #request}, possibly not for the first time.
         *
         * @param pause whether to wait first and then ask another node
         */
        record Again(boolean pause) implements Next {}

        /** The operation has ended. */
        record End(Translation.Learnt learnt) implements Next {}
    }

    /**
     * @param session the session of the client process
     * @throws IllegalArgumentException if the protocol has no such operation
     */
    public Conversation(Invocation invocation, ClientSession session) {
        this.session = session;
        this.request = Translation.request(invocation);
        this.retry = request instanceof Request.Write ? invocation.retry() : Retry.NEVER;
    }

    /** Whether the operation may need several attempts. */
    public boolean retries() {
        return retry != Retry.NEVER;
    }

    /** Returns the request to send now. */
    public Request request() {
        if (retry != Retry.IN_SESSION || !(request instanceof Request.Write write)) {
            return request;
        }
        if (!session.isOpen()) {
            return new Request.Session.Register();
        }
        if (inSession == null) {
            long sequence = session.nextSequence();
            inSession = new Request.InSession(session.id(), sequence, sequence, write);
        }
        return inSession;
    }

    /** Handles an attempt that succeeded. */
    public Next answered(Result result) {
        if (request() instanceof Request.Session.Register) {
            if (result instanceof Result.Number(long id)) {
                session.opened(id);
                return new Next.Again(false);
            }
            return end(Ending.UNINTELLIGIBLE);
        }
        return new Next.End(Translation.learnt(request, result));
    }

    /** Handles an attempt that was refused. */
    public Next refused(Refusal reason) {
        boolean registering = request() instanceof Request.Session.Register;
        return switch (reason) {
            // In a session, all attempts have the same result, so the write has failed. Without a
            // session, an earlier unanswered attempt may have succeeded.
            case WRONG_TYPE ->
                    end(retry == Retry.BLINDLY && uncertain ? Ending.UNKNOWN : Ending.REFUSED);
            case SESSION_EXPIRED -> {
                session.lost();
                inSession = null;
                yield uncertain || !retries()
                        ? end(uncertain ? Ending.UNKNOWN : Ending.REFUSED)
                        : new Next.Again(true);
            }
            case INVALID, TOO_LARGE, UNSUPPORTED, NO_SPACE ->
                    end(uncertain && !registering ? Ending.UNKNOWN : Ending.REFUSED);
            default -> retries() ? new Next.Again(true) : end(Ending.REFUSED);
        };
    }

    /** Handles an attempt that ended without an answer. */
    public Next failed(Ending ending) {
        boolean mayHaveArrived =
                switch (ending) {
                    case UNKNOWN, TIMED_OUT, CONNECTION_LOST, UNINTELLIGIBLE, CLOSED -> true;
                    default -> false;
                };
        if (mayHaveArrived && !(request() instanceof Request.Session.Register)) {
            uncertain = true;
        }
        return retries() ? new Next.Again(true) : end(ending);
    }

    /**
     * Returns how the operation ends when its time is up.
     *
     * @param sent whether the request of the current attempt was sent
     */
    public Ending timeUp(boolean sent) {
        boolean write = !(request() instanceof Request.Session.Register);
        return uncertain || (sent && write) ? Ending.TIMED_OUT : Ending.TIMED_OUT_UNSENT;
    }

    private static Next end(Ending ending) {
        return new Next.End(new Translation.Learnt(ending, null));
    }
}
