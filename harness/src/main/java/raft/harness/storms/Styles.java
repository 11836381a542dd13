package raft.harness.storms;

import raft.harness.faults.AimedStorm.Episode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Chooses what the next storm is like. It varies the storms that have led to new constellations of
 * the logs, and tries new ones in between.
 */
final class Styles {
    private static final int EPISODES = 18;
    private static final int FRUITFUL_MAX = 8;

    /** An idle leader hides some mistakes, and a busy one others. */
    private static final List<Integer> REQUESTS_PER_ELECTION = List.of(4, 8, 14);

    /**
     * @param isLarge whether it has the larger of the two numbers of nodes
     * @param isPatient whether clients wait for an answer through several elections
     * @param cutsPower whether it may have power losses, which make its start slow
     * @param restarts whether it may restart nodes, which takes much of the processor
     */
    record Style(
            List<Episode> episodes,
            boolean isLarge,
            int requestsPerElection,
            boolean isPatient,
            boolean cutsPower,
            boolean restarts) {}

    private final Random random;
    private final List<Episode> possible;
    private final List<Style> fruitful = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<Style> missed = new ArrayDeque<>();
    private final Set<Style> repeated = new HashSet<>();
    private int count;

    Styles(long seed, List<Episode> possible) {
        this.random = new Random(seed);
        this.possible = possible;
    }

    /** The circumstances take turns, so that a short search has had them all. */
    Style next() {
        if (!missed.isEmpty()) {
            return missed.removeFirst();
        }
        int number = count++;
        boolean cutsPower = number % 5 == 1;
        List<Episode> episodes = episodes(number);
        if (cutsPower && episodes.getFirst() != Episode.BLACKOUT) {
            // Slow nodes get only through the first episodes of a storm.
            episodes.addFirst(Episode.BLACKOUT);
        }
        return new Style(
                episodes,
                number % 3 == 2,
                REQUESTS_PER_ELECTION.get((number + 1 + number / 3) % REQUESTS_PER_ELECTION.size()),
                number % 2 == 0 ^ number % 8 >= 4,
                cutsPower,
                number % 5 != 2 && number % 5 != 4);
    }

    private List<Episode> episodes(int number) {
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

    /** Gives a storm that had no chance a second one, because its turn may not come again. */
    void missed(Style style) {
        if (repeated.add(style)) {
            missed.add(style);
        }
    }

    void reached(Style style, Set<String> constellations) {
        if (seen.addAll(constellations)) {
            fruitful.add(style);
        }
        if (fruitful.size() > FRUITFUL_MAX) {
            fruitful.removeFirst();
        }
    }

    int constellationCount() {
        return seen.size();
    }
}
