package raft.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The state machine's state in a snapshot file. It is read in pieces, because a second copy in
 * memory might not fit.
 */
public final class SavedState {
    static final int PIECE_BYTES = 256 << 10;

    private final Disk disk;
    private final String file;
    private final long beginBytes;
    private final long endBytes;

    SavedState(Disk disk, String file, long beginBytes, long endBytes) {
        this.disk = disk;
        this.file = file;
        this.beginBytes = beginBytes;
        this.endBytes = endBytes;
    }

    public long sizeBytes() {
        return endBytes - beginBytes;
    }

    /** Returns a new stream over the state. Reading fails if the file has been renamed. */
    public InputStream open() {
        return new Pieces();
    }

    private final class Pieces extends InputStream {
        private long atBytes = beginBytes;
        private ByteBuffer piece = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(piece.get()) : -1;
        }

        @Override
        public int read(byte[] into, int offset, int count) throws IOException {
            if (count == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int got = Math.min(count, piece.remaining());
            piece.get(into, offset, got);
            return got;
        }

        private boolean fill() throws IOException {
            if (!piece.hasRemaining() && atBytes < endBytes) {
                piece = disk.read(file, atBytes, (int) Math.min(PIECE_BYTES, endBytes - atBytes));
                if (!piece.hasRemaining()) {
                    throw new EOFException(file + " ends at byte " + atBytes + " of " + endBytes);
                }
                atBytes += piece.remaining();
            }
            return piece.hasRemaining();
        }
    }
}
