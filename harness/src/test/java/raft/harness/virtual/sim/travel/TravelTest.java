package raft.harness.virtual.sim.travel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.run.PlantedBug;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.Steppable.Sort;
import raft.harness.virtual.sim.travel.Decision.Act;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

@Tag("slow")
final class TravelTest {
    /** Records everything that it receives. */
    private static final class Witness implements Travel.Listener {
        final List<Completion> completions = new ArrayList<>();

        /** Everything received since time 0. */
        final List<Object> heard = new ArrayList<>();

        int restarts;

        @Override
        public void restarted() {
            restarts++;
            completions.clear();
            heard.clear();
        }

        @Override
        public void decided(Decision decision) {
            heard.add(decision);
        }

        @Override
        public void completed(Completion completion, long nowNanos) {
            completions.add(completion);
            heard.add(List.of(completion, nowNanos));
        }

        @Override
        public void changed(Moment moment) {
            heard.add(moment);
        }
    }

    private final Witness witness = new Witness();

    private Travel calm(long seed, int nodes) {
        return new Travel(
                NodeCode.right(), SimOptions.defaults(seed, nodes).calm(), List.of(), witness);
    }

    private static boolean hasLeader(Travel travel) {
        return travel.nodes().stream()
                .anyMatch(node -> travel.world().view(node).role().equals("leader"));
    }

    @Test
    void aRecordedRunIsRepeatedEventByEvent() {
        for (long seed : new long[] {1, 2, 3, 4}) {
            Recorded recorded = Recorded.of(Scenario.ofSeed(seed, 6_000), NodeCode.right());
            Travel travel = new Travel(NodeCode.right(), recorded, witness);
            assertThat(travel.goToBrokenRule()).isFalse();
            assertThat(travel.eventCount()).isEqualTo(recorded.eventCount());
            assertThat(travel.digest()).as("seed %d", seed).isEqualTo(recorded.digest());
        }
    }

    @Test
    void goingBackAndForthEndsInTheSameState() {
        Travel travel = calm(7, 3);
        travel.run(
                () ->
                        travel.nodes().stream()
                                .allMatch(n -> travel.world().view(n).commitIndex() > 0),
                Long.MAX_VALUE);
        travel.invoke(new Invocation(0, "n1", "write", Value.of("x"), Value.of(1), 2_000_000_000L));
        travel.run(() -> !witness.completions.isEmpty(), Long.MAX_VALUE);
        long event = travel.eventCount();
        long digest = travel.digest();
        travel.goTo(event / 2);
        assertThat(travel.eventCount()).isEqualTo(event / 2);
        assertThat(witness.completions).isEmpty();
        travel.goTo(event);
        assertThat(travel.digest()).isEqualTo(digest);
        assertThat(witness.completions)
                .singleElement()
                .isInstanceOfSatisfying(
                        Completion.Operation.class,
                        ended -> assertThat(ended.type()).isEqualTo(HistoryEvent.Type.OK));
        assertThat(witness.restarts).isEqualTo(1);
    }

    /**
     * Every way to reach an event gives the same simulation state and the same calls of the
     * listener.
     */
    @Test
    void goingBackEndsWhereAFreshRunDoes() {
        // The run is long, so that Travel uses its second simulation, which speeds up going back.
        Recorded recorded = Recorded.of(Scenario.ofSeed(3, 40_000), NodeCode.right());
        Witness goer = new Witness();
        Travel travel =
                new Travel(NodeCode.right(), recorded.options(), recorded.decisions(), goer);
        long last = recorded.eventCount();
        assertThat(last).isGreaterThan(12_000);
        for (long number : new long[] {last - 1, last - 2, last - 9_000, 7}) {
            travel.goTo(number);
            assertSameAsFresh(travel, goer, recorded.decisions(), number);
        }
        travel.goTo(last / 2);
        long nanos = travel.nowNanos();
        travel.goToTime(nanos / 2);
        Witness other = new Witness();
        Travel fresh =
                new Travel(NodeCode.right(), recorded.options(), recorded.decisions(), other);
        fresh.goToTime(nanos / 2);
        assertThat(travel.nowNanos()).isEqualTo(fresh.nowNanos()).isEqualTo(nanos / 2);
        assertThat(travel.digest()).isEqualTo(fresh.digest());
        assertThat(goer.heard).isEqualTo(other.heard);
    }

    /** Going back must also work after a user's change has shifted the event numbers. */
    @Test
    void goingBackKeepsWhatWasChangedByHand() {
        Recorded recorded = Recorded.of(Scenario.ofSeed(3, 10_000), NodeCode.right());
        Witness goer = new Witness();
        Travel travel =
                new Travel(NodeCode.right(), recorded.options(), recorded.decisions(), goer);
        travel.goTo(recorded.eventCount() / 3);
        for (Occurrence pending : travel.world().pending()) {
            if (pending.sort() == Sort.MESSAGE) {
                assertThat(travel.decide("drop", new Act.Drop(pending.sequence()))).isTrue();
            } else if (pending.sort() == Sort.TIMER) {
                assertThat(travel.decide("fire", new Act.Hasten(pending.sequence()))).isTrue();
            }
        }
        travel.run(() -> false, travel.nowNanos() + 2_000_000_000L);
        long event = travel.eventCount();
        long digest = travel.digest();
        List<Decision> decisions = travel.decisions();
        for (long number : new long[] {event - 1, event / 2, event}) {
            travel.goTo(number);
            assertThat(travel.decisions()).isEqualTo(decisions);
            assertSameAsFresh(travel, goer, decisions, number);
        }
        assertThat(travel.digest()).isEqualTo(digest);
    }

    @Test
    void clientOfALoadedRunWaitsForItsAnswerAlsoAfterAChange() {
        Recorded recorded = Recorded.of(Scenario.ofSeed(3, 10_000), NodeCode.right());
        Travel travel =
                new Travel(NodeCode.right(), recorded.options(), recorded.decisions(), witness);
        travel.goTo(recorded.eventCount() / 3);
        travel.inject(new ActiveFault(99, "pause", new FaultAction.Pause(travel.nodes())));
        travel.run(() -> false, travel.nowNanos() + 1_000_000_000L);
        Set<Long> waiting = new HashSet<>();
        for (Object each : witness.heard) {
            if (each instanceof Decision made && made.act() instanceof Act.Invoke(var request)) {
                assertThat(waiting.add(request.process())).as("%s", made).isTrue();
            } else if (each instanceof List<?> told
                    && told.getFirst() instanceof Completion.Operation ended) {
                waiting.remove(ended.invocation().process());
            }
        }
    }

    private static void assertSameAsFresh(
            Travel travel, Witness goer, List<Decision> decisions, long number) {
        Witness other = new Witness();
        Travel fresh = new Travel(NodeCode.right(), travel.options(), decisions, other);
        fresh.goTo(number);
        assertThat(travel.eventCount()).isEqualTo(fresh.eventCount()).isEqualTo(number);
        assertThat(travel.digest()).as("event %d", number).isEqualTo(fresh.digest());
        assertThat(travel.nowNanos()).isEqualTo(fresh.nowNanos());
        assertThat(travel.moments()).isEqualTo(fresh.moments());
        assertThat(travel.world().pending()).isEqualTo(fresh.world().pending());
        assertThat(goer.heard).isEqualTo(other.heard);
        for (String node : travel.nodes()) {
            assertThat(travel.world().view(node)).isEqualTo(fresh.world().view(node));
        }
    }

    @Test
    void aDroppedVoteCostsTheElection() {
        Travel travel = calm(7, 3);
        travel.run(() -> hasLeader(travel), Long.MAX_VALUE);
        long elected = travel.eventCount();
        long electedNanos = travel.nowNanos();
        travel.goTo(0);
        // If all votes for the first candidate are dropped, another election is needed.
        int dropped = 0;
        while (travel.eventCount() < elected) {
            for (Occurrence pending : travel.world().pending()) {
                if (pending.sort() == Sort.MESSAGE
                        && pending.what().contains("VoteReply")
                        && !pending.what().contains("PreVote")) {
                    assertThat(travel.decide("drop", new Act.Drop(pending.sequence()))).isTrue();
                    dropped++;
                }
            }
            if (travel.step() == null) {
                break;
            }
        }
        assertThat(dropped).isPositive();
        assertThat(hasLeader(travel)).isFalse();
        travel.run(() -> hasLeader(travel), Long.MAX_VALUE);
        assertThat(travel.nowNanos()).isGreaterThan(electedNanos);
        long digest = travel.digest();
        long event = travel.eventCount();
        travel.goTo(10);
        travel.goTo(event);
        assertThat(travel.digest()).isEqualTo(digest);
    }

    @Test
    void whyTellsTheElectionBackwards() {
        Travel travel = calm(7, 3);
        travel.run(() -> hasLeader(travel), Long.MAX_VALUE);
        String leader =
                travel.nodes().stream()
                        .filter(node -> travel.world().view(node).role().equals("leader"))
                        .findFirst()
                        .orElseThrow();
        Moment elected = Objects.requireNonNull(travel.lastChange(leader, "role"));
        List<String> story = Story.of(travel, elected, 20).stream().map(Story.Line::words).toList();
        assertThat(story.getFirst())
                .startsWith(leader + " won the election of term 1 with the vote of n");
        assertThat(story.get(1)).endsWith(" voted for " + leader + " in term 1");
        assertThat(story.getLast())
                .isEqualTo(leader + " asked whether it could win an election: it knew no leader");
        assertThat(travel.lastChange(leader, "state")).isNull();
    }

    @Test
    void whySaysThatAKilledNodeIsDown() {
        Travel travel = calm(7, 3);
        travel.inject(new ActiveFault(1, "kill", new FaultAction.Kill(List.of("n1"))));
        travel.run(() -> travel.lastChange("n1", "state") != null, Long.MAX_VALUE);
        assertThat(why(travel, "n1", "state")).isEqualTo("n1 is down");
    }

    @Test
    void whyNamesAllNodesThatRestarted() {
        Travel travel = calm(7, 3);
        var kill = new ActiveFault(1, "kill", new FaultAction.Kill(List.of("n1", "n3")));
        travel.inject(kill);
        travel.run(() -> false, 100_000_000);
        assertThat(why(travel, "n3", "state")).isEqualTo("n1, n3 are down");
        travel.heal(kill);
        travel.run(() -> false, 200_000_000);
        assertThat(why(travel, "n3", "state")).contains("n3").endsWith(" restarted");
    }

    @Test
    void whyDoesNotCallANewTermAVote() {
        Travel travel = calm(7, 3);
        travel.run(() -> hasLeader(travel), Long.MAX_VALUE);
        assertThat(travel.world().view("n2").role()).isEqualTo("leader");
        // The old leader misses the next election, and learns the new term from a message.
        var kill = new ActiveFault(1, "kill", new FaultAction.Kill(List.of("n2")));
        travel.inject(kill);
        travel.run(() -> false, travel.nowNanos() + 2_000_000_000L);
        travel.heal(kill);
        travel.run(() -> travel.world().view("n2").term() > 1, Long.MAX_VALUE);
        assertThat(why(travel, "n2", "votedFor"))
                .startsWith("n2 moved to term 2, which it learned from n");
    }

    /** Returns the first line of the {@link Story} that explains why a field last changed. */
    private static String why(Travel travel, String node, String field) {
        Moment changed = Objects.requireNonNull(travel.lastChange(node, field));
        return Story.of(travel, changed, 1).getFirst().words();
    }

    @Test
    void aTimerFiredEarlyBeginsAnElection() {
        Travel travel = calm(7, 3);
        Occurrence timer =
                travel.world().pending().stream()
                        .filter(pending -> pending.sort() == Sort.TIMER)
                        .reduce((a, b) -> b)
                        .orElseThrow();
        assertThat(travel.decide("fire", new Act.Hasten(timer.sequence()))).isTrue();
        assertThat(travel.world().view(String.valueOf(timer.node())).role())
                .isEqualTo("pre-candidate");
        assertThat(travel.nowNanos()).isZero();
    }

    @Test
    void aFailedFsyncHaltsItsNode() {
        Travel travel = calm(7, 3);
        travel.run(
                () ->
                        travel.world().pending().stream()
                                .anyMatch(pending -> pending.sort() == Sort.DISK),
                Long.MAX_VALUE);
        Occurrence sync =
                travel.world().pending().stream()
                        .filter(pending -> pending.sort() == Sort.DISK)
                        .findFirst()
                        .orElseThrow();
        String node = String.valueOf(sync.node());
        var fault = Travel.halted(1, node);
        assertThat(travel.decide("fail", new Act.FailSync(sync.sequence(), fault))).isTrue();
        assertThat(travel.world().view(node).state()).isEqualTo("down");
        travel.heal(fault);
        travel.run(() -> travel.world().view(node).state().equals("up"), Long.MAX_VALUE);
        assertThat(travel.world().view(node).state()).isEqualTo("up");
    }

    /**
     * A typical use: load a run, go to the first violation, go back, change one thing, and see the
     * violation disappear.
     */
    @Test
    void oneChangedDeliveryMakesAViolationDisappear() throws IOException {
        NodeCode code =
                NodeCode.planted(PlantedBug.named("C1"), Path.of("../raft-node/src/main/java"));
        Recorded failing = null;
        for (long seed = 1; seed < 60 && failing == null; seed++) {
            Recorded recorded = Recorded.of(Scenario.ofSeed(seed, 10_000, "register"), code);
            failing = recorded.endedEarly() ? recorded : null;
        }
        assertThat(failing).isNotNull();
        Travel travel = new Travel(code, failing.options(), failing.decisions(), witness);
        travel.run(() -> !travel.brokenRules().isEmpty(), Long.MAX_VALUE);
        assertThat(travel.brokenRules()).isNotEmpty();
        Moment last = travel.moments().getLast();
        travel.goTo(last.number() - 1);
        assertThat(travel.brokenRules()).isEmpty();
        assertThat(last.occurrence().sort()).isEqualTo(Sort.MESSAGE);
        assertThat(travel.decide("drop", new Act.Drop(last.occurrence().sequence()))).isTrue();
        assertThat(travel.step()).isNotNull();
        assertThat(travel.brokenRules()).isEmpty();
    }
}
