package raft.harness.support.files;

import com.google.common.collect.MapMaker;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * The file with what a node or a client prints, over all its restarts. All output goes through this
 * class, which keeps the file below {@link #LIMIT} at every moment.
 *
 * <p>A full file loses its middle. The beginning, the end and some places that callers ask for
 * remain. The cuts depend only on the bytes, not on their timing, and the program notices nothing.
 * Judges {@linkplain #listen listen}, so they also see what is cut later.
 *
 * <p>Sizes and offsets count all bytes that were printed. Any thread may call this class.
 */
public final class OutputFile {
    /** The limit in words. */
    public static final String LIMIT = "2 MB";

    static final int BYTES_MAX = 2 << 20;
    private static final int BEGINNING_BYTES = 512 << 10;
    private static final int END_BYTES = 512 << 10;

    /** The room for the places of {@link #keep}, and again for those of {@link #keepPresent}. */
    private static final int PLACES_BYTES = 256 << 10;

    /** Enough for a long stack trace. */
    private static final int PRESENT_BYTES = 32 << 10;

    private static final int LAST_BYTES = 64 << 10;
    private static final int EXCERPT_BYTES = 256;

    /** Only one object may write a file. It lasts as long as a writer or a watch has it. */
    private static final Map<Path, OutputFile> ALL = new MapMaker().weakValues().makeMap();

    private final Path path;
    private final List<OutputLines> listeners = new ArrayList<>();
    private final List<OutputPipe> pipes = new ArrayList<>();
    private final RangeSet<Long> places = TreeRangeSet.create();
    private OutputParts parts = new OutputParts();
    private OutputTimes times;
    private @Nullable RandomAccessFile out;
    private @Nullable LongSupplier clock;
    private long size;
    private long keptBytes;
    private long keptPresentBytes;
    private boolean isInLine;
    private boolean hasUnstampedLine;
    private boolean isBroken;
    private boolean hasHoles;

    private OutputFile(Path path) {
        this.path = path;
        this.times = new OutputTimes(path);
    }

    public static synchronized OutputFile of(Path file) {
        OutputFile output = find(file);
        if (output == null) {
            output = new OutputFile(file.toAbsolutePath().normalize());
            ALL.put(output.path, output);
            OutputWatch.announce(output);
        }
        return output;
    }

    public Path path() {
        return path;
    }

    // ---- Writing

    /** Creates the file if it is missing. An append does that too, but reports no error. */
    public synchronized void create() throws IOException {
        var _ = opened();
    }

    private RandomAccessFile opened() throws IOException {
        if (out == null) {
            adopt();
            Files.createDirectories(path.getParent());
            out = new RandomAccessFile(path.toFile(), "rw");
            out.seek(out.length());
        }
        return out;
    }

    /** Accepts a file that was written or deleted while this object did not have it open. */
    private void adopt() {
        if (out != null || isBroken) {
            return;
        }
        long length = path.toFile().length();
        if (length < parts.position(size)) {
            forget();
        }
        long known = parts.position(size);
        if (length > known) {
            replay(known, listeners);
            size += length - known;
        }
    }

    private void forget() {
        parts = new OutputParts();
        times = new OutputTimes(path);
        places.clear();
        size = 0;
        keptBytes = 0;
        keptPresentBytes = 0;
        isInLine = false;
        hasUnstampedLine = false;
    }

    public void append(String text) {
        append(text.getBytes(StandardCharsets.UTF_8));
    }

    public synchronized void append(byte[] bytes) {
        write(this::opened);
        for (int from = 0; from < bytes.length; ) {
            if (parts.position(size) >= BYTES_MAX) {
                write(this::cut);
            }
            long room = isBroken ? bytes.length : BYTES_MAX - parts.position(size);
            int count = (int) Math.min(bytes.length - from, room);
            appendFitting(bytes, from, count);
            from += count;
        }
        if (clock != null) {
            noteTime(clock.getAsLong());
        }
    }

    private void appendFitting(byte[] bytes, int from, int count) {
        write(() -> opened().write(bytes, from, count));
        size += count;
        for (int at = from; at < from + count && !hasUnstampedLine; at++) {
            hasUnstampedLine = at == from ? !isInLine : bytes[at - 1] == '\n';
        }
        isInLine = bytes[from + count - 1] != '\n';
        listeners.forEach(listener -> listener.write(bytes, from, count));
    }

    private void cut() throws IOException {
        RangeSet<Long> wanted = TreeRangeSet.create(places);
        wanted.add(Range.closedOpen(0L, (long) BEGINNING_BYTES));
        wanted.add(Range.closedOpen(size - END_BYTES, size));
        parts.cut(opened(), wanted, size);
        times.rewrite(parts);
    }

    private interface Writing {
        void run() throws IOException;
    }

    private void write(Writing writing) {
        try {
            if (!isBroken) {
                writing.run();
            }
        } catch (IOException e) {
            // A full disk must not stop the run; the writer of the history reports it.
            isBroken = true;
        }
    }

    /** Records from now on when each line arrives, in {@link OutputTimes}. */
    public synchronized void stampWith(LongSupplier utcNanos) {
        clock = utcNanos;
    }

    /** Records this time for the lines that have none yet. */
    public synchronized void stamp(long utcNanos) {
        catchUp();
        noteTime(utcNanos);
    }

    private void noteTime(long utcNanos) {
        if (hasUnstampedLine) {
            hasUnstampedLine = false;
            write(() -> times.note(size, utcNanos, parts));
        }
    }

    synchronized void add(OutputPipe pipe) {
        catchUp();
        pipes.add(pipe);
    }

    /** Takes all that the processes have printed so far. Returns how many bytes were new. */
    synchronized long catchUp() {
        long before = size;
        if (!pipes.isEmpty() && pipes.removeIf(pipe -> !pipe.drain()) && pipes.isEmpty()) {
            close();
        }
        return size - before;
    }

    synchronized boolean hasPipes() {
        return !pipes.isEmpty();
    }

    /** Keeps some bytes through all later cuts, as long as there is room for such places. */
    public synchronized void keep(long from, int count) {
        keptBytes += addPlace(from, from + count, keptBytes);
    }

    /** Like {@link #keep}, for the newest output, such as the words of a crash. */
    public synchronized void keepPresent() {
        long now = size();
        keptPresentBytes += addPlace(now - PRESENT_BYTES, now, keptPresentBytes);
    }

    /** Returns the room that the place takes. */
    private long addPlace(long from, long to, long usedBytes) {
        long start = Math.max(from, BEGINNING_BYTES - PRESENT_BYTES);
        if (to <= start || places.encloses(Range.closedOpen(start, to))) {
            return 0;
        }
        if (usedBytes + to - start > PLACES_BYTES) {
            return 0;
        }
        places.add(Range.closedOpen(start, to));
        return to - start;
    }

    /** Notes that some output may never have reached the lab, so that no listener has seen it. */
    public synchronized void noteHole() {
        hasHoles = true;
    }

    /** Moves the output from an offset on into another file. Its writers must have ended. */
    public synchronized void moveEnd(long from, Path other) throws IOException {
        if (size() <= from) {
            return;
        }
        long position = parts.position(from);
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(position);
            Files.copy(in, other);
        }
        opened().setLength(position);
        size = parts.endAt(from);
        close();
    }

    /** Empties the file for another run. */
    public synchronized void clear() throws IOException {
        catchUp();
        opened().setLength(0);
        close();
        forget();
    }

    /** Releases the file's descriptors. A later append opens them again. */
    public synchronized void close() {
        try (RandomAccessFile _ = out) {
            out = null;
            times.close();
        } catch (IOException e) {
            // Nothing is buffered, so nothing is lost.
        }
    }

    // ---- Reading

    /** Returns how many bytes were printed. */
    public synchronized long size() {
        catchUp();
        adopt();
        return size;
    }

    public synchronized boolean isCut() {
        return parts.isCut();
    }

    /** Returns whether no cut will remove the byte at this offset. */
    public synchronized boolean keeps(long offset) {
        return offset < BEGINNING_BYTES - PRESENT_BYTES || places.contains(offset);
    }

    /** See {@link #noteHole}. */
    public synchronized boolean hasHoles() {
        return hasHoles;
    }

    /** Returns what the file still has between two offsets, or "" if it cannot be read. */
    public synchronized String text(long from, long to) {
        long end = Math.min(to, size());
        try (var file = new RandomAccessFile(path.toFile(), "r")) {
            return new String(parts.read(file, from, end), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /** Returns the newest output after an offset, at most 64 KB. */
    public synchronized String lastText(long from) {
        long end = size();
        return text(Math.max(from, end - LAST_BYTES), end);
    }

    /**
     * Like {@link #lastText}, for a caller that holds each result in memory. Beyond the limit, it
     * gets only a few bytes, after a note.
     */
    public synchronized String excerpt(long from) {
        long end = size();
        long start = Math.max(from, end - (end > BYTES_MAX ? EXCERPT_BYTES : LAST_BYTES));
        return (start > from ? note(start - from) + "…" : "") + text(start, end);
    }

    /** Returns the line that stands for some missing output. */
    static String note(long missingBytes) {
        return "[raft: "
                + missingBytes
                + " bytes are left out here; the limit of output is "
                + LIMIT
                + "]\n";
    }

    /** Returns the newest lines that are not blank. */
    public List<String> lastLines() {
        return lastText(0).lines().filter(line -> !line.isBlank()).toList();
    }

    /**
     * Passes on the lines that the file has, and then each new one, with its offset. The listener
     * runs in the writer's thread.
     */
    synchronized void listen(ObjLongConsumer<String> lines) {
        var _ = size();
        var listener = new OutputLines(lines);
        replay(0, List.of(listener));
        listeners.add(listener);
    }

    private void replay(long position, List<OutputLines> readers) {
        if (readers.isEmpty() || !Files.exists(path)) {
            return;
        }
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(position);
            byte[] chunk = new byte[LAST_BYTES];
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                for (OutputLines reader : readers) {
                    reader.write(chunk, 0, count);
                }
            }
        } catch (IOException e) {
            hasHoles = true;
        }
    }

    /** Gives the listeners a last line without a line break, and removes them. */
    synchronized void endListening() {
        var _ = size();
        listeners.forEach(OutputLines::close);
        listeners.clear();
    }

    /** Masks the rest of each secret that a cut has split. */
    synchronized void maskCuts(Secrets secrets) throws IOException {
        if (parts.isCut()) {
            try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                parts.maskCuts(file, secrets);
            }
        }
    }

    /** Returns the object that has written a file, or null if there is none. */
    static @Nullable OutputFile find(Path file) {
        return ALL.get(file.toAbsolutePath().normalize());
    }
}
