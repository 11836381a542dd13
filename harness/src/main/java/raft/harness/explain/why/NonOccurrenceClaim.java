package raft.harness.explain.why;

import com.fasterxml.jackson.annotation.JsonValue;

import java.util.Locale;

/**
 * A statement of an explanation that could rest on a gap in the records. Its sentence is printed
 * only if {@link ClaimChecker} confirms it.
 *
 * @param node the sender or the node in question; "" for every node
 * @param peer the receiver; "" for every node
 * @param subject see {@link Kind}; otherwise ""
 * @param fromSeconds it holds after this moment
 * @param toSeconds and up to this one
 */
public record NonOccurrenceClaim(
        NonOccurrenceClaim.Kind kind,
        String node,
        String peer,
        String subject,
        double fromSeconds,
        double toSeconds) {
    /** What did not happen. */
    public enum Kind {
        /** The node sent no byte. */
        SILENT,
        /** It sent no message of the type in the subject. */
        NO_MESSAGE,
        /** It sent neither entries nor a snapshot. */
        NO_ENTRIES,
        /** It answered neither entries nor a snapshot. */
        NO_ACKNOWLEDGEMENT,
        /** It asked for no vote or pre-vote. */
        NO_CANDIDACY,
        /** It answered no such request. */
        NO_VOTE,
        /** It sent nothing that may be a leader's. */
        NO_LEADER,
        /** The peer got neither a snapshot nor the entry "index/term" in the subject. */
        NOT_RECEIVED,
        /** The node's process was not started again. */
        NO_RESTART,
        /** No write succeeded. */
        NO_WRITE,
        NO_READ,
        /**
         * The node restarted, and then showed that it lacks the entry "index/term" in the subject.
         */
        RESTARTED_WITHOUT;

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        NonOccurrenceClaim of(String node, String peer, long fromNanos, long toNanos) {
            return new NonOccurrenceClaim(this, node, peer, "", fromNanos / 1e9, toNanos / 1e9);
        }
    }

    static NonOccurrenceClaim restartedWithout(
            String node, LogEntryId entry, long hadNanos, long lackedNanos) {
        return Kind.RESTARTED_WITHOUT
                .of(node, "", hadNanos, lackedNanos)
                .about(entry.index() + "/" + entry.term());
    }

    static NonOccurrenceClaim notReceived(
            String node, LogEntryId entry, long fromNanos, long toNanos) {
        return Kind.NOT_RECEIVED
                .of("", node, fromNanos, toNanos)
                .about(entry.index() + "/" + entry.term());
    }

    NonOccurrenceClaim about(String other) {
        return new NonOccurrenceClaim(kind, node, peer, other, fromSeconds, toSeconds);
    }

    long fromNanos() {
        return Math.round(fromSeconds * 1e9);
    }

    long toNanos() {
        return Math.round(toSeconds * 1e9);
    }

    /** Returns whether it is about this link at some time between two moments. */
    boolean covers(String from, String to, long firstNanos, long lastNanos) {
        return (node.isEmpty() || node.equals(from))
                && (peer.isEmpty() || peer.equals(to))
                && lastNanos > fromNanos()
                && firstNanos <= toNanos();
    }
}
