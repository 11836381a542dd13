package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reads the frames that follow an upgrade to WebSocket. */
final class WebSocketReader extends Reader {
    private static final int FINAL = 0x80;
    private static final int COMPRESSED = 0x40;
    private static final int CONTROL = 0x08;
    private static final int MASKED = 0x80;

    /** The sender leaves out this end of each compressed message. */
    private static final byte[] FLUSH = {0, 0, -1, -1};

    private final Payloads payloads;

    /** The fragments of the current message; null between messages. */
    private @Nullable ByteArrayOutputStream fragments;

    private boolean isCompressed;

    /** Messages may refer to earlier ones, so one inflater serves the whole direction. */
    private @Nullable Inflater inflater;

    WebSocketReader(Input in, Payloads payloads) {
        super(in);
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        while (true) {
            int flags = in.at(0);
            byte[] payload = frame();
            if (payload == null) {
                return null;
            }
            if ((flags & CONTROL) != 0) {
                continue;
            }
            boolean isFirst = (flags & 7) != 0;
            Unreadable.unless(isFirst == (fragments == null), "WebSocket frames are out of order");
            if (fragments == null) {
                fragments = new ByteArrayOutputStream();
                isCompressed = (flags & COMPRESSED) != 0;
            }
            Limits.checkSize((long) fragments.size() + payload.length);
            fragments.writeBytes(payload);
            if ((flags & FINAL) != 0) {
                byte[] whole = isCompressed ? inflated(fragments) : fragments.toByteArray();
                fragments = null;
                return payloads.read(whole).over("WebSocket");
            }
        }
    }

    private byte @Nullable [] frame() {
        int shortLength = in.at(1) & 0x7f;
        int width = shortLength == 127 ? 8 : shortLength == 126 ? 2 : 0;
        int maskBytes = (in.at(1) & MASKED) != 0 ? 4 : 0;
        if (in.size() < 2 + width) {
            return null;
        }
        int length = Limits.checkSize(width == 0 ? shortLength : in.bigEndian(2, width));
        if (in.size() < 2 + width + maskBytes + length) {
            return null;
        }
        in.skip(2 + width);
        byte[] mask = in.take(maskBytes);
        byte[] payload = in.take(length);
        for (int i = 0; i < length && maskBytes > 0; i++) {
            payload[i] ^= mask[i % maskBytes];
        }
        return payload;
    }

    private byte[] inflated(ByteArrayOutputStream packed) {
        inflater = inflater == null || inflater.finished() ? new Inflater(true) : inflater;
        packed.writeBytes(FLUSH);
        inflater.setInput(packed.toByteArray());
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        byte[] piece = new byte[4096];
        try {
            for (int count = inflater.inflate(piece); count > 0; count = inflater.inflate(piece)) {
                plain.write(piece, 0, count);
                Limits.checkSize(plain.size());
            }
        } catch (DataFormatException e) {
            throw new Unreadable("compressed data is damaged");
        }
        return plain.toByteArray();
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0 && fragments == null;
    }

    @Override
    long heldBytes() {
        return fragments == null ? 0 : 2L * fragments.size();
    }
}
