package raft.client;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.CallException.Fate;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A client for the whole cluster. It retries until it has an answer or its time is up. It follows
 * leader hints, tries other nodes and reconnects. Writes go through a session, so each runs at most
 * once even if it is sent several times (thesis §6.3). The client sends a request again after two
 * seconds without an answer, unless that is unsafe. It is unsafe for administrative requests, and
 * for writes if the server does not support sessions.
 *
 * <p>{@link Reply.Ok} means that the request took effect once. {@link Reply.Refused} means that it
 * did not take effect and never will. {@link Reply.Unknown} means that the client could not find
 * out in time.
 *
 * <p>One call runs at a time; calls from several threads wait for each other. To send a request
 * without retries, use {@link ClientConnection}.
 */
public final class SessionClient implements AutoCloseable {
    private static final long ATTEMPT_MILLIS_MAX = 2_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Value of {@link #session} if there is no session. */
    private static final long NONE = 0;

    private final List<String> ids;
    private final Map<String, InetSocketAddress> nodes;
    private final @Nullable Credentials credentials;

    private @Nullable ClientConnection connection;
    private String node;
    private long session = NONE;
    private long lastSequence;

    /**
     * Does not connect yet.
     *
     * @param nodes client address of each node by its id; at least one. Leader hints that name
     *     other nodes are ignored
     * @param credentials null to connect without TLS
     */
    public SessionClient(Map<String, InetSocketAddress> nodes, @Nullable Credentials credentials) {
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("a client needs the address of at least one node");
        }
        this.nodes = new LinkedHashMap<>(nodes);
        this.ids = new ArrayList<>(this.nodes.keySet());
        this.credentials = credentials;
        this.node = ids.getFirst();
    }

    /**
     * Sends a request, again if necessary, until the outcome is certain or the time is up.
     *
     * @param request a read, a write or an administrative request. Session requests are not
     *     allowed, because this client manages its own session
     * @param timeoutMillis for all attempts together, > 0
     */
    public synchronized Reply call(Request request, long timeoutMillis) {
        Attempts attempts = new Attempts(request, timeoutMillis);
        return switch (request) {
            case Request.Session _, Request.InSession _ ->
                    throw new IllegalArgumentException("this client has its own session");
            case Request.Read _ -> attempts.untilCertain(true);
            case Request.Admin _ -> attempts.untilCertain(false);
            case Request.Write write -> write(write, attempts);
        };
    }

    private Reply write(Request.Write write, Attempts attempts) {
        while (true) {
            Reply registered = register(attempts);
            if (registered instanceof Reply.Refused(Refusal reason, _, _)
                    && reason == Refusal.UNSUPPORTED) {
                // Without a session, a repeated write could happen twice.
                attempts.request = write;
                return attempts.untilCertain(false);
            }
            if (!(registered instanceof Reply.Ok)) {
                return registered;
            }
            // The request also says that this client no longer waits for lower sequence numbers. So
            // the store does not run an earlier write that arrives after this one.
            long sequence = ++lastSequence;
            attempts.request = new Request.InSession(session, sequence, sequence, write);
            Reply reply = attempts.untilCertain(true);
            boolean expired =
                    reply instanceof Reply.Refused refused
                            && refused.reason() == Refusal.SESSION_EXPIRED;
            if (!expired) {
                return reply;
            }
            session = NONE;
        }
    }

    /** Registers a session if there is none. */
    private Reply register(Attempts attempts) {
        if (session != NONE) {
            return new Reply.Ok(new Result.Number(session), 0, 0);
        }
        attempts.request = new Request.Session.Register();
        // A retry may register a second session. It stays unused, and the store evicts it
        // eventually.
        Reply reply = attempts.untilCertain(true);
        if (reply instanceof Reply.Ok(Result.Number(long id), _, _)) {
            session = id;
            lastSequence = 0;
        } else if (reply instanceof Reply.Unknown(String message)) {
            return new Reply.Refused(Refusal.OTHER, null, message);
        }
        attempts.mayHaveArrived = false;
        return reply;
    }

    /**
     * Marks the session as recently used, so that the store evicts other sessions first.
     *
     * @return the reply. It is a refusal with {@link Refusal#SESSION_EXPIRED} if the store has
     *     evicted the session; the next write then registers a new session
     */
    public synchronized Reply keepAlive(long timeoutMillis) {
        Attempts attempts = new Attempts(new Request.Session.KeepAlive(session), timeoutMillis);
        if (session == NONE) {
            return register(attempts);
        }
        Reply reply = attempts.untilCertain(true);
        if (reply instanceof Reply.Refused(Refusal reason, _, _)
                && reason == Refusal.SESSION_EXPIRED) {
            session = NONE;
        }
        return reply;
    }

    /** Returns the session's id, or 0 if there is none. */
    public synchronized long session() {
        return session;
    }

    /** Closes the connection. The session remains until the store evicts it. */
    @Override
    public synchronized void close() {
        disconnect();
    }

    private void disconnect() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** The attempts to get an answer to one request before its deadline. */
    private final class Attempts {
        private final long timeoutMillis;
        private final long deadlineNanos;
        private Request request;

        /** Whether an attempt had no clear answer. The request may have run, or may still run. */
        private boolean mayHaveArrived;

        private Reply last = new Reply.Refused(Refusal.OTHER, null, "No node was asked.");

        Attempts(Request request, long timeoutMillis) {
            this.request = request;
            this.timeoutMillis = timeoutMillis;
            this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        }

        /**
         * Retries until the outcome is certain or the time is up.
         *
         * @param repeatable whether the request may be sent again after an attempt without an
         *     answer
         */
        Reply untilCertain(boolean repeatable) {
            int hintsInARow = 0;
            long leftMillis;
            while ((leftMillis = leftMillis()) > 0) {
                Reply reply = once(Math.min(leftMillis, ATTEMPT_MILLIS_MAX), repeatable);
                last = reply;
                if (reply instanceof Reply.Ok) {
                    return reply;
                }
                if (reply instanceof Reply.Unknown && !repeatable) {
                    return reply;
                }
                if (reply instanceof Reply.Refused refused) {
                    if (isFinal(refused)) {
                        return mayHaveArrived && speaksOfThisAttempt(refused)
                                ? unknown(refused.message())
                                : refused;
                    }
                    String hint = refused.leader();
                    if (hint != null && nodes.containsKey(hint) && hintsInARow++ < ids.size()) {
                        moveTo(hint);
                        continue;
                    }
                }
                hintsInARow = 0;
                moveTo(ids.get((ids.indexOf(node) + 1) % ids.size()));
                LockSupport.parkNanos(PAUSE_NANOS);
                if (Thread.currentThread().isInterrupted()) {
                    break;
                }
            }
            String why =
                    "No answer within "
                            + timeoutMillis
                            + " ms"
                            + (last instanceof Reply.Refused refused
                                    ? "; the last attempt: " + refused.message()
                                    : last instanceof Reply.Unknown(String message)
                                            ? "; the last attempt: " + message
                                            : ".");
            boolean changesNothing = request.isRead() || request instanceof Request.Session;
            return mayHaveArrived && !changesNothing
                    ? unknown(why)
                    : new Reply.Refused(Refusal.OTHER, null, why);
        }

        private Reply unknown(String message) {
            return new Reply.Unknown(message);
        }

        /** Returns whether this refusal ends the retries. */
        private static boolean isFinal(Reply.Refused refused) {
            return switch (refused.reason()) {
                case INVALID,
                        TOO_LARGE,
                        UNSUPPORTED,
                        WRONG_TYPE,
                        SESSION_EXPIRED,
                        NO_SUCH_MEMBER,
                        NOT_POSSIBLE_NOW,
                        NO_SPACE ->
                        true;
                case OTHER, NOT_LEADER, BUSY, STOPPING, NO_QUORUM, CHANGE_IN_PROGRESS -> false;
            };
        }

        /**
         * Returns whether the refusal applies only to this attempt. If so, an earlier attempt may
         * have taken effect. WRONG_TYPE applies to all attempts, because the session stores that
         * answer and repeats it.
         */
        private static boolean speaksOfThisAttempt(Reply.Refused refused) {
            return refused.reason() != Refusal.WRONG_TYPE;
        }

        private Reply once(long millis, boolean repeatable) {
            try {
                ClientConnection open = connection;
                if (open == null) {
                    InetSocketAddress address = nodes.get(node);
                    if (address == null) {
                        throw new CallException(Fate.NOT_SENT, "no address of " + node);
                    }
                    open =
                            ClientConnection.connect(
                                    address.getHostString(),
                                    address.getPort(),
                                    credentials,
                                    millis);
                    connection = open;
                }
                long callMillis = repeatable ? Math.min(millis, leftMillis()) : leftMillis();
                Reply reply = open.call(request, Math.max(1, callMillis));
                mayHaveArrived |= reply instanceof Reply.Unknown;
                return reply;
            } catch (CallException e) {
                disconnect();
                boolean arrived = e.fate() == Fate.MAYBE_RECEIVED;
                mayHaveArrived |= arrived;
                String message = String.valueOf(e.getMessage());
                return arrived ? unknown(message) : new Reply.Refused(Refusal.OTHER, null, message);
            }
        }

        private void moveTo(String next) {
            if (!next.equals(node)) {
                disconnect();
                node = next;
            }
        }

        private long leftMillis() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        }
    }
}
