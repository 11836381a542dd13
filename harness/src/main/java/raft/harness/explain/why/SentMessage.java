package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A recorded message between two nodes. A message that arrived twice has two of these records.
 *
 * @param nanos when it was sent, since the start of the run
 * @param arrivedNanos {@link #LOST} if it never arrived
 * @param type the program's own word for it
 * @param content its fields in the program's own words, shortened
 * @param gist null if the lab has not read it
 */
public record SentMessage(
        long nanos,
        long arrivedNanos,
        String from,
        String to,
        String type,
        String content,
        @Nullable RaftFields gist) {
    public static final long LOST = Long.MAX_VALUE;

    /** The value of a number that the message does not have. */
    static final long NONE = Long.MIN_VALUE;

    private static final Pattern HEARTBEAT_ANSWER =
            Pattern.compile("(?i)heart_?beat_?(resp|reply|ack|answer)");

    boolean is(Kind kind) {
        return gist != null && gist.kind() == kind;
    }

    boolean isYes() {
        return gist != null && Boolean.TRUE.equals(gist.yes());
    }

    boolean isNo() {
        return gist != null && Boolean.FALSE.equals(gist.yes());
    }

    boolean isSure() {
        return gist != null && gist.isSure();
    }

    long term() {
        return gist == null ? NONE : number(gist.term());
    }

    /** See {@link RaftFields#index}. */
    long index() {
        return gist == null ? NONE : number(gist.index());
    }

    /** See {@link RaftFields#next}. */
    long next() {
        return gist == null ? NONE : number(gist.next());
    }

    boolean isHeartbeat() {
        return is(Kind.APPEND) && end() == index();
    }

    /** Returns whether the program calls it the answer to a heartbeat. */
    boolean answersHeartbeat() {
        return HEARTBEAT_ANSWER.matcher(type).find();
    }

    boolean carriesData() {
        return is(Kind.SNAPSHOT)
                || (is(Kind.APPEND) && !Objects.requireNonNull(gist).terms().isEmpty());
    }

    /** Returns whether the lab does not know what it is for. */
    boolean isUnknown() {
        return gist == null || is(Kind.OTHER);
    }

    boolean isOfElection() {
        return is(Kind.VOTE_REQUEST) || is(Kind.VOTE_ANSWER) || is(Kind.PRE_VOTE);
    }

    boolean isOn(String sender, String receiver) {
        return from.equals(sender) && to.equals(receiver);
    }

    /**
     * Names what it is for, or else its type. It tells entries from heartbeats, and refusals from
     * other answers.
     */
    String label() {
        return switch (gist == null ? Kind.OTHER : gist.kind()) {
            case APPEND -> carriesData() ? "append with entries" : "empty append";
            case APPEND_ANSWER ->
                    isNo()
                            ? "rejection of an append"
                            : isYes() ? "success of an append" : "answer to an append";
            case VOTE_REQUEST -> "request for a vote";
            case VOTE_ANSWER ->
                    isNo() ? "refusal of a vote" : isYes() ? "vote" : "answer to a candidate";
            case PRE_VOTE -> "pre-vote";
            case SNAPSHOT -> "snapshot";
            case SNAPSHOT_ANSWER -> "answer to a snapshot";
            case OTHER -> type.isEmpty() ? "unknown message" : type;
        };
    }

    boolean hasArrived() {
        return arrivedNanos != LOST;
    }

    long commit() {
        return gist == null ? NONE : number(gist.commit());
    }

    private static long number(@Nullable Long value) {
        return value == null ? NONE : value;
    }

    /** Returns the previous entry of an append, or the last entry of a candidate. */
    @Nullable LogEntryId named() {
        long term = gist == null ? NONE : number(gist.indexTerm());
        return index() == NONE || term <= 0 ? null : new LogEntryId(index(), term);
    }

    /** As {@link #named}, but an empty log ends with an entry of term 0. */
    @Nullable LogEntryId logEnd() {
        return gist != null && index() != NONE && number(gist.indexTerm()) == 0
                ? new LogEntryId(index(), 0)
                : named();
    }

    /** Returns the entries of an append whose terms are known. */
    List<LogEntryId> entries() {
        List<Long> terms = gist == null || index() == NONE ? List.of() : gist.terms();
        return IntStream.range(0, terms.size())
                .filter(i -> terms.get(i) > 0)
                .mapToObj(i -> new LogEntryId(index() + 1 + i, terms.get(i)))
                .toList();
    }

    /** Returns the index at which an append ends. */
    long end() {
        return gist == null || index() == NONE ? NONE : index() + gist.terms().size();
    }

    /** Returns the last entry that an append carries or names. */
    @Nullable LogEntryId last() {
        return end() == index()
                ? named()
                : entries().stream().reduce((_, last) -> last).orElse(null);
    }

    /** Says what it means, in a few words. */
    public String words() {
        if (gist == null || gist.kind() == Kind.OTHER || gist.kind() == Kind.PRE_VOTE) {
            return SentenceFormat.harmless(type + " " + content);
        }
        List<String> parts = new ArrayList<>();
        if (is(Kind.SNAPSHOT) && !type.toLowerCase(Locale.ROOT).contains("snap")) {
            parts.add("a snapshot");
        }
        if (gist.yes() != null) {
            parts.add(isYes() ? "yes" : "no");
        }
        if (term() != NONE) {
            parts.add("term " + term());
        }
        if (index() != NONE) {
            parts.add(place(gist));
        }
        if (next() != NONE && index() == NONE) {
            parts.add("next index " + next());
        }
        if (commit() != NONE) {
            parts.add("commit " + commit());
        }
        return SentenceFormat.harmless(type) + ": " + String.join(", ", parts);
    }

    private String place(RaftFields read) {
        LogEntryId entry = named();
        String place = index() + (entry == null ? "" : "/" + entry.term());
        int count = read.terms().size();
        return switch (read.kind()) {
            case VOTE_REQUEST -> "last entry " + place;
            case APPEND ->
                    (count == 1 ? "1 entry" : (count == 0 ? "no" : count) + " entries")
                            + " after "
                            + place;
            default -> "index " + place;
        };
    }
}
