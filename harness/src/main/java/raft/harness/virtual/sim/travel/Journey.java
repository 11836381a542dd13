package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.TxnStep;
import raft.checker.model.Models;
import raft.harness.cluster.Completion;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.judge.Evidence;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.Simulation;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.travel.Decision.Act;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A saved session with a simulated cluster. It holds the options, each {@link Decision} (a request,
 * a fault or a changed event), and the user's position among the events. Every replay gives the
 * same events, unless the node's code has changed.
 *
 * @param plant the node's planted bug, or null for the correct node
 * @param eventCount the user's position: how many events had happened when the journey was saved
 * @param digest fingerprint of all events up to that position
 * @param simulation {@link Simulation#name} of the lab that saved it; "" if that is unknown
 * @param answers how each typed request ended, by its position in {@code decisions}
 */
public record Journey(
        @Nullable String plant,
        SimOptions options,
        List<Decision> decisions,
        long eventCount,
        long digest,
        String simulation,
        Map<Integer, HistoryEvent.Type> answers) {
    private static final Budget BUDGET = new Budget(Duration.ofSeconds(20), 256L << 20);

    public Journey {
        decisions = List.copyOf(decisions);
    }

    /**
     * The result of a replay.
     *
     * @param same whether the events up to the saved position were the same as in the original
     *     session
     * @param judgment the verdict on the replay
     * @param eventCount number of events in the whole replay, which may continue past the saved
     *     position
     */
    public record Result(
            boolean same, Judgment judgment, long eventCount, long nanos, long digest) {}

    /** Returns the journey up to the current position of {@code travel}. */
    public static Journey of(@Nullable String plant, Travel travel) {
        return new Journey(
                plant,
                travel.options(),
                travel.decisions(),
                travel.eventCount(),
                travel.digest(),
                Simulation.name(),
                travel.typedAnswers());
    }

    /**
     * Replays the journey up to the saved position, and at least until a second after the last
     * decision. The replay ends early if a node breaks one of Raft's rules.
     *
     * @param trace receives each event when it happens
     */
    public Result replay(NodeCode code, Consumer<Moment> trace) {
        Clients clients = new Clients();
        Travel travel = new Travel(code, options, decisions, clients);
        try {
            boolean reached = true;
            while (travel.eventCount() < eventCount) {
                Moment moment = travel.step();
                if (moment == null) {
                    reached = false;
                    break;
                }
                trace.accept(moment);
            }
            // One step may run several events, so the loop can overshoot eventCount.
            boolean same =
                    reached && travel.eventCount() == eventCount && travel.digest() == digest;
            long until = travel.lastDecisionNanos() + Travel.AFTERWARDS_NANOS;
            while (travel.nextNanos() <= until) {
                Moment moment = travel.step();
                if (moment == null) {
                    break;
                }
                trace.accept(moment);
            }
            return judged(travel, same, clients.events);
        } finally {
            travel.close();
        }
    }

    private Result judged(Travel travel, boolean same, List<HistoryEvent> events) {

        return new Result(
                same,
                verdict(events, travel.brokenRules()),
                travel.eventCount(),
                travel.nowNanos(),
                travel.digest());
    }

    private Judgment verdict(List<HistoryEvent> events, List<Judgment> broken) {
        HistoryHeader header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA,
                        "journey",
                        "shell",
                        Models.STORE.name(),
                        Scenario.members(options),
                        options.seed());
        Set<String> functions = events.stream().map(HistoryEvent::f).collect(Collectors.toSet());
        Judge history =
                functions.contains(TxnStep.FUNCTION)
                        ? _ ->
                                List.of(
                                        Judgment.of(
                                                new Verdict.Unknown(
                                                        0,
                                                        "a saved session does not name the level of"
                                                            + " its transactions; replay the seed"
                                                            + " or the test case")))
                        : Judges.ofHistory(Models.narrowest(Models.STORE, functions), BUDGET);
        return Judges.decide(
                        List.of(Judges.SEEN_LIVE, Judges.unlessUnsafe(history)),
                        new Evidence(new History(header, events), new RunRecord(), broken))
                .verdict();
    }

    /** Records a history of only the clients' operations. */
    private static final class Clients implements Travel.Listener {
        private final List<HistoryEvent> events = new ArrayList<>();
        private final Set<Long> open = new HashSet<>();
        private final HistoryEventFactory historyEventFactory = new HistoryEventFactory();

        @Override
        public void restarted() {
            throw new IllegalStateException("a replay never goes back in time");
        }

        @Override
        public void decided(Decision decision) {
            if (decision.act() instanceof Act.Invoke(var asked)) {
                open.add(asked.process());
                events.add(historyEventFactory.invoked(asked, decision.timeNanos()));
            }
        }

        @Override
        public void completed(Completion completion, long nowNanos) {
            if (completion instanceof Completion.Operation ended
                    && open.remove(ended.invocation().process())) {
                // The checker uses only the order of the events, so the time does not matter.
                events.add(historyEventFactory.ended(ended, 0));
            }
        }

        @Override
        public void changed(Moment moment) {}
    }
}
