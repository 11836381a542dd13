package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * The table of a {@link HistoryIndex} while it grows. If it would take much of the heap, it moves
 * to a temporary file that is mapped into memory.
 */
final class IndexRows implements AutoCloseable {
    private static final int FIRST_LONGS = 1 << 12;
    private static final int MOST_LONGS = Integer.MAX_VALUE / Long.BYTES;

    /** The table may use 1/16 of the heap. */
    private static final int SHARE = 16;

    private LongBuffer longs = LongBuffer.allocate(FIRST_LONGS);
    private @Nullable FileChannel file;

    long get(int at) {
        return longs.get(at);
    }

    /** Sets a number. Positions must be set for the first time in order. */
    void set(int at, long number) {
        if (at == longs.capacity()) {
            try {
                grow();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        longs.put(at, number);
    }

    /** Returns the first numbers. They stay readable after {@link #close}. */
    LongBuffer first(int count) {
        return longs.slice(0, count);
    }

    private void grow() throws IOException {
        if (longs.capacity() == MOST_LONGS) {
            throw new IOException("the history has too many events to show; 'check' can read it");
        }
        int capacity = Math.min(MOST_LONGS, longs.capacity() * 2);
        long bytes = (long) capacity * Long.BYTES;
        LongBuffer old = longs;
        if (file == null && bytes <= Runtime.getRuntime().maxMemory() / SHARE) {
            longs = LongBuffer.allocate(capacity);
        } else {
            if (file == null) {
                file =
                        FileChannel.open(
                                Files.createTempFile("raft-index-", ""),
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.DELETE_ON_CLOSE);
            }
            longs =
                    file.map(FileChannel.MapMode.READ_WRITE, 0, bytes)
                            .order(ByteOrder.nativeOrder())
                            .asLongBuffer();
        }
        if (!old.isDirect()) {
            longs.put(0, old, 0, old.capacity());
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
