package raft.harness.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.files.ShellWords;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.report.RunFiles;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A nightly test that is about to run. This record builds the test's command line, and turns the
 * test's outcome into a {@link NightRun}.
 *
 * @param name {@link Cell#id}, or the name of a canary: a test that must find a planted bug
 * @param plantedBug the canary's bug, or null if the test is not a canary
 */
record PlannedTest(
        Cell cell,
        String name,
        int round,
        long seed,
        @Nullable String plantedBug,
        TimePlanner.Lengths lengths) {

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
                cell.isInContainers() || cell.isSimulated() ? cell.cluster() : null);
        ShellWords.add(arguments, "--nodes", cell.nodes());
        ShellWords.add(arguments, "--workload", cell.workload());
        ShellWords.add(arguments, "--faults", cell.faults().replace('+', ','));
        ShellWords.add(arguments, "--time-limit", lengths.testMillis() + "ms");
        ShellWords.add(arguments, "--rate", night.rate());
        ShellWords.add(arguments, "--seed", seed);
        ShellWords.add(
                arguments,
                "--search",
                lengths.searchMillis() > 0 ? lengths.searchMillis() + "ms" : null);
        if (lengths.searchMillis() > 0) {
            arguments.add("--in-night");
        }
        List<String> leftOut =
                new ArrayList<>(plantedBug == null ? night.subject().leftOut() : List.of());
        if (lengths.testMillis() < night.timeMillis()) {
            leftOut.remove("--time-limit");
        }
        for (String option : leftOut) {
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
    NightRun failed(String reason, Path log, double wallSeconds, String repeat) {
        ObjectNode results =
                NightFolder.JSON.createObjectNode().put("verdict", Outcome.ERROR.label());
        results.putArray("reasons").add(reason);
        return judged(results, log, wallSeconds, repeat);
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
        String verdict = results.path("verdict").asString("");
        String run = results.path("run").asString("");
        // The run of a finding is a part of its search, which has chosen its settings.
        boolean isOfSearch = results.has("signature");
        JsonNode saved =
                run.isEmpty() ? MissingNode.getInstance() : new RunFiles(Path.of(run)).test();
        JsonNode messages = results.path(CoverageTotals.FIELD);
        FaultTotals searchedFaults = FaultTotals.read(results.path("searchedFaults"));
        return new NightRun(
                verdict,
                results.path("operations").asLong(0),
                seconds,
                run,
                name,
                saved.path("workload").asString(cell.workload()),
                isOfSearch ? faults(saved) : cell.faults(),
                cell.cluster(),
                saved.path("nodes").asInt(cell.nodes()),
                round,
                saved.path("seed").asLong(seed),
                plantedBug,
                wallSeconds,
                seconds > 0 ? succeeded / seconds : 0,
                results.path("availability").path("longestUnavailableMillis").asLong(-1),
                results.path("explanation").stringValue(null),
                RunFiles.objections(results),
                false,
                results.path("repeat").asString(repeat),
                NightRun.explain(run, log),
                results.path("searchedSeeds").asLong(0),
                messages.isObject()
                        ? NightFolder.JSON.treeToValue(messages, CoverageTotals.class)
                        : null,
                results.path("finding").stringValue(null),
                situations(results, isOfSearch && !cell.isSimulated()),
                FindingSignature.read(
                        isOfSearch ? results.path("signature") : results.at("/signatures/0")),
                results.path("preconditions").valueStream().map(one -> one.asString("")).toList(),
                results.path("count").asLong(verdict.equals(Outcome.VIOLATION.label()) ? 1 : 0),
                isOfSearch
                        ? searchedFaults
                        : searchedFaults.plus(FaultTotals.read(results.path("provenFaults"))));
    }

    private static String faults(JsonNode saved) {
        String families =
                saved.path("faults")
                        .valueStream()
                        .map(one -> one.asString(""))
                        .collect(Collectors.joining("+"));
        return families.isEmpty() ? "none" : families;
    }

    /**
     * @param isCounted whether the search has counted the run. The simulation records a finding in
     *     a further run
     */
    private static Map<String, Long> situations(JsonNode results, boolean isCounted) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String field :
                isCounted
                        ? List.of("searchedSituations")
                        : List.of("searchedSituations", "situations")) {
            results.path(field)
                    .forEachEntry((goal, count) -> counts.merge(goal, count.asLong(0), Long::sum));
        }
        return counts;
    }
}
