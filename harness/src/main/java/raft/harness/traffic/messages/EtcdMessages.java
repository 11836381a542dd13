package raft.harness.traffic.messages;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Puts the messages of etcd's Raft library into the paper's words. They all have one structure, in
 * which a field's meaning depends on the type.
 */
final class EtcdMessages {
    private EtcdMessages() {}

    /** Returns any other message as it is. */
    static JsonNode translated(JsonNode message) {
        if (!message.has("rejectHint")
                || !message.has("logTerm")
                || !message.path("type").stringValue("").startsWith("Msg")) {
            return message;
        }
        long index = message.path("index").asLong(0);
        long logTerm = message.path("logTerm").asLong(0);
        boolean isYes = !message.path("reject").asBoolean(false);
        ObjectNode rpc = JsonNodeFactory.instance.objectNode().set("term", message.path("term"));
        return switch (message.path("type").stringValue()) {
            case "MsgVote" ->
                    rpc.put("type", "RequestVote")
                            .put("lastLogIndex", index)
                            .put("lastLogTerm", logTerm);
            case "MsgVoteResp" -> rpc.put("type", "RequestVoteReply").put("voteGranted", isYes);
            case "MsgPreVote" -> rpc.put("type", "PreVote");
            case "MsgPreVoteResp" -> rpc.put("type", "PreVoteReply").put("voteGranted", isYes);
            case "MsgApp" ->
                    rpc.put("type", "AppendEntries")
                            .put("prevLogIndex", index)
                            .put("prevLogTerm", logTerm)
                            .set("entries", message.path("entries"))
                            .set("commit", message.path("commit"));
            // Without an index, it only tells a deposed leader the new term.
            case "MsgAppResp" ->
                    isYes && index == 0
                            ? nothing()
                            : rpc.put("type", "AppendEntriesReply")
                                    .put("success", isYes)
                                    .put("matchIndex", isYes ? index : 0);
            case "MsgSnap" ->
                    rpc.put("type", "InstallSnapshot")
                            .put(
                                    "lastIncludedIndex",
                                    message.at("/snapshot/metadata/index").asLong(0));
            // Heartbeats have answers of their own, and neither says anything about the log.
            default -> nothing();
        };
    }

    private static JsonNode nothing() {
        return JsonNodeFactory.instance.objectNode();
    }
}
