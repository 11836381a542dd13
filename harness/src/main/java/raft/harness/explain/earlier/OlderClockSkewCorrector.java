package raft.harness.explain.earlier;

import raft.harness.cluster.SkewedClock;
import raft.harness.support.files.FileFormat;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Corrects the time stamps of one file of a node in an older run. Before version 2 of raft.jsonl,
 * nodes in containers were recorded on their own clocks, of which the run has samples.
 */
public final class OlderClockSkewCorrector {
    /** Smaller offsets are measurement noise, which a busy machine can cause. */
    private static final int NOISE_MILLIS = 100;

    private final SkewedClock clock = new SkewedClock();
    private long lastMillis;

    /**
     * @param beginMillis when the run began, since 1970
     */
    public OlderClockSkewCorrector(Path runFolder, String node, long beginMillis) {
        if (!hasOwnStamps(runFolder)) {
            return;
        }
        for (JsonNode sample :
                FileFormat.CLOCK_LINES.readLines(
                        runFolder.resolve("nodes").resolve(node).resolve("clock.jsonl"),
                        JsonNode.class)) {
            long offset = Math.round(sample.path("offsetMillis").asDouble(0));
            clock.set(
                    beginMillis + sample.path("time").asLong(0) / 1_000_000,
                    Math.abs(offset) < NOISE_MILLIS ? 0 : offset,
                    100);
        }
    }

    private static boolean hasOwnStamps(Path runFolder) {
        // Only a simulated run has one of these files, and its stamps were always true.
        if (Stream.of("scenario.json", "journey.json")
                .map(runFolder::resolve)
                .anyMatch(Files::exists)) {
            return false;
        }
        try (BufferedReader in = Files.newBufferedReader(runFolder.resolve("raft.jsonl"))) {
            String first = in.readLine();
            return first == null || FileFormat.of(JsonMapper.shared().readTree(first)) < 2;
        } catch (IOException | JacksonException e) {
            return true;
        }
    }

    /** Returns the true time of the next stamp of the file. */
    public long next(long shownMillis) {
        lastMillis = clock.trueMillis(shownMillis, lastMillis, Long.MAX_VALUE);
        return lastMillis;
    }
}
