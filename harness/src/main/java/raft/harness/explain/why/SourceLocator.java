package raft.harness.explain.why;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Pointer;
import raft.harness.explain.why.SourceFile.Line;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the lines in the user's source code that match a {@link SourcePattern}, that a stack trace
 * names, or that print a given text.
 */
final class SourceLocator {
    static final String THREW = "threw the exception";

    /** In a long function, only so many lines before and after a candidate belong to it. */
    private static final int REACH = 30;

    /** A line that acts comes before the line that saves. */
    private static final int SAVING_REACH = 6;

    /** In so much source, some function has the necessary clues by chance. */
    private static final int LARGE_LINES_MIN = 3_000;

    private static final int TIES_MAX = 2;

    private static final int HELPER_LINES_MAX = 15;

    /** A folder may hold several programs. */
    private static final double NAMED_BONUS = 2.5;

    /** A function that was seen at work beats one with slightly better names. */
    private static final double OBSERVED_BONUS = 2;

    private static final Pattern LOCK = Pattern.compile(WeightedSourceClue.LOCKS);
    private static final Pattern UNLOCK = Pattern.compile(WeightedSourceClue.UNLOCKS);

    private record Place(SourceFile file, Line line, double score) {}

    /** Source without any of these only wraps a library. */
    private static final List<SourcePattern> CORE =
            List.of(
                    SourcePattern.START_ELECTION,
                    SourcePattern.COMPARE_LOGS,
                    SourcePattern.GRANT_VOTE,
                    SourcePattern.COUNT_VOTES,
                    SourcePattern.MATCH_CHECK,
                    SourcePattern.APPEND_ANSWER,
                    SourcePattern.SEND_APPEND,
                    SourcePattern.COMMIT);

    private final SourceProject project;
    private final Map<String, Set<String>> names;
    private final List<Path> files;
    private final List<SourceFile> sources;
    private final boolean isLarge;
    private final Supplier<DeadCodeFilter> live;
    private final Supplier<PrintStatementFinder> prints;
    private final Map<Path, SourceFile> parsed = new HashMap<>();

    /**
     * @param names the program's own words for each of the paper's
     */
    SourceLocator(SourceProject project, Map<String, Set<String>> names) {
        this.project = project;
        this.names = names;
        this.files = project.files();
        Map<Path, String> texts = project.texts(files);
        this.sources =
                texts.entrySet().stream()
                        .filter(file -> project.mayHoldRaft(file.getValue()))
                        .map(file -> SourceFile.of(file.getKey(), file.getValue()))
                        .toList();
        this.isLarge =
                sources.stream().mapToInt(file -> file.lines().size()).sum() >= LARGE_LINES_MIN;
        this.live = Suppliers.memoize(() -> new DeadCodeFilter(texts.values()));
        this.prints = Suppliers.memoize(() -> new PrintStatementFinder(texts));
    }

    boolean hasSource() {
        return !sources.isEmpty();
    }

    /** Returns whether the source seems to implement Raft itself. */
    boolean hasRaft() {
        return project.hasOnlyNamed()
                || CORE.stream()
                        .anyMatch(sourcePattern -> !candidates(sourcePattern, List.of()).isEmpty());
    }

    /**
     * A place whose names fit a concern.
     *
     * @param isClear whether it has more than the necessary clues
     */
    record Guess(Pointer place, boolean isClear) {}

    /**
     * Returns the best place of a concern; null if none is good enough, or if many functions fit
     * equally well.
     *
     * @param observed places at which the node was seen during the step
     */
    @Nullable Guess of(SourcePattern sourcePattern, List<Pointer> observed) {
        List<Place> places = candidates(sourcePattern, observed);
        Place best = places.stream().max(Comparator.comparingDouble(Place::score)).orElse(null);
        if (best == null
                || places.stream()
                                .filter(other -> other.score == best.score)
                                .map(other -> other.line.function())
                                .distinct()
                                .count()
                        > TIES_MAX) {
            return null;
        }
        boolean isClear =
                best.score - bonus(best.file, best.line, List.of()) >= sourcePattern.scoreMin + 1;
        return isLarge && !isClear
                ? null
                : new Guess(pointer(best.file, best.line, sourcePattern.words), isClear);
    }

    private List<Place> candidates(SourcePattern sourcePattern, List<Pointer> observed) {
        List<Pattern> patterns =
                sourcePattern.clues.stream().map(clue -> clue.compile(names)).toList();
        List<Place> places = new ArrayList<>();
        Pattern usual = RaftFunctionNamePatterns.usual(sourcePattern);
        for (SourceFile file : sources) {
            if (isLarge && RaftFunctionNamePatterns.isTransport(file.path().toString())) {
                continue;
            }
            Map<String, Boolean> hasUsualName = new HashMap<>();
            for (Line line : file.lines()) {
                if (line.function().isEmpty()
                        || line.number() == line.head()
                        || line.code().isEmpty()) {
                    continue;
                }
                boolean isNamed =
                        isLarge
                                && hasUsualName.computeIfAbsent(
                                        line.function(),
                                        name ->
                                                usual.matcher(
                                                                RaftFunctionNamePatterns.of(
                                                                        file.path(), name))
                                                        .matches());
                if (isNamed || patterns.getFirst().matcher(line.code()).find()) {
                    double score = score(sourcePattern, patterns, file, line);
                    boolean isSeen =
                            isLarge
                                    && score >= sourcePattern.scoreMin
                                    && isAmong(file, line, observed);
                    score =
                            isNamed || isSeen
                                    ? Math.max(0, score) + sourcePattern.scoreMin + 1
                                    : score;
                    if (score >= sourcePattern.scoreMin && live.get().mayRun(file, line)) {
                        places.add(new Place(file, line, score + bonus(file, line, observed)));
                    }
                }
            }
        }
        return places;
    }

    private double bonus(SourceFile file, Line line, List<Pointer> observed) {
        return (project.named().contains(file.path()) ? NAMED_BONUS : 0)
                + (isAmong(file, line, observed) ? OBSERVED_BONUS : 0);
    }

    private boolean isAmong(SourceFile file, Line line, List<Pointer> places) {
        return places.stream()
                .anyMatch(one ->
                        one.function().equals(line.function())
                                && one.file().equals(project.shown(file.path())));
    }

    /** Returns the place that has a printed text, unless several functions have it. */
    Stream<Pointer> printing(String text, String reason) {
        List<Pointer> places =
                prints.get().of(text).stream()
                        .filter(one -> one.line() <= parsed(one.file()).lines().size())
                        .map(one ->
                                pointer(
                                        parsed(one.file()),
                                        parsed(one.file()).lines().get(one.line() - 1),
                                        reason))
                        .toList();
        return places.stream().map(Pointer::function).distinct().count() == 1
                ? Stream.of(places.getFirst())
                : Stream.empty();
    }

    /** A clue counts a little more on the line itself, so that the best line of a function wins. */
    private static double score(
            SourcePattern sourcePattern, List<Pattern> patterns, SourceFile file, Line line) {
        double score = 0;
        for (int i = 0; i < patterns.size(); i++) {
            WeightedSourceClue clue = sourcePattern.clues.get(i);
            Pattern pattern = patterns.get(i);
            boolean fits =
                    clue.scope() == WeightedSourceClue.Scope.FUNCTION_NAME
                            ? pattern.matcher(SourceFile.plain(line.function())).find()
                            : within(clue.scope(), file, line).stream()
                                    .anyMatch(other -> pattern.matcher(other.code()).find());
            score += fits ? clue.weight() : 0;
            score +=
                    fits && clue.weight() > 0 && pattern.matcher(line.code()).find()
                            ? clue.weight() / 100.0
                            : 0;
        }
        return score;
    }

    private static List<Line> within(WeightedSourceClue.Scope scope, SourceFile file, Line line) {
        return switch (scope) {
            case FUNCTION_NAME, SAME_LINE -> List.of(line);
            case NEAR -> near(file, line, REACH, REACH);
            case BEFORE -> near(file, line, 2 * REACH, 0);
            case ENCLOSING -> enclosing(file, line);
            case JUST_AFTER -> near(file, line, 0, SAVING_REACH);
            case CRITICAL_SECTION ->
                    Stream.concat(
                                    until(LOCK, near(file, line, 2 * REACH, 0).reversed()),
                                    until(UNLOCK, near(file, line, 0, SAVING_REACH)))
                            .toList();
        };
    }

    private static List<Line> enclosing(SourceFile file, Line line) {
        List<Line> heads = new ArrayList<>(List.of(line));
        for (Line other : near(file, line, 2 * REACH, 0).reversed()) {
            if (!other.code().isEmpty() && other.indent() < heads.getLast().indent()) {
                heads.add(other);
            }
        }
        return heads;
    }

    private static Stream<Line> until(Pattern end, List<Line> lines) {
        return lines.stream().takeWhile(line -> !end.matcher(line.code()).find());
    }

    private static List<Line> near(SourceFile file, Line line, int before, int after) {
        return file
                .lines()
                .subList(
                        Math.max(0, line.number() - 1 - before),
                        Math.min(file.lines().size(), line.number() + after))
                .stream()
                .filter(other -> other.head() == line.head())
                .toList();
    }

    /**
     * Returns the innermost frame of a stack trace that lies in the project, if there is one. A
     * short function mostly fails because of its arguments, so the first longer caller follows it,
     * or else the direct one.
     */
    List<Pointer> of(List<StackTraceParser.Frame> frames) {
        List<Pointer> found = new ArrayList<>();
        for (Place place : places(StackTraceParser.withoutLogging(frames))) {
            SourceFile file = place.file;
            Line line = place.line;
            String reason = found.isEmpty() ? THREW : "is further up its stack";
            found.add(pointer(file, line, reason));
            if (length(file, line) > HELPER_LINES_MAX) {
                return Stream.of(found.getFirst(), found.getLast()).distinct().toList();
            }
        }
        return found.stream().limit(2).toList();
    }

    /** Returns all frames of a stack that lie in the project. */
    List<Pointer> all(List<StackTraceParser.Frame> frames) {
        return places(frames).stream().map(place -> pointer(place.file, place.line, "")).toList();
    }

    /** Returns whether a function of a stack seems to have taken a lock before its present line. */
    boolean holdsLock(List<StackTraceParser.Frame> frames) {
        return places(frames).stream().anyMatch(place -> isLocked(place.file, place.line));
    }

    /** Only the lines on the way to this one count, and not those of a finished block. */
    private static boolean isLocked(SourceFile file, Line line) {
        int indent = line.indent();
        for (Line other : near(file, line, line.number(), -1).reversed()) {
            String code = other.code();
            if (code.isEmpty() || other.indent() > indent) {
                continue;
            }
            boolean encloses = other.indent() < indent;
            if (UNLOCK.matcher(code).find() || (encloses && code.startsWith("go func"))) {
                return false;
            }
            if (LOCK.matcher(code).find() && (encloses || !code.matches(".*[:{]"))) {
                return true;
            }
            indent = other.indent();
        }
        return false;
    }

    private List<Place> places(List<StackTraceParser.Frame> frames) {
        List<Place> places = new ArrayList<>();
        for (StackTraceParser.Frame frame : frames) {
            Path path = frame.isOfLibrary() ? null : frame.among(files, project.root());
            SourceFile file = path == null ? null : parsed(path);
            if (file != null && frame.line() <= file.lines().size()) {
                places.add(new Place(file, file.lines().get(frame.line() - 1), 0));
            }
        }
        return places;
    }

    private SourceFile parsed(Path path) {
        return parsed.computeIfAbsent(path, one -> SourceFile.of(one, SourceProject.text(one)));
    }

    /** Counts the lines of code in a line's function. */
    private static long length(SourceFile file, Line line) {
        return file.lines().stream()
                .filter(other -> other.head() == line.head() && !other.code().isEmpty())
                .count();
    }

    private Pointer pointer(SourceFile file, Line line, String reason) {
        return new Pointer(
                project.shown(file.path()),
                line.number(),
                line.function(),
                SentenceFormat.harmless(line.text()),
                reason);
    }
}
