package raft.harness.plan.episodes;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.GoalCounts;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Picks random mixes of fault sequences, guided by the coverage of earlier mixes.
 *
 * <p>The first mixes have every sequence once. Of the later ones, a third vary a mix that has
 * reached new states of the logs. Another third have only a few kinds of sequence, and among them
 * one whose coverage goal is still missing.
 */
final class CoverageGuidedMixer {
    static final int EPISODES = 18;
    private static final int FRUITFUL_MAX = 8;
    private static final int PLAIN_STORMS = 3;
    private static final int AIMED_TURNS_MAX = 8;

    private final Random random;
    private final List<List<Episode>> fruitful = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final GoalCounts goals = new GoalCounts();
    private final Multiset<Episode> aimed = HashMultiset.create();

    CoverageGuidedMixer(long seed) {
        this.random = new Random(seed);
    }

    /**
     * @param number counts the storms of a search from 0
     */
    List<Episode> draw(int number, List<Episode> possible) {
        if (number >= PLAIN_STORMS && !fruitful.isEmpty() && random.nextInt(3) == 0) {
            return anyOf(fruitful).stream()
                    .map(one -> random.nextInt(4) == 0 ? anyOf(possible) : one)
                    .toList();
        }
        List<Episode> chosen = new ArrayList<>(possible);
        Collections.shuffle(chosen, random);
        if (number >= PLAIN_STORMS && random.nextBoolean()) {
            chosen.stream().filter(this::isMissing).findFirst().ifPresent(chosen::addFirst);
            chosen = chosen.subList(0, Math.min(chosen.size(), 2 + random.nextInt(4)));
        }
        List<Episode> episodes = new ArrayList<>(chosen);
        while (episodes.size() < EPISODES) {
            episodes.add(anyOf(chosen));
        }
        return List.copyOf(episodes);
    }

    /**
     * Returns an episode whose goal is missing, or null. Each gets a limited number of such turns,
     * because a program may rule its goal out.
     */
    @Nullable Episode aim(List<Episode> possible) {
        Episode next =
                possible.stream()
                        .filter(one -> isMissing(one) && aimed.count(one) < AIMED_TURNS_MAX)
                        .min(Comparator.comparingInt(aimed::count))
                        .orElse(null);
        if (next != null) {
            aimed.add(next);
        }
        return next;
    }

    private boolean isMissing(Episode episode) {
        return goals.isWatched(episode.goal()) && goals.count(episode.goal()) == 0;
    }

    private <T> T anyOf(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    /** Takes what a storm's cluster has reached so far. */
    void reached(List<Episode> storm, GoalCounts counts, Set<String> constellations) {
        goals.addAll(counts);
        if (seen.addAll(constellations) && !fruitful.contains(storm)) {
            fruitful.add(storm);
        }
        if (fruitful.size() > FRUITFUL_MAX) {
            fruitful.removeFirst();
        }
    }

    Set<String> constellations() {
        return Set.copyOf(seen);
    }
}
