package raft.harness.plan.episodes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.cluster.Completion;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.Judgment;
import raft.harness.judge.RunRecord;
import raft.harness.plan.ScenarioGenerator;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.harness.virtual.sim.SimulatedCluster;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;

import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plays outlines on our simulated node, and looks into the nodes when the victim is hit. */
@Tag("slow")
final class OutlinePhasesTest {
    private static final int SEEDS_MAX = 6;
    private static final ScenarioGenerator RUNS = ScenarioGenerator.ofOwnNode(10_000, null);

    /**
     * The nodes at the start of a fault, and the message that was sent at that instant, or null.
     */
    private record Moment(FaultAction action, List<NodeView> nodes, Cue cue) {
        NodeView leader() {
            return nodes.stream()
                    .filter(node -> node.role().equals("leader"))
                    .max(Comparator.comparingLong(NodeView::term))
                    .orElse(nodes.getFirst());
        }

        NodeView now(NodeView earlier) {
            return nodes.stream()
                    .filter(node -> node.node().equals(earlier.node()))
                    .findFirst()
                    .orElseThrow();
        }

        long max(ToLongFunction<NodeView> field) {
            return nodes.stream().mapToLong(field).max().orElseThrow();
        }

        long min(ToLongFunction<NodeView> field) {
            return nodes.stream().mapToLong(field).min().orElseThrow();
        }
    }

    private static final class Camera {
        final Map<Integer, Moment> byFault = new TreeMap<>();
        private Cue cue;

        SimulatedCluster watch(SimulatedCluster started) {
            Steppable cluster = (Steppable) started;
            return (Steppable)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Steppable.class},
                            (_, method, arguments) -> {
                                Object result = method.invoke(cluster, arguments);
                                if (method.getName().equals("poll")) {
                                    cue =
                                            result instanceof Completion.Heard heard
                                                    ? heard.cue()
                                                    : null;
                                } else if (method.getName().equals("inject")
                                        && arguments[0] instanceof ActiveFault fault) {
                                    byFault.put(
                                            (int) fault.id(),
                                            new Moment(
                                                    fault.action(),
                                                    cluster.nodes().stream()
                                                            .map(cluster::view)
                                                            .toList(),
                                                    cue));
                                }
                                return result;
                            });
        }
    }

    /** Returns one outline for each phase of each operation. A hit of the peer disturbs least. */
    static Stream<InterruptedOperation> phases() {
        Map<List<Object>, InterruptedOperation> chosen = new LinkedHashMap<>();
        for (Episode episode : EpisodeCatalogue.ALL) {
            if (episode instanceof InterruptedOperation interruptedOperation
                    && !(interruptedOperation.interruption instanceof CrashPointInterruption)) {
                chosen.merge(
                        List.of(interruptedOperation.operation, interruptedOperation.phase),
                        interruptedOperation,
                        (old, next) ->
                                old.hitsLeader()
                                                && !next.hitsLeader()
                                                && !next.has(OperationInterruption.Effect.RESTARTS)
                                        ? next
                                        : old);
            }
        }
        return chosen.values().stream();
    }

    @Test
    void eachPhaseOfEachOperationHasAnOutline() {
        assertThat(phases().collect(Collectors.groupingBy(one -> one.operation)))
                .hasSize(11)
                .allSatisfy((operation, outlines) ->
                        assertThat(outlines).hasSameSizeAs(operation.phases));
    }

    @ParameterizedTest
    @MethodSource("phases")
    void anOperationIsHitAtItsPhase(InterruptedOperation interruptedOperation) {
        assertThat(
                        IntStream.rangeClosed(1, SEEDS_MAX)
                                .anyMatch(seed -> hitsPhase(interruptedOperation, seed)))
                .as("%s", interruptedOperation)
                .isTrue();
    }

    @Test
    void threeDifferentLogsMustElectALeader() {
        Moment split =
                play(
                                EpisodeChainPlanner.repeating(
                                        new UnequalLogsElection(), 1, RUNS.largest(), 0),
                                1)
                        .get(3);

        assertThat(split.nodes.stream().map(NodeView::lastIndex).sorted().limit(3))
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneLaggardHasCaughtUpWhenTheLeaderGoes(boolean crashes) {
        var moments =
                play(
                        EpisodeChainPlanner.repeating(
                                new RelayedCatchUp(crashes), 1, RUNS.largest(), 0),
                        1);
        long missed = moments.get(2).max(NodeView::lastIndex);

        assertThat(moments.get(4).nodes).filteredOn(node -> node.lastIndex() <= missed).hasSize(1);
    }

    private static Map<Integer, Moment> play(FaultPlan plan, int seed) {
        Camera camera = new Camera();
        SimRun.Result run =
                SimRun.run(
                        RUNS.directed(seed, 5, plan), NodeCode.right().around(camera::watch), null);
        assertThat(run.judgment()).isEqualTo(Judgment.VALID);
        assertThat(run.faults())
                .hasSameSizeAs(plan.faults())
                .allMatch(RunRecord.FaultRecord::wasInstalled);
        return camera.byFault;
    }

    private static boolean hitsPhase(InterruptedOperation interruptedOperation, int seed) {
        InterruptedOperationFaultIds faults =
                new InterruptedOperationFaultIds(
                        interruptedOperation, new PlanBuilder(seed, RUNS.largest()));
        faults.plan.startMillis = 2_000;
        interruptedOperation.write(faults);
        Map<Integer, Moment> moments = play(faults.plan.build(), seed);
        Moment hit = moments.get(faults.hit);
        Moment start = moments.get(faults.changes.isEmpty() ? 1 : faults.changes.getLast());
        if (interruptedOperation.operation instanceof DoubleRemovalOperation) {
            start = moments.get(faults.peer);
        }
        NodeView before = start.leader();
        NodeView leader = hit.now(before);
        return switch (interruptedOperation.phase) {
            case UNSENT ->
                    faults.hit < faults.peer
                            && start.action instanceof FaultAction.AdminRequest request
                            && hit.action.keepsAway(before.voters()).contains(request.via());
            // The leader appends, but no answer tells it that the followers do too.
            case ANSWERS_HELD -> hit.min(NodeView::lastIndex) > leader.commitIndex();
            case ELECTED ->
                    hit.leader().term() > before.term()
                            && hit.nodes.stream()
                                            .filter(node -> node.lastTerm() > before.term())
                                            .count()
                                    == 1;
            case FIRST_ROUND -> round(interruptedOperation.operation, before, hit) == 1;
            case SECOND_ROUND -> round(interruptedOperation.operation, before, hit) == 2;
            case DONE -> isDone(interruptedOperation.operation, start, hit);
            default -> hit.cue == interruptedOperation.phase.cue;
        };
    }

    /** Returns 0 before a change and after its end. Our node has no joint consensus. */
    private static int round(RaftOperation operation, NodeView before, Moment hit) {
        NodeView leader = hit.now(before);
        if (operation instanceof LeaderTransferOperation) {
            // The leader replicates its whole log, and then tells the peer to begin an election.
            return leader.term() > before.term()
                    ? 0
                    : leader.commitIndex() < leader.lastIndex() ? 1 : 2;
        }
        long index = leader.configurationIndex();
        if (index == before.configurationIndex()) {
            return 0;
        }
        if (operation instanceof AddMemberOperation) {
            // The learner catches up, and is then promoted.
            boolean isOver = leader.learners().isEmpty() && leader.commitIndex() >= index;
            return isOver ? 0 : hit.min(NodeView::lastIndex) <= before.lastIndex() ? 1 : 2;
        }
        // A removal has one round here, so the second is all that follows the commit.
        return leader.commitIndex() < index ? 1 : 2;
    }

    private static boolean isDone(RaftOperation operation, Moment start, Moment hit) {
        NodeView leader = hit.leader();
        boolean isCommitted = leader.commitIndex() >= leader.configurationIndex();
        return switch (operation) {
            case RemovalOperation _ -> isCommitted && leader.voters().size() == 4;
            case AddMemberOperation _ ->
                    isCommitted
                            && start.leader().voters().size() == 4
                            && leader.voters().size() == 5;
            case LogRepairOperation _ -> hit.now(start.leader()).lastTerm() > start.leader().term();
            case SnapshotOperation _, SnapshotOverStaleLogOperation _ ->
                    hit.min(NodeView::snapshotIndex) > start.max(NodeView::lastIndex);
            default -> leader.commitIndex() > start.leader().lastIndex();
        };
    }
}
