package raft.harness.faults;

import java.util.List;
import java.util.Random;

/**
 * A number that a kind of fault needs, with its range and the values for generated plans.
 *
 * @param name name with its unit, as in plans, for example "offsetMillis"
 * @param min smallest valid value
 * @param max largest valid value
 * @param drawn values from which a generated plan chooses with equal probability; the first one is
 *     the default
 */
public record Parameter(String name, long min, long max, List<Long> drawn) {
    public Parameter {
        drawn = List.copyOf(drawn);
        if (drawn.isEmpty() || drawn.stream().anyMatch(value -> value < min || value > max)) {
            throw new IllegalArgumentException(name + " needs values within its range: " + drawn);
        }
    }

    static Parameter of(String name, long min, long max, long... drawn) {
        return new Parameter(name, min, max, java.util.Arrays.stream(drawn).boxed().toList());
    }

    long usual() {
        return drawn.getFirst();
    }

    long draw(Random random) {
        return drawn.get(random.nextInt(drawn.size()));
    }
}
