package raft.harness.support.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.primitives.Bytes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The parts of an output that its {@link OutputFile} still has, and the cutting between them.
 *
 * <p>An offset counts all bytes that were printed. A position counts those of the file.
 */
final class OutputParts {
    /** A cut moves at most this far to reach a line break. No secret is assumed to be longer. */
    private static final int MARGIN_BYTES = 8 << 10;

    private static final long OPEN_END = Long.MAX_VALUE;
    private static final byte[] NONE = {};

    /**
     * @param before the last bytes that were left out before this part
     * @param after the first bytes that were left out after it
     */
    @SuppressWarnings("ArrayRecordComponent") // Parts are neither compared nor shared.
    private record Part(long from, long to, long position, byte[] before, byte[] after) {
        long positionOf(long offset) {
            return position + Math.max(0, offset - from);
        }
    }

    /** The first part begins the output, and the last part has an open end. */
    private List<Part> parts = List.of(new Part(0, OPEN_END, 0, NONE, NONE));

    boolean isCut() {
        return parts.size() > 1;
    }

    long firstCut() {
        return parts.getFirst().to;
    }

    /** Returns the position of a byte, or that of the next part if the byte was left out. */
    long position(long offset) {
        for (Part part : parts) {
            if (offset <= part.to) {
                return part.positionOf(offset);
            }
        }
        throw new AssertionError();
    }

    /** Forgets the output from an offset on. Returns the offset of the new end. */
    long endAt(long offset) {
        List<Part> left = new ArrayList<>();
        for (Part part : parts) {
            if (offset <= part.to) {
                left.add(new Part(part.from, OPEN_END, part.position, part.before, NONE));
                break;
            }
            left.add(part);
        }
        parts = left;
        return Math.max(offset, left.getLast().from);
    }

    /** Returns the bytes between two offsets that the file still has. */
    byte[] read(RandomAccessFile file, long from, long to) throws IOException {
        var kept = new ByteArrayOutputStream();
        for (Part part : parts) {
            if (from < part.to && to > part.from) {
                kept.writeBytes(kept.size() > 0 ? "…\n".getBytes(UTF_8) : NONE);
                long end = part.positionOf(Math.min(to, part.to));
                kept.writeBytes(bytes(file, part.positionOf(from), end));
            }
        }
        return kept.toByteArray();
    }

    private static byte[] bytes(RandomAccessFile file, long from, long to) throws IOException {
        byte[] bytes = new byte[(int) Math.max(0, Math.min(to, file.length()) - from)];
        file.seek(from);
        file.readFully(bytes);
        return bytes;
    }

    /**
     * Removes all other bytes from the file, and puts a note into each gap.
     *
     * @param wanted offsets, with the beginning and the end of the output among them
     * @param size the offset of the end
     */
    void cut(RandomAccessFile file, RangeSet<Long> wanted, long size) throws IOException {
        List<Part> kept = new ArrayList<>();
        for (Part old : parts) {
            Range<Long> present = Range.closedOpen(old.from, Math.min(old.to, size));
            for (Range<Long> range : wanted.subRangeSet(present).asRanges()) {
                Part part = narrowed(file, old, range.lowerEndpoint(), range.upperEndpoint(), size);
                if (part.from < part.to) {
                    kept.add(part);
                }
            }
        }

        List<Part> moved = new ArrayList<>(List.of(kept.getFirst()));
        long start = kept.getFirst().to;
        var rest = new ByteArrayOutputStream((int) (file.length() - start));
        for (Part part : kept.subList(1, kept.size())) {
            rest.writeBytes(note(file, kept.get(moved.size() - 1), part));
            moved.add(new Part(part.from, part.to, start + rest.size(), part.before, part.after));
            rest.writeBytes(bytes(file, part.position, part.positionOf(Math.min(part.to, size))));
        }
        file.seek(start);
        file.write(rest.toByteArray());
        file.setLength(start + rest.size());
        parts = moved;
    }

    /** Returns a piece of a part. It has only whole lines, unless they are very long. */
    private static Part narrowed(RandomAccessFile file, Part old, long from, long to, long size)
            throws IOException {
        long start = from;
        if (from > old.from) {
            long end = Math.min(from + MARGIN_BYTES, to - 1);
            byte[] first = bytes(file, old.positionOf(from - 1), old.positionOf(end));
            start += Math.max(0, Bytes.indexOf(first, (byte) '\n'));
        }
        long end = to == size ? OPEN_END : to;
        if (end < old.to) {
            long near = Math.max(start, to - MARGIN_BYTES);
            byte[] last = bytes(file, old.positionOf(near), old.positionOf(to));
            int lineBreak = Bytes.lastIndexOf(last, (byte) '\n');
            end = lineBreak < 0 ? to : near + lineBreak + 1;
        }

        long position = old.positionOf(start);
        byte[] before = bytes(file, old.positionOf(start - MARGIN_BYTES), position);
        byte[] after = NONE;
        if (end != OPEN_END) {
            long far = Math.min(old.to, end + MARGIN_BYTES);
            after = bytes(file, old.positionOf(end), old.positionOf(far));
        }
        return new Part(
                start,
                end,
                position,
                lastMargin(Bytes.concat(old.before, before)),
                firstMargin(Bytes.concat(after, old.after)));
    }

    private static byte[] firstMargin(byte[] bytes) {
        return Arrays.copyOf(bytes, Math.min(bytes.length, MARGIN_BYTES));
    }

    private static byte[] lastMargin(byte[] bytes) {
        return Arrays.copyOfRange(bytes, Math.max(0, bytes.length - MARGIN_BYTES), bytes.length);
    }

    /** Half a line gets an ellipsis, so that it does not look like a line of its own. */
    private static byte[] note(RandomAccessFile file, Part previous, Part next) throws IOException {
        file.seek(previous.positionOf(previous.to - 1));
        boolean endsLine = file.read() == '\n';
        boolean beginsLine = next.before[next.before.length - 1] == '\n';
        return ((endsLine ? "" : "…\n")
                        + OutputFile.note(next.from - previous.to)
                        + (beginsLine ? "" : "…"))
                .getBytes(UTF_8);
    }

    /** Masks the rest of each secret that a cut has split. */
    void maskCuts(RandomAccessFile file, Secrets secrets) throws IOException {
        for (Part part : parts) {
            if (part.from > 0) {
                long end = part.positionOf(Math.min(part.to, part.from + MARGIN_BYTES));
                mask(file, part.before, part.position, end, NONE, secrets);
            }
            if (part.to != OPEN_END) {
                long start = part.positionOf(part.to - MARGIN_BYTES);
                mask(file, NONE, start, part.positionOf(part.to), part.after, secrets);
            }
        }
    }

    private static void mask(
            RandomAccessFile file, byte[] before, long from, long to, byte[] after, Secrets secrets)
            throws IOException {
        byte[] kept = bytes(file, from, to);
        byte[] masked = secrets.mask(Bytes.concat(before, kept, after));
        file.seek(from);
        file.write(masked, before.length, kept.length);
    }
}
