package raft.shell.bench;

import raft.harness.support.files.FileTools;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Compares several ways to run {@code raft test}. The ways take turns, and no run is kept. */
final class TestRounds {
    /** Takes one measurement. */
    interface Measure {
        double of(String way, Path store) throws IOException, InterruptedException;
    }

    /** Describes the median of one way. */
    interface Line {
        /**
         * @param ratio of this median to that of the first way
         */
        String of(String way, double median, double ratio);
    }

    private TestRounds() {}

    /** Prints a line for each way, and then all medians as JSON. */
    static void compare(
            Collection<String> ways, int roundCount, Measure measure, Line line, PrintWriter out)
            throws IOException, InterruptedException {
        Map<String, List<Double>> measured = new LinkedHashMap<>();
        Path store = Files.createTempDirectory("raft-bench");
        try {
            for (int round = 0; round < roundCount; round++) {
                for (String way : ways) {
                    measured.computeIfAbsent(way, _ -> new ArrayList<>())
                            .add(measure.of(way, store));
                }
            }
        } finally {
            FileTools.deleteTree(store);
        }
        Map<String, Double> medians = Medians.of(measured);
        double first = medians.values().iterator().next();
        medians.forEach((way, median) -> out.println(line.of(way, median, median / first)));
        out.println(JsonMapper.shared().writeValueAsString(medians));
        out.flush();
    }

    /** Returns a test without faults, for {@link #results}. */
    static ProcessBuilder calmTest(int seconds, Path store, List<String> options) {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                Home.folder().resolve("raft").toAbsolutePath().toString(),
                                "test",
                                "--faults=none",
                                "--time-limit=" + seconds + "s",
                                "--output=json",
                                "--store=" + store));
        words.addAll(options);
        return new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD);
    }

    /** Runs a test. The results have no fields if it did not start. */
    static JsonNode results(ProcessBuilder test) throws IOException, InterruptedException {
        Process running = test.start();
        JsonNode results = JsonMapper.shared().readTree(running.getInputStream().readAllBytes());
        running.waitFor();
        return results;
    }
}
