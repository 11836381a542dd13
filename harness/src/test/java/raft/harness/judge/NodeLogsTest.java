package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.Exit;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class NodeLogsTest {
    private static final List<Exit> ENDED = List.of(new Exit("db1", 0, Long.MAX_VALUE));
    private static final String TRACEBACK =
            "Traceback (most recent call last):\n  File \"s.py\", line 3\n    serve()\n";

    @TempDir private Path folder;

    private NodeLogs read(String log, List<Exit> exits, String... patterns) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("nodes/db1")).resolve("node.log"), log);
        return judged(exits, false, patterns);
    }

    private NodeLogs judged(List<Exit> exits, boolean strict, String... patterns)
            throws IOException {
        var scan = new OutputScan(List.of(patterns));
        try (var watch = OutputWatch.open(folder)) {
            watch.add(scan);
            watch.finish();
            return NodeLogs.of(scan, exits, Map.of(), strict);
        }
    }

    @Test
    void crashesAndUserDefinedPatternsAreFound() throws IOException {
        String log = "started\npanic: out of order\n at x\nWARN checksum\n";

        assertThat(read(log, ENDED, "check.um").findings())
                .containsExactly(
                        Judgment.violation(Rules.CRASH, "db1 panic: out of order")
                                .by("db1")
                                .withTrace("panic: out of order\n at x\nWARN checksum\n"),
                        Judgment.violation(Rules.LOG_LINE, "db1 WARN checksum")
                                .by("db1")
                                .withTrace("WARN checksum"));
        assertThat(read(log, ENDED).findings()).hasSize(1);
    }

    @Test
    void anExceptionLongBeforeTheEndDoesNotNameTheCrash() throws IOException {
        String cause =
                "java.io.IOException: bad range\n" + "\tat a.Log.cut(Log.java:4)\n".repeat(20);
        String log =
                "java.io.EOFException\n\tat a.Net.read(Net.java:9)\n"
                        + "working\n".repeat(10)
                        + cause;
        assertThat(read(log, List.of(new Exit("db1", 0, log.length()))).lastOutput())
                .endsWith(cause)
                .doesNotContain("EOFException");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Traceback (most recent call last):#  File x#    y#EOFError: hung up | EOFError:"
                        + " hung up",
                "Exception in thread Thread-3:#Traceback (most recent call last):#  File x#EOFError"
                        + " | EOFError",
                "Exception in thread \"pool-1\" java.io.EOFException#  at A.b | Exception in thread"
                        + " \"pool-1\" java.io.EOFException",
                "thread 'worker' panicked at a.rs:4:5:#reset | thread 'worker' panicked at"
                        + " a.rs:4:5: reset",
                "12:00 http: panic serving 10.0.0.2:4711: nil map#goroutine 7 [running]: | panic in"
                        + " an HTTP handler: nil map",
                "/a.js:3#  b.c();#    ^##TypeError: b is null#    at f (/a.js:3:5) | TypeError: b"
                        + " is null",
                "terminate called after throwing an instance of X#  what():  at | terminate called"
                        + " after throwing an instance of X what():  at",
                "node: raft.cc:7: void f(): Assertion `a' failed. | node: raft.cc:7: void f():"
                        + " Assertion `a' failed.",
                "panic: recovered#goroutine 7 [running]: | panic: recovered"
            })
    void anExceptionOfAProcessThatKeepsServingIsAWarning(String log, String quoted)
            throws IOException {
        NodeLogs logs = read(log.replace('#', '\n'), List.of());

        assertThat(logs.findings()).isEmpty();
        assertThat(logs.warnings())
                .containsExactly(
                        "db1 printed an exception that did not end its process: " + quoted);
        assertThat(logs.lastExceptions()).containsEntry("db1", quoted);
    }

    @Test
    void theUserCanMakeAnyExceptionAViolation() throws IOException {
        assertThat(read(TRACEBACK + "EOFError\n", List.of(), "Traceback").findings())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("trace")
                .containsExactly(
                        Judgment.violation(
                                        Rules.LOG_LINE,
                                        "db1 Traceback (most recent call last): … EOFError")
                                .by("db1"));
    }

    @Test
    void onlyTheLastExceptionOfTheProcessThatEndedIsItsCrash() throws IOException {
        String first = TRACEBACK + "EOFError\n" + TRACEBACK + "KeyError: 7\n";
        NodeLogs logs =
                read(
                        first + TRACEBACK + "BrokenPipeError\n",
                        List.of(new Exit("db1", 0, first.length())));

        assertThat(logs.findings())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("trace")
                .containsExactly(Judgment.violation(Rules.CRASH, "db1 KeyError: 7").by("db1"));
        assertThat(logs.warnings())
                .singleElement()
                .asString()
                .contains("2 exceptions")
                .endsWith("BrokenPipeError");
    }

    @Test
    void ourNodeNeedsAllItsThreads() throws IOException {
        read("Exception in thread \"apply\" java.lang.AssertionError\n", List.of());

        assertThat(judged(List.of(), true).findings())
                .extracting(Judgment::rule)
                .containsExactly(Rules.CRASH);
    }
}
