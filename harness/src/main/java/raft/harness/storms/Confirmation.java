package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tries at true speed what has happened with fast clocks. Such clusters need much time and little
 * of the processor, so several run at once, beside the search.
 */
final class Confirmation implements AutoCloseable {
    /** How long the faults of a run may go on. */
    private static final int ELECTIONS = 10;

    private static final long MILLIS_MIN = 15_000;

    final Finding suspicion;
    final Shrinker shrinker;
    private final Trials trials;
    private @Nullable Finding confirmed;

    /**
     * @param patience how long the whole storm may go on, for a bug that needs a long past; zero to
     *     try only its last episodes
     */
    Confirmation(Finding suspicion, Shrinker shrinker, Trials.Runner runner, Duration patience) {
        this.suspicion = suspicion;
        this.shrinker = shrinker;
        this.trials = new Trials(runner);
        candidates(patience).forEach(trials::start);
    }

    private List<Trial> candidates(Duration patience) {
        long electionMillis = suspicion.run().trial().plan().electionMillis();
        Duration time = Duration.ofMillis(Math.max(MILLIS_MIN, ELECTIONS * electionMillis));
        boolean isStall = suspicion.kind() == Finding.Kind.STALL;
        List<Trial> all = new ArrayList<>();
        for (int episodeCount : List.of(1, 2, 4)) {
            boolean isWhole = episodeCount == 4 && patience.compareTo(time) > 0;
            Trial fast = isWhole ? suspicion.run().trial() : shrinker.suspects(episodeCount);
            Trial trial =
                    fast.with(PlanParts.early(fast.plan())).atTrueSpeed(isWhole ? patience : time);
            // Nodes that only answer late have not stalled.
            all.add(isStall ? trial.with(Loads.patient(trial.load(), electionMillis)) : trial);
            // With fast clocks all work seems slow, and a slow network comes close to that. But a
            // stall counts only without such a fault.
            if (!isStall && episodeCount < 4) {
                all.add(trial.with(PlanParts.delayed(trial.plan())));
            }
        }
        return all;
    }

    /** Takes the runs that end within this time. Returns whether no more will matter. */
    boolean isOver(long millis) throws IOException, InterruptedException {
        while (confirmed == null && trials.runningCount() > 0) {
            Tried tried = trials.next(millis);
            if (tried == null) {
                return false;
            }
            Finding shown = Finding.of(tried);
            confirmed = suspicion.isSame(shown) ? shown : null;
        }
        return true;
    }

    /** Returns the finding as a run at true speed has shown it, or null. */
    @Nullable Finding confirmed() {
        return confirmed;
    }

    /** Ends the runs, and deletes all but the one that has shown the finding. */
    @Override
    public void close() throws IOException {
        trials.close();
        trials.keepOnly(confirmed == null ? List.of() : List.of(confirmed.run()));
    }
}
