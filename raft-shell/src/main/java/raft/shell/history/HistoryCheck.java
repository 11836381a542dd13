package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.OwnValues;
import raft.checker.PartRules;
import raft.checker.StreamChecker;
import raft.checker.Successes;
import raft.checker.Verdict;
import raft.checker.history.EventSink;
import raft.checker.history.FieldLayout;
import raft.checker.history.Guess;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFile;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryPart;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Invariant;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.harness.judge.Outcome;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Reads and checks one history file with one meaning. The time budget covers both steps. Commands
 * use {@link Interpretation}, which also tries the file's other meanings.
 */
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
    private final Meaning asked;
    private final Budget budget;
    private final Consumer<String> warnings;
    private final Checker.Progress progress;
    private final long startNanos = System.nanoTime();
    private boolean tooLarge;
    private boolean transactions;
    private boolean invariant;
    private boolean streaming;
    private Meaning meant;
    private long seed;
    private boolean namesNodes;
    private @Nullable Guess guess;
    private @Nullable HistoryFormat format;
    private @Nullable FieldLayout layout;
    private @Nullable History held;
    private @Nullable HistoryPart part;
    private Successes successes = new Successes();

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
     * @param outcome the verdict as in the results of a run. Too little evidence is an unknown
     *     {@code verdict}
     * @param model name of the model, or "" if reading stopped before the model was known
     * @param seconds real time for reading and checking
     * @param order a linearization of the operations, if one was requested and the history is valid
     * @param meaning the meaning that was asked for, with the model and initial value that were
     *     used
     * @param seed the seed in the history's header; 0 if there is none
     * @param notes the assumptions behind a violation; its explanation has them too. For another
     *     verdict: what it does not cover, and what weaker models say
     * @param isPart whether the file says that it has only a part of a history
     * @param layout how a file of flat records was read; null for other files
     */
    public record Result(
            Verdict verdict,
            Outcome outcome,
            String model,
            double seconds,
            List<HistoryEvent> order,
            Meaning meaning,
            long seed,
            List<String> notes,
            boolean isPart,
            @Nullable FieldLayout layout) {
        /** Returns what a valid history is, for example "linearizable". */
        public String promise() {
            return Isolation.promiseOf(meaning.reading().ownModel() ? "" : model);
        }

        /** Returns the end of a verdict's line, for example ": not linearizable". */
        String promiseClause() {
            return switch (verdict) {
                case Verdict.Valid _ -> (isPart ? ": this part is " : ": ") + promise();
                case Verdict.Violation _ -> ": not " + promise();
                case Verdict.Unknown _ -> model.isEmpty() ? "" : ": not shown to be " + promise();
            };
        }

        /** Returns the notes that no explanation has. */
        public List<String> remarks() {
            return verdict instanceof Verdict.Violation ? List.of() : notes;
        }

        List<String> remarkLines(int width) {
            return remarks().stream()
                    .flatMap(remark -> TextLines.wrap("  ", remark, width).stream())
                    .toList();
        }

        /** Returns the name of the model if it is an {@link Invariant}, or else null. */
        @Nullable String invariant() {
            return Invariant.named(model) == null ? null : model;
        }

        Result with(Verdict other, double otherSeconds, List<String> otherNotes) {
            return new Result(
                    other,
                    other.equals(verdict) ? outcome : outcomeOf(other),
                    model,
                    otherSeconds,
                    order,
                    meaning,
                    seed,
                    otherNotes,
                    isPart,
                    layout);
        }

        /**
         * Returns a header for a copy of the history that gets the same verdict without options.
         */
        public HistoryHeader applied(HistoryHeader read) {
            return new HistoryHeader(
                    HistoryHeader.SCHEMA,
                    read.run(),
                    read.workload(),
                    model,
                    read.nodes(),
                    read.seed(),
                    meaning.initial());
        }
    }

    /**
     * @param name name of the file in messages
     */
    public HistoryCheck(
            Path file,
            String name,
            Meaning asked,
            Budget budget,
            Consumer<String> warnings,
            Checker.Progress progress) {
        this.file = file;
        this.name = name;
        this.asked = asked;
        meant = asked;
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
        Result result = withEvidence(judged(linearization));
        if (part == null) {
            return result;
        }
        List<String> notes = new ArrayList<>(result.notes());
        notes.addFirst(PartWords.note(result.verdict()));
        return result.with(result.verdict(), result.seconds(), notes);
    }

    private Result withEvidence(Result result) {
        if (result.verdict() instanceof Verdict.Valid(long count) && count == 0) {
            return unread("the history contains no operation of a client");
        }
        String lack = successes.lack();
        if (lack == null || !(result.verdict() instanceof Verdict.Valid)) {
            return result;
        }
        return tooLittleEvidence(result, lack, List.of());
    }

    private Result tooLittleEvidence(Result result, String reason, List<String> notes) {
        return new Result(
                new Verdict.Unknown(result.verdict().operationCount(), reason),
                Outcome.INSUFFICIENT_EVIDENCE,
                result.model(),
                seconds(),
                List.of(),
                meant,
                seed,
                notes,
                part != null,
                layout);
    }

    /** Checks the same file with another meaning, without warnings or progress. */
    Verdict again(Meaning meaning, Budget other) throws IOException {
        return new HistoryCheck(file, name, meaning, other, _ -> {}, Checker.Progress.NONE)
                .judged(false)
                .verdict();
    }

    /** Returns how the operations ended that {@link #run} checked. */
    Successes successes() {
        return successes;
    }

    /**
     * Returns whether the file is Jepsen's, or may be imported. A run of the lab names its nodes.
     */
    boolean mayBeOfJepsen() throws IOException {
        return !namesNodes
                && HistoryFormat.detect(file, asked.reading()) != HistoryFormat.OPERATIONS_JSON;
    }

    /** Returns what the reader guessed. Null if the file names its model or could not be read. */
    @Nullable Guess guess() {
        return guess;
    }

    /** Passes the history that {@link #run} checked to {@code sink} once more. */
    void feed(EventSink sink, LongConsumer watch) throws IOException {
        if (held != null) {
            sink.header(held.header());
            held.events().forEach(sink::event);
            return;
        }
        try (var source = HistoryFile.open(file, asked.reading())) {
            source.stream(sink, watch);
        }
    }

    private Result judged(boolean linearization) throws IOException {
        try (var source = HistoryFile.open(file, asked.reading())) {
            HistoryPart mark = source.part();
            part = mark;
            Result result = judged(source, linearization);
            return mark != null && result.verdict() instanceof Verdict.Violation
                    ? unlessExplained(result, mark)
                    : result;
        }
    }

    /** Returns a violation only if the operations that a part lacks cannot explain it. */
    private Result unlessExplained(Result violation, HistoryPart mark) {
        Model model = Objects.requireNonNull(meant.model());
        if (PartRules.keepsEveryViolation(mark, model)) {
            return violation;
        }
        if (held == null || !PartRules.keepsViolationsOfOwnValues(mark, model, held)) {
            return tooLittleEvidence(violation, PartWords.INCONCLUSIVE, List.of());
        }
        History own = OwnValues.of(held, mark, model);
        held = own;
        Verdict verdict =
                Checker.check(
                        own,
                        Models.startingWith(model, meant.initial()),
                        new Budget(left(), budget.memoryBytes()),
                        progress);
        long count = violation.verdict().operationCount();
        return switch (verdict) {
            case Verdict.Valid _ ->
                    tooLittleEvidence(
                            violation, PartWords.INCONCLUSIVE, List.of(PartWords.OWN_VALUES_FIT));
            case Verdict.Unknown unknown ->
                    result(new Verdict.Unknown(count, unknown.reason()), List.of());
            case Verdict.Violation found ->
                    violation.with(
                            new Verdict.Violation(count, found.explanation()),
                            seconds(),
                            List.of(PartWords.ONLY_OWN_VALUES));
        };
    }

    private Result judged(HistoryFile source, boolean linearization) throws IOException {
        // The events may use half of the heap. The checker needs the other half.
        long fits = Runtime.getRuntime().maxMemory() / 2;
        peek(source);
        if (linearization && !invariant) {
            return inMemory(source, fits, true);
        }
        if (transactions || invariant || isLevelAsked()) {
            // These checks keep operations in a small form of their own, so the events need no
            // memory.
            return streamed();
        }
        long wanted = Math.min(fits, budget.memoryBytes() * EVENTS_PER_SEARCH_BYTE);
        Result whole = inMemory(source, wanted, false);
        if (!tooLarge) {
            return whole;
        }
        warnings.accept(name + ": the history does not fit into memory; checking it in parts");
        Result streamed = streamed();
        if (!(streamed.verdict() instanceof Verdict.Unknown) || wanted == fits || timeIsUp()) {
            return streamed;
        }
        Result again = inMemory(source, fits, false);
        return tooLarge ? streamed : again;
    }

    /** Finds out from the first events whether the check needs only one pass. */
    private void peek(HistoryFile source) throws IOException {
        if (asked.reading().ownModel() || source.format() == HistoryFormat.OPERATIONS_JSON) {
            return;
        }
        try {
            HistoryFile.Beginning beginning =
                    source.beginning(unpacked -> watch(unpacked, Long.MAX_VALUE));
            transactions = beginning.hasTransactions();
            invariant =
                    Invariant.named(
                                    asked.model() == null
                                            ? beginning.model()
                                            : asked.model().name())
                            != null;
        } catch (Stopped e) {
            // The next reading reports that the time is up.
        }
    }

    private boolean isLevelAsked() {
        return asked.model() != null && Isolation.of(asked.model()) != null;
    }

    /**
     * Reads the whole history, then checks it.
     *
     * @param mostBytes memory that the events may use; if they need more, {@link #tooLarge} is set
     */
    private Result inMemory(HistoryFile source, long mostBytes, boolean linearization)
            throws IOException {
        History history;
        tooLarge = false;
        format = source.format();
        try {
            history = source.read(warnings, unpacked -> watch(unpacked, mostBytes));
            guess = source.guess();
            layout = source.layout();
        } catch (Stopped e) {
            return unread(String.valueOf(e.getMessage()));
        } catch (OutOfMemoryError e) {
            tooLarge = true;
            return unread(TOO_LARGE);
        }
        held = history;
        successes = Successes.of(history.events());
        Model model = model(history.header(), named -> narrowest(named, history));
        Budget rest = new Budget(left(), budget.memoryBytes());
        boolean isOfTransactions = Isolation.of(model) != null;
        if (isOfTransactions && linearization) {
            return result(StreamChecker.linearize(history, model, rest));
        }
        if (isOfTransactions || Invariant.of(model) != null) {
            return result(StreamChecker.check(history, model, rest, progress));
        }
        if (linearization) {
            Checker.Linearization found = Checker.linearize(history, model, rest);
            return result(found.verdict(), found.order());
        }
        return result(Checker.check(history, model, rest, progress), List.of());
    }

    private Result unread(String why) {
        return result(new Verdict.Unknown(0, why), List.of());
    }

    private Result result(Verdict verdict, List<HistoryEvent> order) {
        Model model = meant.model();
        return new Result(
                verdict,
                outcomeOf(verdict),
                model == null ? "" : model.name(),
                seconds(),
                order,
                meant,
                seed,
                List.of(),
                part != null,
                layout);
    }

    private Result result(StreamChecker.Result checked) {
        return new Result(
                checked.verdict(),
                checked.lacksEvidence()
                        ? Outcome.INSUFFICIENT_EVIDENCE
                        : outcomeOf(checked.verdict()),
                checked.model(),
                seconds(),
                checked.order(),
                meant,
                seed,
                checked.remarks(),
                part != null,
                layout);
    }

    private static Outcome outcomeOf(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Valid _ -> Outcome.VALID;
            case Verdict.Violation _ -> Outcome.VIOLATION;
            case Verdict.Unknown _ -> Outcome.UNKNOWN;
        };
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

    /**
     * Chooses the model and its initial value.
     *
     * @param faster may replace the model by an equivalent one
     */
    private Model model(HistoryHeader header, UnaryOperator<Model> faster) {
        Model model = faster.apply(asked.model() == null ? named(header) : asked.model());
        Value initial = asked.initial() == null ? header.initial() : asked.initial();
        meant = new Meaning(model, initial, asked.reading());
        seed = header.seed();
        namesNodes = !header.nodes().isEmpty();
        return Models.startingWith(model, initial);
    }

    private Model named(HistoryHeader header) {
        Model model = header.model().isEmpty() ? null : Models.named(header.model());
        List<String> functions = guess == null ? List.of() : guess.functions();
        if (guess != null && functions.isEmpty()) {
            // Any model will do for a history without operations.
            return Models.CAS_REGISTER;
        }
        if (model != null
                && (Isolation.of(model) != null
                        || Models.functions(model).containsAll(functions))) {
            return model;
        }
        throw new IllegalArgumentException(
                guess == null
                        ? "the history does not name its model; choose one with --model: "
                                + String.join(", ", Models.names())
                        : withoutModel(functions));
    }

    /** Names the operations that no model knows, or all if only their mix is unknown. */
    private String withoutModel(List<String> functions) {
        List<String> unknown = new ArrayList<>(functions);
        Models.names().forEach(model -> unknown.removeAll(Models.functions(Models.named(model))));
        List<String> shown = unknown.isEmpty() ? functions : unknown;
        String remedy =
                format == HistoryFormat.OPERATIONS_JSON
                        ? "say what each means with --fields OPERATION=WORD, leave it out with"
                                + " --fields skip=WORD, or "
                        : "";
        return "no built-in model has the %s %s; %sname your own class with --model and --model-path"
                .formatted(
                        shown.size() == 1 ? "operation" : "operations",
                        Value.shortened(String.join(", ", shown)),
                        remedy);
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
        try (var source = HistoryFile.open(file, asked.reading())) {
            format = source.format();
            StreamChecker.Result result =
                    StreamChecker.check(
                            (sink, watch) -> {
                                if (invariant) {
                                    source.streamOnce(observed(sink), watch);
                                } else {
                                    source.stream(observed(sink), watch);
                                }
                            },
                            header -> {
                                guess = source.guess();
                                return model(
                                        header,
                                        named ->
                                                transactions && named.equals(Models.LIST_APPEND)
                                                        ? Models.narrowest(
                                                                named, Set.of(TxnStep.FUNCTION))
                                                        : named);
                            },
                            new Budget(left(), budget.memoryBytes()),
                            progress);
            // Transactions are guessed at their beginning, and the reader has seen more since.
            guess = source.guess();
            layout = source.layout();
            return result(result);
        }
    }

    /** Passes on the warnings of a reading, and counts its successes. */
    private EventSink observed(EventSink sink) {
        var counted = new Successes();
        // A later reading may stop early.
        if (!streaming) {
            successes = counted;
            streaming = true;
        }
        return new EventSink() {
            @Override
            public void header(HistoryHeader header) {
                sink.header(header);
            }

            @Override
            public void event(HistoryEvent event) {
                counted.add(event);
                sink.event(event);
            }

            @Override
            public void warning(String sentence) {
                warnings.accept(sentence);
            }
        };
    }
}
