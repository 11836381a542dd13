package raft.harness.search;

import org.jspecify.annotations.Nullable;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/** The surroundings of a search. Any thread may call it. */
public interface SearchListener {
    /** Takes a sentence about what the search does. */
    default void tell(String line) {}

    /** Takes a line of its results. */
    default void print(String line) {}

    /** Offers a line about the progress, perhaps many times in a second. */
    default void progress(String line) {}

    /**
     * The same for a line whose figures change.
     *
     * @param activity equal for all lines that are no news
     */
    default void progress(String activity, String line) {
        progress(line);
    }

    /**
     * Takes a finding as soon as it is shrunk and saved.
     *
     * @param recorded null if the finding did not show when its run was recorded
     */
    default void found(SavedFinding saved, @Nullable Finding recorded) {}

    /** Returns whether a saved file is the user's own. */
    default boolean trusts(Path file) {
        return false;
    }

    default boolean isStopped() {
        return false;
    }

    /** Returns the share of the processors that was busy since the last call. */
    default double load() {
        return machineLoad();
    }

    /** Returns 1 if the system does not say. */
    static double machineLoad() {
        double load =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof com.sun.management.OperatingSystemMXBean system
                        ? system.getCpuLoad()
                        : -1;
        return load >= 0 ? load : 1;
    }
}
