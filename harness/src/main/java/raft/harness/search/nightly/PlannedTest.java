package raft.harness.search.nightly;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.Scenario;
import raft.harness.search.SavedFinding;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A nightly test that is about to run. This record builds the command lines of its search and its
 * test, and turns their results into a {@link NightRun}.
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
     * How its processes have ended.
     *
     * @param log their standard error
     * @param command the last one; it repeats them if the results name no command
     * @param wasCut whether the budget has stopped or shortened them
     */
    record Ending(Path log, double wallSeconds, String command, boolean wasCut) {}

    /**
     * Returns the arguments of the search for {@code ./raft}, except for its folder and its output.
     */
    List<String> searchArguments(NightOptions night) {
        NightOptions.Tested tested = night.subject();
        // The seeds of our own node choose their size, and it needs no waivers.
        boolean isOwnSimulation = cell.isSimulated();
        List<String> arguments = new ArrayList<>(List.of("search", "--continue"));
        addCluster(arguments);
        ShellWords.add(
                arguments,
                "--nodes",
                isOwnSimulation || tested.leftOut().contains("--nodes") ? null : cell.nodes());
        // A search chooses the keys of its registers itself.
        ShellWords.add(
                arguments,
                "--workload",
                cell.workload().equals(Scenario.REGISTER) ? null : cell.workload());
        ShellWords.add(arguments, "--budget", Math.ceilDiv(lengths.searchMillis(), 1_000) + "s");
        ShellWords.add(arguments, "--seed", seed);
        List<String> shared = new ArrayList<>(tested.searchArguments());
        if (isOwnSimulation) {
            List.of("--waive", "--max-outage").forEach(option -> remove(option, shared));
        }
        arguments.addAll(shared);
        return arguments;
    }

    /** The same for the test, whose clients send requests for so long. */
    List<String> testArguments(NightOptions night, long testMillis) {
        // A canary is always our own node.
        List<String> subject =
                new ArrayList<>(
                        plantedBug == null
                                ? night.subject().arguments()
                                : List.of("--bug", plantedBug));
        // After its search, a night tests real containers in any case.
        if (lengths.searchMillis() > 0 && cell.isInContainers()) {
            subject.remove("--virtual-time");
        }
        List<String> arguments = new ArrayList<>(List.of("test"));
        addCluster(arguments);
        ShellWords.add(arguments, "--nodes", cell.nodes());
        ShellWords.add(arguments, "--workload", cell.workload());
        ShellWords.add(arguments, "--faults", cell.faults().replace('+', ','));
        ShellWords.add(arguments, "--time-limit", testMillis + "ms");
        ShellWords.add(arguments, "--rate", night.rate());
        ShellWords.add(arguments, "--seed", seed);
        List<String> leftOut =
                new ArrayList<>(plantedBug == null ? night.subject().leftOut() : List.of());
        if (testMillis < night.timeMillis()) {
            leftOut.remove("--time-limit");
        }
        leftOut.forEach(option -> remove(option, arguments));
        arguments.addAll(subject);
        return arguments;
    }

    private void addCluster(List<String> arguments) {
        ShellWords.add(
                arguments,
                "--cluster",
                cell.isInContainers() || cell.isSimulated() ? cell.cluster() : null);
    }

    /** Removes an option and its value, if the list has them. */
    private static void remove(String option, List<String> arguments) {
        int at = arguments.indexOf(option);
        if (at >= 0) {
            arguments.subList(at, at + 2).clear();
        }
    }

    /**
     * Returns the record of a search or a test that has left no results. Only its exit status may
     * show a violation.
     */
    NightRun failed(boolean hadViolation, String reason, FinishedSearch search, Ending ending) {
        return ofTest(
                results(hadViolation ? Outcome.VIOLATION : Outcome.ERROR, reason), search, ending);
    }

    /** Returns the record of a search after which there was no time for the test. */
    NightRun withoutTest(FinishedSearch search, Ending ending) {
        return ofTest(
                results(Outcome.INSUFFICIENT_EVIDENCE, "the search has left no time for the test"),
                search,
                ending);
    }

    private static JsonNode results(Outcome verdict, String reason) {
        ObjectNode results = NightFolder.JSON.createObjectNode().put("verdict", verdict.label());
        results.putArray("reasons").add(reason);
        return results;
    }

    /**
     * @param printed the JSON output of the test
     */
    NightRun ofTest(JsonNode printed, FinishedSearch search, Ending ending) {
        Results results = SavedRun.results(printed);
        JsonNode messages = printed.path(CoverageTotals.FIELD);
        JsonNode accepted = printed.path("accepted");
        var shown =
                new Shown(
                        results,
                        results.run(),
                        null,
                        DiagnosisSummary.of(printed.path("diagnosis")),
                        messages.isObject()
                                ? NightFolder.JSON.treeToValue(messages, CoverageTotals.class)
                                : CoverageTotals.NONE,
                        accepted.isObject()
                                        && plantedBug == null
                                        && search.verdict() != Outcome.VIOLATION
                                ? NightFolder.JSON.treeToValue(accepted, AcceptedFinding.class)
                                : null);
        return record(shown, search, ending);
    }

    NightRun ofFinding(SavedFinding finding, FinishedSearch search, Ending ending) {
        Path run = finding.evidence();
        var shown =
                new Shown(
                        new SavedRun(run).results(),
                        run.toString(),
                        finding,
                        DiagnosisSummary.of(run),
                        CoverageTotals.NONE,
                        null);
        return record(shown, search, ending);
    }

    /**
     * What one run has shown.
     *
     * @param run its folder, or ""
     * @param finding null unless it is a run of the search, which has chosen its settings
     * @param accepted covers its violation, or null
     */
    private record Shown(
            Results results,
            String run,
            @Nullable SavedFinding finding,
            @Nullable DiagnosisSummary diagnosis,
            CoverageTotals messages,
            @Nullable AcceptedFinding accepted) {}

    private NightRun record(Shown shown, FinishedSearch search, Ending ending) {
        Results results = shown.results;
        SavedFinding finding = shown.finding;
        double seconds = Math.max(0, results.seconds());
        Optional<RunParameters> saved =
                Optional.of(shown.run)
                        .filter(run -> !run.isEmpty())
                        .map(run -> new SavedRun(Path.of(run)).parameters())
                        .filter(test -> test.nodes() > 0);
        List<String> families = saved.map(RunParameters::faults).orElse(List.of());
        Map<String, Long> situations = new LinkedHashMap<>(search.situations());
        // The search has counted its own runs, but the simulation records a finding in a further
        // one.
        if (finding == null || cell.isSimulated()) {
            results.situations().forEach((goal, count) -> situations.merge(goal, count, Long::sum));
        }
        FaultTotals virtual = search.virtualFaults();
        FaultTotals searched = search.totals().provenFaults().minus(virtual);
        FindingSignature signature =
                finding != null
                        ? finding.signature()
                        : Iterables.getFirst(results.signatures(), null);
        String shortfall = finding == null ? search.shortfall() : null;
        Outcome own = finding != null ? Outcome.VIOLATION : Outcome.of(results.verdict());
        CommandRecord both = CommandRecord.of(own);
        both.add(search.verdict(), "");
        Outcome verdict = both.outcome();
        return new NightRun(
                verdict.label(),
                Math.max(0, results.operations()),
                seconds,
                shown.run,
                name,
                saved.map(RunParameters::workload).orElse(cell.workload()),
                finding == null
                        ? cell.faults()
                        : families.isEmpty() ? "none" : String.join("+", families),
                cell.cluster(),
                saved.map(RunParameters::nodes).orElse(cell.nodes()),
                round,
                saved.map(RunParameters::seed).orElse(seed),
                plantedBug,
                ending.wallSeconds,
                seconds > 0 ? results.succeeded() / seconds : 0,
                results.availability().longestUnavailableMillis(),
                results.explanation(),
                Stream.concat(results.objections().stream(), Stream.ofNullable(shortfall)).toList(),
                false,
                finding != null
                        ? finding.repeat()
                        : results.repeat().isEmpty() ? ending.command : results.repeat(),
                NightRun.explain(shown.run, ending.log),
                search.totals().seedCount(),
                search.totals().messages().plus(shown.messages).orNull(),
                finding != null
                        ? finding.title()
                        : search.time() == null || signature == null ? null : signature.words(),
                situations,
                signature,
                finding == null ? List.of() : finding.preconditions(),
                finding != null ? finding.count() : own == Outcome.VIOLATION ? 1 : 0,
                finding != null ? searched : searched.plus(results.provenFaults()),
                repetition,
                finding != null ? null : InconclusiveTestReason.of(results, search),
                search.time(),
                shown.diagnosis == null || plantedBug != null
                        ? shown.diagnosis
                        : shown.diagnosis.withCauseOf(Path.of(shown.run)),
                program,
                null,
                shown.accepted,
                search.accepted(),
                virtual.byFamily().isEmpty() ? null : virtual,
                ending.wasCut);
    }
}
