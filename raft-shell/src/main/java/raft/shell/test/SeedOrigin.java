package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Seed;
import raft.harness.virtual.sim.ScenarioFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the recorded run that a simulated test with {@code --seed} was meant to repeat. */
final class SeedOrigin {

    private SeedOrigin() {}

    /**
     * Returns the scenario of the newest run with the same options that another simulation saved.
     *
     * @param run the folder of the new run
     * @return null if the store has no such run
     */
    static @Nullable Path scenario(Path run, Seed seed) throws IOException {
        RunParameters test = new SavedRun(run).parameters();
        List<Path> sameSeed;
        try (Stream<Path> all = Files.list(run.resolveSibling(""))) {
            sameSeed =
                    all.filter(other -> other.toString().contains("-" + seed.number()))
                            .sorted(Comparator.reverseOrder())
                            .toList();
        }
        for (Path other : sameSeed) {
            Path file = other.resolve(ScenarioFile.NAME);
            RunParameters earlier = new SavedRun(other).parameters();
            if (ScenarioFile.isOne(file) && options(test).equals(options(earlier))) {
                var showed = ScenarioFile.showed(file);
                if (!showed.isRepeatable() && seed.fits(showed.simulation())) {
                    return file;
                }
            }
        }
        return null;
    }

    /**
     * Returns what the command to repeat a run sets. A test without faults does not repeat one that
     * had faults.
     */
    private static List<@Nullable Object> options(RunParameters test) {
        return Arrays.asList(
                test.bin(),
                test.plantedBug(),
                test.nodes(),
                test.workload(),
                test.timeMillis(),
                test.rate(),
                test.concurrency(),
                test.seed(),
                test.faults().isEmpty());
    }

    /** Says that a seed of another simulation has given another run. */
    static String otherSimulation(Seed seed) {
        return "The seed "
                + seed
                + " is from another version of the simulator, so this was another run. To repeat"
                + " the original, give its scenario.json to 'sim replay'. For this version's run,"
                + " write --seed "
                + Seed.here(seed.number())
                + ".";
    }
}
