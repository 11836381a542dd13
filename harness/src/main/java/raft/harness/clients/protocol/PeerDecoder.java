package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.core.Entry;
import raft.core.Message;
import raft.harness.clients.program.PrivateEncoding;
import raft.peer.Frame;
import raft.peer.PeerCodec;
import raft.peer.PeerProtocolException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.ByteBuffer;

/** Reads the messages of our own node, so that faults in containers can aim at them. */
public final class PeerDecoder implements PrivateEncoding {
    @Override
    public @Nullable First decode(byte[] bytes) {
        if (bytes.length < Frame.HEADER_BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int bodyBytes = in.getInt();
        int type = in.get();
        if (bodyBytes < 0 || bodyBytes > Frame.BODY_BYTES_MAX) {
            throw new IllegalArgumentException("it is TLS");
        }
        int length = Frame.HEADER_BYTES + bodyBytes;
        if (bytes.length < length) {
            return null;
        }
        try {
            return new First(
                    type <= PeerCodec.ADDED_AT
                            ? MissingNode.getInstance()
                            : json(
                                    PeerCodec.decode(
                                            new Frame(
                                                    type,
                                                    in.slice(Frame.HEADER_BYTES, bodyBytes)))),
                    length);
        } catch (PeerProtocolException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static JsonNode json(Message message) {
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("type", message.getClass().getSimpleName())
                        .put("term", message.term());
        return switch (message) {
            case Message.VoteRequest asked ->
                    json.put("lastLogIndex", asked.lastLogIndex())
                            .put("lastLogTerm", asked.lastLogTerm());
            case Message.VoteReply vote -> json.put("granted", vote.granted());
            case Message.PreVoteReply vote -> json.put("granted", vote.granted());
            case Message.AppendEntries append -> {
                ArrayNode entries = json.putArray("entries");
                for (Entry entry : append.entries()) {
                    entries.addObject()
                            .put("term", entry.term())
                            .put("kind", entry.kind().name())
                            .put("hash", entry.payload().hashCode());
                }
                yield json.put("prevLogIndex", append.prevLogIndex())
                        .put("prevLogTerm", append.prevLogTerm())
                        .put("leaderCommit", append.leaderCommit());
            }
            case Message.AppendAccepted accepted -> json.put("matchIndex", accepted.matchIndex());
            case Message.InstallSnapshot snapshot ->
                    json.put("lastIncludedIndex", snapshot.index());
            case Message.PreVoteRequest _, Message.AppendRejected _, Message.SnapshotReply _ ->
                    json;
            // Heartbeats and reads say nothing about votes or logs.
            default -> MissingNode.getInstance();
        };
    }
}
