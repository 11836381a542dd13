package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file with a store's answers as they were before the client interpreted them. They show
 * whether a violation is the store's, or a misunderstanding of the client.
 *
 * <p>A run records all answers, and afterwards keeps only those of its counterexample.
 */
public final class RawStoreAnswers implements Closeable {
    public static final String FILE = "answers.jsonl";
    private static final String HEADING = "What the store answered:";

    private static final int LENGTH_MAX = 300;
    private static final int SHOWN_MAX = 40;

    /**
     * @param index the number of the event that completed the operation
     * @param operation for example "failed write at n1"
     */
    public record Answer(long index, String operation, String text) {
        /** Returns one line, which starts with the event's number. */
        public String line() {
            return String.format(Locale.ROOT, "%8d  %s: %s", index, operation, shown(text));
        }
    }

    private final Path file;
    private @Nullable BufferedWriter writer;

    /** Begins to record a run. The file appears with the first answer. */
    public RawStoreAnswers(Path runFolder) {
        this.file = runFolder.resolve(FILE);
    }

    /** Records the answer that led to an event. */
    public void add(HistoryEvent completion, String text) throws IOException {
        if (writer == null) {
            writer = FileTools.newWriter(file);
        }
        String operation =
                switch (completion.type()) {
                            case FAIL -> "failed ";
                            case INFO -> "unknown ";
                            case OK, INVOKE -> "";
                        }
                        + completion.f()
                        + (completion.node() == null ? "" : " at " + completion.node());
        writer.write(line(new Answer(completion.index(), operation, bounded(text))));
    }

    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }

    /** Shortens a text, and replaces half characters, which no file can hold. */
    private static String bounded(String text) {
        String start = text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + "…";
        return start.replaceAll("\\p{Cs}", "?");
    }

    /** Returns the beginning of an answer in one line, with escapes for control characters. */
    public static String shown(String text) {
        StringBuilder line = new StringBuilder();
        for (char c : bounded(text).toCharArray()) {
            line.append(
                    switch (c) {
                        case '\n' -> "\\n";
                        case '\r' -> "\\r";
                        default ->
                                Character.isISOControl(c)
                                        ? "\\x%02x".formatted((int) c)
                                        : String.valueOf(c);
                    });
        }
        return line.toString();
    }

    private static String line(Answer answer) {
        return FileFormat.ANSWER_LINES.stampedLine(JsonMapper.shared().writeValueAsString(answer))
                + "\n";
    }

    /** Removes all answers from a run's file but those of these events. */
    public static void keepOnly(Path runFolder, List<HistoryEvent> events) throws IOException {
        Set<Long> wanted = events.stream().map(HistoryEvent::index).collect(Collectors.toSet());
        List<Answer> kept = wanted.isEmpty() ? List.of() : read(runFolder, wanted::contains);
        if (kept.isEmpty()) {
            Files.deleteIfExists(runFolder.resolve(FILE));
        } else {
            FileTools.replace(
                    runFolder.resolve(FILE),
                    kept.stream().map(RawStoreAnswers::line).collect(Collectors.joining()));
        }
    }

    /** Returns the answers that a finished run has kept. */
    static List<Answer> kept(Path runFolder) {
        return read(runFolder, _ -> true);
    }

    /** Returns the lines for a terminal, with their heading; none if there are no answers. */
    public static List<String> lines(List<Answer> answers) {
        List<String> lines = new ArrayList<>(answers.isEmpty() ? List.of() : List.of(HEADING));
        answers.stream().limit(SHOWN_MAX).map(Answer::line).forEach(lines::add);
        if (answers.size() > SHOWN_MAX) {
            lines.add("  … and " + (answers.size() - SHOWN_MAX) + " more in " + FILE);
        }
        return lines;
    }

    private static List<Answer> read(Path runFolder, LongPredicate isWanted) {
        List<Answer> found = new ArrayList<>();
        try (Stream<String> lines = Files.lines(runFolder.resolve(FILE))) {
            lines.map(JsonMapper.shared()::readTree)
                    .filter(line -> FileFormat.of(line) == FileFormat.ANSWER_LINES.version())
                    .map(RawStoreAnswers::answer)
                    .filter(answer -> isWanted.test(answer.index))
                    .forEach(found::add);
        } catch (IOException | UncheckedIOException | JacksonException e) {
            // Most runs have no such file, and that of a killed run ends in the middle of a line.
        }
        return found;
    }

    private static Answer answer(JsonNode line) {
        return new Answer(
                line.path("index").asLong(-1),
                line.path("operation").asString(""),
                line.path("text").asString(""));
    }
}
