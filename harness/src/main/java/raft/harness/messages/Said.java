package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.cluster.Gist;
import raft.harness.faults.Cue;
import raft.harness.program.Message;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One message between two nodes, and what the lab has read in it. */
public final class Said {
    /** The value of a number that the message does not have. */
    static final long NONE = Long.MIN_VALUE;

    private static final int BODY_CHARS_MAX = 1_000;

    final ObservedNode from;
    final ObservedNode to;

    /** The earliest {@link ObservedNode#life} in which the sender can have written it. */
    final int life;

    /** What the transport calls it, or "". */
    final String label;

    final JsonNode body;
    final long millis;

    /** The request that it answers, if that is certain. */
    @Nullable Said request;

    /** An append that it answers, if the count of answers or its index shows that. */
    @Nullable Said paired;

    boolean isAnswer;

    /** Whether it may be an answer because it came back on the connection of {@link #request}. */
    boolean onlyFollows;

    /** The sender's life when the lab saw the message. */
    int lifeWhenSeen;

    /** Positions among all sendings and arrivals; {@code arrivedAt} is 0 until it arrives. */
    long seenAt;

    long arrivedAt;
    boolean isAnswered;

    /**
     * The highest term in which the sender's log may have changed. A thread of a deposed leader may
     * still send an append of its old term, with the log and the commit index of a later one.
     */
    long heardTerm = NONE;

    Kind kind = Kind.OTHER;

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

    /** Whether it has a field of data, in which entries may hide. */
    boolean hasData;

    /** The program's word for each field of Raft that it has. */
    final Map<Name, String> spellings = new EnumMap<>(Name.class);

    @Nullable Gist gist;

    /** What a fault may have waited for in it. */
    final Set<Cue> cues = EnumSet.noneOf(Cue.class);

    /** The plain values whose meaning the lab does not know, by path. */
    final Map<String, JsonNode> unexplained = new HashMap<>();

    /**
     * @param life the earliest life of the sender in which it can have written the message
     * @param label what the transport calls the message, such as an HTTP path; or ""
     */
    public Said(
            ObservedNode from,
            ObservedNode to,
            int life,
            String label,
            JsonNode body,
            long millis) {
        this.from = from;
        this.to = to;
        this.life = life;
        this.label = label;
        this.body = body;
        this.millis = millis;
    }

    /**
     * Notes that the transport marks this message as an answer.
     *
     * @param asked null if the transport does not say to which request
     */
    public void answers(@Nullable Said asked) {
        isAnswer = true;

        request = asked;
    }

    /** Notes that this message came back on a connection on which one message had no answer. */
    public void follows(Said asked) {
        request = asked;
        onlyFollows = true;
    }

    public boolean isOfRaft() {
        return kind != Kind.OTHER;
    }

    public boolean isAppend() {
        return kind == Kind.APPEND;
    }

    /** Returns the paper's word for its kind, or else the program's own. */
    public String typeWord() {
        return kind == Kind.OTHER ? label + type : kind.word;
    }

    /** Returns what to tell a run that waits for these cues. A new leader is always told. */
    public List<Completion.Heard> heard(Set<Cue> awaited) {
        return cues.stream()
                .filter(cue -> cue == Cue.NEW_LEADER || awaited.contains(cue))
                .map(cue -> new Completion.Heard(cue, from.name, to.name, term))
                .toList();
    }

    /** Returns the message for {@link MessageLog}. A long body is shortened to a text. */
    public String json() {
        String whole = body.isMissingNode() ? "{}" : body.toString();
        ObjectNode json =
                Message.JSON.createObjectNode().put("src", from.name).put("dest", to.name);
        json.put("type", typeWord());
        if (!label.isEmpty()) {
            json.put("label", label);
        }
        if (whole.length() > BODY_CHARS_MAX || !whole.startsWith("{")) {
            json.putObject("body").put("content", Quotes.of(this));
        } else {
            json.putRawValue("body", new RawValue(whole));
        }
        return json.toString();
    }

    /** Returns what it means; null until the rules have seen it. */
    public @Nullable Gist gist() {
        return gist;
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
}
