package raft.harness.program;

import org.jspecify.annotations.Nullable;

import raft.harness.decode.PrivateEncoding;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/**
 * Asks the user's client program to decode a message between nodes, with the optional request
 * "decode". The process starts when the first such message comes.
 */
public final class ClientDecoder implements PrivateEncoding, AutoCloseable {
    private static final long ANSWER_MILLIS = 5_000;
    private static final String NO_DECODER =
            "its encoding is unknown; give the client a function 'decode' (docs/messages.md)";

    private final Program program;
    private final Path folder;
    private volatile @Nullable NodeProcess process;
    private volatile String problem = "";
    private long msgId = 1;

    /**
     * @param folder for the process's standard error
     */
    ClientDecoder(Program program, Path folder) {
        this.program = program;
        this.folder = folder;
    }

    @Override
    public @Nullable First decode(byte[] bytes) {
        JsonNode answer = ask(bytes);
        if (!answer.path("type").asString("").equals("decode_ok")) {
            throw new IllegalArgumentException(
                    "the client's 'decode' failed: " + answer.path("text").asString(""));
        }
        int length = answer.path("length").asInt(0);
        if (length < 0 || length > bytes.length) {
            throw new IllegalArgumentException(
                    "the client's 'decode' used " + length + " of " + bytes.length + " bytes");
        }
        JsonNode message =
                answer.hasNonNull("message") ? answer.get("message") : MissingNode.getInstance();
        return length == 0 ? null : new First(message, length);
    }

    private JsonNode ask(byte[] bytes) {
        try {
            NodeProcess running = process == null && problem.isEmpty() ? start() : process;
            if (running != null) {
                ObjectNode body =
                        Message.JSON
                                .createObjectNode()
                                .put("type", "decode")
                                .put("bytes", Base64.getEncoder().encodeToString(bytes))
                                .put("msg_id", ++msgId);
                return running.exchange(Message.of("c0", "n1", body), ANSWER_MILLIS);
            }
        } catch (IOException | Message.NotAMessageException e) {
            end("the client's 'decode' failed: " + e.getMessage());
        }
        throw new IllegalArgumentException(problem);
    }

    private @Nullable NodeProcess start() throws IOException, Message.NotAMessageException {
        NodeProcess running = NodeProcess.client(program, "decode", folder);
        process = running;
        JsonNode offer =
                running.exchange(
                        new Init("n1", List.of("n1"), 0, 0, false).to("127.0.0.1:0"),
                        Contact.INIT_MILLIS);
        if (!offer.path("decodes").asBoolean(false) || !problem.isEmpty()) {
            end(NO_DECODER);
        }
        return process;
    }

    private void end(String why) {
        problem = why;
        NodeProcess running = process;
        process = null;
        if (running != null) {
            running.kill();
        }
    }

    @Override
    public void close() {
        end("the run has ended");
    }
}
