package raft.harness.traffic.decode;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** Expands zlib and gzip within the size limit of a message. */
final class Compression {
    private Compression() {}

    static boolean isHeader(int first, int second) {
        boolean isZlib =
                first == 0x78
                        && (second == 1 || second == 0x5e || second == 0x9c || second == 0xda);
        return isZlib || (first == 0x1f && second == 0x8b);
    }

    static byte[] expand(byte[] bytes) {
        ByteArrayInputStream packed = new ByteArrayInputStream(bytes);
        boolean isGzip = bytes.length > 0 && bytes[0] == 0x1f;
        Inflater inflater = new Inflater();
        try (InputStream in =
                isGzip ? new GZIPInputStream(packed) : new InflaterInputStream(packed, inflater)) {
            byte[] plain = in.readNBytes(Limits.MESSAGE_BYTES + 1);
            Limits.checkSize(plain.length);
            Unreadable.unless(
                    isGzip || inflater.getBytesRead() == bytes.length,
                    "bytes follow compressed data");
            return plain;
        } catch (IOException e) {
            throw new Unreadable("compressed data is damaged");
        } finally {
            inflater.end();
        }
    }
}
