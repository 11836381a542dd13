package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A request or an answer of Raft, as one {@link Dialect} reads it in a {@link Said}. */
final class Rpc {
    /** The value of a number that the message does not have. */
    static final long NONE = Long.MIN_VALUE;

    final ObservedNode from;
    final ObservedNode to;

    /** The earliest {@link ObservedNode#life} in which the sender can have written it. */
    final int life;

    /** What the transport calls it, or "". */
    final String label;

    final JsonNode body;
    final long millis;

    /** The request that it answers, if that is certain. */
    @Nullable Rpc request;

    /** An append that it answers, if the count of answers or its index shows that. */
    @Nullable Rpc paired;

    /** The earlier answers that were paired together with this one, by counting. */
    List<Rpc> companions = List.of();

    boolean isAnswer;

    /** Whether it may be an answer because it came back on the connection of {@link #request}. */
    final boolean onlyFollows;

    /** The sender's life when the lab saw the message. */
    final int lifeWhenSeen;

    /** The receiver's life at the newest arrival. */
    int lifeAtArrival;

    /** Positions among all sendings and arrivals; {@code arrivedAt} is 0 until it arrives. */
    long seenAt;

    long arrivedAt;
    boolean isAnswered;

    /**
     * The highest term in which the sender's log may have changed. A thread of a deposed leader may
     * still send an append of its old term, with the log and the commit index of a later one.
     */
    long heardTerm = NONE;

    RpcKind kind = RpcKind.OTHER;

    /** The program's own word for the kind, or "". */
    String type = "";

    long term = NONE;
    long lastIndex = NONE;
    long lastTerm = NONE;
    long prevIndex = NONE;
    long prevTerm = NONE;
    long commit = NONE;
    long match = NONE;
    JsonNode entries = MissingNode.getInstance();

    /** The term of each entry, or {@link #NONE}. */
    long[] entryTerms = {};

    /** Whether a vote is granted or an append succeeded; null if the message does not say. */
    @Nullable Boolean yes;

    /** Whether {@link #yes} follows from the type, a missing flag, or flags that disagree. */
    boolean isImplied;

    /** See {@link DialectAssumption.Opaque}. */
    boolean isOpaque;

    /** See {@link DialectAssumption.NoPromise}. */
    boolean isVoid;

    /** Whether raft.names says what kind of message it is. */
    boolean isNamedByUser;

    boolean isForClients;

    /** Whether it is known to be a request of the lab's clients, or the answer to one. */
    boolean isForwarded;

    /** Whether it names a node as its receiver that does not get it. */
    boolean isForAnother;

    /** The appends that a success accepts with all their entries. */
    final List<Rpc> accepted = new ArrayList<>();

    /** Whether it is read as the answer to an append, although a vote may look the same. */
    boolean mayBeVote;

    /** The ID of a request, and the ID that an answer names; "" if there is none. */
    String id = "";

    String repliesTo = "";

    /**
     * The program's IDs of the sender and of the receiver; "" if the message does not name them.
     */
    String senderId = "";

    String receiverId = "";

    /** Whether a field or the type is named after snapshots. */
    boolean mentionsSnapshot;

    String snapshotField = "";

    /** Whether it has a field of data, in which entries may hide. */
    boolean hasData;

    /** Whether it has a field of bulk data that the program's first appends did not have. */
    boolean hasRareBulk;

    /** The program's word for each field of Raft that it has. */
    final Map<RaftFieldName, String> spellings = new EnumMap<>(RaftFieldName.class);

    /** What a fault may have waited for in it. */
    final Set<Cue> cues = EnumSet.noneOf(Cue.class);

    /** The plain values whose meaning the lab does not know, by path. */
    final Map<String, JsonNode> unexplained = new HashMap<>();

    /** The numbers among the unexplained values, and the index in an answer as it was sent. */
    final Map<String, Long> numbers = new LinkedHashMap<>();

    /**
     * All that could set it apart from other messages of its kind, by path; see {@link
     * MessageFieldPredicate}.
     */
    final Map<String, String> marks = new HashMap<>();

    Rpc(Said said, JsonNode body) {
        this.from = said.from;
        this.to = said.to;
        this.life = said.life;
        this.lifeWhenSeen = said.lifeWhenSeen;
        this.label = said.label;
        this.millis = said.millis;
        this.isAnswer = said.isAnswer;
        this.onlyFollows = said.onlyFollows;
        this.body = body;
    }

    /** Drops what an earlier reading has left. */
    void forget() {
        yes = null;
        isImplied = false;
        spellings.clear();
        unexplained.clear();
        numbers.clear();
        marks.clear();
    }

    boolean isOfRaft() {
        return kind != RpcKind.OTHER;
    }

    boolean isAppend() {
        return kind == RpcKind.APPEND;
    }

    /**
     * Returns whether it is a snapshot or a part of one. Some programs send those in an append,
     * which then has data, but neither entries nor a place in the log.
     */
    boolean carriesSnapshot() {
        boolean isBare = prevIndex == NONE && entries.isEmpty();
        return kind == RpcKind.SNAPSHOT
                || (isAppend() && (mentionsSnapshot || (isBare && hasRareBulk)));
    }

    boolean isNo() {
        return Boolean.FALSE.equals(yes);
    }

    boolean mayBeDeposed() {
        return heardTerm > term;
    }

    boolean isYes() {
        return Boolean.TRUE.equals(yes);
    }

    /** Returns the index at which an append ends, or {@link #NONE}. */
    long end() {
        return prevIndex == NONE ? NONE : prevIndex + entryTerms.length;
    }

    boolean hasEntries() {
        return prevIndex != NONE && entryTerms.length > 0;
    }

    /** Returns whether it asks for a pre-vote. Requests and answers have one kind. */
    boolean asksPreVote() {
        return kind == RpcKind.PRE_VOTE && !isAnswer && yes == null;
    }
}
