package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;

import java.util.Set;

/**
 * Decides how an operation that ended is recorded in a history: {@code ok}, {@code fail} or {@code
 * info}. All kinds of clusters leave this decision to this class.
 *
 * <p>The class prevents two mistakes. An operation that may still take effect must not be {@code
 * fail}, or the checker would report errors in a correct system. An operation that certainly did
 * not happen must not be {@code info}: the checker could assume that it happened at any time, and
 * would miss errors.
 */
public final class Outcomes {
    /** How an operation can end from the client's point of view. */
    public enum Ending {
        /** The system confirmed the operation. */
        DONE(Certainty.HAPPENED, ""),
        /** A compare-and-set found a different value than expected and changed nothing. */
        COMPARE_FAILED(Certainty.DID_NOT_HAPPEN, "compare-failed"),
        /** The system said that the operation did not happen and never will. */
        REFUSED(Certainty.DID_NOT_HAPPEN, "refused"),
        /** The system said that it does not know the outcome. */
        UNKNOWN(Certainty.UNCERTAIN, "unknown"),
        /** The connection or its handshake failed, so the request was never sent. */
        NOT_CONNECTED(Certainty.DID_NOT_HAPPEN, "not-connected"),
        /** The timeout expired before the first byte of the request was sent. */
        TIMED_OUT_UNSENT(Certainty.DID_NOT_HAPPEN, "timeout-before-sending"),
        /** The timeout expired after at least a part of the request was sent. */
        TIMED_OUT(Certainty.UNCERTAIN, "timeout"),
        /** The connection broke after at least a part of the request was sent. */
        CONNECTION_LOST(Certainty.UNCERTAIN, "connection-lost"),
        /** The reply violates the protocol, so it proves nothing. */
        UNINTELLIGIBLE(Certainty.UNCERTAIN, "unintelligible-reply"),
        /** The client was closed before the request was sent. */
        CLOSED_UNSENT(Certainty.DID_NOT_HAPPEN, "closed-before-sending"),
        /** The client was closed while it waited for the reply. */
        CLOSED(Certainty.UNCERTAIN, "closed"),
        /** The client or the system does not support this operation. */
        NOT_SUPPORTED(Certainty.DID_NOT_HAPPEN, HistoryEvent.NOT_SUPPORTED);

        private final Certainty certainty;
        private final String word;

        Ending(Certainty certainty, String word) {
            this.certainty = certainty;
            this.word = word;
        }

        /**
         * Returns the error text for the history: this ending's fixed name, followed by the
         * details.
         *
         * @param detail details, or ""
         */
        public String error(String detail) {
            return detail.isEmpty() ? word : word + ": " + detail;
        }

        /** Returns whether an event's error is the code of this ending. */
        public boolean isIn(@Nullable String error) {
            return error != null
                    && error.startsWith(word)
                    && (error.length() == word.length() || error.charAt(word.length()) == ':');
        }
    }

    private enum Certainty {
        HAPPENED,
        DID_NOT_HAPPEN,
        UNCERTAIN
    }

    /** Operations that change nothing. All others count as writes. */
    private static final Set<String> READS =
            Set.of("read", "lease-read", "stale-read", "keys", "echo");

    private Outcomes() {}

    /** Returns whether an operation changes nothing. */
    public static boolean isRead(String f) {
        return READS.contains(f);
    }

    /** Returns whether an operation with this error ran into the client's timeout. */
    public static boolean isTimeout(@Nullable String error) {
        return Ending.TIMED_OUT.isIn(error) || Ending.TIMED_OUT_UNSENT.isIn(error);
    }

    /** Returns whether an operation with this error got no answer of any kind. */
    public static boolean isSilence(@Nullable String error) {
        return isTimeout(error)
                || Ending.NOT_CONNECTED.isIn(error)
                || Ending.CONNECTION_LOST.isIn(error);
    }

    /**
     * Returns OK, FAIL or INFO.
     *
     * @param f the operation, for example "read", "write" or "cas"
     */
    public static HistoryEvent.Type type(String f, Ending ending) {
        return switch (ending.certainty) {
            case HAPPENED -> HistoryEvent.Type.OK;
            case DID_NOT_HAPPEN -> HistoryEvent.Type.FAIL;
            // A read changes nothing, so without an answer it can be FAIL, even if it was executed.
            case UNCERTAIN -> isRead(f) ? HistoryEvent.Type.FAIL : HistoryEvent.Type.INFO;
        };
    }
}
