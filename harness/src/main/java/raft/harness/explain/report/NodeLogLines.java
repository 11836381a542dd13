package raft.harness.explain.report;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The lines that nodes logged during a run, with times relative to the start of the run. */
public final class NodeLogLines {
    private NodeLogLines() {}

    /**
     * @param timeNanos since the start of the run
     */
    public record Line(long timeNanos, String node, boolean isWarning, String text) {}

    /**
     * Returns the log lines of a time range, in order; none if the folder has no logs.
     *
     * @param problems receives a sentence about each file that cannot be read completely
     */
    public static List<Line> between(
            Path runFolder, long fromNanos, long toNanos, Consumer<String> problems) {
        return RecordedNodeActivity.read(runFolder, Long.MAX_VALUE, problems).stream()
                .flatMap(lane ->
                        lane.logs().stream()
                                .map(log ->
                                        new Line(
                                                log.micros() * 1000,
                                                lane.id(),
                                                log.level() > 0,
                                                log.text())))
                .filter(line -> line.timeNanos() >= fromNanos && line.timeNanos() < toNanos)
                .sorted(Comparator.comparingLong(Line::timeNanos))
                .toList();
    }
}
