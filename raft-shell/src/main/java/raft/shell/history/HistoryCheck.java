package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.StreamChecker;
import raft.checker.Verdict;
import raft.checker.history.EventSink;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFile;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryHeader;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads and checks one history file. The time budget covers both steps. */
public final class HistoryCheck {
    /** Each byte of the uncompressed file takes roughly this many bytes of heap once parsed. */
    private static final int HEAP_PER_BYTE = 5;

    /**
     * A parsed history may use at most the checker's memory budget multiplied by this factor. A
     * larger history is checked in parts.
     */
    private static final int EVENTS_PER_SEARCH_BYTE = 4;

    private static final String TOO_LARGE =
            "the history does not fit into memory; give Java more, for example with"
                    + " RAFT_JAVA_OPTIONS=-Xmx8g";

    private final Path file;
    private final String name;
    private final @Nullable Model given;
    private final Budget budget;
    private final Consumer<String> warnings;
    private final Checker.Progress progress;
    private final long startNanos = System.nanoTime();
    private boolean tooLarge;

    /** Stops the parser if the time is up or the history does not fit into memory. */
    private static final class Stopped extends RuntimeException {
        @Serial private static final long serialVersionUID = 1L;

        Stopped(String why) {
            super(why, null, false, false);
        }
    }

    /**
     * The result of a check.
     *
     * @param model name of the model, or "" if reading stopped before the model was known
     * @param seconds real time for reading and checking
     * @param order a linearization of the operations, if one was requested and the history is valid
     */
    public record Result(Verdict verdict, String model, double seconds, List<HistoryEvent> order) {}

    /**
     * @param name name of the file in messages
     */
    public HistoryCheck(
            Path file,
            String name,
            @Nullable Model given,
            Budget budget,
            Consumer<String> warnings,
            Checker.Progress progress) {
        this.file = file;
        this.name = name;
        this.given = given;
        this.budget = budget;
        this.warnings = warnings;
        this.progress = progress;
    }

    /**
     * Reads and checks the file.
     *
     * @throws IOException if the file cannot be read
     * @throws IllegalArgumentException if the model does not support the operations
     */
    public Result run(boolean linearization) throws IOException {
        Result result = judged(linearization);
        return new Result(
                unknownIfEmpty(result.verdict()), result.model(), result.seconds(), result.order());
    }

    /** Returns the verdict to report. A history without operations proves nothing. */
    static Verdict unknownIfEmpty(Verdict verdict) {
        return verdict instanceof Verdict.Valid(long count) && count == 0
                ? new Verdict.Unknown(0, "the history contains no operation of a client")
                : verdict;
    }

    private Result judged(boolean linearization) throws IOException {
        HistoryFormat format = HistoryFormat.detect(file);
        // The events may use half of the heap. The checker needs the other half.
        long fits = Runtime.getRuntime().maxMemory() / 2;
        if (linearization) {
            return inMemory(format, fits, true);
        }
        long meant = Math.min(fits, budget.memoryBytes() * EVENTS_PER_SEARCH_BYTE);
        Result whole = inMemory(format, meant, false);
        if (!tooLarge) {
            return whole;
        }
        warnings.accept(name + " does not fit into memory; checking it in parts");
        Result streamed = streamed();
        if (!(streamed.verdict() instanceof Verdict.Unknown) || meant == fits || timeIsUp()) {
            return streamed;
        }
        Result again = inMemory(format, fits, false);
        return tooLarge ? streamed : again;
    }

    /**
     * Reads the whole history, then checks it.
     *
     * @param mostBytes memory that the events may use; if they need more, {@link #tooLarge} is set
     */
    private Result inMemory(HistoryFormat format, long mostBytes, boolean linearization)
            throws IOException {
        History history;
        tooLarge = false;
        try {
            history =
                    HistoryFormat.read(
                            file, format, warnings, unpacked -> watch(unpacked, mostBytes));
        } catch (Stopped e) {
            return unread(String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError e) {
            tooLarge = true;
            return unread(TOO_LARGE);
        }
        Model model = narrowest(model(history.header()), history);
        Budget rest = new Budget(left(), budget.memoryBytes());
        if (linearization) {
            Checker.Linearization found = Checker.linearize(history, model, rest);
            return new Result(found.verdict(), model.name(), seconds(), found.order());
        }
        Verdict verdict = Checker.check(history, model, rest, progress);
        return new Result(verdict, model.name(), seconds(), List.of());
    }

    private Result unread(String why) {
        return new Result(
                new Verdict.Unknown(0, why),
                given == null ? "" : given.name(),
                seconds(),
                List.of());
    }

    private void watch(long unpackedBytes, long mostBytes) {
        if (timeIsUp()) {
            throw new Stopped(
                    String.format(
                            Locale.ROOT,
                            "the time budget ended after %.1f s while reading the history",
                            seconds()));
        }
        if (unpackedBytes * HEAP_PER_BYTE > mostBytes) {
            tooLarge = true;
            throw new Stopped(TOO_LARGE);
        }
    }

    private boolean timeIsUp() {
        return left().isZero();
    }

    /** Returns the remaining time, at least zero. */
    private Duration left() {
        Duration left = budget.time().minusNanos(System.nanoTime() - startNanos);
        return left.isNegative() ? Duration.ZERO : left;
    }

    private double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private Model model(HistoryHeader header) {
        if (given != null) {
            return given;
        }
        if (header.model().isEmpty()) {
            throw new IllegalArgumentException(
                    "the history does not name its model; choose one with --model: "
                            + String.join(", ", Models.names()));
        }
        return Models.named(header.model());
    }

    /**
     * Returns the model that the history's header names, or a faster equivalent; see {@link
     * Models#narrowest}.
     */
    public static Model model(History history) {
        return narrowest(Models.named(history.header().model()), history);
    }

    private static Model narrowest(Model model, History history) {
        return Models.narrowest(
                model,
                history.events().stream()
                        .filter(event -> event.process() != HistoryEvent.NEMESIS)
                        .map(HistoryEvent::f)
                        .collect(Collectors.toSet()));
    }

    /** Checks the history in parts, without holding all of it in memory. */
    public Result streamed() throws IOException {
        boolean[] warned = {false};
        try (var source = new HistoryFile(file, HistoryFormat.detect(file))) {
            StreamChecker.Result result =
                    StreamChecker.check(
                            (sink, watch) -> source.stream(onceWarned(sink, warned), watch),
                            this::model,
                            new Budget(left(), budget.memoryBytes()),
                            progress);
            return new Result(result.verdict(), result.model(), seconds(), List.of());
        }
    }

    /** Passes on only the first warning. Otherwise each pass over the file would repeat it. */
    private EventSink onceWarned(EventSink sink, boolean[] warned) {
        return new EventSink() {
            @Override
            public void header(HistoryHeader header) {
                sink.header(header);
            }

            @Override
            public void event(HistoryEvent event) {
                sink.event(event);
            }

            @Override
            public void warning(String sentence) {
                if (!warned[0]) {
                    warned[0] = true;
                    warnings.accept(sentence);
                }
            }
        };
    }
}
