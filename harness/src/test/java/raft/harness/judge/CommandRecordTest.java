package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.CommandRecord.Dismissal;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Draws what can happen to commands, in any order, and compares each status with the manual's rule.
 */
final class CommandRecordTest {

    private static final class Seen {
        final CommandRecord.Sighting entry;
        boolean isConfirmed;
        boolean isSetAside;
        boolean isRefuted;

        Seen(CommandRecord.Sighting entry) {
            this.entry = entry;
        }
    }

    /** A command, with what a reader of the manual would note about it. */
    private static final class Command {
        final CommandRecord record = new CommandRecord();
        final List<CommandRecord> parts = new ArrayList<>(List.of(record));
        final Set<CommandRecord> ended = new HashSet<>();
        final List<Seen> seen = new ArrayList<>();
        final List<CommandRecord.Work> owed = new ArrayList<>();
        final Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        boolean wasRefused;

        int expectedStatus() {
            List<Seen> counting = seen.stream().filter(one -> !one.isSetAside).toList();
            if (outcomes.contains(Outcome.VIOLATION)
                    || counting.stream().anyMatch(one -> one.isConfirmed)) {
                return 1;
            }
            if (outcomes.contains(Outcome.ERROR)) {
                return 255;
            }
            if (wasRefused) {
                return 254;
            }
            boolean isEarned =
                    counting.stream().allMatch(one -> one.isRefuted)
                            && outcomes.stream().allMatch(Outcome.VALID::equals)
                            && owed.isEmpty()
                            && ended.containsAll(parts);
            return isEarned ? 0 : 2;
        }

        void step(SplittableRandom random) {
            CommandRecord part = parts.get(random.nextInt(parts.size()));
            switch (random.nextInt(12)) {
                case 0 -> seen.add(new Seen(part.suspect("a stale read")));
                case 1, 2, 3, 4 -> decide(random);
                case 5 -> owed.add(part.owe("more seeds"));
                case 6, 7 -> {
                    if (!owed.isEmpty()) {
                        owed.remove(random.nextInt(owed.size())).finish();
                    }
                }
                case 8 -> add(part, random);
                case 9 -> parts.add(part.part());
                default -> {
                    // A command that is interrupted never gets here.
                    part.end();
                    ended.add(part);
                }
            }
        }

        private void add(CommandRecord part, SplittableRandom random) {
            if (random.nextInt(6) == 0) {
                record.addStatus(254);
                wasRefused = true;
                return;
            }
            Outcome outcome = Outcome.values()[random.nextInt(Outcome.values().length)];
            outcomes.add(outcome);
            if (random.nextBoolean()) {
                part.add(outcome, "a run");
            } else {
                part.addStatus(outcome.exitStatus());
            }
        }

        private void decide(SplittableRandom random) {
            if (seen.isEmpty()) {
                return;
            }
            Seen one = seen.get(random.nextInt(seen.size()));
            if (random.nextInt(3) == 0) {
                one.entry.confirm();
                one.isConfirmed = true;
                return;
            }
            Dismissal reason = Dismissal.values()[random.nextInt(Dismissal.values().length)];
            one.entry.dismiss(reason);
            one.isRefuted |= reason == Dismissal.REFUTED;
            one.isSetAside |= reason != Dismissal.REFUTED;
        }
    }

    @Test
    void everyStatusFollowsTheRuleAtEveryMoment() {
        Set<Integer> statuses = new HashSet<>();
        for (long seed = 0; seed < 5_000; seed++) {
            var random = new SplittableRandom(seed);
            var command = new Command();
            for (int step = 0; step < 14; step++) {
                assertThat(command.record.exitStatus())
                        .as("seed %d, step %d", seed, step)
                        .isEqualTo(command.expectedStatus());
                statuses.add(command.record.exitStatus());
                command.step(random);
            }
        }

        assertThat(statuses).containsExactlyInAnyOrder(0, 1, 2, 254, 255);
    }

    @Test
    void theReasonsAreThoseOfTheVerdict() {
        var record = new CommandRecord();
        var _ = record.owe("no fault was proven");
        record.add(Outcome.ERROR, "the disk is full");

        assertThat(record.reasons()).containsExactly("the disk is full");
    }
}
