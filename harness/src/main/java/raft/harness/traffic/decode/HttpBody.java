package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Collects the body of one HTTP/1 message. */
final class HttpBody {
    private enum State {
        SIZED,
        UNTIL_CLOSE,
        CHUNK_SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS,
        DONE
    }

    /** A larger body is not examined after each of its parts. */
    private static final int EARLY_BYTES_MAX = 1 << 18;

    private ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private State state;
    private int missing;

    private HttpBody(State state, int missing) {
        this.state = state;
        this.missing = missing;
    }

    static HttpBody of(Map<String, String> headers, boolean mayEndWithClose) {
        String type = headers.getOrDefault("content-type", "");
        // Such a body may never end, and its messages would be lost without notice.
        Unreadable.unless(
                !type.contains("event-stream") && !type.contains("ndjson"),
                "it streams messages inside one HTTP body");
        String coding = headers.get("transfer-encoding");
        if (coding != null) {
            Unreadable.unless(coding.equals("chunked"), "its HTTP transfer encoding is unknown");
            return new HttpBody(State.CHUNK_SIZE, 0);
        }
        String length = headers.get("content-length");
        if (length != null) {
            return new HttpBody(State.SIZED, Limits.checkSize(Long.parseLong(length)));
        }
        return new HttpBody(mayEndWithClose ? State.UNTIL_CLOSE : State.DONE, 0);
    }

    /**
     * Returns the whole body, or null if more bytes are needed. A receiver may act on a whole JSON
     * value before the end of the body comes, so such a value is returned at once.
     */
    byte @Nullable [] read(Input in) {
        while (state != State.DONE) {
            int size = bytes.size();
            boolean hasStepped = step(in);
            if (state != State.DONE
                    && bytes.size() > size
                    && bytes.size() <= EARLY_BYTES_MAX
                    && isWholeJson(bytes.toByteArray())) {
                return takeBytes();
            }
            if (!hasStepped) {
                return null;
            }
        }
        return takeBytes();
    }

    /** Returns the next bytes of a body that holds many messages, or null if fewer have arrived. */
    byte @Nullable [] readPart(Input in, int count) {
        while (bytes.size() < count && state != State.DONE) {
            boolean hasContent = (state == State.SIZED || state == State.CHUNK) && missing > 0;
            int taken =
                    hasContent ? Math.min(Math.min(missing, in.size()), count - bytes.size()) : 0;
            bytes.writeBytes(in.take(taken));
            missing -= taken;
            if (taken == 0 && !step(in)) {
                break;
            }
        }
        return bytes.size() == count ? takeBytes() : null;
    }

    boolean hasEnded() {
        return state == State.DONE;
    }

    long heldBytes() {
        return 2L * bytes.size();
    }

    private byte[] takeBytes() {
        byte[] all = bytes.toByteArray();
        bytes = new ByteArrayOutputStream();
        return all;
    }

    private static boolean isWholeJson(byte[] text) {
        int last = text.length - 1;
        while (last > 0 && text[last] <= ' ') {
            last--;
        }
        try {
            return (text[0] == '{' || text[0] == '[')
                    && (text[last] == '}' || text[last] == ']')
                    && JsonMapper.shared().readTree(text).isContainer();
        } catch (JacksonException e) {
            return false;
        }
    }

    /**
     * Skips what follows the value that {@link #read} has returned. Returns false if more is to
     * come.
     */
    boolean skipRest(Input in) {
        while (state != State.DONE && step(in)) {
            Unreadable.unless(
                    new String(takeBytes(), StandardCharsets.ISO_8859_1).isBlank(),
                    "an HTTP body has several values");
        }
        return state == State.DONE;
    }

    private boolean step(Input in) {
        if (state == State.UNTIL_CLOSE) {
            Limits.checkSize((long) bytes.size() + in.size());
            bytes.writeBytes(in.take(in.size()));
            state = in.isClosed() ? State.DONE : state;
            return in.isClosed();
        }
        if (state == State.SIZED || state == State.CHUNK) {
            if (in.size() < missing) {
                return false;
            }
            bytes.writeBytes(in.take(missing));
            state = state == State.SIZED ? State.DONE : State.CHUNK_END;
            return true;
        }
        String line = in.takeLine();
        if (line == null) {
            return false;
        }
        if (state == State.CHUNK_SIZE) {
            missing = Limits.checkSize(Long.parseLong(line.split(";", 2)[0].strip(), 16));
            Limits.checkSize((long) bytes.size() + missing);
            state = missing == 0 ? State.TRAILERS : State.CHUNK;
        } else if (state == State.CHUNK_END) {
            Unreadable.unless(line.isEmpty(), "an HTTP chunk is longer than its size");
            state = State.CHUNK_SIZE;
        } else if (line.isEmpty()) {
            state = State.DONE;
        }
        return true;
    }
}
