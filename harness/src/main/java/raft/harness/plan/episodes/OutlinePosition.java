package raft.harness.plan.episodes;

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
 * Where a search stands in the lists of a {@link SeriesRotation}. A night keeps this in the folder
 * of its runs, so that each search continues the one before it.
 *
 * @param shard counts from 1
 * @param turns by the name of the list
 */
public record OutlinePosition(int shard, int shards, Map<String, Integer> turns) {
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
                    ? new OutlinePosition(saved.path("shard").asInt(1), shards, turns)
                    : null;
        } catch (JacksonException | NewerFormatException e) {
            return null;
        }
    }

    public void write(Path folder) throws IOException {
        Files.createDirectories(folder);
        FileTools.replace(
                folder.resolve(FILE),
                FileFormat.OUTLINE_POSITION.stamped(this).toPrettyString() + "\n");
    }
}
