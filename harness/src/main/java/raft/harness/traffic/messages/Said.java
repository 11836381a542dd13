package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;
import raft.harness.cluster.Completion;
import raft.harness.cluster.RaftFields;
import raft.harness.faults.Cue;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One message between two nodes, as the transport saw it. It may be a batch. */
public final class Said {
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

    boolean isAnswer;

    /** Whether it may be an answer because it came back on the connection of {@link #request}. */
    boolean onlyFollows;

    /** The sender's life when the lab saw the message. */
    int lifeWhenSeen;

    /** The highest index that the sender had reported as committed or compacted. */
    long compactable = Rpc.NONE;

    /** What the lab reads in it; empty until the rules have seen it. */
    List<Rpc> rpcs = List.of();

    List<RaftFields> gists = List.of();

    RuleInputReplayBuffer.@Nullable Sending sending;

    /** The line that a program of --bin has printed, or "". */
    private String line = "";

    private String bodyText = "";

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

    Said(ObservedNode from, ObservedNode to, Message message, long millis) {
        this(from, to, from.life, "", message.body(), millis);
        this.line = message.line();
    }

    /** Returns a copy that the rules have not seen. */
    Said with(JsonNode newBody, @Nullable Said newRequest) {
        Said copy = new Said(from, to, life, label, newBody, millis);
        copy.request = newRequest;
        copy.isAnswer = isAnswer;
        copy.onlyFollows = onlyFollows;
        copy.lifeWhenSeen = lifeWhenSeen;
        copy.compactable = compactable;
        return copy;
    }

    /** Returns a text from which {@link #bodyOf} restores the body. */
    String line() {
        return !line.isEmpty()
                ? line
                : body.isMissingNode() ? "{}" : "{\"body\":" + bodyText() + "}";
    }

    static JsonNode bodyOf(String line) {
        try {
            return Message.JSON.readTree(line).path("body");
        } catch (JacksonException e) {
            return MissingNode.getInstance(); // Other encodings allow longer names and numbers.
        }
    }

    private String bodyText() {
        if (bodyText.isEmpty()) {
            bodyText = body.isMissingNode() ? "{}" : body.toString();
        }
        return bodyText;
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
        return rpcs.stream().anyMatch(Rpc::isOfRaft);
    }

    public boolean isAppend() {
        return rpcs.stream().anyMatch(Rpc::isAppend);
    }

    /** Returns the paper's word for its kind, or else the program's own. */
    public String typeWord() {
        Rpc first = rpcs.getFirst();
        return first.isOfRaft() ? first.kind.word : label + first.type;
    }

    /** Returns what to tell a run that waits for these cues. A new leader is always told. */
    public List<Completion.Heard> heard(Set<Cue> awaited) {
        List<Completion.Heard> heard = new ArrayList<>();
        for (Rpc rpc : rpcs) {
            for (Cue cue : rpc.cues) {
                if (cue == Cue.NEW_LEADER || awaited.contains(cue)) {
                    heard.add(new Completion.Heard(cue, from.name, to.name, rpc.term));
                }
            }
        }
        return heard;
    }

    /** Returns the message for {@link MessageLog}. A long body is shortened to a text. */
    public String json() {
        String whole = bodyText();
        ObjectNode json =
                Message.JSON.createObjectNode().put("src", from.name).put("dest", to.name);
        json.put("type", typeWord());
        if (!label.isEmpty()) {
            json.put("label", label);
        }
        if (whole.length() > BODY_CHARS_MAX || !whole.startsWith("{")) {
            json.putObject("body")
                    .put(
                            "content",
                            rpcs.stream().map(MessageQuotes::of).collect(Collectors.joining(", ")));
        } else {
            json.putRawValue("body", new RawValue(whole));
        }
        return json.toString();
    }

    /** Returns what each of its parts means, once the rules have seen it. */
    public List<RaftFields> gists() {
        return gists;
    }

    /**
     * Returns whether it is a request of the lab's clients that a node passes on, or its answer.
     */
    public boolean isForwarded() {
        return !rpcs.isEmpty() && rpcs.stream().allMatch(rpc -> rpc.isForwarded);
    }
}
