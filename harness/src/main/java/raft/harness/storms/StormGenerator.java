package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.AimedStorm.Episode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Chooses the storms of a search. It cycles through loads and restarts, so that a short search has
 * had them all. A third of the storms vary one that has reached new states of the logs.
 * Thread-safe.
 */
final class StormGenerator {
    private static final int EPISODES = 18;
    private static final int FRUITFUL_MAX = 8;

    /** An idle leader hides some mistakes, and a busy one others. */
    private static final List<Integer> REQUESTS_PER_ELECTION = List.of(4, 8, 14);

    /**
     * @param isPatient whether clients wait for an answer through several elections
     * @param restarts whether it may restart nodes, which takes much of the processor
     */
    record Storm(
            long seed,
            List<Episode> episodes,
            int requestsPerElection,
            boolean isPatient,
            boolean restarts) {}

    private final SearchOptions options;
    private final Random random;
    private final List<Storm> fruitful = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private int count;

    StormGenerator(SearchOptions options) {
        this.options = options;
        this.random = new Random(options.seed(0));
    }

    synchronized boolean hasNext() {
        return options.seed(count) - options.firstSeed() < options.count();
    }

    /** Returns null if the search has had all its storms. */
    synchronized @Nullable Storm next(List<Episode> possible) {
        if (!hasNext()) {
            return null;
        }
        int number = count++;
        return new Storm(
                options.seed(number),
                episodes(number, possible),
                REQUESTS_PER_ELECTION.get((number + 1 + number / 3) % REQUESTS_PER_ELECTION.size()),
                number % 2 == 0 ^ number % 8 >= 4,
                number % 5 != 2 && number % 5 != 4);
    }

    private List<Episode> episodes(int number, List<Episode> possible) {
        List<Episode> episodes = new ArrayList<>();
        if (number >= 3 && !fruitful.isEmpty() && random.nextInt(3) == 0) {
            episodes.addAll(fruitful.get(random.nextInt(fruitful.size())).episodes);
            episodes.replaceAll(one -> random.nextInt(4) == 0 ? anyOf(possible) : one);
            return episodes;
        }
        List<Episode> chosen = new ArrayList<>(possible);
        Collections.shuffle(chosen, random);
        if (number >= 3 && random.nextBoolean()) {
            chosen = chosen.subList(0, Math.min(chosen.size(), 2 + random.nextInt(4)));
        }
        episodes.addAll(chosen);
        while (episodes.size() < EPISODES) {
            episodes.add(anyOf(chosen));
        }
        return episodes;
    }

    private Episode anyOf(List<Episode> some) {
        return some.get(random.nextInt(some.size()));
    }

    synchronized void reached(Storm storm, Set<String> constellations) {
        if (seen.addAll(constellations) && !fruitful.contains(storm)) {
            fruitful.add(storm);
        }
        if (fruitful.size() > FRUITFUL_MAX) {
            fruitful.removeFirst();
        }
    }

    synchronized int stormCount() {
        return count;
    }

    synchronized int constellationCount() {
        return seen.size();
    }
}
