package raft.shell.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.harness.explain.earlier.OlderActions;
import raft.shell.watch.Snapshot.Fault;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests reading the request rate and the active faults from a history that is still being written.
 */
final class TrafficTest {
    private static final long MILLI = 1_000_000;

    @TempDir Path folder;

    private static HistoryEvent event(long millis, long process, Type type, String f, Value value) {
        Value key = process == HistoryEvent.NEMESIS ? Value.of("kill-leader #1") : Value.NIL;
        return new HistoryEvent(0, millis * MILLI, process, type, f, key, value, null, null, 0, 0);
    }

    /** 100 requests in one second, of which every tenth fails; the slowest takes 50 ms. */
    private static List<HistoryEvent> requests(long fromMillis) {
        List<HistoryEvent> events = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            long start = fromMillis + i * 10L;
            events.add(event(start, i, Type.INVOKE, "read", Value.NIL));
        }
        for (int i = 0; i < 100; i++) {
            long took = i == 55 ? 50 : 5;
            Type type = i % 10 == 0 ? Type.FAIL : Type.OK;
            events.add(event(fromMillis + i * 10L + took, i, type, "read", Value.NIL));
        }
        return events;
    }

    @Test
    void onlyTheLastSecondsCount() {
        List<HistoryEvent> events = new ArrayList<>(requests(0));
        events.addAll(requests(60_000));
        assertThat(Traffic.of(events, 61_050 * MILLI)).isEqualTo(new Traffic(18, 2, 0, 50 * MILLI));
        assertThat(Traffic.of(events, 70_000 * MILLI)).isNull();
    }

    @Test
    void aHistoryIsFollowedWhileItGrows() throws IOException {
        Path file = folder.resolve("history.jsonl");
        HistoryTail tail = new HistoryTail(file);
        tail.read(Long.MAX_VALUE);
        assertThat(tail.traffic()).isNull();
        HistoryHeader header =
                new HistoryHeader(HistoryHeader.SCHEMA, "r1", "register", "", List.of("n1"), 1);
        Value killed = new Value.Seq(List.of(Value.of("kill [n1]")));
        try (HistoryWriter writer = new HistoryWriter(file, header)) {
            for (HistoryEvent event : requests(0)) {
                writer.append(event);
            }
            writer.append(event(1100, HistoryEvent.NEMESIS, Type.INVOKE, "inject", killed));
        }
        String healed =
                HistoryWriter.line(event(1200, HistoryEvent.NEMESIS, Type.OK, "heal", killed));
        Files.writeString(file, healed.substring(0, 30), StandardOpenOption.APPEND);
        tail.read(Long.MAX_VALUE);
        assertThat(tail.faults())
                .containsExactly(
                        new Fault("kill-leader #1", OlderActions.effect("kill", "kill [n1]")));
        assertThat(tail.faults().getFirst().state("n1")).isEqualTo(Snapshot.State.DEAD);
        assertThat(tail.traffic()).isNotNull();
        Files.writeString(file, healed.substring(30) + "\n", StandardOpenOption.APPEND);
        tail.read(Long.MAX_VALUE);
        assertThat(tail.faults()).isEmpty();
    }
}
