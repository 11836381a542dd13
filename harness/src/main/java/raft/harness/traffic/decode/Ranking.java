package raft.harness.traffic.decode;

import java.util.List;
import java.util.function.ToIntFunction;

/** Chooses among rival readings without hiding a tie. */
final class Ranking {
    private Ranking() {}

    /** Returns all that have the highest score. */
    static <T> List<T> best(List<T> rivals, ToIntFunction<T> score) {
        int highest = rivals.stream().mapToInt(score).max().orElse(0);
        return rivals.stream().filter(one -> score.applyAsInt(one) == highest).toList();
    }
}
