package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FaultCounts;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.episodes.AimedEpisodes;
import raft.harness.plan.episodes.EpisodeChainPlanner;
import raft.harness.plan.episodes.EpisodeSelector;
import raft.harness.plan.episodes.Probes;
import raft.harness.search.EpisodeNames;
import raft.harness.search.WarmScenarioFactory;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.ScenarioRunner;

import java.util.ArrayDeque;
import java.util.Deque;

/** Hands one cluster of an {@link AimedSearch} its episodes, and counts what they are worth. */
final class AimedFeeder implements ScenarioRunner.EpisodeSource {

    /** Some bugs need a short log, and a failed run should be quick to repeat. */
    private static final int EPISODES_PER_LIFE = 30;

    final Scenario start;
    final EpisodeNames names = new EpisodeNames();

    private final SavedRound round;
    private final AimedEpisodes aimed;
    private final ReplayAgenda agenda;

    /** The episodes of the present turn that have not begun. */
    private final Deque<Scenario> left = new ArrayDeque<>();

    private ReplayAgenda.@Nullable Turn open;
    private FaultCounts beforeTurn = FaultCounts.NONE;
    private FixEvidence played = FixEvidence.NONE;
    private int episodeCount;

    AimedFeeder(SavedRound round, AimedEpisodes aimed, ReplayAgenda agenda, long seedOffset) {
        SimOptions options = round.start().options();
        this.start = round.start().with(options.withSeed(options.seed() + seedOffset));
        this.round = round;
        this.aimed = aimed;
        this.agenda = agenda;
    }

    @Override
    public @Nullable Scenario next(EpisodeSelectionInputs progress) {
        while (left.isEmpty()) {
            endTurn(round.wasReached(progress.faults().since(beforeTurn)));
            if (!beginTurn(progress)) {
                return null;
            }
        }
        episodeCount++;
        return left.remove();
    }

    private boolean beginTurn(EpisodeSelectionInputs progress) {
        // A new cluster is not worth its start for a few turns.
        if (episodeCount >= EPISODES_PER_LIFE && agenda.turnsLeft() >= EPISODES_PER_LIFE) {
            return false;
        }
        boolean isNew = episodeCount == 0 && progress.faults().asked() == 0;
        ReplayAgenda.Turn turn = agenda.take(isNew || !round.needsNewCluster());
        if (turn == null) {
            return false;
        }
        open = turn;
        beforeTurn = progress.faults();
        AimedEpisodes.Variant variant =
                turn.isRound()
                        ? null
                        : aimed.variant(
                                round.start().options().seed(),
                                turn.number(),
                                progress.capabilities(),
                                progress.goals());
        if (variant == null) {
            round.episodes().forEach(one -> left.add(saved(one, turn, progress)));
            return true;
        }
        EpisodeSelector.Turn fresh = variant.turn();
        if (fresh != null) {
            names.add(fresh.episode(), variant.plan(), beforeTurn);
        }
        Load load =
                fresh == null
                        ? savedLoad(round.episodes().getLast(), turn, progress)
                        : progress.load(fresh);
        left.add(WarmScenarioFactory.episode(start, variant.plan(), load.with(start.workload())));
        EpisodeSelector.Turn probe =
                Probes.after(variant.plan(), turn.number(), progress.capabilities());
        if (probe != null) {
            left.add(
                    WarmScenarioFactory.episode(
                            start, probe.plan(), progress.load(probe).with(start.workload())));
        }
        return true;
    }

    private Scenario saved(
            Scenario episode, ReplayAgenda.Turn turn, EpisodeSelectionInputs progress) {
        return start.with(episode.plan())
                .with(savedLoad(episode, turn, progress))
                .lasting(episode.runNanos());
    }

    /** In real time, the load must fit the present speed of the nodes. */
    private static Load savedLoad(
            Scenario episode, ReplayAgenda.Turn turn, EpisodeSelectionInputs progress) {
        return progress.mode().repeatsExactly()
                ? episode.load()
                : progress.calibration()
                        .load(
                                EpisodeChainPlanner.requestsPerElection(turn.number()),
                                turn.number() % 2 == 0);
    }

    private void endTurn(boolean wasReached) {
        ReplayAgenda.Turn turn = open;
        open = null;
        if (turn != null && (wasReached || !turn.isRound())) {
            played = played.plus(turn.evidence());
        } else if (turn != null) {
            agenda.giveBack(turn.evidence());
        }
    }

    /**
     * Returns what its cluster has given, after the end of its run.
     *
     * @param wasJudged whether that run would have shown the finding
     * @param wasReached for a round that has left the cluster unfit for another episode: whether it
     *     had all its faults
     */
    FixEvidence end(boolean wasJudged, boolean wasReached) {
        endTurn(wasReached && left.isEmpty());
        if (!wasJudged) {
            agenda.giveBack(played);
        }
        return wasJudged ? played : FixEvidence.NONE;
    }
}
