package raft.harness.plan.episodes;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts which kinds of fault sequence (episodes) a search has played, and which its clusters could
 * play. Thread-safe.
 */
public final class PlayedEpisodeTally {
    private final Set<Episode> possible = ConcurrentHashMap.newKeySet();
    private final Set<Episode> played = ConcurrentHashMap.newKeySet();

    public void addPossible(Collection<Episode> episodes) {
        possible.addAll(episodes);
    }

    public void addPlayed(Episode episode) {
        played.add(episode);
    }

    public Set<Episode> played() {
        return Set.copyOf(played);
    }

    public long playedOutlines() {
        return played.stream().filter(InterruptedOperation.class::isInstance).count();
    }

    public long possibleOutlines() {
        return possible.stream().filter(InterruptedOperation.class::isInstance).count();
    }
}
