package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.PrivateEncoding;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Hands the bytes of a direction to the user's decoder. */
final class PrivateReader extends Reader {
    static final String ENCODING = "the program's own encoding";

    /** Above this many waiting bytes, the decoder is no longer asked after every read. */
    private static final int ALWAYS_ASKED_BYTES = 64 << 10;

    private static final int FIRST_WINDOW_BYTES = 4096;
    private static final String REQUEST = "__request__";
    private static final String ANSWER = "__answer__";

    private final PrivateEncoding own;
    private int refused;
    private long copied;
    private boolean hasRead;

    PrivateReader(Input in, PrivateEncoding own) {
        super(in);
        this.own = own;
    }

    @Override
    @Nullable Decoded next() {
        while (in.size() > refused) {
            checkCost();
            // A growing window keeps a read with many small messages linear.
            int window = Math.min(in.size(), Math.max(FIRST_WINDOW_BYTES, 2 * refused));
            PrivateEncoding.First first = ask(own, in.copy(0, window));
            if (first == null) {
                refused = window;
                copied += window;
                continue;
            }
            in.skip(first.length());
            refused = 0;
            copied = 0;
            hasRead = true;
            if (!first.body().isMissingNode()) {
                return inCall(first.body());
            }
        }
        return null;
    }

    /** The decoder may give the number that pairs a request and its answer on this connection. */
    private static Decoded inCall(JsonNode body) {
        Decoded message = Decoded.of(body, ENCODING);
        boolean isAnswer = body.has(ANSWER);
        JsonNode number =
                body instanceof ObjectNode fields
                        ? fields.remove(isAnswer ? ANSWER : REQUEST)
                        : null;
        return number == null
                ? message
                : message.inCall(
                        "",
                        isAnswer ? Decoded.Part.ANSWER : Decoded.Part.REQUEST,
                        number.asLong(-1));
    }

    /**
     * Only the decoder knows where a message ends, so each read costs a copy of all waiting bytes.
     * Asking less often would delay messages, so a message that costs too much is given up.
     */
    private void checkCost() {
        boolean isCheap = in.size() <= ALWAYS_ASKED_BYTES || copied <= 256L * Limits.MESSAGE_BYTES;
        Unreadable.unless(isCheap, "a large message came in too many pieces for the own decoder");
    }

    @Override
    boolean isCertain() {
        return hasRead;
    }

    static PrivateEncoding.@Nullable First ask(PrivateEncoding own, byte[] bytes) {
        PrivateEncoding.First first;
        try {
            first = own.decode(bytes);
        } catch (RuntimeException | StackOverflowError e) {
            boolean isExplained = e instanceof IllegalArgumentException && e.getMessage() != null;
            throw new Unreadable(isExplained ? "" + e.getMessage() : "its decoder failed: " + e);
        }
        if (first != null && (first.length() <= 0 || first.length() > bytes.length)) {
            throw new Unreadable(
                    "its decoder took " + first.length() + " of " + bytes.length + " bytes");
        }
        return first;
    }
}
