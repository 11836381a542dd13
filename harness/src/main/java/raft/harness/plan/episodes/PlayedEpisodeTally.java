package raft.harness.plan.episodes;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts which kinds of fault sequence (episodes) a search has played, which its clusters could
 * play, and when it last reached something new. Thread-safe.
 */
public final class PlayedEpisodeTally {
    private final Set<Episode> possible = ConcurrentHashMap.newKeySet();
    private final Set<Episode> played = ConcurrentHashMap.newKeySet();

    private final Set<Object> reached = new HashSet<>();
    private long turnCount;
    private long lastNewTurn;

    /** Takes the beginning of an episode, or a run of the simulation. */
    public synchronized void addTurn() {
        turnCount++;
    }

    /** Takes goals or states that the search has reached by its present turn. */
    public synchronized void addReached(Collection<?> things) {
        if (reached.addAll(things)) {
            lastNewTurn = turnCount;
        }
    }

    public synchronized long turnCount() {
        return turnCount;
    }

    /** Returns the last turn that reached something new, counted from 1; 0 if none has. */
    public synchronized long lastNewTurn() {
        return lastNewTurn;
    }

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
