package raft.harness.search;

import raft.harness.judge.FindingSignature;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A failing run that was made smaller and saved.
 *
 * @param result the result of a run of the saved file
 * @param difference how that run differs from the one that was saved, or ""
 * @param others the first smaller run with each other finding
 */
public record ShrunkScenario(
        Scenario scenario,
        SimRun.Result result,
        String difference,
        Map<Scenario, SimRun.Result> others) {
    /**
     * Shrinks a run. The file holds the smallest run so far, so an interruption loses nothing.
     *
     * @param failure the result of {@code scenario}
     * @param seconds maximum real time to spend
     */
    public static ShrunkScenario of(
            Scenario scenario,
            SimRun.Result failure,
            NodeCode code,
            NodeImplementation nodes,
            int seconds,
            BooleanSupplier stopped,
            Path file)
            throws IOException, InterruptedException {
        ScenarioFile.write(file, scenario, Showed.of(failure, nodes).by(code.program()));
        Set<FindingSignature> seen = new HashSet<>(failure.signatures());
        Map<Scenario, SimRun.Result> others = new LinkedHashMap<>();
        var _ =
                Shrinker.smallest(
                        scenario,
                        code,
                        seconds,
                        stopped,
                        (smaller, result) ->
                                save(file, smaller, Showed.of(result, nodes).by(code.program())),
                        (smaller, result) -> {
                            if (seen.add(Objects.requireNonNull(result.signature()))) {
                                others.put(smaller, result);
                            }
                        });
        Scenario saved = ScenarioFile.read(file);
        SimRun.Result result = SimRun.run(saved, code, null);
        String difference = SelfCheck.check(saved, code);
        return new ShrunkScenario(
                saved,
                result,
                difference.isEmpty()
                        ? ScenarioFile.showed(file).difference(result, nodes)
                        : difference,
                others);
    }

    /** Says whether the saved file repeats the run. */
    public String secondRun() {
        return "a second run gave "
                + (difference.isEmpty() ? "the same events" : "other events: " + difference);
    }

    private static void save(Path file, Scenario smaller, Showed showed) {
        try {
            ScenarioFile.write(file, smaller, showed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
