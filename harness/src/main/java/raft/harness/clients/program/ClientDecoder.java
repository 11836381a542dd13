package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;

/**
 * Asks the user's client program to decode a message between nodes, with the optional request
 * "decode". The process starts at the first message.
 */
public final class ClientDecoder implements PrivateEncoding, AutoCloseable {
    private static final long ANSWER_MILLIS = 5_000;

    /** Decoding needs no node, but each client must be given one. */
    private static final String NODE = "n1";

    private static final String NO_DECODER =
            "its encoding is unknown; give the client a function 'decode' (docs/messages.md)";

    private final ClientLauncher launcher;
    private final Path folder;
    private volatile @Nullable RunningClient process;
    private volatile String problem = "";
    private long msgId = 1;

    /**
     * @param folder for the process's standard error
     */
    ClientDecoder(Program program, Path folder) {
        this.launcher =
                new ClientLauncher(
                        program,
                        Map.of(NODE, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
        this.folder = folder;
    }

    @Override
    public boolean exists() {
        try {
            return running() != null;
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    private @Nullable RunningClient running() throws IOException {
        return process == null && problem.isEmpty() ? start() : process;
    }

    private void fail(IOException cause) {
        end("the client's 'decode' failed: " + cause.getMessage());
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
            RunningClient running = running();
            if (running != null) {
                ObjectNode body =
                        Message.JSON
                                .createObjectNode()
                                .put("type", "decode")
                                .put("bytes", Base64.getEncoder().encodeToString(bytes))
                                .put("msg_id", ++msgId);
                return running.exchange(Message.of("c0", NODE, body), ANSWER_MILLIS);
            }
        } catch (IOException e) {
            fail(e);
        }
        throw new IllegalArgumentException(problem);
    }

    private @Nullable RunningClient start() throws IOException {
        RunningClient running = launcher.start(NODE, folder);
        process = running;
        JsonNode offer = running.awaitOffer();
        if (!offer.path("decodes").asBoolean(false) || !problem.isEmpty()) {
            end(NO_DECODER);
        }
        return process;
    }

    private void end(String why) {
        problem = why;
        RunningClient running = process;
        process = null;
        if (running != null) {
            running.awaitEnd();
        }
        launcher.close();
    }

    @Override
    public void close() {
        end("the run has ended");
    }
}
