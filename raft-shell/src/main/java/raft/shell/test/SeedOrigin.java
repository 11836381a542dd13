package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Seed;
import raft.harness.virtual.sim.ScenarioFile;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the recorded run that a simulated test with {@code --seed} was meant to repeat. */
final class SeedOrigin {
    /** The fields of test.json that the command to repeat a run sets. */
    private static final List<String> OPTIONS =
            List.of(
                    "bin",
                    "plantedBug",
                    "nodes",
                    "workload",
                    "timeMillis",
                    "rate",
                    "concurrency",
                    "seed");

    private SeedOrigin() {}

    /**
     * Returns the scenario of the newest run with the same options that another simulation saved.
     *
     * @param run the folder of the new run
     * @return null if the store has no such run
     */
    static @Nullable Path scenario(Path run, Seed seed) throws IOException {
        JsonNode test = new SavedRun(run).test();
        List<Path> sameSeed;
        try (Stream<Path> all = Files.list(run.resolveSibling(""))) {
            sameSeed =
                    all.filter(other -> other.toString().contains("-" + seed.number()))
                            .sorted(Comparator.reverseOrder())
                            .toList();
        }
        for (Path other : sameSeed) {
            Path file = other.resolve(ScenarioFile.NAME);
            JsonNode earlier = new SavedRun(other).test();
            if (ScenarioFile.isOne(file)
                    && OPTIONS.stream().allMatch(name -> test.path(name).equals(earlier.path(name)))
                    && hasNoOtherFaults(test, earlier)) {
                var showed = ScenarioFile.showed(file);
                if (!showed.isRepeatable() && seed.fits(showed.simulation())) {
                    return file;
                }
            }
        }
        return null;
    }

    /** A test without faults is no attempt to repeat one that had faults. */
    private static boolean hasNoOtherFaults(JsonNode test, JsonNode earlier) {
        return test.path("faults").isEmpty() == earlier.path("faults").isEmpty();
    }
}
