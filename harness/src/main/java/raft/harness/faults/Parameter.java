package raft.harness.faults;

import java.util.List;
import java.util.Random;

/**
 * A number that a kind of fault needs, with its range and the values for generated plans.
 *
 * @param name name with its unit, as in plans, for example "offsetMillis"
 * @param meaning what the number sets, in Markdown, for docs/reference/faults.md
 * @param min smallest valid value
 * @param max largest valid value
 * @param drawn values from which a generated plan chooses with equal probability; the first one is
 *     the default
 */
public record Parameter(
        String name, String meaning, Unit unit, long min, long max, List<Long> drawn) {
    /** The unit of a parameter's values. */
    public enum Unit {
        NONE(""),
        MILLISECONDS("ms"),
        PERCENT("%"),
        BYTES("bytes"),
        MEBIBYTES("MiB"),
        KILOBITS_PER_SECOND("kbit/s");

        private final String symbol;

        Unit(String symbol) {
            this.symbol = symbol;
        }

        public String symbol() {
            return symbol;
        }
    }

    public Parameter {
        drawn = List.copyOf(drawn);
        if (drawn.isEmpty() || drawn.stream().anyMatch(value -> value < min || value > max)) {
            throw new IllegalArgumentException(name + " needs values within its range: " + drawn);
        }
    }

    static Parameter of(String name, String meaning, Unit unit, long min, long max, long... drawn) {
        return new Parameter(
                name, meaning, unit, min, max, java.util.Arrays.stream(drawn).boxed().toList());
    }

    /** Returns the default value. */
    public long usual() {
        return drawn.getFirst();
    }

    long draw(Random random) {
        return drawn.get(random.nextInt(drawn.size()));
    }
}
