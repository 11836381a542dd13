package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Models;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A violation is reported during the run, not after it. */
class LiveWatchTest {
    private final List<String> said = new CopyOnWriteArrayList<>();
    private final CountDownLatch violation = new CountDownLatch(1);
    private long index;

    private void hear(String line) {
        said.add(line);
        if (line.startsWith("VIOLATION")) {
            violation.countDown();
        }
    }

    private HistoryEvent event(long process, Type type, String f, Value value) {
        long at = index++;
        return new HistoryEvent(
                at, at * 5_000, process, type, f, Value.NIL, value, null, null, 0, 0);
    }

    private void written(LiveWatch watch, long value) {
        watch.accept(event(0, Type.INVOKE, "write", Value.of(value)));
        watch.accept(event(0, Type.OK, "write", Value.of(value)));
    }

    @Test
    void reportsAStaleReadBeforeTheRunHasEnded() throws InterruptedException {
        try (var watch = new LiveWatch(Models.CAS_REGISTER, this::hear)) {
            written(watch, 1);
            written(watch, 2);
            watch.accept(event(1, Type.INVOKE, "read", Value.NIL));
            watch.accept(event(1, Type.OK, "read", Value.of(1)));

            assertThat(violation.await(30, TimeUnit.SECONDS)).isTrue();
            written(watch, 3);
        }
        assertThat(said).hasSize(1);
        assertThat(said.getFirst()).isEqualTo("VIOLATION at event 5, found during the run");
    }

    @Test
    void saysAtTheEndWhatItChecked() {
        try (var watch = new LiveWatch(Models.CAS_REGISTER, this::hear)) {
            written(watch, 1);
        }
        assertThat(said.getFirst())
                .isEqualTo("checked during the run: the clients' 1 operations are linearizable");
    }

    @Test
    void crashOfTheCheckIsNotReportedAsSlowness() {
        try (var watch = new LiveWatch(Models.CAS_REGISTER, this::hear)) {
            watch.accept(event(0, Type.OK, "write", Value.of(1))); // It was never invoked.
        }
        assertThat(said.getFirst())
                .startsWith("the check during the run crashed, please report it: ");
    }
}
