package raft.harness.traffic.decode;

import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http2.hpack.HPackDecoder;
import org.apache.hc.core5.http2.hpack.HPackException;
import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Connection.Side;
import raft.harness.traffic.decode.Decoded.Part;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/** Splits one direction of cleartext HTTP/2 into gRPC calls. */
final class Http2Reader extends Reader {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    /** A server starts with SETTINGS. This is the frame's header after its length. */
    private static final String SETTINGS = "\4\0\0\0\0\0";

    private static final String MALFORMED = "an HTTP/2 frame is malformed";
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int OPEN_STREAMS = 10_000;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int PUSH_PROMISE = 5;
    private static final int CONTINUATION = 9;

    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final int PADDED = 8;
    private static final int PRIORITY = 32;

    private final Side side;
    private final Link link;
    private final Payloads payloads;

    /** Open calls, the one that was used longest ago first. */
    private final LinkedHashMap<Integer, GrpcCall> calls = new LinkedHashMap<>(4, 0.75f, true);

    /** The latest streams that this side has reset. Netty may still send their queued frames. */
    private final LinkedHashSet<Integer> reset = new LinkedHashSet<>();

    private long bufferedBytes;
    private @Nullable HPackDecoder hpack;

    /** Headers that wait for a CONTINUATION. */
    private @Nullable ByteArrayOutputStream block;

    // The rest of the current frame.
    private int stream;
    private int data;
    private int padding;
    private boolean endsStream;

    Http2Reader(Input in, Side side, Link link, Payloads payloads) {
        super(in);
        this.side = side;
        this.link = link;
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        if (hpack == null && (hpack = start()) == null) {
            return null;
        }
        Decoded message = null;
        while (message == null) {
            if (data > 0 && in.size() > 0) {
                message = readData();
            } else if (data > 0 || in.size() < padding) {
                return null;
            } else if (padding > 0) {
                in.skip(padding);
                padding = 0;
            } else if (endsStream && block == null) {
                endsStream = false;
                GrpcCall call = remove(stream);
                message = call == null ? null : call.end();
            } else if (!readFrame(hpack)) {
                return null;
            }
        }
        return message;
    }

    private @Nullable HPackDecoder start() {
        boolean mayBe =
                side == Side.CALLER
                        ? in.mayHave(0, PREFACE)
                        : in.mayHave(0, "\0\0") && in.mayHave(3, SETTINGS);
        Unreadable.unless(mayBe, "it is not HTTP/2");
        if (in.size() < (side == Side.CALLER ? PREFACE.length() : FRAME_HEADER_BYTES)) {
            return null;
        }
        in.skip(side == Side.CALLER ? PREFACE.length() : 0);

        // A table that is larger than the sender's gives the same headers.
        return new HPackDecoder(Limits.HEADER_BYTES, (Charset) null);
    }

    /** Reads the start of a DATA frame or a whole other frame, if enough bytes have arrived. */
    private boolean readFrame(HPackDecoder decoder) {
        if (in.size() < FRAME_HEADER_BYTES) {
            return false;
        }
        int length = (int) in.bigEndian(0, 3);
        int type = in.at(3);
        int flags = in.at(4);
        int id = (int) in.bigEndian(5, 4) & Integer.MAX_VALUE;
        boolean isPadded = type <= HEADERS && (flags & PADDED) != 0;
        int start =
                FRAME_HEADER_BYTES
                        + (isPadded ? 1 : 0)
                        + (type == HEADERS && (flags & PRIORITY) != 0 ? 5 : 0);
        if (in.size() < (type == DATA ? start : FRAME_HEADER_BYTES + length)) {
            return false;
        }
        padding = isPadded ? in.at(FRAME_HEADER_BYTES) : 0;
        int content = FRAME_HEADER_BYTES + length - start - padding;
        Unreadable.unless(padding >= 0 && content >= 0 && type != PUSH_PROMISE, MALFORMED);
        Unreadable.unless(
                block == null ? type != CONTINUATION : type == CONTINUATION && id == stream,
                MALFORMED);
        in.skip(start);
        stream = id;
        endsStream |= type <= HEADERS && (flags & END_STREAM) != 0;
        switch (type) {
            case DATA -> data = content;
            case HEADERS, CONTINUATION -> addHeaders(in.take(content), flags, decoder);
            default -> in.skip(content);
        }
        if (type == RST_STREAM) {
            // The receiver drops a partial message and all later frames too.
            remove(id);
            reset.add(id);
            if (reset.size() > OPEN_STREAMS) {
                reset.removeFirst();
            }
        }
        return true;
    }

    private void addHeaders(byte[] fragment, int flags, HPackDecoder decoder) {
        block = block == null ? new ByteArrayOutputStream() : block;
        block.writeBytes(fragment);
        Unreadable.unless(
                block.size() <= Limits.HEADER_BYTES, "HTTP headers are longer than 64 KB");
        if ((flags & END_HEADERS) == 0) {
            return;
        }
        Map<String, String> headers = new HashMap<>();
        try {
            for (Header header : decoder.decodeHeaders(ByteBuffer.wrap(block.toByteArray()))) {
                headers.put(header.getName(), header.getValue());
            }
        } catch (HPackException e) {
            throw new Unreadable("HTTP/2 headers are malformed");
        }
        block = null;
        if (!calls.containsKey(stream) && !reset.contains(stream)) {
            open(headers);
        }
    }

    private void open(Map<String, String> headers) {
        String type = headers.getOrDefault("content-type", "");
        boolean isProtobuf = !type.contains("+") || type.contains("+proto");
        if (side == Side.CALLER) {
            Unreadable.unless(type.startsWith("application/grpc"), "it is HTTP/2, but not gRPC");
            String path = headers.getOrDefault(":path", "");
            Unreadable.unless(path.length() <= 1024, "the name of a method is too long");
            link.opened(stream, path);
            calls.put(stream, new GrpcCall(path, Part.REQUEST, stream, isProtobuf, payloads));
        } else {
            Link.Call request = link.answered(stream);
            if (request == null) {
                throw new Unreadable("an HTTP/2 answer has no readable request");
            }
            calls.put(
                    stream,
                    new GrpcCall(request.label(), Part.ANSWER, stream, isProtobuf, payloads));
        }
        forgetStaleCalls();
    }

    private @Nullable Decoded readData() {
        GrpcCall call = calls.get(stream);
        if (call == null) {
            Unreadable.unless(reset.contains(stream), "HTTP/2 data belongs to no open call");
            int dropped = Math.min(data, in.size());
            in.skip(dropped);
            data -= dropped;
            return null;
        }
        int count = Math.min(Math.min(data, in.size()), call.wanted());
        data -= count;
        bufferedBytes -= call.buffered();
        Decoded message = call.add(in.take(count));
        bufferedBytes += call.buffered();
        forgetStaleCalls();
        return message;
    }

    /** Calls that the other side has reset never end here. More data for one is reported. */
    private void forgetStaleCalls() {
        while (calls.size() > OPEN_STREAMS || bufferedBytes > 2L * Limits.MESSAGE_BYTES) {
            remove(calls.firstEntry().getKey());
        }
    }

    private @Nullable GrpcCall remove(int id) {
        GrpcCall call = calls.remove(id);
        bufferedBytes -= call == null ? 0 : call.buffered();
        return call;
    }

    @Override
    boolean isCertain() {
        return hpack != null;
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0
                && data == 0
                && calls.values().stream().allMatch(GrpcCall::isBetweenMessages);
    }

    @Override
    long heldBytes() {
        return 2 * bufferedBytes;
    }
}
