package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A history file of any format. It can be read into memory as a whole. A file that is too large for
 * that can be streamed event by event, as often as needed.
 *
 * <p>If a file has no header, the first pass over its events determines the model. That pass also
 * finds out whether the operations' values are [key value] pairs, as in many Jepsen histories. If
 * the format does not order the operations by time, {@link #stream} sorts them in temporary files.
 */
public final class HistoryFile implements Closeable {
    private final Path path;
    private final HistoryFormat format;
    private @Nullable Survey survey;
    private @Nullable SortedRuns sorted;

    public HistoryFile(Path path, HistoryFormat format) {
        this.path = path;
        this.format = format;
    }

    /**
     * Reads the whole file into memory.
     *
     * @param warnings receives one sentence for each suspicious line of a JSON Lines file
     * @param watch receives the number of bytes read (after decompression) from time to time. To
     *     stop the reading, it may throw an unchecked exception
     */
    History read(Consumer<String> warnings, LongConsumer watch) throws IOException {
        if (format == HistoryFormat.JSON_LINES) {
            return HistoryReader.read(path, warnings, watch);
        }
        var all = new Survey();
        List<HistoryEvent> events = new ArrayList<>();
        parse(
                watch,
                event -> {
                    all.see(event);
                    events.add(event);
                });
        if (format == HistoryFormat.OPERATIONS_JSON) {
            events.sort(OperationsJson.ORDER);
            for (int i = 0; i < events.size(); i++) {
                events.set(i, OperationsJson.renumbered(events.get(i), i));
            }
        } else if (keyed(all)) {
            events.replaceAll(new KeyPairs()::without);
        }
        return new History(header(all), events);
    }

    /**
     * Passes the history to {@code sink} event by event and keeps only a part of it in memory.
     *
     * @param watch as for {@link #read}
     */
    public void stream(EventSink sink, LongConsumer watch) throws IOException {
        if (format == HistoryFormat.JSON_LINES) {
            HistoryReader.stream(path, sink, watch);
            return;
        }
        if (survey == null) {
            survey = survey(watch);
        }
        sink.header(header(survey));
        if (sorted != null) {
            sorted.merge(sink::event);
        } else if (keyed(survey)) {
            var pairs = new KeyPairs();
            parse(watch, event -> sink.event(pairs.without(event)));
        } else {
            parse(watch, sink::event);
        }
    }

    /** Reads the file for the first time, to find its model and whether its values contain keys. */
    private Survey survey(LongConsumer watch) throws IOException {
        var all = new Survey();
        if (format != HistoryFormat.OPERATIONS_JSON) {
            parse(watch, all::see);
            return all;
        }
        close();
        var runs = new SortedRuns();
        sorted = runs;
        parse(
                watch,
                event -> {
                    all.see(event);
                    runs.add(event);
                });
        runs.end();
        return all;
    }

    private void parse(LongConsumer watch, Consumer<HistoryEvent> events) throws IOException {
        String name = path.toString();
        try (var in = new HistoryText(path, watch)) {
            switch (format) {
                case JEPSEN_LOG -> JepsenLog.read(name, in, events);
                case OPERATIONS_JSON -> new OperationsJson(new Cursor(name, in), events).read();
                case EDN, JSON_LINES -> new EdnHistory(new Cursor(name, in), events).read();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Returns whether keys must be split off the values. Only Jepsen's formats (EDN and log) put
     * keys into values.
     */
    private boolean keyed(Survey all) {
        return format != HistoryFormat.OPERATIONS_JSON && all.keyed();
    }

    private HistoryHeader header(Survey all) {
        return HistoryFormat.header(path.toString(), all.model(keyed(all)));
    }

    /** Deletes the temporary files of the sort. */
    @Override
    public void close() throws IOException {
        if (sorted != null) {
            sorted.close();
            sorted = null;
        }
    }
}
