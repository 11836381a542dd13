package raft.shell.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.jline.utils.AttributedString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.explain.earlier.OlderActions;
import raft.shell.GoldenFile;
import raft.shell.view.Paint;
import raft.shell.watch.Snapshot.Event;
import raft.shell.watch.Snapshot.Fault;
import raft.shell.watch.Snapshot.Message;
import raft.shell.watch.Snapshot.Node;
import raft.shell.watch.Snapshot.State;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares the screens of {@code watch} with golden files. {@code -Draft.golden.rewrite=true}
 * updates these files; review the diff afterwards.
 */
final class ScreenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/raft/shell/watch");

    /** Builds a log from the terms of its entries, one digit each: "1112" has four entries. */
    private static LogWindow log(String node, String terms, long commitIndex) {
        List<LogLine> entries = new ArrayList<>();
        for (int i = 0; i < terms.length(); i++) {
            entries.add(new LogLine(i + 1, terms.charAt(i) - '0', "command", 10, "put x " + i));
        }
        return new LogWindow(node, "", 1, commitIndex, entries);
    }

    private static Node node(
            String name, State state, String role, long term, String terms, long commitIndex) {
        return new Node(name, state, role, term, "n3", log(name, terms, commitIndex));
    }

    /** n1 and n2 are cut off from the others, n4 is dead and n5 is paused. */
    private static Snapshot partition() {
        return new Snapshot(
                "5 simulated nodes, seed 7",
                "event 812  2.417 s",
                0.1,
                false,
                List.of(
                        node("n1", State.UP, "leader", 1, "1111111111111", 9),
                        node("n2", State.UP, "follower", 1, "1111111111", 8),
                        node("n3", State.UP, "leader", 2, "11111111122222222", 16),
                        node("n4", State.DEAD, "", 2, "1111111112222", 0),
                        node("n5", State.PAUSED, "follower", 2, "111111111222222", 14)),
                List.of(
                        new Message("n1", "n2", "AppendEntries t1 prev=10/1", 0.25),
                        new Message("n3", "n5", "Heartbeat t2 commit=16", 0.75)),
                new Traffic(181.2, 12.4, 0, 8_700_000),
                List.of(
                        fault(
                                "partition n1,n2 n3,n4,n5",
                                "cut [n1->n3, n1->n4, n1->n5, n2->n3, n2->n4, n2->n5, n3->n1,"
                                        + " n3->n2, n4->n1, n4->n2, n5->n1, n5->n2]"),
                        fault("kill n4", "kill [n4]"),
                        fault("pause n5", "pause [n5]")),
                List.of(
                        new Event(612_000_000, "n1 became leader in term 1", "leader", true),
                        new Event(
                                1_804_000_000,
                                "n3 starts an election in term 2",
                                "candidate",
                                false),
                        new Event(1_811_000_000, "n3 became leader in term 2", "leader", true)),
                "");
    }

    private static Fault fault(String name, String action) {
        return new Fault(name, OlderActions.effect(name, action), true);
    }

    private static Snapshot longNames() {
        return new Snapshot(
                "cluster rabc, started by process 4711",
                "",
                null,
                true,
                IntStream.rangeClosed(1, 7)
                        .mapToObj(i ->
                                node(
                                        "frankfurt-" + i,
                                        State.UP,
                                        i == 4 ? "leader" : "follower",
                                        12,
                                        "1".repeat(300),
                                        290 + i % 3))
                        .toList(),
                List.of(),
                null,
                List.of(fault("packets loss 10%", "lose 10 % of packets on [a->b]")),
                List.of(),
                "");
    }

    /** Too much for the screen: nine nodes, six faults, a broken rule and many messages. */
    private static Snapshot crowded() {
        Snapshot small = partition();
        return new Snapshot(
                small.title(),
                small.clock(),
                0.0,
                false,
                IntStream.rangeClosed(1, 9)
                        .mapToObj(i -> node("n" + i, State.UP, "follower", 3, "1".repeat(50), 9))
                        .toList(),
                IntStream.rangeClosed(1, 30)
                        .mapToObj(i -> new Message("n1", "n2", "Heartbeat " + i, i / 30.0))
                        .toList(),
                small.traffic(),
                IntStream.rangeClosed(1, 6)
                        .mapToObj(i -> fault("kill n" + i, "kill [n" + i + "]"))
                        .toList(),
                small.events(),
                "election safety (§5.2): n1 and n2 are both leader of term 3, which must never"
                        + " happen");
    }

    private static Snapshot empty() {
        return new Snapshot(
                "0 nodes, docker",
                "",
                null,
                false,
                List.of(),
                List.of(),
                null,
                List.of(),
                List.of(),
                "");
    }

    private static String text(Snapshot snapshot, View view, int width, int height, Paint paint) {
        List<AttributedString> lines = Screen.lines(snapshot, view, width, height, paint);
        assertThat(lines).hasSize(height).allMatch(line -> line.columnLength() == width);
        return lines.stream()
                .map(line -> line.toString().stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({
        "partition, 80, 24",
        "partition, 200, 50",
        "crowded, 80, 24",
        "long-names, 80, 24",
        "long-names, 200, 50",
        "empty, 80, 24"
    })
    void theScreenLooksLikeThis(String name, int width, int height) throws IOException {
        Snapshot snapshot =
                switch (name) {
                    case "partition" -> partition();
                    case "crowded" -> crowded();
                    case "long-names" -> longNames();
                    default -> empty();
                };
        String seen = text(snapshot, View.START, width, height, Paint.PLAIN);
        Path golden = GOLDEN.resolve(name + "-" + width + "x" + height + ".txt");
        GoldenFile.assertSame(golden, seen);
    }

    /** The screen must be understandable without colours. */
    @Test
    void coloursNeverChangeTheText() {
        assertThat(text(partition(), View.START, 80, 24, Paint.COLOUR))
                .isEqualTo(text(partition(), View.START, 80, 24, Paint.PLAIN));
    }

    /** A terminal can have any size, also while the user drags the edge of its window. */
    @Test
    void noSizeIsTooSmall() {
        for (int size = 1; size < 60; size++) {
            assertThat(text(partition(), View.START, size, size, Paint.PLAIN)).isNotNull();
            assertThat(text(longNames(), View.START, 3 * size, size, Paint.PLAIN)).isNotNull();
        }
    }

    @Test
    void logsAreComparedColumnByColumn() {
        Snapshot snapshot = partition();
        LogBar bar = LogBar.of(snapshot.nodes(), 17);
        assertThat(bar.line(snapshot.nodes().get(0).log(), Paint.PLAIN)).isEqualTo("1████████░░░░");
        assertThat(bar.line(snapshot.nodes().get(2).log(), Paint.PLAIN))
                .isEqualTo("1████████2██████░");
    }

    /** A node that fell far behind must not scroll out of the picture. */
    @Test
    void longLogsAreScaledToTheFirstDifference() {
        List<Node> nodes =
                List.of(
                        node("n1", State.UP, "leader", 2, "1".repeat(100) + "2".repeat(200), 300),
                        node("n2", State.UP, "follower", 1, "1".repeat(120), 100));
        LogBar bar = LogBar.of(nodes, 30);
        assertThat(bar.range()).isEqualTo("98 to 300");
        assertThat(bar.line(nodes.get(0).log(), Paint.PLAIN))
                .startsWith("2")
                .hasSizeBetween(28, 30);
        assertThat(bar.line(nodes.get(1).log(), Paint.PLAIN)).isEqualTo("1░░░");
    }

    @Test
    void aLongAnswerCoversTheCluster() {
        List<String> lines = IntStream.range(0, 40).mapToObj(i -> "line " + i).toList();
        String seen = text(partition(), View.START.withPanel(lines), 80, 24, Paint.PLAIN);
        assertThat(seen).contains("line 0", "line 20", "19 more lines").doesNotContain("LEADER");
    }
}
