package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.search.engine.TimeModesUsed;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        int repetition,
        long seed,
        @Nullable String plantedBug,
        TimePlanner.Lengths lengths,
        ProgramVersion program) {

    String words() {
        return plantedBug == null ? cell.words() : cell.canaryWords();
    }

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
        return judged(results, log, wallSeconds, repeat, false);
    }

    /**
     * Returns the result of a test that printed results.
     *
     * @param log the test's standard error
     * @param repeat the command that repeats the test; used only if the results contain none
     */
    NightRun judged(JsonNode printed, Path log, double wallSeconds, String repeat, boolean wasCut) {
        Results results = SavedRun.results(printed);
        PrintedSearchTotals search = PrintedSearchTotals.of(printed);
        double seconds = Math.max(0, results.seconds());
        // The run of a finding is a part of its search, which has chosen its settings.
        boolean isOfSearch = search.signature() != null;
        Optional<RunParameters> saved =
                Optional.of(results.run())
                        .filter(run -> !run.isEmpty())
                        .map(run -> new SavedRun(Path.of(run)).parameters())
                        .filter(test -> test.nodes() > 0);
        List<String> families = saved.map(RunParameters::faults).orElse(List.of());
        Map<String, Long> situations = new LinkedHashMap<>(search.searchedSituations());
        // The search has counted its own runs, but the simulation records a finding in a further
        // one.
        if (!isOfSearch || cell.isSimulated()) {
            results.situations().forEach((goal, count) -> situations.merge(goal, count, Long::sum));
        }
        DiagnosisSummary diagnosis = DiagnosisSummary.of(printed.path("diagnosis"));
        boolean wasShortened =
                lengths.searchMillis() > 0
                        && !isOfSearch
                        && !cell.isSimulated()
                        && saved.filter(test -> test.timeMillis() < lengths.testMillis())
                                .isPresent();
        TimeModesUsed time = search.searchedTime();
        FaultTotals virtual =
                time == null || time.virtualFaults() == null
                        ? FaultTotals.NONE
                        : time.virtualFaults();
        FaultTotals searched = search.searchedFaults().minus(virtual);
        return new NightRun(
                results.verdict(),
                Math.max(0, results.operations()),
                seconds,
                results.run(),
                name,
                saved.map(RunParameters::workload).orElse(cell.workload()),
                !isOfSearch
                        ? cell.faults()
                        : families.isEmpty() ? "none" : String.join("+", families),
                cell.cluster(),
                saved.map(RunParameters::nodes).orElse(cell.nodes()),
                round,
                saved.map(RunParameters::seed).orElse(seed),
                plantedBug,
                wallSeconds,
                seconds > 0 ? results.succeeded() / seconds : 0,
                results.availability().longestUnavailableMillis(),
                results.explanation(),
                results.objections(),
                false,
                results.repeat().isEmpty() ? repeat : results.repeat(),
                NightRun.explain(results.run(), log),
                search.searchedSeeds(),
                search.messageTotals(),
                search.finding(),
                situations,
                isOfSearch
                        ? search.signature()
                        : results.signatures().stream().findFirst().orElse(null),
                search.preconditions(),
                Math.max(
                        search.count(),
                        results.verdict().equals(Outcome.VIOLATION.label()) ? 1 : 0),
                isOfSearch ? searched : searched.plus(results.provenFaults()),
                repetition,
                InconclusiveTestReason.of(results, search),
                search.searchedTime(),
                diagnosis == null || plantedBug != null
                        ? diagnosis
                        : diagnosis.withCauseOf(Path.of(results.run())),
                program,
                null,
                plantedBug == null ? search.accepted() : null,
                search.searchedAccepted(),
                virtual.byFamily().isEmpty() ? null : virtual,
                wasCut || wasShortened);
    }
}
