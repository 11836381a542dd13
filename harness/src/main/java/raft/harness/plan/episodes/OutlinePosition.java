package raft.harness.plan.episodes;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.NewerFormatException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where a search stands in the lists of an {@link EpisodeRotation}. A night keeps this in the
 * folder of its runs, so that each search continues the one before it.
 *
 * @param seed orders the lists; all shards have the same
 * @param shard counts from 1
 * @param turns by the name of the list
 */
public record OutlinePosition(long seed, int shard, int shards, Map<String, Integer> turns) {
    /** Each simple case is a list of its own, whose name begins like this. */
    static final String SIMPLE = "simple/";

    private static final String FILE = "outlines.json";

    /**
     * Returns null if the folder has no position. A damaged one only makes the search start over.
     */
    public static @Nullable OutlinePosition read(Path folder) {
        Path file = folder.resolve(FILE);
        if (!Files.isRegularFile(file)) {
            return null;
        }
        try {
            JsonNode saved =
                    FileFormat.OUTLINE_POSITION.known(JsonMapper.shared().readTree(file), file);
            Map<String, Integer> turns = new TreeMap<>();
            saved.path("turns")
                    .forEachEntry((list, count) -> turns.put(list, Math.max(0, count.asInt(0))));
            int shards = saved.path("shards").asInt(0);
            return shards > 0 && saved.path("turns").isObject()
                    ? new OutlinePosition(
                            saved.path("seed").asLong(0),
                            saved.path("shard").asInt(1),
                            shards,
                            turns)
                    : null;
        } catch (JacksonException | NewerFormatException e) {
            return null;
        }
    }

    /** Each night has the simple cases again, because the nodes may have changed. */
    public OutlinePosition nextNight(int ownShard, int shardCount) {
        return new OutlinePosition(
                seed,
                ownShard,
                shardCount,
                Maps.filterKeys(turns, list -> !list.startsWith(SIMPLE)));
    }

    public void write(Path folder) throws IOException {
        Files.createDirectories(folder);
        FileTools.replace(
                folder.resolve(FILE),
                FileFormat.OUTLINE_POSITION.stamped(this).toPrettyString() + "\n");
    }
}
