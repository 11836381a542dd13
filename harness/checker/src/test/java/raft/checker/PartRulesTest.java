package raft.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryPart;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;
import raft.testing.Size;

import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

/** Any selection of operations from a valid history, also with values that are written twice. */
@Tag("sized")
final class PartRulesTest {
    private static final HistoryHeader HEADER =
            new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0);
    private static final int SEEDS = Integer.getInteger("raft.parts.seeds", Size.of(400, 2000));

    @ParameterizedTest
    @MethodSource("raft.checker.model.Samples#models")
    void violationThatCountsIsOneOfTheWholeHistory(Model model) {
        int checkedCount = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            List<HistoryEvent> events =
                    seed % 2 == 0
                            ? Samples.history(model, random, 10)
                            : Samples.valid(model, random, 10, 3);
            var whole = new History(HEADER, events);
            if (!isValid(whole, model)) {
                continue;
            }
            HistoryIndex index = HistoryIndex.of(whole, List.of());
            BitSet selected = someOperations(index, random);
            var part = new HistoryPart(MissingOperations.of(index, selected.stream().toArray()), 0);
            var rest = new History(HEADER, selected.stream().mapToObj(events::get).toList());
            if (PartRules.keepsEveryViolation(part, model)) {
                assertThat(isValid(rest, model)).as("seed %d", seed).isTrue();
                checkedCount++;
            } else if (PartRules.keepsViolationsOfOwnValues(part, model, rest)) {
                assertThat(isValid(OwnValues.of(rest, part, model), model))
                        .as("seed %d", seed)
                        .isTrue();
                checkedCount++;
            }
        }
        // Queues and locks have no operation that may be missing.
        assertThat(checkedCount > 0).isEqualTo(Models.knows(model, "read"));
    }

    private static BitSet someOperations(HistoryIndex index, SplittableRandom random) {
        var selected = new BitSet();
        for (int i = 0; i < index.size(); i++) {
            if (index.isOperation(i) && random.nextInt(4) > 0) {
                selected.set(i);
                selected.set(Math.max(i, index.partner(i)));
            }
        }
        return selected;
    }

    private static boolean isValid(History history, Model model) {
        return Checker.check(history, model, Budget.DEFAULT) instanceof Verdict.Valid;
    }
}
