package raft.checker.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryReader;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Models;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

@ExtendWith(HistoryExtension.class)
class HistoryRecorderTest {
    @Test
    void registerIsLinearizable(HistoryRecorder history) throws Exception {
        var register = new AtomicInteger();
        history.call("write", 0, () -> register.set(0));
        history.inThreads(
                4,
                number -> {
                    for (int i = 1; i <= 500; i++) {
                        int value = 1000 * number + i;
                        int seen = history.call("read", register::get);
                        history.call("write", value, () -> register.set(value));
                        history.call(
                                "cas",
                                List.of(seen, value),
                                () -> register.compareAndSet(seen, value));
                    }
                });

        assertThat(history.history().events()).hasSize(2 * (1 + 4 * 500 * 3));
    }

    @Test
    void eachKeyIsARegister(HistoryRecorder history) throws Exception {
        Map<String, Integer> map = new ConcurrentHashMap<>();
        history.inThreads(
                4,
                number -> {
                    for (int i = 1; i <= 200; i++) {
                        int value = 1000 * number + i;
                        String key = "key" + i % 3;
                        history.key(key).call("write", value, () -> map.put(key, value));
                        history.key(key).call("read", () -> Optional.ofNullable(map.get(key)));
                    }
                });
    }

    /** These tests fail on purpose. Only {@link #aFailureExplainsItself} runs them. */
    @ExtendWith(HistoryExtension.class)
    static class Failing {
        @Test
        void readIsStale(HistoryRecorder history) {
            history.call("write", 1, () -> {});
            history.call("write", 2, () -> {});
            history.call("read", () -> 1);
        }

        @Test
        void nothingIsRecorded(HistoryRecorder history) {
            assertThat(history).isNotNull();
        }

        @Test
        void failsItself(HistoryRecorder history) {
            throw new IllegalStateException("no server");
        }
    }

    private static Events run(String method) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(
                        DiscoverySelectors.selectMethod(
                                Failing.class, method, "raft.checker.junit.HistoryRecorder"))
                .execute()
                .testEvents();
    }

    private static String failure(String method) {
        return run(method).failed().stream()
                .map(event ->
                        event.getRequiredPayload(
                                org.junit.platform.engine.TestExecutionResult.class))
                .map(result -> result.getThrowable().orElseThrow().getMessage())
                .findFirst()
                .orElse("");
    }

    @Test
    void aFailureExplainsItself() throws IOException {
        String message = failure("readIsStale");

        assertThat(message)
                .startsWith(
                        "The operations are not linearizable.\n"
                                + "Stale read: process 0 returned 1, but 2 had been written");
        Path file = Path.of(message.substring(message.lastIndexOf(' ') + 1));
        assertThat(HistoryReader.read(file).events()).hasSize(6);
        assertThat(failure("nothingIsRecorded")).startsWith("The test recorded no operation");
        assertThat(failure("failsItself")).isEqualTo("no server");
    }

    @Test
    void afterAnExceptionTheOperationMayHaveHappened() {
        var history = new HistoryRecorder();
        assertThatThrownBy(() ->
                        history.call(
                                "write",
                                7,
                                () -> {
                                    throw new IOException("timeout");
                                }))
                .isInstanceOf(IOException.class);
        history.call("read", () -> 7);
        history.check();

        assertThat(history.history().events())
                .extracting(HistoryEvent::type)
                .containsExactly(Type.INVOKE, Type.INFO, Type.INVOKE, Type.OK);
        assertThat(history.history().events())
                .extracting(HistoryEvent::process)
                .containsExactly(0L, 0L, 1L, 1L);
    }

    @Test
    void otherModelsAndValues() {
        var history = new HistoryRecorder().model(Models.LIST_APPEND);
        history.key("k").call("append", "a", () -> {});
        history.key("k").call("read", () -> new String[] {"a"});
        history.check();
        assertThat(history.history().events().getLast().value()).isEqualTo(Value.of(Value.of("a")));

        history.key("k").call("read", List::of);
        assertThatThrownBy(history::check).hasMessageContaining("Stale read of key \"k\"");
    }

    @Test
    void aMissingOperationOfTheModelIsNamed() {
        var history = new HistoryRecorder();
        history.call("get", () -> 1);

        assertThatThrownBy(history::check).hasMessageContaining("get");
    }

    @Test
    void transactionsUnderOneLockAreStrictlySerializable(HistoryRecorder history) throws Exception {
        List<Integer> list = new ArrayList<>();
        history.inThreads(
                4,
                number -> {
                    for (int i = 0; i < 100; i++) {
                        int element = 100 * number + i;
                        boolean committed =
                                history.transaction()
                                        .append("x", element)
                                        .read("x")
                                        .run(() -> {
                                            synchronized (list) {
                                                return element % 7 != 0 && list.add(element)
                                                        ? Optional.of(List.of(List.copyOf(list)))
                                                        : Optional.empty();
                                            }
                                        });
                        assertThat(committed).isEqualTo(element % 7 != 0);
                    }
                });
    }

    @Test
    void missedAppendBreaksOnlyStrictSerializability() {
        var history = new HistoryRecorder();
        history.transaction().append("x", 1).run(() -> Optional.of(List.of()));
        history.transaction().read("x").run(() -> Optional.of(List.of(List.of())));

        assertThatThrownBy(history::check)
                .hasMessageContaining("not strictly serializable")
                .hasMessageContaining("Stale read");
        history.model(Isolation.SERIALIZABLE.model()).check();
    }

    @Test
    void historyInWhichEveryTransactionRolledBackIsNotEnoughEvidence() {
        var history = new HistoryRecorder();
        history.transaction().append("x", 1).run(Optional::empty);

        assertThatThrownBy(history::check).hasMessageContaining("no operation succeeded (1 failed");
    }
}
