package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.search.CampaignFolder;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The run that the user wants to repeat.
 *
 * @param showed what the run showed at the time
 * @param file the file that holds the scenario; null if this simulation planned it from a seed
 * @param seed the seed by which the user named the run; null if the user named the file
 */
public record Original(Scenario scenario, Showed showed, @Nullable Path file, @Nullable Seed seed) {
    public static Original ofFile(Path file) throws IOException {
        return new Original(ScenarioFile.read(file), ScenarioFile.showed(file), file, null);
    }

    /**
     * Returns the run that a seed means. If the seed failed in a search of another simulation, that
     * is the scenario which the search saved.
     *
     * @param root the folder of all runs
     * @param planned the scenario that this simulation plans for the seed
     */
    public static Original ofSeed(
            Path root, Seed seed, Scenario planned, CampaignFolder.Query query) throws IOException {
        CampaignFolder.Found found = CampaignFolder.find(root, seed, planned, query);
        if (found == null) {
            // The lab prints a seed for 'sim replay' only if its run failed.
            Showed showed =
                    seed.isOfOtherSimulation()
                            ? Showed.violation(String.valueOf(seed.simulation()), null)
                            : Showed.NOTHING;
            return new Original(planned, showed, null, seed);
        }
        Path file = found.scenarioInsteadOfSeed();
        return file == null
                ? new Original(planned, found.failure().showed(), null, seed)
                : new Original(ScenarioFile.read(file), ScenarioFile.showed(file), file, seed);
    }

    /** Tells the user that a file stands in for the seed; "" if it does not. */
    public String substitution() {
        return file == null || seed == null
                ? ""
                : "Seed "
                        + seed.number()
                        + " failed in another version of the simulation, so its saved scenario is"
                        + " used: "
                        + file
                        + " (for this version's run, write "
                        + Seed.here(seed.number())
                        + ")";
    }

    /** Returns the warning for a replay that passes although the original is unknown, or "". */
    public String caveat() {
        return seed != null && showed.equals(Showed.NOTHING) ? seed.caveat() : "";
    }
}
