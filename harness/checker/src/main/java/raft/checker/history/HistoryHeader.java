package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The first line of a history file.
 *
 * @param schema version of the file format, now {@link #SCHEMA}
 * @param run the run's id
 * @param workload the workload's name, for example "register"
 * @param model the sequential specification to check against, for example "cas-register"
 * @param nodes the members' names
 * @param seed the run's random seed
 * @param initial the value that every register has at the start; null if the history does not say
 */
public record HistoryHeader(
        int schema,
        String run,
        String workload,
        String model,
        List<String> nodes,
        long seed,
        @Nullable Value initial) {
    public static final int SCHEMA = 1;

    public HistoryHeader {
        nodes = List.copyOf(nodes);
    }

    public HistoryHeader(
            int schema, String run, String workload, String model, List<String> nodes, long seed) {
        this(schema, run, workload, model, nodes, seed, null);
    }
}
