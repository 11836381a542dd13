package raft.harness.plan;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A random seed as a command line names it: {@code 42}, or {@code 42@4378b2cb} with the version of
 * the simulation. Another version plans other faults for the same number, so the lab prints seeds
 * with their version.
 *
 * @param simulation see {@link Simulation#name}; null if the user gave only the number
 */
public record Seed(long number, @Nullable String simulation) {
    private static final Pattern WORD = Pattern.compile("([-+]?[0-9]{1,19})(?:@([0-9a-f]{8}))?");

    /** Returns a seed of this simulation. */
    public static Seed here(long number) {
        return new Seed(number, Simulation.name());
    }

    /** Returns null if the word is not a seed. */
    public static @Nullable Seed parse(String word) {
        Matcher parts = WORD.matcher(word);
        try {
            return parts.matches()
                    ? new Seed(Long.parseLong(parts.group(1)), parts.group(2))
                    : null;
        } catch (NumberFormatException tooLarge) {
            return null;
        }
    }

    /** Returns whether the seed names another simulation than this one. */
    public boolean isOfOtherSimulation() {
        return simulation != null && !simulation.equals(Simulation.name());
    }

    /** Tells the user that a seed {@link #isOfOtherSimulation}. */
    public String otherRun() {
        return "The seed %s is from another version of the simulator, so it gives another run here. Replay the original's test case instead. For this version's run, write %s."
                .formatted(this, here(number));
    }

    @Override
    public String toString() {
        return number + (simulation == null ? "" : "@" + simulation);
    }
}
