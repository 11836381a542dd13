package raft.checker.txn;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Histories that need guesses, and are too large for a search of all orders of transactions. */
class WriteOrderSearchTest {
    /**
     * Each key has two writers, and each writer one reader of that key. Either reader may come
     * before the other writer, and one of them must. Some writers also precede other readers.
     *
     * @param followers for each writer: a bit for each writer whose reader follows it
     */
    private record Puzzle(int[] followers, Random random) {
        static Puzzle of(int seed) {
            var random = new Random(seed);
            int[] followers = new int[2 * (6 + seed % 7)];
            for (int writer = 0; writer < followers.length; writer++) {
                followers[writer] = 1 << writer;
                for (int count = followers.length / 3 + 1; count > 0; count--) {
                    followers[writer] |=
                            (1 << random.nextInt(followers.length)) & ~(1 << (writer ^ 1));
                }
            }
            return new Puzzle(followers, random);
        }

        /** Tries both orders of each key. */
        boolean hasOrder() {
            int keyCount = followers.length / 2;
            return IntStream.range(0, 1 << keyCount)
                    .map(choice ->
                            IntStream.range(0, keyCount)
                                    .map(key -> 1 << (2 * key + ((choice >> key) & 1)))
                                    .sum())
                    .anyMatch(this::hasNoCycle);
        }

        /**
         * @param older a bit for each writer that is the older one of its key. A cycle leads from
         *     the reader of such a writer through the key's other writer to the next such reader
         */
        private boolean hasNoCycle(int older) {
            for (int writer = 0; writer < followers.length; writer++) {
                if (((older >> writer) & 1) == 1 && (followers[writer ^ 1] & older) == 0) {
                    return hasNoCycle(older & ~(1 << writer));
                }
            }
            return older == 0;
        }

        History history() {
            List<List<TxnStep>> txns = new ArrayList<>();
            for (int writer = 0; writer < followers.length; writer++) {
                txns.add(List.of(write(writer / 2, writer), write(-1 - writer, 1)));
                List<TxnStep> reads = new ArrayList<>(List.of(read(writer / 2, writer)));
                for (int other = 0; other < followers.length; other++) {
                    if (((followers[other] >> writer) & 1) == 1) {
                        reads.add(read(-1 - other, 1));
                    }
                }
                txns.add(reads);
            }
            Collections.shuffle(txns, random);
            List<HistoryEvent> events = new ArrayList<>();
            for (Type type : List.of(Type.INVOKE, Type.OK)) {
                for (int process = 0; process < txns.size(); process++) {
                    events.add(event(events.size(), process, type, txns.get(process)));
                }
            }
            var header = new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0);
            return new History(header, events);
        }
    }

    private static TxnStep write(int key, int value) {
        return new TxnStep(false, Value.of(key), Value.of(value), true);
    }

    private static TxnStep read(int key, int value) {
        return new TxnStep(true, Value.of(key), Value.of(value));
    }

    private static HistoryEvent event(int index, int process, Type type, List<TxnStep> steps) {
        Value value = TxnStep.value(steps);
        return new HistoryEvent(
                index, index + 1L, process, type, "txn", Value.NIL, value, null, null, 0, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOT_ISOLATION", "STRICT_SERIALIZABLE"})
    @Tag("grows")
    @Tag("slow")
    void everyVerdictIsThatOfASearchOfAllOrdersOfWrites(Isolation level) {
        int count = Size.of(500, 500, 20_000);
        int validCount = 0;
        int withoutCycle = 0;
        for (int seed = 0; seed < count; seed++) {
            Puzzle puzzle = Puzzle.of(seed);
            Verdict verdict = Checker.check(puzzle.history(), level.model(), Budget.DEFAULT);
            assertThat(verdict)
                    .as("seed %d", seed)
                    .isInstanceOf(
                            puzzle.hasOrder() ? Verdict.Valid.class : Verdict.Violation.class);
            if (verdict instanceof Verdict.Violation violation) {
                withoutCycle += violation.explanation().anomaly().cycle().isEmpty() ? 1 : 0;
            } else {
                validCount++;
            }
        }
        assertThat(validCount).isBetween(count / 10, count - count / 10);
        assertThat(withoutCycle).isGreaterThan(count / 10);
    }

    /** The budget ends after each number of steps in turn. */
    @Test
    void aCheckThatIsStoppedNeverClaimsAnOrderAndKeepsAProvenAnomaly() {
        Puzzle puzzle =
                IntStream.range(0, 100)
                        .mapToObj(Puzzle::of)
                        .filter(one -> !one.hasOrder())
                        .findFirst()
                        .orElseThrow();
        List<HistoryEvent> events = puzzle.history().events();
        List<String> stages = new ArrayList<>();
        for (int steps = events.size(); !stages.contains("finished"); steps += 1 + steps / 20) {
            var checker = new TransactionChecker(Isolation.SERIALIZABLE, limitedTo(steps));
            events.forEach(checker::add);
            try {
                assertThat(checker.finish(false).anomaly()).isNotNull();
                stages.add("finished");
            } catch (ArithmeticException e) {
                TransactionChecker.Result soFar = checker.soFar();
                stages.add(soFar == null ? "unknown" : soFar.anomaly() == null ? "open" : "proven");
            }
        }
        assertThat(stages.stream().distinct())
                .containsExactly("unknown", "open", "proven", "finished");
    }

    private static Limits limitedTo(int steps) {
        return new Limits() {
            private int left = steps;

            @Override
            public void step() {
                if (--left < 0) {
                    throw new ArithmeticException("no step is left");
                }
            }

            @Override
            public void holds(long bytes) {}
        };
    }
}
