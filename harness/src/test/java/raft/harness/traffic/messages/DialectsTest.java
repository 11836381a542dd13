package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.Rule;
import raft.harness.traffic.messages.RandomDialect.Change;
import raft.harness.traffic.messages.RecordedRaft.Bug;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** No way of writing a Raft's messages may accuse a correct one, or silently pass a broken one. */
@Tag("grows")
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class DialectsTest {
    private static final long FIRST_SEED = Long.getLong("raft.dialects.seed", 0);

    private final int count = Size.of(100, 100, 2_000);

    @Test
    void noDialectIsAccused() {
        List<String> accused = new ArrayList<>();
        Map<Change, Integer> uses = new EnumMap<>(Change.class);
        int allOnCount = 0;
        for (long seed = FIRST_SEED; seed < FIRST_SEED + count; seed++) {
            RandomDialect dialect = new RandomDialect(seed);
            Overheard heard = dialect.play(new RecordedRaft(seed, Bug.NONE));
            dialect.forms.keySet().forEach(change -> uses.merge(change, 1, Integer::sum));
            allOnCount += heard.reading().unchecked().isEmpty() ? 1 : 0;
            if (!heard.broken().isEmpty()) {
                accused.add(seed + " " + dialect + ": " + heard.broken().getFirst().words());
            }
        }
        System.out.printf(
                "%d of %d dialects keep all rules on; changes: %s%n", allOnCount, count, uses);

        assertThat(accused).isEmpty();
        assertThat(allOnCount).isGreaterThanOrEqualTo(count * 7 / 10);
        assertThat(uses.values())
                .hasSize(Change.values().length)
                .allMatch(used -> used >= count / 20);
    }

    @Test
    @Tag("nightly")
    void aBugIsFoundOrItsRuleIsNotClaimed() {
        List<String> passed = new ArrayList<>();
        Set<Bug> shown = EnumSet.of(Bug.NONE);
        int foundCount = 0;
        int triedCount = 0;
        for (long seed = FIRST_SEED; triedCount < count; seed++) {
            assertThat(seed - FIRST_SEED).as("storms that were needed").isLessThan(10L * count);
            Bug bug = Bug.values()[1 + (int) (seed / 7 % (Bug.values().length - 1))];
            RecordedRaft recording = new RecordedRaft(seed, bug);
            List<Judgment> plain = RandomDialect.plain(seed).play(recording).broken();
            if (plain.isEmpty()) {
                continue; // This storm did not bring out the bug.
            }
            triedCount++;
            shown.add(bug);
            RandomDialect dialect = new RandomDialect(seed);
            Overheard heard = dialect.play(recording);
            if (!heard.broken().isEmpty()) {
                foundCount++;
            } else if (claims(heard, plain.getFirst().rule())) {
                passed.add(seed + " " + bug + " " + dialect + ": " + plain.getFirst().words());
            }
        }
        System.out.printf("the bug is found in %d of %d dialects%n", foundCount, count);

        assertThat(passed).isEmpty();
        assertThat(shown).containsExactly(Bug.values());
        assertThat(foundCount).isGreaterThanOrEqualTo(count * 7 / 10);
    }

    private static boolean claims(Overheard heard, Rule rule) {
        return heard.reading().rules().stream()
                .anyMatch(one ->
                        one.rule().equals(rule.name())
                                && one.cases() > 0
                                && one.whyOff().isEmpty());
    }
}
