package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The text of a history file, which may be packed with gzip and have any of the {@link Encodings}.
 * A packed file of a few megabytes can contain gigabytes. To protect the memory, the caller can
 * stop the reading, and no line may be longer than {@link #LONGEST}.
 */
final class HistoryText implements Closeable {
    /** Maximum length of a line, or of one operation if the file is not read line by line. */
    static final int LONGEST = 64 << 20;

    private static final int BUFFER_BYTES = 1 << 16;
    private static final int[] GZIP = {0x1f, 0x8b};
    private static final int BEGINNING_CHARS = 1 << 13;

    /** {@link #beginning} reads at most this far to get past blank lines. */
    private static final int BEGINNING_MOST = 1 << 20;

    private final String file;
    private final BufferedReader reader;
    private long byteCount;
    private long lineCount;

    /** Value of {@link #byteCount} when the current line began. */
    private long lineFrom;

    /**
     * Opens a file.
     *
     * @param watch receives the number of unpacked bytes from time to time, and may stop the
     *     reading with an unchecked exception of its own
     */
    HistoryText(Path path, LongConsumer watch) throws IOException {
        file = path.toString();
        var bytes = new BufferedInputStream(unpacked(path, watch), BUFFER_BYTES);
        CharsetDecoder decoder;
        try {
            decoder = Encodings.of(bytes).newDecoder();
        } catch (IOException | RuntimeException e) {
            bytes.close();
            throw e;
        }
        decoder.replaceWith(String.valueOf(Cursor.NO_UTF8))
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE);
        reader = new BufferedReader(new InputStreamReader(bytes, decoder));
    }

    /** Returns the first characters of a file. The whole file may be one line. */
    static String beginning(Path path) throws IOException {
        var text = new StringBuilder();
        char[] chunk = new char[BEGINNING_CHARS];
        try (var in = new HistoryText(path, bytes -> {})) {
            while (text.length() < BEGINNING_MOST
                    && text.toString().stripLeading().length() < BEGINNING_CHARS) {
                int count = in.read(chunk, 0, chunk.length);
                if (count < 0) {
                    break;
                }
                text.append(chunk, 0, count);
            }
        }
        return text.toString().stripLeading();
    }

    /** Returns whether a file is UTF-8 that begins with a brace: not packed, and without a mark. */
    static boolean isPlain(Path path) throws IOException {
        try (var in = Files.newInputStream(path)) {
            return in.read() == '{' && in.read() != 0;
        }
    }

    /** Returns the next line, or null at the end of the file. */
    @Nullable String line() throws IOException {
        lineCount++;
        lineFrom = byteCount;
        return reader.readLine();
    }

    /** Reads some characters. Returns how many, or -1 at the end of the file. */
    int read(char[] into, int offset, int length) throws IOException {
        lineFrom = byteCount;
        return reader.read(into, offset, length);
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }

    private InputStream unpacked(Path path, LongConsumer watch) throws IOException {
        var raw = new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES);
        try {
            boolean packed = begins(raw, GZIP);
            return new Watched(packed ? new GZIPInputStream(raw, BUFFER_BYTES) : raw, watch);
        } catch (ZipException | EOFException e) {
            raw.close();
            throw damaged();
        } catch (IOException e) {
            raw.close();
            throw e;
        }
    }

    private static boolean begins(InputStream in, int[] with) throws IOException {
        in.mark(with.length);
        boolean same = true;
        for (int expected : with) {
            same = same && in.read() == expected;
        }
        in.reset();
        return same;
    }

    private HistoryFormatException damaged() {
        return new HistoryFormatException(file, 1, 1, "this gzip file is damaged or cut short");
    }

    /** Counts the unpacked bytes. */
    private final class Watched extends FilterInputStream {
        private final LongConsumer watch;

        Watched(InputStream in, LongConsumer watch) {
            super(in);
            this.watch = watch;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            watch.accept(byteCount);
            if (byteCount - lineFrom > LONGEST) {
                throw new HistoryFormatException(file, lineCount, 1, tooLong("line"));
            }
            try {
                int count = super.read(into, offset, length);
                byteCount += Math.max(0, count);
                return count;
            } catch (ZipException | EOFException e) {
                throw damaged();
            }
        }
    }

    static String tooLong(String what) {
        return "this " + what + " is longer than " + (LONGEST >> 20) + " MiB";
    }
}
