package raft.checker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Operation;
import raft.checker.txn.ListStore.Design;
import raft.testing.Size;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks histories of correct and wrong stores, and compares the verdicts with brute force. */
class RandomTransactionsTest {

    private static @Nullable Anomaly anomaly(History history, Isolation level) {
        Model startingEmpty = Models.startingWith(level.model(), Value.NIL);
        Verdict verdict = Checker.check(history, startingEmpty, Budget.DEFAULT);
        assertThat(verdict).isNotInstanceOf(Verdict.Unknown.class);
        return verdict instanceof Verdict.Violation violation
                ? violation.explanation().anomaly()
                : null;
    }

    private static History small(int seed) {
        Design[] designs = Design.values();
        return ListStore.history(
                designs[seed % designs.length], seed, 2 + seed / designs.length % 6);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "READ_UNCOMMITTED")
    @Tag("grows")
    @Tag("slow")
    void everyVerdictIsThatOfBruteForce(Isolation level) {
        int count = Size.of(20_000, 20_000, 100_000);
        int violations = 0;
        for (int seed = 0; seed < count; seed++) {
            History history = small(seed);
            Anomaly found = anomaly(history, level);
            assertThat(found == null)
                    .as("seed %d: %s", seed, found)
                    .isEqualTo(EveryOrder.isValid(history, level));
            assertThat(found == null || found.breaks(level))
                    .as("seed %d: %s", seed, found)
                    .isTrue();
            violations += found == null ? 0 : 1;
        }
        assertThat(violations).isBetween(count / 10, count / 2);
    }

    /** Turns each append into a write, and each list that was read into its last element. */
    private static History ofRegisters(History lists) {
        return new History(
                lists.header(),
                lists.events().stream().map(RandomTransactionsTest::ofRegisters).toList());
    }

    private static HistoryEvent ofRegisters(HistoryEvent event) {
        Value steps =
                new Value.Seq(
                        TxnStep.of(event.value()).stream()
                                .map(RandomTransactionsTest::ofRegister)
                                .toList());
        return new HistoryEvent(
                event.index(),
                event.index() + 1,
                event.process(),
                event.type(),
                event.f(),
                event.key(),
                steps,
                null,
                null,
                0,
                0);
    }

    private static Value ofRegister(TxnStep step) {
        if (!step.isRead()) {
            return Value.of(new Value.Text("w"), step.key(), step.value());
        }
        return Value.of(
                new Value.Text("r"),
                step.key(),
                step.elements().isEmpty() ? Value.NIL : step.elements().getLast());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "READ_UNCOMMITTED")
    @Tag("grows")
    @Tag("slow")
    void everyVerdictOnRegistersIsThatOfBruteForce(Isolation level) {
        int count = Size.of(20_000, 20_000, 100_000);
        int violations = 0;
        for (int seed = 0; seed < count; seed++) {
            for (History lists : List.of(small(seed), BlindWrites.history(seed))) {
                Anomaly found = anomaly(ofRegisters(lists), level);
                assertThat(found == null)
                        .as("seed %d: %s", seed, found)
                        .isEqualTo(EveryOrder.isValidAsRegisters(lists, level));
                if (found != null) {
                    violations++;
                    assertThat(found.breaks(level)).as("seed %d: %s", seed, found).isTrue();
                }
            }
        }
        assertThat(violations).isBetween(count / 20, 2 * count - count / 20);
    }

    /** A reader who takes the name of an anomaly to another level is not misled. */
    @Test
    @Tag("slow")
    void anAnomalyOnRegistersBreaksEachLevelThatItsNameSays() {
        for (int seed = 0; seed < 20_000; seed++) {
            History lists = BlindWrites.history(seed);
            Anomaly found = anomaly(ofRegisters(lists), Isolation.STRICT_SERIALIZABLE);
            for (Isolation level : Isolation.values()) {
                if (found != null && level != Isolation.READ_UNCOMMITTED && found.breaks(level)) {
                    assertThat(EveryOrder.isValidAsRegisters(lists, level))
                            .as("seed %d, %s: %s", seed, level, found)
                            .isFalse();
                }
            }
        }
    }

    @Test
    @Tag("slow")
    void orderOfValidRegistersExplainsEveryRead() {
        for (int seed = 0; seed < 100; seed++) {
            History history = ofRegisters(ListStore.history(Design.OLD_READS, seed, 200));
            List<HistoryEvent> order =
                    Checker.linearize(history, Isolation.SERIALIZABLE.model(), Budget.DEFAULT)
                            .order();
            assertThat(order)
                    .containsAll(
                            history.events().stream()
                                    .filter(event -> event.type() == HistoryEvent.Type.OK)
                                    .toList());
            Map<Value, Value> state = new HashMap<>();
            for (HistoryEvent txn : order) {
                for (TxnStep step : TxnStep.ofAnyKind(txn.f(), txn.key(), txn.value())) {
                    if (step.isWrite()) {
                        state.put(step.key(), step.value());
                    } else if (txn.type() == HistoryEvent.Type.OK) {
                        assertThat(step.value())
                                .as("seed %d, event %d", seed, txn.index())
                                .isEqualTo(state.getOrDefault(step.key(), Value.NIL));
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ATOMIC, STRICT_SERIALIZABLE",
        "OLD_READS, SERIALIZABLE",
        "SESSION_READS, STRONG_SESSION_SERIALIZABLE",
        "SNAPSHOTS, SNAPSHOT_ISOLATION",
        "SESSION_SNAPSHOTS, STRONG_SESSION_SNAPSHOT_ISOLATION",
        "LATEST_SNAPSHOTS, STRONG_SNAPSHOT_ISOLATION",
        "LATEST_COMMIT, STRONG_READ_COMMITTED"
    })
    @Tag("slow")
    void correctStoreIsAccusedOnlyAtStrongerLevels(Design design, Isolation kept) {
        Set<Isolation> accused = EnumSet.noneOf(Isolation.class);
        for (int seed = 0; seed < 3_000; seed++) {
            History history =
                    ListStore.history(design, seed, seed % 100 == 0 ? 500 : 3 + seed % 40);
            for (Isolation level : Isolation.values()) {
                if (kept.isAtLeast(level)) {
                    assertThat(anomaly(ofRegisters(history), level)).as("seed %d", seed).isNull();
                }
                Anomaly found = anomaly(history, level);
                if (found != null) {
                    accused.add(level);
                    assertThat(kept.isAtLeast(level)).as("seed %d: %s", seed, found).isFalse();
                }
            }
        }
        // All these stores commit in real time, which is all that strong read committed demands.
        assertThat(accused)
                .containsExactlyElementsOf(
                        Stream.of(Isolation.values())
                                .filter(level ->
                                        !kept.isAtLeast(level)
                                                && level.isAtLeast(Isolation.SNAPSHOT_ISOLATION))
                                .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "G0, NO_ISOLATION, READ_COMMITTED",
        "G1a, COMMITS_DESPITE_FAILURE, READ_COMMITTED",
        "G1b, NO_ISOLATION, READ_COMMITTED",
        "G1c, NO_ISOLATION, READ_COMMITTED",
        "G-single, LATEST_COMMIT, SNAPSHOT_ISOLATION",
        "G-nonadjacent, DELAYED_REPLICAS, SNAPSHOT_ISOLATION",
        "G2-item, SNAPSHOTS, SERIALIZABLE",
        "G0-realtime, ACKNOWLEDGES_EARLY, STRICT_SERIALIZABLE",
        "G1c-realtime, ACKNOWLEDGES_EARLY, STRICT_SERIALIZABLE",
        "G-single-realtime, OLD_READS, STRICT_SERIALIZABLE",
        "G-nonadjacent-realtime, SNAPSHOTS, STRICT_SERIALIZABLE",
        "G2-item-realtime, SNAPSHOTS, STRICT_SERIALIZABLE",
        "G0-process, ACKNOWLEDGES_EARLY, STRONG_SESSION_READ_COMMITTED",
        "G1c-process, ACKNOWLEDGES_EARLY, STRONG_SESSION_READ_COMMITTED",
        "G-single-process, OLD_READS, STRONG_SESSION_SERIALIZABLE",
        "G-nonadjacent-process, SNAPSHOTS, STRONG_SESSION_SNAPSHOT_ISOLATION",
        "G2-item-process, SESSION_SNAPSHOTS, STRONG_SESSION_SERIALIZABLE",
        "lost-append, DROPS_AN_APPEND, READ_COMMITTED",
        "lost-append-realtime, DROPS_AN_APPEND, STRICT_SERIALIZABLE",
        "duplicate-append, REPEATS_AN_APPEND, READ_COMMITTED",
        "incompatible-order, FORGETS_COMMITS, READ_COMMITTED",
        "incompatible-order, REVERSES_APPENDS, READ_COMMITTED",
        "internal, LATEST_COMMIT, SNAPSHOT_ISOLATION",
        "future-read, APPENDS_FIRST, READ_COMMITTED",
        "lost-update, LATEST_COMMIT, SNAPSHOT_ISOLATION",
        "unknown-element, INVENTS_ELEMENTS, READ_COMMITTED"
    })
    @Tag("slow")
    void storeCommitsItsAnomaly(String name, Design design, Isolation level) {
        Anomaly found =
                IntStream.range(0, 200_000)
                        .mapToObj(seed ->
                                anomaly(ListStore.history(design, seed, 4 + seed % 8), level))
                        .filter(one -> one != null && one.name().equals(name))
                        .findFirst()
                        .orElseThrow();

        List<String> shown = found.transactions().stream().map(Anomaly.Party::name).toList();
        for (int i = 0; i < found.cycle().size(); i++) {
            assertThat(found.cycle().get(i).to())
                    .isIn(shown)
                    .isEqualTo(found.cycle().get((i + 1) % found.cycle().size()).from());
        }
    }

    @Test
    void orderOfAValidHistoryExplainsEveryRead() {
        Model model = Isolation.SERIALIZABLE.model();
        for (int seed = 0; seed < 500; seed++) {
            History history = ListStore.history(Design.OLD_READS, seed, 30);
            List<HistoryEvent> order = Checker.linearize(history, model, Budget.DEFAULT).order();
            assertThat(order)
                    .containsAll(
                            history.events().stream()
                                    .filter(event -> event.type() == HistoryEvent.Type.OK)
                                    .toList());
            Object state = model.initial();
            for (HistoryEvent txn : order) {
                var outcome =
                        txn.type() == HistoryEvent.Type.OK
                                ? Operation.Outcome.OK
                                : Operation.Outcome.UNKNOWN;
                List<?> next =
                        model.step()
                                .apply(
                                        state,
                                        new Operation(
                                                0,
                                                txn.f(),
                                                txn.key(),
                                                txn.value(),
                                                txn.value(),
                                                outcome));
                assertThat(next).as("seed %d, event %d", seed, txn.index()).hasSize(1);
                state = next.getFirst();
            }
        }
    }
}
