package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

/**
 * The newest snapshot of a node, which it has taken or installed.
 *
 * @param index the last entry that the snapshot covers
 * @param term the term of that entry, or -1 if the node does not say
 */
public record Snapshot(long index, long term) {
    /** Reads the field "snapshot" of a program's report. Returns null if there is no snapshot. */
    public static @Nullable Snapshot of(JsonNode report) {
        JsonNode field = report.path("snapshot");
        long index = (field.isNumber() ? field : field.path("index")).asLong(0);
        return index > 0 ? new Snapshot(index, field.path("term").asLong(-1)) : null;
    }
}
