package raft.harness.traffic.messages;

import com.google.common.base.CaseFormat;

import raft.harness.clients.program.Message;
import raft.harness.judge.Overheard;
import raft.harness.judge.RaftRules;
import raft.harness.traffic.messages.RecordedRaft.Letter;
import raft.harness.traffic.messages.RecordedRaft.Packet;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Rewrites recorded messages with a seeded combination of changes that keep their meaning. */
final class RandomDialect {
    /** Each change has several forms, among which the seed chooses. */
    enum Change {
        INDEX_BASES(4),
        ENTRY_FORMS(6),
        REFUSALS(8),
        EXTRA_FIELDS(8),
        PAIRING(3),
        OMITTED_ZEROS(3),
        NAMES(6),
        ENVELOPES(6),
        BATCHES(5);

        final int formCount;

        Change(int formCount) {
            this.formCount = formCount;
        }
    }

    private static final List<String> INDEXES =
            List.of("prev_log_index", "last_log_index", "match_index", "conflict_index");

    /** The form of each change that this dialect has. */
    final Map<Change, Integer> forms = new EnumMap<>(Change.class);

    private final SplittableRandom random;
    private final boolean isOfBin;

    RandomDialect(long seed) {
        random = new SplittableRandom(seed);
        isOfBin = random.nextBoolean();
        for (Change change : Change.values()) {
            if (random.nextInt(5) < 2) {
                forms.put(change, random.nextInt(change.formCount));
            }
        }
    }

    /** Returns a dialect that changes nothing, for the same kind of cluster. */
    static RandomDialect plain(long seed) {
        RandomDialect plain = new RandomDialect(seed);
        plain.forms.clear();
        return plain;
    }

    private int form(Change change) {
        return forms.getOrDefault(change, -1);
    }

    /** Shows a recording to the lab. As with --bin, the first violation may end the run. */
    Overheard play(RecordedRaft recording) {
        RaftMessages messages = new RaftMessages(UserFieldNames.NONE, isOfBin);
        List<ObservedNode> nodes =
                IntStream.range(0, recording.size)
                        .mapToObj(i -> new ObservedNode("n" + (i + 1), i, new RaftRules()))
                        .toList();
        IdentityHashMap<Packet, List<Said>> underWay = new IdentityHashMap<>();
        Map<Integer, Said> byId = new HashMap<>();
        for (RecordedRaft.Event event : recording.events) {
            switch (event) {
                case Packet packet -> {
                    underWay.put(
                            packet,
                            write(packet, nodes.get(packet.from()), nodes.get(packet.to()), byId));
                    underWay.get(packet).forEach(messages::sent);
                }
                case RecordedRaft.Arrival(Packet packet) ->
                        underWay.get(packet).forEach(messages::arrived);
                case RecordedRaft.Restart(int node) -> nodes.get(node).started(0);
                case RecordedRaft.Fault _ -> messages.endCalm();
            }
            if (isOfBin && !messages.brokenSoFar().isEmpty()) {
                break;
            }
        }
        return messages.overheard(List.of(), "");
    }

    private List<Said> write(
            Packet packet, ObservedNode from, ObservedNode to, Map<Integer, Said> byId) {
        List<JsonNode> bodies =
                packet.letters().stream().map(letter -> rewrite(letter, from)).toList();
        List<Said> written =
                batched(bodies).stream()
                        .map(body -> new Said(from, to, from.life, "", body, 0))
                        .toList();
        for (int i = 0;
                form(Change.PAIRING) == 2 && form(Change.BATCHES) < 0 && i < written.size();
                i++) {
            Letter letter = packet.letters().get(i);
            byId.put(letter.id(), written.get(i));
            if (letter.request() > 0) {
                written.get(i).answers(byId.get(letter.request()));
            }
        }
        return written;
    }

    private JsonNode rewrite(Letter letter, ObservedNode from) {
        ObjectNode body = letter.body().deepCopy();
        changeBases(body);
        if (body.get("entries") instanceof ArrayNode entries) {
            for (int i = 0; i < entries.size(); i++) {
                entries.set(
                        i,
                        entry(
                                (ObjectNode) entries.get(i),
                                body.get("prev_log_index").asInt() + 1 + i));
            }
        }
        if (letter.request() > 0) {
            changeRefusals(body, body.has("success") ? "success" : "vote_granted");
        }
        addFields(body, letter, from);
        switch (form(Change.PAIRING)) {
            case 0 -> body.put(letter.request() > 0 ? "in_reply_to" : "msg_id", callOf(letter));
            case 1 -> body.put("request_id", "r" + callOf(letter));
            default -> {}
        }
        omitZeros(body);
        String type = body.remove("type").asString();
        ObjectNode renamed = object();
        body.forEachEntry((name, value) -> renamed.set(name(name), value));
        return wrapped(name(type), renamed, letter.request() > 0);
    }

    private static int callOf(Letter letter) {
        return letter.request() > 0 ? letter.request() : letter.id();
    }

    private static ObjectNode object() {
        return Message.JSON.createObjectNode();
    }

    private static void shift(ObjectNode body, String name, int by) {
        if (body.has(name)) {
            body.put(name, body.get(name).asInt() + by);
        }
    }

    private void changeBases(ObjectNode body) {
        switch (form(Change.INDEX_BASES)) {
            case 0 -> {
                INDEXES.forEach(name -> shift(body, name, -1));
                shift(body, "leader_commit", -1);
            }
            case 1 -> INDEXES.forEach(name -> shift(body, name, -1));
            case 2 -> shift(body, "match_index", 1);
            case 3 -> shift(body, "last_log_index", 1);
            default -> {}
        }
    }

    private JsonNode entry(ObjectNode entry, int index) {
        JsonNode term = entry.get("term");
        JsonNode op = entry.get("op");
        return switch (form(Change.ENTRY_FORMS)) {
            case 0 -> entry.arrayNode().add(term).add(op);
            case 1 -> entry.arrayNode().add(op).add(index).add(term);
            case 2 -> object().put("kind", 1).set("e", term).set("c", op);
            case 3 ->
                    object().set("id", object().put("index", index).set("term", term))
                            .set("payload", op);
            case 4 -> entry.put("index", index).put("op", op.toString());
            case 5 -> entry.stringNode(term + ":" + op);
            default -> entry;
        };
    }

    private void changeRefusals(ObjectNode body, String flag) {
        boolean isYes = body.get(flag).asBoolean();
        String topic = body.get("type").asString().replace("_reply", "");
        int form = form(Change.REFUSALS);
        if (form == 0 && !isYes) {
            body.put("type", topic + "_rejected").remove(flag);
        } else if (form == 1 && !isYes) {
            body.put("type", topic + "_sorry").remove(flag);
        } else if (form == 2) {
            body.put("type", topic + (isYes ? "_accepted" : "_denied")).remove(flag);
        } else if (form == 3) {
            body.put("reject", !isYes).remove(flag);
        } else if (form == 4) {
            body.put(flag, isYes ? 1 : 0);
        } else if (form == 5 && !isYes) {
            body.put("type", "error").put("text", "no").remove(flag);
        } else if (form == 6) {
            body.put("ok", true).put("code", isYes ? 200 : 409).remove(flag);
        } else if (form == 7 && !isYes) {
            body.put("reason", "refused in term " + body.get("term"));
        }
    }

    private void addFields(ObjectNode body, Letter letter, ObservedNode from) {
        switch (form(Change.EXTRA_FIELDS)) {
            case 0 -> body.put("instance", "p" + from.number + "-" + from.life);
            case 1 -> body.put("n", letter.id());
            case 2 -> body.put("version", 2).put("compressed", false).put("me", from.number);
            case 3 -> body.putObject("snapshot").put("index", 0).put("term", 0);
            case 4 -> body.put("sender", from.name).put("tag", Long.toHexString(random.nextLong()));
            case 5 -> {
                if (letter.request() > 0) {
                    body.put("queue", random.nextInt(4));
                }
            }
            case 6 -> body.putObject("boot").put("term", from.life);
            case 7 -> body.putArray("peers").add("n1").add("n2").add("n3");
            default -> {}
        }
    }

    private void omitZeros(ObjectNode body) {
        for (String name : List.copyOf(body.propertyNames())) {
            String value = body.get(name).toString();
            boolean isZero = Set.of("false", "0", "[]").contains(value);
            int form = form(Change.OMITTED_ZEROS);
            if ((form == 0 && isZero) || (form == 1 && value.equals("false"))) {
                body.remove(name);
            } else if (form == 2 && isZero) {
                body.putNull(name);
            }
        }
    }

    private String name(String name) {
        return switch (form(Change.NAMES)) {
            case 0 -> CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, name);
            case 1 -> CaseFormat.LOWER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, name);
            case 2 ->
                    name.replace("log_", "")
                            .replace("index", "idx")
                            .replace("leader_", "")
                            .replace("reply", "res");
            case 3 -> name.replace("vote_granted", "success").replace("reply", "ok");
            case 4 -> name.replace("match_index", "last_log_index").replace("reply", "response");
            case 5 -> name.replace("match_index", "upto").replace("conflict_index", "upto");
            default -> name;
        };
    }

    private JsonNode wrapped(String type, ObjectNode fields, boolean isAnswer) {
        ObjectNode typed = object().put("type", type);
        return switch (form(Change.ENVELOPES)) {
            case 0 -> typed.set("data", fields);
            case 1 -> isAnswer ? typed.put("ok", true).set("result", fields) : typed.setAll(fields);
            case 2 -> object().put("type", "raft").set("message", typed.setAll(fields));
            case 3 -> object().put("method", type).set("params", fields.arrayNode().add(fields));
            case 4 -> fields.arrayNode().add(type).add(fields);
            case 5 -> (isAnswer ? typed.put("status", "success") : typed).set("body", fields);
            default -> typed.setAll(fields);
        };
    }

    private List<JsonNode> batched(List<JsonNode> bodies) {
        ArrayNode list = object().arrayNode().addAll(bodies);
        return switch (form(Change.BATCHES)) {
            case 0 -> List.of(list);
            case 1 -> List.of(object().put("type", "batch").set("messages", list));
            case 2 ->
                    bodies.size() == 1
                            ? bodies
                            : List.of(object().put("count", list.size()).set("items", list));
            case 3 ->
                    bodies.size() < 3
                            ? bodies
                            : List.of(object().put("type", "many").put("json", list.toString()));
            case 4 ->
                    bodies.size() < 3
                            ? bodies
                            : List.of(object().put("type", "many").put("text", "v1 " + list));
            default -> bodies;
        };
    }

    @Override
    public String toString() {
        return forms + (isOfBin ? " with --bin" : " on the wire");
    }
}
