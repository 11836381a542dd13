package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An index for showing and filtering a history. The index is a table with one row per event. Its
 * columns are the fields that filters and charts need. The events stay on disk until they are
 * needed.
 *
 * <p>For a large file the columns are saved beside it as {@code <file>.index}. They are reused
 * until the history's size or modification time changes. So a command such as {@code history show}
 * need not read the whole history again. If the folder is not writable, the columns are rebuilt
 * each time.
 *
 * <p>Unlike {@link HistoryReader}, this class is lenient, because no verdict depends on it. In a
 * plain JSON Lines file, it skips an unreadable line with a warning, so that the rest can still be
 * shown.
 */
public final class HistoryIndex implements AutoCloseable {
    /** Smaller files get no saved index: reading them takes less than a second. */
    private static final long SMALL_FILE_BYTES = 1 << 20;

    private static final int MAGIC = 0x524c4849; // "RLHI"
    private static final int VERSION = 4;
    private static final int WARNINGS_MAX = 20;

    /**
     * Number of longs per event: (1) file offset, (2) time, (3) {@link #partner}, (4) type,
     * function, node, error and key, (5) Bloom filter of the value, (6) process.
     */
    private static final int ROW_LONGS = 6;

    private static final int[] NOT_FOUND = {};

    private final HistoryHeader header;
    private final List<String> warnings;
    private final List<String> functions;
    private final List<Value> keys;
    private final List<String> nodes;
    private final List<String> errors;
    private final LongBuffer rows;
    private final int size;
    private final @Nullable RandomAccessFile file;
    private final List<HistoryEvent> events;
    private final boolean fromFile;
    private @Nullable Boolean hasTimes;
    private @Nullable HistoryPart part;
    private @Nullable Guess guess;
    private boolean isLenient;

    private HistoryIndex(
            HistoryHeader header,
            List<String> warnings,
            Columns columns,
            LongBuffer rows,
            @Nullable RandomAccessFile file,
            List<HistoryEvent> events,
            boolean fromFile) {
        this.header = header;
        this.warnings = List.copyOf(warnings);
        this.functions = columns.functions.names;
        this.keys = columns.keys.names;
        this.nodes = columns.nodes.names;
        this.errors = columns.errors.names;
        this.rows = rows;
        this.size = rows.limit() / ROW_LONGS;
        this.file = file;
        this.events = events;
        this.fromFile = fromFile;
    }

    /**
     * Opens a history of any known format. A file that is not plain JSON Lines is converted to a
     * temporary one, and an unreadable line is then an error.
     *
     * @throws IOException if the file is missing or is not a history
     */
    public static HistoryIndex open(Path history) throws IOException {
        return open(history, Reading.PLAIN);
    }

    /** As {@link #open(Path)}; {@code reading} applies to the formats of other tools. */
    public static HistoryIndex open(Path history, Reading reading) throws IOException {
        try (var source = HistoryFile.open(history, reading)) {
            boolean isPlain =
                    source.format() == HistoryFormat.JSON_LINES
                            && HistoryReader.hasPlainLines(history);
            HistoryPart part = source.part();
            HistoryIndex index = isPlain ? openPlain(history) : openCopy(source);
            index.part = part;
            index.guess = source.guess();
            index.isLenient = isPlain;
            return index;
        }
    }

    private static HistoryIndex openCopy(HistoryFile source) throws IOException {
        Path copy = TemporaryFiles.file("raft-history-", ".jsonl");
        try {
            List<String> warnings = new ArrayList<>();
            source.copyTo(copy, UnaryOperator.identity(), warnings::add);
            return build(copy, null, stamp(copy), warnings);
        } finally {
            // The index keeps the file open, so it can still read it.
            deleteQuietly(copy);
        }
    }

    private static HistoryIndex openPlain(Path history) throws IOException {
        Path saved = history.resolveSibling(history.getFileName() + ".index");
        long[] stamp = stamp(history);
        if (Files.exists(saved)) {
            HistoryIndex index = load(saved, history, stamp);
            if (index != null) {
                return index;
            }
        }
        return build(history, saved, stamp, new ArrayList<>());
    }

    /** Indexes a history that is already in memory. */
    public static HistoryIndex of(History history, List<String> warnings) {
        Columns columns = new Columns();
        for (HistoryEvent event : history.events()) {
            columns.add(event, 0);
        }
        return new HistoryIndex(
                history.header(), warnings, columns, columns.rows(), null, history.events(), false);
    }

    /** Returns whether the file has times. If not, {@link #timeNanos} is only for ordering. */
    public boolean hasTimes() {
        if (hasTimes == null) {
            hasTimes =
                    size == 0
                            || HistoryEvent.haveTimes(
                                    List.of(event(0), event(size / 2), event(size - 1)));
        }
        return hasTimes;
    }

    private static long[] stamp(Path history) throws IOException {
        return new long[] {
            Files.size(history), Files.getLastModifiedTime(history).toMillis(),
        };
    }

    // ---- Building ----

    private static HistoryIndex build(
            Path history, @Nullable Path saved, long[] stamp, List<String> warnings)
            throws IOException {
        var columns = new Columns();
        HistoryHeader header;
        try (var lines = new Lines(history)) {
            String first = lines.next();
            if (first == null) {
                throw new HistoryFormatException(history.toString(), 1, 1, "the file is empty");
            }
            header = HistoryReader.header(new Cursor(history.toString(), first, 1));
            readEvents(history, lines, columns, warnings);
        }
        LongBuffer rows = columns.rows();
        if (saved != null && stamp[0] >= SMALL_FILE_BYTES) {
            save(saved, stamp, header, warnings, columns, rows);
        }
        return new HistoryIndex(
                header,
                warnings,
                columns,
                rows,
                new RandomAccessFile(history.toFile(), "r"),
                List.of(),
                false);
    }

    private static void readEvents(
            Path history, Lines lines, Columns columns, List<String> warnings) throws IOException {
        var order = new EventOrder();
        long skipped = 0;
        long lineNumber = 1;
        for (String line = lines.next(); line != null; line = lines.next()) {
            lineNumber++;
            if (line.isBlank()) {
                continue;
            }
            try {
                HistoryEvent event =
                        HistoryReader.event(
                                new Cursor(history.toString(), line, lineNumber), columns.count);
                String problem = order.problem(event);
                if (problem != null && warnings.size() < WARNINGS_MAX) {
                    warnings.add("line " + lineNumber + ": " + problem);
                }
                columns.add(event, lines.start);
            } catch (HistoryFormatException e) {
                if (++skipped <= WARNINGS_MAX) {
                    warnings.add(
                            !lines.ended
                                    ? "the last line is cut off and is left out"
                                    : "line "
                                            + lineNumber
                                            + " cannot be read and is left out ("
                                            + e.getMessage()
                                            + ")");
                }
            }
        }
        if (skipped > WARNINGS_MAX) {
            warnings.add((skipped - WARNINGS_MAX) + " more lines cannot be read");
        }
    }

    /** The file's lines, each with its byte offset. */
    private static final class Lines implements AutoCloseable {
        private final InputStream in;
        private final byte[] buffer = new byte[1 << 16];
        private final ByteArrayOutputStream line = new ByteArrayOutputStream(512);
        private int at;
        private int filled;
        private long position;

        /** Byte offset of the line that was returned last. */
        long start;

        /** Whether that line ended with a line break. */
        boolean ended;

        Lines(Path file) throws IOException {
            in = Files.newInputStream(file);
        }

        @Nullable String next() throws IOException {
            start = position;
            ended = false;
            line.reset();
            while (true) {
                if (at == filled) {
                    at = 0;
                    filled = in.read(buffer);
                    if (filled <= 0) {
                        filled = 0;
                        return position == start ? null : line.toString(StandardCharsets.UTF_8);
                    }
                }
                int from = at;
                while (at < filled && buffer[at] != '\n') {
                    at++;
                }
                line.write(buffer, from, at - from);
                position += at - from;
                if (at < filled) {
                    at++;
                    position++;
                    ended = true;
                    return line.toString(StandardCharsets.UTF_8);
                }
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }

    /**
     * Gives a number to each distinct name in a column. {@code most} limits how many numbers there
     * are.
     */
    private static final class Names<T> {
        private final Map<T, Integer> numbers = new HashMap<>();
        private final List<T> names = new ArrayList<>();
        private final int most;
        private final T beyond;

        /**
         * @param beyond the placeholder for all names that get no number because the column is full
         */
        Names(int most, T beyond) {
            this.most = most;
            this.beyond = beyond;
        }

        int number(T name) {
            Integer known = numbers.get(name);
            if (known != null) {
                return known;
            }
            if (names.size() >= most) {
                return most - 1;
            }
            T kept = names.size() == most - 1 ? beyond : name;
            names.add(kept);
            numbers.put(name, names.size() - 1);
            return names.size() - 1;
        }
    }

    /** The columns while they are built. */
    private static final class Columns {
        private final Names<String> functions = new Names<>(1 << 12, "…");
        private final Names<Value> keys = new Names<>(1 << 22, Value.of("…"));
        private final Names<String> nodes = new Names<>((1 << 12) - 1, "…");
        private final Names<String> errors = new Names<>((1 << 16) - 1, "…");
        private final Map<Long, Integer> open = new HashMap<>();
        private final IndexRows rows = new IndexRows();
        private int count;

        void add(HistoryEvent event, long offset) {
            int at = count * ROW_LONGS;
            int partner = partner(event);
            String error = event.recordedError();
            rows.set(at, offset);
            rows.set(at + 1, event.timeNanos());
            rows.set(at + 2, partner);
            rows.set(
                    at + 3,
                    (long) event.type().ordinal()
                            | (long) functions.number(event.f()) << 2
                            | (long) (event.node() == null ? 0 : nodes.number(event.node()) + 1)
                                    << 14
                            | (long) (error == null ? 0 : errors.number(error) + 1) << 26
                            | (long) keys.number(event.key()) << 42);
            rows.set(at + 4, bits(event.value()));
            rows.set(at + 5, event.process());
            count++;
        }

        /**
         * Links a completion with its invocation. Returns the invocation's number, or -1 if the
         * event completes no operation.
         */
        private int partner(HistoryEvent event) {
            if (event.process() == HistoryEvent.NEMESIS) {
                return -1;
            }
            if (event.type() == Type.INVOKE) {
                open.put(event.process(), count);
                return -1;
            }
            Integer invocation = open.remove(event.process());
            if (invocation == null) {
                return -1;
            }
            rows.set(invocation * ROW_LONGS + 2, count);
            return invocation;
        }

        /** Ends the building. */
        LongBuffer rows() {
            rows.close();
            return rows.first(count * ROW_LONGS);
        }
    }

    /**
     * Returns a 64-bit Bloom filter that contains the value and each of its parts. A search by
     * value uses this filter to skip events without reading them.
     */
    private static long bits(Value value) {
        long bits = bits(value.toString());
        if (value instanceof Value.Seq(List<Value> values)) {
            for (Value part : values) {
                bits |= bits(part);
            }
        }
        return bits;
    }

    private static long bits(String text) {
        int hash = text.hashCode() * 0x9e3779b1;
        return 1L << (hash & 63) | 1L << (hash >>> 6 & 63);
    }

    // ---- The file beside the history ----

    private static void save(
            Path saved,
            long[] stamp,
            HistoryHeader header,
            List<String> warnings,
            Columns columns,
            LongBuffer rows) {
        Path fresh =
                saved.resolveSibling(saved.getFileName() + "." + ProcessHandle.current().pid());
        try {
            var head = new ByteArrayOutputStream();
            try (var out = new DataOutputStream(head)) {
                writeText(out, header.run());
                writeText(out, header.workload());
                writeText(out, header.model());
                out.writeInt(header.schema());
                out.writeLong(header.seed());
                writeAll(out, header.nodes());
                writeAll(out, Stream.ofNullable(header.initial()).map(HistoryIndex::json).toList());
                writeAll(out, warnings);
                writeAll(out, columns.functions.names);
                writeAll(out, columns.nodes.names);
                writeAll(out, columns.errors.names);
                writeAll(out, columns.keys.names.stream().map(HistoryIndex::json).toList());
            }
            try (FileChannel out =
                    FileChannel.open(
                            fresh,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE)) {
                ByteBuffer fixed = ByteBuffer.allocate(40);
                fixed.putInt(MAGIC).putInt(VERSION).putLong(stamp[0]).putLong(stamp[1]);
                fixed.putInt(head.size()).putInt(rows.limit()).putLong(0).flip();
                write(out, fixed);
                write(out, ByteBuffer.wrap(head.toByteArray()));
                ByteBuffer chunk = ByteBuffer.allocate(1 << 16);
                for (int i = 0; i < rows.limit(); ) {
                    chunk.clear();
                    while (chunk.remaining() >= 8 && i < rows.limit()) {
                        chunk.putLong(rows.get(i++));
                    }
                    write(out, chunk.flip());
                }
            }
            Files.move(
                    fresh,
                    saved,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            // The folder is not writable or the disk is full. The next call rebuilds the index.
            deleteQuietly(fresh);
        }
    }

    private static void deleteQuietly(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // Ignore it: a leftover temporary file does no harm.
        }
    }

    private static void write(FileChannel out, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            out.write(bytes);
        }
    }

    private static void writeAll(DataOutputStream out, List<String> texts) throws IOException {
        out.writeInt(texts.size());
        for (String text : texts) {
            writeText(out, text);
        }
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static String json(Value value) {
        var out = new StringBuilder();
        Json.write(out, value);
        return out.toString();
    }

    /**
     * Returns the saved index, or null if it is damaged or belongs to another version of the
     * history.
     */
    private static @Nullable HistoryIndex load(Path saved, Path history, long[] stamp)
            throws IOException {
        try (FileChannel in = FileChannel.open(saved)) {
            if (in.size() < 40 || in.size() > Integer.MAX_VALUE) {
                return null;
            }
            ByteBuffer all = in.map(FileChannel.MapMode.READ_ONLY, 0, in.size());
            if (all.getInt() != MAGIC
                    || all.getInt() != VERSION
                    || all.getLong() != stamp[0]
                    || all.getLong() != stamp[1]) {
                return null;
            }
            int headSize = all.getInt();
            int rowLongs = all.getInt();
            if (headSize < 0 || rowLongs < 0 || in.size() != 40L + headSize + 8L * rowLongs) {
                return null;
            }
            byte[] head = new byte[headSize];
            all.get(40, head);
            LongBuffer rows =
                    all.slice(40 + headSize, rowLongs * 8)
                            .order(ByteOrder.BIG_ENDIAN)
                            .asLongBuffer();
            return loaded(head, rows, history);
        } catch (HistoryFormatException | java.io.EOFException | IllegalArgumentException e) {
            return null;
        }
    }

    private static HistoryIndex loaded(byte[] head, LongBuffer rows, Path history)
            throws IOException {
        try (var in =
                new DataInputStream(new BufferedInputStream(new ByteArrayInputStream(head)))) {
            String run = readText(in);
            String workload = readText(in);
            String model = readText(in);
            int schema = in.readInt();
            long seed = in.readLong();
            List<String> nodes = readAll(in);
            List<String> initial = readAll(in);
            var header =
                    new HistoryHeader(
                            schema,
                            run,
                            workload,
                            model,
                            nodes,
                            seed,
                            initial.isEmpty() ? null : value(initial.getFirst()));
            List<String> warnings = readAll(in);
            var columns = new Columns();
            columns.functions.names.addAll(readAll(in));
            columns.nodes.names.addAll(readAll(in));
            columns.errors.names.addAll(readAll(in));
            for (String key : readAll(in)) {
                columns.keys.names.add(value(key));
            }
            return new HistoryIndex(
                    header,
                    warnings,
                    columns,
                    rows,
                    new RandomAccessFile(history.toFile(), "r"),
                    List.of(),
                    true);
        }
    }

    private static Value value(String json) throws HistoryFormatException {
        return Json.value(new Cursor("the index", json, 1));
    }

    private static List<String> readAll(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(readText(in));
        }
        return texts;
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    // ---- Access ----

    public HistoryHeader header() {
        return header;
    }

    /** Returns the file's mark if it has only a part of a history; otherwise null. */
    public @Nullable HistoryPart part() {
        return part;
    }

    /** Returns what was guessed about the file, or null if the file names its model. */
    public @Nullable Guess guess() {
        return guess;
    }

    /** Returns whether unreadable lines have left a gap in the indexes of the events. */
    public boolean lacksLines() {
        return isLenient && !warnings.isEmpty() && size > 0 && event(size - 1).index() >= size;
    }

    /** Returns warnings about the file, such as unreadable lines. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns whether the columns came from the saved index. */
    public boolean fromFile() {
        return fromFile;
    }

    /** Returns the number of events. */
    public int size() {
        return size;
    }

    /** Returns the time of the last event, or 0 if there is none. */
    public long endNanos() {
        return size == 0 ? 0 : timeNanos(size - 1);
    }

    public long timeNanos(int event) {
        return rows.get(event * ROW_LONGS + 1);
    }

    /** Returns the process, or {@link HistoryEvent#NEMESIS}. */
    public long process(int event) {
        return rows.get(event * ROW_LONGS + 5);
    }

    /** Returns the other event of the same operation, or -1 if there is none. */
    public int partner(int event) {
        return (int) rows.get(event * ROW_LONGS + 2);
    }

    /** Returns when an operation ended, or the end of the history if it never did. */
    public long endNanos(int invocation) {
        int completion = partner(invocation);
        return completion < 0 ? endNanos() : timeNanos(completion);
    }

    /** Returns how an operation ended; {@code INVOKE} if it never did. */
    public Type outcome(int invocation) {
        int completion = partner(invocation);
        return completion < 0 ? Type.INVOKE : type(completion);
    }

    public Type type(int event) {
        return TYPES[(int) (small(event) & 3)];
    }

    private static final Type[] TYPES = Type.values();

    private long small(int event) {
        return rows.get(event * ROW_LONGS + 3);
    }

    /** Returns the function's number in {@link #functions}. */
    public int function(int event) {
        return (int) (small(event) >> 2 & 0xfff);
    }

    /** Returns the node's number in {@link #nodes}, or -1 for none. */
    public int node(int event) {
        return (int) (small(event) >> 14 & 0xfff) - 1;
    }

    /** Returns the error's number in {@link #errors}, or -1 for none. */
    public int error(int event) {
        return (int) (small(event) >> 26 & 0xffff) - 1;
    }

    /** Returns the key's number in {@link #keys}. */
    public int key(int event) {
        return (int) (small(event) >>> 42);
    }

    public List<String> functions() {
        return functions;
    }

    public List<Value> keys() {
        return keys;
    }

    public List<String> nodes() {
        return nodes;
    }

    public List<String> errors() {
        return errors;
    }

    /**
     * Returns whether this event starts a client's operation.
     *
     * @param event the event's number
     */
    public boolean isOperation(int event) {
        return type(event) == Type.INVOKE && process(event) != HistoryEvent.NEMESIS;
    }

    /** Returns the first event at or after a time, or {@link #size} if there is none. */
    public int firstAt(long timeNanos) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (timeNanos(middle) < timeNanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the position of the event with this index, or -1 if there is none. */
    public int positionOf(long index) {
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            // In most histories, the index is the position.
            int middle = index >= low && index <= high ? (int) index : (low + high) >>> 1;
            long found = event(middle).index();
            if (found == index) {
                return middle;
            }
            if (found < index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    /**
     * Returns the event itself.
     *
     * @throws UncheckedIOException if its line can no longer be read
     */
    public HistoryEvent event(int number) {
        if (file == null) {
            return events.get(number);
        }
        try {
            return read(file, number);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized HistoryEvent read(RandomAccessFile in, int number) throws IOException {
        long from = rows.get(number * ROW_LONGS);
        // The index has no line lengths, so read more until the line or the file ends.
        for (int length = 512; ; length *= 2) {
            byte[] bytes = window(in, from, length);
            String text = new String(bytes, StandardCharsets.UTF_8);
            int end = text.indexOf('\n');
            if (end >= 0 || bytes.length < length) {
                String line = end < 0 ? text : text.substring(0, end);
                return HistoryReader.event(new Cursor("the history", line, 1), number);
            }
        }
    }

    private byte[] windowBytes = new byte[0];
    private long windowFrom;

    /**
     * Returns bytes of the file. Events are usually read one after the other, so each read fetches
     * more bytes than asked for and keeps them.
     */
    private byte[] window(RandomAccessFile in, long from, int length) throws IOException {
        if (from < windowFrom || from + length > windowFrom + windowBytes.length) {
            int wanted = (int) Math.min(Math.max(length, 1 << 16), in.length() - from);
            byte[] read = new byte[Math.max(0, wanted)];
            in.seek(from);
            in.readFully(read);
            windowBytes = read;
            windowFrom = from;
        }
        int at = (int) (from - windowFrom);
        return Arrays.copyOfRange(windowBytes, at, Math.min(windowBytes.length, at + length));
    }

    // ---- Filters ----

    /**
     * What to search for; a null field matches everything.
     *
     * @param key the key's text
     * @param process a client's process, or {@link HistoryEvent#NEMESIS} for faults
     * @param value the text of the value or of one of its parts
     * @param fromNanos first time, inclusive
     * @param toNanos last time, exclusive
     * @param function for example "read"
     * @param error a part of the error's text, in upper or lower case
     * @param node the node that received the request or answered it
     */
    public record Filter(
            @Nullable String key,
            @Nullable Long process,
            @Nullable String value,
            long fromNanos,
            long toNanos,
            @Nullable Type type,
            @Nullable String function,
            @Nullable String error,
            @Nullable String node) {
        /** Matches every event. */
        public static final Filter ALL =
                new Filter(null, null, null, 0, Long.MAX_VALUE, null, null, null, null);
    }

    /** Receives the numbers of matching events, in order. */
    @FunctionalInterface
    public interface Match {
        /** Returns false to stop the search. */
        boolean event(int number);
    }

    /**
     * Passes the numbers of the matching events to {@code match}, in order. Most filters need only
     * the columns. A filter by value also reads the lines that may contain the value.
     */
    public void find(Filter filter, Match match) {
        int[] keyNumbers =
                filter.key == null
                        ? NOT_FOUND
                        : numbers(keys, k -> Value.plain(k).equals(filter.key));
        int[] errorNumbers =
                filter.error == null ? NOT_FOUND : numbers(errors, contains(filter.error));
        int function = filter.function == null ? -1 : functions.indexOf(filter.function);
        int node = filter.node == null ? -1 : nodes.indexOf(filter.node);
        if ((filter.key != null && keyNumbers.length == 0)
                || (filter.error != null && errorNumbers.length == 0)
                || (filter.function != null && function < 0)
                || (filter.node != null && node < 0)) {
            return;
        }
        IntPredicate hasValue = filter.value == null ? number -> true : holding(filter.value);
        int end = filter.toNanos == Long.MAX_VALUE ? size : firstAt(filter.toNanos);
        for (int i = firstAt(filter.fromNanos); i < end; i++) {
            long small = small(i);
            if ((filter.process != null && process(i) != filter.process)
                    || (filter.type != null && (small & 3) != filter.type.ordinal())
                    || (function >= 0 && function(i) != function)
                    || (node >= 0 && node(i) != node)
                    || (filter.key != null && Arrays.binarySearch(keyNumbers, key(i)) < 0)
                    || (filter.error != null && Arrays.binarySearch(errorNumbers, error(i)) < 0)) {
                continue;
            }
            if (hasValue.test(i) && !match.event(i)) {
                return;
            }
        }
    }

    /** Returns a test for the events whose value, or a part of it, has this text. */
    public IntPredicate holding(String text) {
        long plainBits = bits(text);
        long quotedBits = bits('"' + text + '"');
        return number -> {
            long bits = rows.get(number * ROW_LONGS + 4);
            boolean possible = (bits & plainBits) == plainBits || (bits & quotedBits) == quotedBits;
            return possible && holds(event(number).value(), text);
        };
    }

    private static boolean holds(Value value, String text) {
        return Value.plain(value).equals(text)
                || value.toString().equals(text)
                || (value instanceof Value.Seq(List<Value> values)
                        && values.stream().anyMatch(part -> holds(part, text)));
    }

    private static java.util.function.Predicate<String> contains(String part) {
        String lower = part.toLowerCase(java.util.Locale.ROOT);
        return text -> text.toLowerCase(java.util.Locale.ROOT).contains(lower);
    }

    private static <T> int[] numbers(List<T> names, java.util.function.Predicate<T> wanted) {
        return java.util.stream.IntStream.range(0, names.size())
                .filter(i -> wanted.test(Objects.requireNonNull(names.get(i))))
                .toArray();
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
