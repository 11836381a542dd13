package raft.testing;

import java.util.Locale;

/**
 * How much the random and exhaustive tests try. Maven's property {@code test.size} chooses it. Tag
 * a class {@code sized} if its quick tests try more at the full size.
 */
public enum Size {
    QUICK,
    FULL,
    NIGHTLY;

    /** Returns the size of this run. Without Maven, as in an IDE, it is {@link #FULL}. */
    public static Size chosen() {
        String name = System.getProperty("test.size", "full");
        for (Size size : values()) {
            if (size.name().toLowerCase(Locale.ROOT).equals(name)) {
                return size;
            }
        }
        throw new IllegalArgumentException(
                "unknown test.size '" + name + "'; use quick, full or nightly");
    }

    /** Returns the value for this run, in a test that does not grow at night. */
    public static <T> T of(T quick, T full) {
        return of(quick, full, full);
    }

    /** Returns the value for this run. Tag the test {@code grows}, so that it runs at night. */
    public static <T> T of(T quick, T full, T nightly) {
        return switch (chosen()) {
            case QUICK -> quick;
            case FULL -> full;
            case NIGHTLY -> nightly;
        };
    }
}
