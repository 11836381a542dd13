package raft.shell.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sums up the rounds of a benchmark that compares several ways. */
final class Medians {
    private Medians() {}

    /** Returns the median of each way's figures, in the order of the ways. */
    static Map<String, Double> of(Map<String, List<Double>> rounds) {
        Map<String, Double> medians = new LinkedHashMap<>();
        rounds.forEach(
                (way, all) -> medians.put(way, all.stream().sorted().toList().get(all.size() / 2)));
        return medians;
    }
}
