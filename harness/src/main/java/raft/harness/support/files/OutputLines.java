package raft.harness.support.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.ObjLongConsumer;

/**
 * Splits what a program has printed into lines, in constant memory. A very long line has "…" in
 * place of its middle, and bytes that are not UTF-8 become U+FFFD.
 */
public final class OutputLines extends OutputStream {
    private static final int BEGINNING_BYTES = 16 << 10;
    private static final int END_BYTES = 4 << 10;

    private final ObjLongConsumer<String> lines;
    private final byte[] line = new byte[BEGINNING_BYTES + END_BYTES];
    private long lineOffset;
    private long lineBytes;

    /**
     * @param lines gets each line without its line break, and the offset of its first byte
     */
    public OutputLines(ObjLongConsumer<String> lines) {
        this.lines = lines;
    }

    /** Passes on each line of a file, with its offset. */
    public static void read(Path file, ObjLongConsumer<String> lines) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                var splitter = new OutputLines(lines)) {
            in.transferTo(splitter);
        }
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int from = offset;
        for (int at = offset; at < offset + length; at++) {
            if (bytes[at] == '\n') {
                add(bytes, from, at);
                passOn();
                from = at + 1;
            }
        }
        add(bytes, from, offset + length);
    }

    private void add(byte[] bytes, int from, int to) {
        int filled = (int) Math.min(lineBytes, line.length);
        int fitting = Math.min(to - from, line.length - filled);
        System.arraycopy(bytes, from, line, filled, fitting);

        int newest = Math.min(to - from - fitting, END_BYTES);
        if (newest > 0) {
            int older = END_BYTES - newest;
            System.arraycopy(line, line.length - older, line, BEGINNING_BYTES, older);
            System.arraycopy(bytes, to - newest, line, line.length - newest, newest);
        }
        lineBytes += to - from;
    }

    private void passOn() {
        String text =
                lineBytes <= line.length
                        ? new String(line, 0, (int) lineBytes, UTF_8)
                        : new String(line, 0, BEGINNING_BYTES, UTF_8)
                                + "…"
                                + new String(line, BEGINNING_BYTES, END_BYTES, UTF_8);
        long offset = lineOffset;
        lineOffset += lineBytes + 1;
        lineBytes = 0;
        lines.accept(text.endsWith("\r") ? text.substring(0, text.length() - 1) : text, offset);
    }

    /** Passes on a last line that has no line break. */
    @Override
    public void close() {
        if (lineBytes > 0) {
            passOn();
        }
    }
}
