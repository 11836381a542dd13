package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.run.Steering;
import raft.harness.search.EpisodeScript;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Hands a cluster in virtual time one short fault sequence (episode) after another. The search
 * depends on the wall clock, so it may act only between two episodes. The list of those episodes
 * then repeats the run.
 */
final class VirtualTimeEpisodeDriver implements Steering {
    private final WarmCluster warm;
    private final @Nullable EpisodeScript episodeScript;
    private @Nullable MessageLoopDetector loops;
    private final List<Scenario> played = new ArrayList<>();
    private RunRecord seen = new RunRecord();

    /**
     * @param episodeScript null if the warm cluster chooses the episodes
     */
    VirtualTimeEpisodeDriver(
            WarmCluster warm, Scenario first, @Nullable EpisodeScript episodeScript) {
        this.warm = warm;
        this.episodeScript = episodeScript;
        played.add(first);
    }

    List<Scenario> played() {
        return List.copyOf(played);
    }

    /** Returns the kinds of messages that came while a fault waited for them. */
    Set<Cue> triggers() {
        return seen.faultCounts().triggers().elementSet();
    }

    @Override
    public void begin(Cluster cluster, Load load) {
        played.set(0, played.getFirst().with(load));
        warm.begin(cluster, load);
        if (episodeScript != null
                && episodeScript.end() == EpisodeScript.End.AT_VIOLATION_OR_LOOP) {
            loops = new MessageLoopDetector(() -> cluster.messages().progress().count());
        }
    }

    @Override
    public @Nullable Scenario next(RunRecord record) {
        seen = record;
        Scenario next = episodeScript == null ? warm.next(record) : nextOf(episodeScript);
        if (next != null) {
            played.add(next);
        }
        return next;
    }

    private @Nullable Scenario nextOf(EpisodeScript given) {
        boolean isOver =
                played.size() == given.scenarios().size()
                        || (given.end() != EpisodeScript.End.AFTER_LAST_EPISODE
                                && warm.hasViolation());
        return isOver ? null : given.scenarios().get(played.size());
    }

    @Override
    public void look(boolean isRestarting, boolean isNetworkSlow, long outageNanos) {
        warm.look(isRestarting, isNetworkSlow, outageNanos);
        if (loops != null) {
            loops.look(outageNanos);
        }
    }

    /** Each sample costs as much as a request. The answer must be the same in a replay. */
    @Override
    public boolean allowsRareSamples() {
        return !TimerCalibrator.isCut(played.getLast().plan());
    }

    @Override
    public long loopNanos() {
        return loops == null ? 0 : loops.loopNanos();
    }

    @Override
    public void sawWrongAnswer() {
        warm.sawWrongAnswer();
    }

    @Override
    public boolean isOver() {
        return false;
    }

    @Override
    public long stallNanosMin() {
        FaultPlan plan = played.getLast().plan();
        long electionMillis =
                TimerCalibrator.isCut(plan)
                        ? TimerCalibrator.electionMillis(seen, plan.electionMillis())
                        : plan.electionMillis();
        return FaultPlan.stallMillis(electionMillis) * 1_000_000;
    }

    @Override
    public boolean hadFastClocks() {
        return false;
    }

    @Override
    public long measuredElectionMillis() {
        return warm.measuredElectionMillis();
    }
}
