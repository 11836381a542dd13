package raft.shell.watch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;

import java.io.IOException;
import java.nio.file.Path;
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
        HistoryTail tail = new HistoryTail(folder);
        tail.read(Long.MAX_VALUE);
        assertThat(tail.traffic()).isNull();
        HistoryHeader header =
                new HistoryHeader(HistoryHeader.SCHEMA, "r1", "register", "", List.of("n1"), 1);
        try (HistoryWriter writer = new HistoryWriter(file, header)) {
            for (HistoryEvent event : requests(0)) {
                writer.append(event);
            }
        }
        tail.read(Long.MAX_VALUE);
        assertThat(tail.traffic()).isNotNull();
    }
}
