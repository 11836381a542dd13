package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.Adler32;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/** The usual checksums of a message. */
final class Checksums {
    static final int BYTES = 4;

    private Checksums() {}

    /** Returns each in both orders of bytes, with one character for each byte. */
    static List<String> of(byte[] bytes) {
        List<String> all = new ArrayList<>();
        for (Checksum checksum : List.of(new CRC32(), new CRC32C(), new Adler32())) {
            checksum.update(bytes);
            for (ByteOrder order : List.of(ByteOrder.BIG_ENDIAN, ByteOrder.LITTLE_ENDIAN)) {
                all.add(
                        new String(
                                ByteBuffer.allocate(BYTES)
                                        .order(order)
                                        .putInt((int) checksum.getValue())
                                        .array(),
                                ISO_8859_1));
            }
        }
        return all;
    }
}
