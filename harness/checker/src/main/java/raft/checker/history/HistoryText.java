package raft.checker.history;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * The text of a history file, which may be packed with gzip. It is in UTF-8, or in UTF-16 or UTF-32
 * with a byte order mark. Damaged bytes are refused, so that two values never look equal. A packed
 * file of a few megabytes can contain gigabytes. To protect the memory, the caller can stop the
 * reading, and no line may be longer than {@link #LONGEST}.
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
    private boolean hasEnded;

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
        reader = new BufferedReader(new Decoded(unpacked(path, watch)));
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
        if (text.length() > 2 && (text.charAt(0) == 0) != (text.charAt(1) == 0)) {
            throw new HistoryFormatException(
                    path.toString(),
                    1,
                    1,
                    "this file has zero bytes, as UTF-16 without a byte order mark has; save it as"
                            + " UTF-8");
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

    /** A file that was cut inside its last character ends before that character. */
    private final class Decoded extends YamlUnicodeReader {
        private boolean isCut;

        Decoded(InputStream bytes) {
            super(bytes);
        }

        @Override
        public int read(char[] into, int offset, int length) throws IOException {
            try {
                return isCut ? -1 : super.read(into, offset, length);
            } catch (CharacterCodingException e) {
                if (hasEnded) {
                    isCut = true;
                    return -1;
                }
                throw new HistoryFormatException(
                        file,
                        1,
                        1,
                        "this file has damaged bytes or another encoding; save it as UTF-8");
            }
        }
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
                hasEnded |= count < 0;
                return count;
            } catch (ZipException | EOFException e) {
                throw damaged();
            }
        }

        /**
         * The decoder then hands over its characters before it reads on, so an error loses none.
         */
        @Override
        public int available() {
            return 0;
        }
    }

    static String tooLong(String what) {
        return "this " + what + " is longer than " + (LONGEST >> 20) + " MiB";
    }
}
