package raft.harness.explain.report;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.why.Project;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where a replay in virtual time has left its original.
 *
 * @param nanos the first different event or message, since the workload began
 * @param change what the user has changed since the original, or "" if the lab sees nothing
 * @param variable one that only one run had, or that has another length; otherwise ""
 * @param isOfOtherLab whether the lab, Java or the kernel has another version
 */
public record RunDifference(long nanos, String change, String variable, boolean isOfOtherLab) {
    private static final long NOWHERE = Long.MAX_VALUE;

    /** Returns null if both runs have the same history and the same messages. */
    public static @Nullable RunDifference of(SavedRun original, SavedRun replay)
            throws IOException {
        long nanos = Math.min(ofHistories(original, replay), ofMessages(original, replay));
        return nanos == NOWHERE
                ? null
                : new RunDifference(
                        Math.max(0, nanos),
                        change(original, replay),
                        variable(original, replay),
                        !original.parameters().versions().equals(replay.parameters().versions()));
    }

    /** Returns whether a failure of the original may be gone only because of this difference. */
    public boolean isUnintended() {
        return change.isEmpty();
    }

    private static long ofHistories(SavedRun original, SavedRun replay) throws IOException {
        try (HistoryIndex one = HistoryIndex.open(original.history());
                HistoryIndex other = HistoryIndex.open(replay.history())) {
            int shorter = Math.min(one.size(), other.size());
            int first =
                    IntStream.range(0, shorter)
                            .filter(i -> !isSame(one.event(i), other.event(i)))
                            .findFirst()
                            .orElse(shorter);
            return Stream.of(one, other)
                    .filter(history -> first < history.size())
                    .mapToLong(history -> history.timeNanos(first))
                    .min()
                    .orElse(NOWHERE);
        }
    }

    /**
     * The proof of a fault may count readings of a clock, which an added line of output changes.
     */
    private static boolean isSame(HistoryEvent one, HistoryEvent other) {
        boolean isProof =
                one.process() == HistoryEvent.NEMESIS && one.type() != HistoryEvent.Type.INVOKE;
        return isProof
                ? one.timeNanos() == other.timeNanos() && one.key().equals(other.key())
                : one.equals(other);
    }

    private static long ofMessages(SavedRun original, SavedRun replay) throws IOException {
        Path one = original.folder().resolve(NodeMessages.FILE);
        Path other = replay.folder().resolve(NodeMessages.FILE);
        if (!Files.exists(one) || !Files.exists(other)) {
            return NOWHERE;
        }
        try (BufferedReader earlier = Files.newBufferedReader(one);
                BufferedReader later = Files.newBufferedReader(other)) {
            for (String line = later.readLine(); line != null; line = later.readLine()) {
                if (!line.equals(earlier.readLine())) {
                    long micros =
                            NodeMessages.micros(JsonMapper.shared().readTree(line).path("sent"));
                    return 1_000 * (micros - NodeLane.beginUtcMicros(replay.folder()));
                }
            }
            return NOWHERE;
        }
    }

    private static String change(SavedRun original, SavedRun replay) {
        Parameters.Source before = original.parameters().source();
        Parameters.Source now = replay.parameters().source();
        Project project = ProjectLocator.of(replay);
        // The times of a copy's files say nothing.
        if (before == null
                || now == null
                || project == null
                || !before.folder().equals(now.folder())) {
            return "";
        }
        if (!before.arguments().equals(now.arguments())) {
            return "the command of the nodes or of the client";
        }
        return project.changedSince(
                original.folder().resolve(SavedRun.TEST).toFile().lastModified());
    }

    private static String variable(SavedRun original, SavedRun replay) {
        return Sets.symmetricDifference(lengths(original).entrySet(), lengths(replay).entrySet())
                .stream()
                .map(Map.Entry::getKey)
                .sorted()
                .findFirst()
                .orElse("");
    }

    private static Map<String, Long> lengths(SavedRun run) {
        Parameters.Source source = run.parameters().source();
        return source == null ? Map.of() : source.variableLengths();
    }
}
