package raft.shell;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.NodeChoice;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.Consent;
import raft.shell.command.Home;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The command line that replays a saved run or file. Each value from a file is joined to its
 * option, so that it cannot become an option itself.
 *
 * @param options all but the words after {@code --}
 * @param original null for a file outside its run
 */
record ReplayLine(
        Mode mode,
        List<String> options,
        List<String> programArguments,
        @Nullable SavedRun original) {

    enum Mode {
        /** One run in virtual time, which is saved. */
        VIRTUAL_TIME("test"),
        /** One run under the scheduler, which is compared with the original. */
        SCHEDULED("test"),
        /** One run in virtual time, in memory. */
        IN_MEMORY("sim", "replay"),
        /** Several tries, because a run in real time never repeats exactly. */
        TRUE_SPEED("test"),
        /**
         * The plan of a finding: in virtual time if it was found there, and otherwise with fast
         * clocks.
         */
        SEARCH("search");

        private final String command;

        Mode(String... command) {
            this.command = String.join(" ", command);
        }

        List<String> command() {
            return List.of(command.split(" "));
        }
    }

    /**
     * @throws UsageException if the run cannot be replayed, or the user does not trust it
     */
    static ReplayLine ofRun(Path folder, Consent consent) throws IOException {
        SavedRun run = new SavedRun(folder);
        if (!RepeatCommand.canReplay(run)) {
            String own = RepeatCommand.of(run);
            throw new UsageException(
                    ShortPath.of(folder)
                            + " has no plan to replay; "
                            + (own.isEmpty()
                                    ? "'check' judges its history again"
                                    : "it was made by: " + own));
        }
        Path journey = folder.resolve(RepeatCommand.JOURNEY);
        if (Files.exists(journey)) {
            return inMemory(journey, List.of(), consent);
        }
        SavedSubject subject = SavedSubject.of(run, consent);
        List<String> options = new ArrayList<>(subject.options());
        add(
                options,
                "--waive",
                run.results().waived().isEmpty() ? null : String.join(",", run.results().waived()));
        Path scenario = folder.resolve(ScenarioFile.NAME);
        Mode mode = Mode.TRUE_SPEED;
        boolean isOfSearch =
                run.parameters().fromSearch() && needsSearch(folder.resolve(SavedRun.PLAN));
        if (!isOfSearch
                && run.parameters().kind() == ClusterKind.SCHEDULED
                && FaultTools.hasScheduler()) {
            mode = Mode.SCHEDULED;
            options.add("--virtual-time");
            addSettings(run, options);
        } else if (isOfSearch) {
            mode = Mode.SEARCH;
            String workload = run.parameters().workload();
            add(options, "--plan", ShortPath.of(folder.resolve(SavedRun.PLAN)));
            // A search chooses the keys of its registers itself.
            add(
                    options,
                    "--workload",
                    workload.replaceFirst(":.*", "").equals(Scenario.REGISTER) ? null : workload);
        } else if (Files.exists(scenario)) {
            mode = isOfRealTime(scenario) ? Mode.TRUE_SPEED : Mode.VIRTUAL_TIME;
            add(options, "--replay", ShortPath.of(scenario));
            add(options, "--availability", run.test().path("availability").asString(null));
        } else {
            addSettings(run, options);
        }
        return new ReplayLine(mode, options, subject.programArguments(), run);
    }

    /** Returns how long one try takes; 0 if that is unknown. */
    double seconds() {
        return original == null ? 0 : Math.max(0, original.results().seconds());
    }

    private static void addSettings(SavedRun run, List<String> options) throws IOException {
        JsonNode test = run.test();
        add(
                options,
                "--nodes",
                options.contains("--compose") ? null : test.path("nodes").asString(null));
        for (String name : List.of("workload", "rate", "concurrency", "seed")) {
            add(options, "--" + name, test.path(name).asString(null));
        }
        add(options, "--time-limit", timeLimit(run));
        add(options, "--timeout", millis(test.path("operationTimeoutMillis")));
        add(options, "--fault-length", millis(test.path("faultIntervalMillis")));
        // A run whose nodes did not start has drawn no plan.
        boolean lacksPlan =
                run.results().operations() == 0
                        && !test.has("planFile")
                        && !test.path("faults").isEmpty();
        if (lacksPlan) {
            add(
                    options,
                    "--faults",
                    String.join(
                            ",",
                            test.path("faults").valueStream().map(JsonNode::asString).toList()));
        } else {
            add(options, "--plan", ShortPath.of(run.folder().resolve(SavedRun.PLAN)));
        }
    }

    /** The second try of a fault comes after the time limit that the run began with. */
    private static @Nullable String timeLimit(SavedRun run) throws IOException {
        JsonNode limit = run.test().path("timeMillis");
        FaultPlan plan = PlanFile.content(run.folder().resolve(SavedRun.PLAN)).plan();
        if (run.test().has("planFile")
                || run.parameters().kind() == ClusterKind.SCHEDULED
                || plan.isStorm()
                || plan.isPaced()
                || plan.faults().isEmpty()) {
            return millis(limit);
        }
        return Math.max(limit.asLong(0), plan.faults().getLast().endMillis()) + "ms";
    }

    /**
     * Replays a file outside its run. A scenario names its nodes, and a plan takes those of the
     * project.
     *
     * @param needsResults whether the replay must be a saved run
     */
    static ReplayLine ofFile(Path file, boolean needsResults, Consent consent) throws IOException {
        if (!WhyReplays.isRepeatable(file)) {
            return ofPlan(file);
        }
        if (!ScenarioFile.isOne(file)) {
            return inMemory(file, List.of(), consent);
        }
        NodeChoice nodes =
                Objects.requireNonNullElse(
                        ScenarioFile.showed(file).nodes(), new NodeChoice(null, null));
        if (isOfRealTime(file) && nodes.bin() == null) {
            throw new UsageException(
                    file
                            + " does not say which nodes it ran on; name the run or the plan of its"
                            + " finding");
        }
        consent.require(nodes, file);
        List<String> options = new ArrayList<>();
        add(options, "--bin", nodes.bin());
        add(options, "--bug", nodes.bug());
        if (!isOfRealTime(file) && !needsResults) {
            return inMemory(file, options, consent);
        }
        add(options, "--cluster", nodes.bin() == null ? "sim" : null);
        add(options, "--replay", file.toString());
        return new ReplayLine(
                isOfRealTime(file) ? Mode.TRUE_SPEED : Mode.VIRTUAL_TIME, options, List.of(), null);
    }

    private static ReplayLine ofPlan(Path file) throws IOException {
        if (!ScenarioFile.hasField(file, "faults")) {
            throw new UsageException(
                    file
                            + " is no plan, scenario or saved session; name one, or the folder of a"
                            + " run");
        }
        if (Home.projectFile() == null) {
            throw new UsageException(
                    "a plan does not name its nodes, and there is no "
                            + Home.PROJECT_FILE
                            + " here; replay it in your project, or give your options to 'test"
                            + " --plan'");
        }
        List<String> options = new ArrayList<>();
        add(options, "--plan", file.toString());
        if (needsSearch(file)) {
            return new ReplayLine(Mode.SEARCH, options, List.of(), null);
        }
        int nodeCount = PlanFile.nodeCount(file);
        add(
                options,
                "--nodes",
                nodeCount == 0 || SavedSubject.projectFixesNodes()
                        ? null
                        : Integer.toString(nodeCount));
        return new ReplayLine(Mode.TRUE_SPEED, options, List.of(), null);
    }

    private static ReplayLine inMemory(Path file, List<String> nodes, Consent consent) {
        List<String> options = new ArrayList<>(nodes);
        if (consent.isGiven()) {
            options.add(Consent.OPTION);
        }
        return new ReplayLine(Mode.IN_MEMORY, options, List.of(file.toString()), null);
    }

    private static boolean isOfRealTime(Path scenario) throws IOException {
        return ScenarioFile.showed(scenario).simulation().equals(Showed.REAL_TIME);
    }

    private static boolean needsSearch(Path plan) throws IOException {
        PlanFile.Content saved = PlanFile.content(plan);
        FindingSignature finding = saved.finding();
        if (finding != null && saved.reproducer() != null && FaultTools.hasScheduler()) {
            return true;
        }
        return finding != null
                && finding.kind().countsAtAnySpeed()
                && saved.plan().isPaced()
                && !saved.plan().faults().isEmpty();
    }

    private static @Nullable String millis(JsonNode time) {
        return time.isNumber() ? time.asLong() + "ms" : null;
    }

    private static void add(List<String> options, String option, @Nullable String value) {
        if (value != null) {
            options.add(option + "=" + value);
        }
    }
}
