package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.EventSink;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryFile;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryHeader;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.checker.samples.HistoryGenerator;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tests that the stream checker is never wrong and stays within its budget. This checker reads a
 * history repeatedly instead of keeping it in memory.
 */
class StreamCheckerTest {
    private static final HistoryHeader HEADER =
            new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0);
    private static final Budget BUDGET = new Budget(Duration.ofMinutes(10), 64 << 20);

    @TempDir private Path folder;

    /**
     * On small histories of every model, the verdict must be "unknown" or agree with brute force.
     */
    @Test
    @Tag("slow")
    void agreesWithBruteForceWhereItIsCertain() throws IOException {
        int count = 1_000;
        for (Model model : Samples.models()) {
            int certainCount = 0;
            for (long seed = 1; seed <= count; seed++) {
                List<HistoryEvent> events = Samples.history(model, new SplittableRandom(seed), 8);
                Verdict verdict = streamed(events, model);
                if (!(verdict instanceof Verdict.Unknown)) {
                    certainCount++;
                    assertThat(verdict instanceof Verdict.Valid)
                            .as("%s seed %d: %s", model.name(), seed, verdict)
                            .isEqualTo(BruteForce.linearizable(events, model));
                }
            }
            assertThat(certainCount).as(model.name()).isGreaterThan(count * 85 / 100);
        }
    }

    /**
     * To explain a failed cas, the checker may assume that an operation with an unknown outcome
     * changed the value. That must not cause wrong verdicts.
     */
    @Test
    @Tag("slow")
    void agreesWithTheGeneralSearchOnWideHistoriesWhereItIsCertain() throws IOException {
        int certainCount = 0;
        for (long seed = 1; seed <= 500; seed++) {
            var random = new SplittableRandom(seed);
            List<HistoryEvent> events =
                    Samples.wide(Models.CAS_REGISTER, random, 16 + random.nextInt(24));
            Verdict verdict = streamed(events, Models.CAS_REGISTER);
            Verdict general =
                    Checker.check(
                            events, Models.CAS_REGISTER, Budget.DEFAULT, Check.Options.GENERAL);
            if (!(verdict instanceof Verdict.Unknown)) {
                certainCount++;
                assertThat(verdict instanceof Verdict.Valid)
                        .as("seed %d: %s", seed, verdict)
                        .isEqualTo(general instanceof Verdict.Valid);
            }
        }
        assertThat(certainCount).isGreaterThan(300);
    }

    /**
     * With twenty processes and crashed operations (those with an unknown outcome), the checker's
     * beam search gives up sooner or later, however wide the beam is. The checker must still find a
     * stale read.
     */
    @Test
    @Tag("slow")
    void findsAStaleReadAmongManyCrashedOperations() throws IOException {
        History history =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, 50_000, 20, 1, 0, 0.01, 0.7));
        assertThat(streamed(history.events(), Models.CAS_REGISTER))
                .isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void aViolationCountsEvenIfTheBudgetEndsDuringItsExplanation() throws IOException {
        // The events exceed the memory budget, so the checker rereads them for the explanation.
        var budget = new Budget(Duration.ofMinutes(10), 8 << 20);
        List<HistoryEvent> events =
                HistoryGenerator.generate(new HistoryGenerator.Shape(1, 20_000, 3, 1, 0, 0, 0.9))
                        .events();
        // The checker finds the violation in its second pass over the history.
        for (int allowed = 2; allowed <= 4; allowed++) {
            int[] left = {allowed};
            StreamChecker.Source source =
                    (sink, watch) -> {
                        if (left[0]-- == 0) {
                            throw new Meter.Spent();
                        }
                        feed(events, sink);
                    };
            assertThat(
                            StreamChecker.check(
                                            source,
                                            header -> Models.CAS_REGISTER,
                                            budget,
                                            Checker.Progress.NONE)
                                    .verdict())
                    .as("%d readings", allowed)
                    .isInstanceOf(Verdict.Violation.class);
        }
    }

    private static Verdict streamed(List<HistoryEvent> events, Model model) throws IOException {
        return StreamChecker.check(source(events), header -> model, BUDGET, Checker.Progress.NONE)
                .verdict();
    }

    private static StreamChecker.Source source(List<HistoryEvent> events) {
        return (sink, watch) -> feed(events, sink);
    }

    private static void feed(List<HistoryEvent> events, EventSink sink) {
        sink.header(HEADER);
        events.forEach(sink::event);
    }

    @Test
    @Tag("slow")
    void endsInTimeWhateverItIsDoing() throws IOException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        History history =
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(1, 200_000, 10, 1, 0, 0.01, 0.9));
        for (int millis : new int[] {1, 5, 20, 60, 150, 400, 900}) {
            long start = threads.getCurrentThreadCpuTime();
            var meter =
                    new Meter(
                            new Budget(Duration.ofMillis(millis), 1L << 28),
                            Checker.Progress.NONE,
                            threads::getCurrentThreadCpuTime);
            Verdict verdict =
                    StreamChecker.check(source(history.events()), h -> Models.CAS_REGISTER, meter)
                            .verdict();
            long tookMillis = (threads.getCurrentThreadCpuTime() - start) / 1_000_000;
            assertThat(tookMillis)
                    .as("time used with a budget of %d ms; verdict: %s", millis, verdict)
                    .isLessThan(millis + 100);
            if (verdict instanceof Verdict.Unknown unknown) {
                assertThat(unknown.reason()).contains("the time budget ended");
            }
        }
    }

    /**
     * The events take 60 MB, and the JVM has a heap of 24 MB. The checker must still accept a valid
     * history and reject one with a stale read, in every format.
     */
    @Test
    @Tag("nightly")
    void decidesAHistoryLargerThanTheHeap() throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx24m",
                                "-XX:+UseSerialGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SmallHeap.class.getName()));
        var written = EnumSet.range(HistoryFormat.JSON_LINES, HistoryFormat.JEPSEN_JSON);
        for (HistoryFormat format : written) {
            command.add(written(format, -1).toString());
            command.add(written(format, 0.7).toString());
        }
        Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(said).isZero();
        List<String> verdicts = said.lines().toList();
        assertThat(verdicts).hasSize(2 * written.size());
        for (int i = 0; i < verdicts.size(); i += 2) {
            assertThat(verdicts.get(i)).as(said).startsWith("Valid[operationCount=100000]");
            assertThat(verdicts.get(i + 1))
                    .as(said)
                    .startsWith("Violation")
                    .contains("had finished", "was not written again");
        }
    }

    /**
     * Writes a history to a file. If the format allows it, all events are on a single line, so that
     * the reader cannot rely on short lines.
     */
    private Path written(HistoryFormat format, double stale) throws IOException {
        Path file = folder.resolve(format + "-stale-at" + stale);
        HistoryFormat.write(
                file,
                format,
                HistoryGenerator.generate(
                        new HistoryGenerator.Shape(7, 100_000, 10, 1, 0, 0.01, stale)));
        if (format == HistoryFormat.EDN || format == HistoryFormat.OPERATIONS_JSON) {
            String text = Files.readString(file).replace('\n', ' ');
            Files.writeString(file, format == HistoryFormat.EDN ? "[" + text + "]" : text);
        }
        return file;
    }

    /** Runs in the child JVM. */
    static final class SmallHeap {
        private SmallHeap() {}

        public static void main(String[] arguments) throws IOException {
            for (String argument : arguments) {
                Path path = Path.of(argument);
                try (var file = new HistoryFile(path, HistoryFormat.detect(path))) {
                    Verdict verdict =
                            StreamChecker.check(
                                            file::stream,
                                            header -> Models.named(header.model()),
                                            new Budget(Duration.ofMinutes(10), 1L << 30),
                                            Checker.Progress.NONE)
                                    .verdict();
                    System.out.println(verdict.toString().replace('\n', ' '));
                }
            }
        }
    }
}
