package raft.harness.explain.report;

import com.google.common.base.Ascii;

import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.NodeExceptionTriage;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.explain.why.SentenceFormat;
import raft.harness.explain.why.SourceProject;
import raft.harness.judge.DeliveryRules;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The first output and the exceptions of the nodes, for a run that ended without a verdict.
 *
 * @param exceptions the different ones, the suspicious ones first
 * @param beginning the first lines of the first node that printed any
 */
public record NodeStartupOutput(List<Diagnosis.Trace> exceptions, List<String> beginning) {
    private static final int LINES_MAX = 3;
    private static final int BYTES_READ = 4096;
    private static final int LINE_CHARS_MAX = 160;

    public static NodeStartupOutput of(Path runFolder) {
        List<RecordedFacts.Thrown> thrown = new ArrayList<>();
        List<String> beginning = List.of();
        for (RecordedNodeActivity lane : RecordedNodeActivity.read(runFolder, 0, _ -> {})) {
            thrown.addAll(lane.exceptions());
            beginning = beginning.isEmpty() ? firstLines(runFolder, lane.id()) : beginning;
        }
        thrown.sort(Comparator.comparingLong(RecordedFacts.Thrown::nanos));
        SourceProject project = SourceProjectFinder.of(new SavedRun(runFolder));
        return new NodeStartupOutput(
                NodeExceptionTriage.withoutVerdict(thrown, project),
                project == null ? List.of() : beginning);
    }

    private static List<String> firstLines(Path runFolder, String node) {
        try (InputStream in = Files.newInputStream(NodeOutput.file(runFolder, node))) {
            return new String(in.readNBytes(BYTES_READ), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !DeliveryRules.isReport(line))
                    .limit(LINES_MAX)
                    .map(line ->
                            node
                                    + " | "
                                    + Ascii.truncate(
                                            SentenceFormat.harmless(line), LINE_CHARS_MAX, "…"))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Names an exception that may have kept the nodes from working, or returns "". */
    public String cause() {
        return exceptions.stream()
                .filter(Diagnosis.Trace::isSuspicious)
                .findFirst()
                .map(trace -> words(trace) + "; fix that first")
                .orElse("");
    }

    private static String words(Diagnosis.Trace trace) {
        return trace.origin() + ": " + trace.words();
    }

    /**
     * Returns a heading and a few lines, or nothing.
     *
     * @param told the reasons of the run, which need no repetition
     */
    public List<String> lines(List<String> told) {
        List<String> quotes =
                exceptions.isEmpty()
                        ? beginning
                        : exceptions.stream()
                                .skip(told.contains(cause()) ? 1 : 0)
                                .limit(LINES_MAX)
                                .map(NodeStartupOutput::words)
                                .toList();
        return quotes.isEmpty()
                ? List.of()
                : Stream.concat(
                                Stream.of("What the nodes printed first:"),
                                quotes.stream().map("  "::concat))
                        .toList();
    }
}
