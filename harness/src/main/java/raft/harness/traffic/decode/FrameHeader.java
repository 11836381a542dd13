package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.github.dockerjava.api.model.Frame;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A length among other bytes, such as a type, a version or a checksum.
 *
 * @param size of the whole header
 * @param excess how many bytes the length counts besides the message
 */
record FrameHeader(int size, int lengthAt, int width, boolean isBigEndian, int excess)
        implements Prefix {
    /** The name under which the other bytes appear in a message. */
    static final String FIELD = "header";

    /**
     * Returns all layouts of a size, the likeliest first. A length of eight bytes has four zeros
     * beside it.
     */
    static List<FrameHeader> all(int size) {
        Set<FrameHeader> all = new LinkedHashSet<>();
        for (int width : List.of(4, 2)) {
            for (int at = 0; at + width <= size; at++) {
                for (int counted : List.of(0, size - at - width, size - at, size)) {
                    for (int excess : List.of(counted, counted + Checksums.BYTES)) {
                        all.add(new FrameHeader(size, at, width, true, excess));
                        all.add(new FrameHeader(size, at, width, false, excess));
                    }
                }
            }
        }
        return List.copyOf(all);
    }

    @Override
    public @Nullable Frame read(Input in) {
        if (in.size() < size) {
            return null;
        }
        long length =
                isBigEndian ? in.bigEndian(lengthAt, width) : in.littleEndian(lengthAt, width);
        return new Frame(size, length - excess);
    }

    @Override
    public Map<String, String> rest(byte[] frame, byte[] payload) {
        String rest =
                new StringBuilder(new String(frame, 0, size, ISO_8859_1))
                        .delete(lengthAt, lengthAt + width)
                        .toString();
        if (rest.length() >= Checksums.BYTES) {
            for (String checksum : Checksums.of(payload)) {
                rest = rest.replace(checksum, "");
            }
        }
        return rest.isEmpty()
                ? Map.of()
                : Map.of(FIELD, "0x" + HexFormat.of().formatHex(rest.getBytes(ISO_8859_1)));
    }

    /** Returns the number before or after the length, or -1 if there is none. */
    long otherNumber(byte[] frame) {
        Input in = Input.of(frame);
        int at = lengthAt == 0 ? width : 0;
        return size == width
                ? -1
                : isBigEndian ? in.bigEndian(at, size - width) : in.littleEndian(at, size - width);
    }
}
