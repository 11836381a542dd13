package raft.harness.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.files.ShellWords;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.Outcome;
import raft.harness.report.RunFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A nightly test that is about to run. This record builds the test's command line, and turns the
 * test's outcome into a {@link NightRun}.
 *
 * @param name {@link Cell#id}, or the name of a canary: a test that must find a planted bug
 * @param plantedBug the canary's bug, or null if the test is not a canary
 * @param timeMillis how long clients send requests
 * @param earlier the failures of earlier nights
 */
record PlannedTest(
        Cell cell,
        String name,
        int round,
        long seed,
        @Nullable String plantedBug,
        long timeMillis,
        Set<Finding> earlier) {

    /**
     * Returns the arguments for {@code ./raft}, except for the folder in which the run is saved.
     */
    List<String> arguments(NightOptions night) {
        // A canary is always our own node.
        List<String> subject =
                plantedBug == null ? night.subject().arguments() : List.of("--bug", plantedBug);
        List<String> arguments = new ArrayList<>(List.of("test"));
        ShellWords.add(
                arguments,
                "--cluster",
                cell.cluster().equals("docker") || cell.cluster().equals("sim")
                        ? cell.cluster()
                        : null);
        ShellWords.add(arguments, "--nodes", cell.nodes());
        ShellWords.add(arguments, "--workload", cell.workload());
        ShellWords.add(arguments, "--faults", cell.faults().replace('+', ','));
        ShellWords.add(arguments, "--time-limit", timeMillis + "ms");
        ShellWords.add(arguments, "--rate", night.rate());
        ShellWords.add(arguments, "--seed", seed);
        ShellWords.add(
                arguments,
                "--search",
                plantedBug == null && night.subject().searches()
                        ? night.searchMillis(cell) + "ms"
                        : null);
        for (String option : plantedBug == null ? night.subject().leftOut() : List.<String>of()) {
            arguments.subList(arguments.indexOf(option), arguments.indexOf(option) + 2).clear();
        }
        arguments.addAll(subject);
        return arguments;
    }

    /**
     * Returns the result of a test that printed no results.
     *
     * @param log the test's standard error
     */
    NightRun failed(List<String> reasons, Path log, double wallSeconds, String repeat) {
        return ended(
                Outcome.ERROR.label(),
                0,
                0,
                "",
                wallSeconds,
                0,
                -1,
                null,
                reasons,
                repeat,
                NightRun.explain("", log),
                MissingNode.getInstance());
    }

    /**
     * Returns the result of a test that printed results.
     *
     * @param log the test's standard error
     * @param repeat the command that repeats the test; used only if the results contain none
     */
    NightRun judged(JsonNode results, Path log, double wallSeconds, String repeat) {
        long succeeded = 0;
        for (JsonNode byOutcome : results.path("counts")) {
            succeeded += byOutcome.path("ok").asLong(0);
        }
        double seconds = results.path("seconds").asDouble(0);
        JsonNode explanation = results.path("explanation");

        String run = results.path("run").asString("");
        return ended(
                results.path("verdict").asString(""),
                results.path("operations").asLong(0),
                seconds,
                run,
                wallSeconds,
                seconds > 0 ? succeeded / seconds : 0,
                results.path("availability").path("longestUnavailableMillis").asLong(-1),
                explanation.isString() ? explanation.asString() : null,
                RunFiles.objections(results),
                results.path("repeat").asString(repeat),
                NightRun.explain(run, log),
                results);
    }

    private NightRun ended(
            String verdict,
            long operations,
            double seconds,
            String run,
            double wallSeconds,
            double throughput,
            long longestUnavailableMillis,
            @Nullable String explanation,
            List<String> reasons,
            String repeat,
            String explain,
            JsonNode results) {
        JsonNode messages = results.path(CoverageTotals.FIELD);
        String finding = results.path("finding").stringValue(null);
        Finding failure = Finding.of(name, Outcome.of(verdict), explanation, finding);
        return new NightRun(
                verdict,
                operations,
                seconds,
                run,
                name,
                cell.workload(),
                cell.faults(),
                cell.cluster(),
                cell.nodes(),
                round,
                seed,
                plantedBug,
                wallSeconds,
                throughput,
                longestUnavailableMillis,
                explanation,
                reasons,
                failure != null && earlier.contains(failure),
                repeat,
                explain,
                results.path("searchedSeeds").asLong(0),
                messages.isObject()
                        ? NightFolder.JSON.treeToValue(messages, CoverageTotals.class)
                        : null,
                finding,
                situations(results));
    }

    /** The run of a finding is a part of its search, and must not count twice. */
    private static Map<String, Long> situations(JsonNode results) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String field :
                results.has("finding")
                        ? List.of("searchedSituations")
                        : List.of("searchedSituations", "situations")) {
            results.path(field)
                    .forEachEntry((goal, count) -> counts.merge(goal, count.asLong(0), Long::sum));
        }
        return counts;
    }
}
