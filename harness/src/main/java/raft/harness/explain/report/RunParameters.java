package raft.harness.explain.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Load;
import raft.harness.plan.Settings;
import raft.harness.support.files.ShellWords;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The parameters of a run, as saved in test.json before it starts.
 *
 * @param run the run's id, unique on this machine
 * @param cluster the label of a {@link ClusterKind}
 * @param system name of the system under test; "raft" for our own node, "bin" for a program of the
 *     user
 * @param image the node's container image, or null if the user named none
 * @param bin the user's program, or null if the run does not use {@code --bin}
 * @param plantedBug id of the planted bug, or null for the correct node
 * @param faults the requested fault families, kinds and recipes, in the order of the command line;
 *     for a given plan, its families
 * @param logFailures patterns of log lines that count as violations, in addition to crash reports
 * @param selfTest whether the client of another system is tested before the run
 * @param planFile file that the fault plan came from, or null if it was generated from the seed
 * @param repeat the command that starts the same test without the files of this run
 * @param versions versions of the lab, Java and the operating system
 * @param faultIntervalMillis time from the start of a fault to its end, and from there to the next
 *     fault; null for the usual pace
 * @param availability share of the requests that must be served, or null
 * @param maxOutageMillis the limit of {@code --max-outage}, or null
 * @param source what another process needs to join the run, or null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RunParameters(
        String run,
        String cluster,
        String system,
        @Nullable String image,
        @Nullable String bin,
        @Nullable String plantedBug,
        int nodes,
        String workload,
        List<String> faults,
        List<String> logFailures,
        boolean selfTest,
        @Nullable String planFile,
        long timeMillis,
        double rate,
        int concurrency,
        long operationTimeoutMillis,
        long seed,
        String repeat,
        List<String> versions,
        @Nullable Long faultIntervalMillis,
        @Nullable Double availability,
        @Nullable Long maxOutageMillis,
        @Nullable Source source) {
    /**
     * What is under test, and who started it.
     *
     * @param arguments the options that name what is under test
     * @param folder the working folder, to which their paths are relative
     * @param processStart tells this process from a later one with the same ID
     * @param programArguments the words after {@code --}, for the program of {@code --bin}
     * @param optionsFile the project's file, if it names exactly what is under test
     * @param fromSearch whether a search has steered the run, or {@code raft search} has recorded
     *     it
     * @param variableLengths only under the scheduler, where the environment can change a run
     * @param commit of the user's project, with a "+" if files were changed; "" if it is unknown
     */
    public record Source(
            List<String> arguments,
            String folder,
            long pid,
            long processStart,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> programArguments,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String optionsFile,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean fromSearch,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Long> variableLengths,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String commit) {
        /** Returns the source of a run of this process. */
        public static Source here(List<String> arguments) {
            return here(arguments, List.of(), null, false, Map.of(), "");
        }

        public static Source here(
                List<String> arguments,
                List<String> programArguments,
                @Nullable Path optionsFile,
                boolean fromSearch,
                Map<String, Long> variableLengths,
                String commit) {
            ProcessHandle self = ProcessHandle.current();
            return new Source(
                    arguments,
                    Path.of("").toAbsolutePath().toString(),
                    self.pid(),
                    start(self),
                    programArguments,
                    optionsFile == null ? null : optionsFile.toString(),
                    fromSearch,
                    variableLengths,
                    commit);
        }

        public static boolean isAlive(long pid, long processStart) {
            // Each process computes the start from its own estimate of the boot time.
            return ProcessHandle.of(pid)
                    .filter(process -> Math.abs(start(process) - processStart) <= 2)
                    .isPresent();
        }

        private static long start(ProcessHandle process) {
            return process.info().startInstant().map(Instant::getEpochSecond).orElse(0L);
        }
    }

    /** What test.json says besides the {@link Settings}. See the fields of the same name. */
    public record Origin(
            String run,
            String cluster,
            String system,
            @Nullable String image,
            @Nullable String bin,
            @Nullable String plantedBug,
            List<String> logFailures,
            boolean selfTest,
            Command command,
            List<String> versions,
            @Nullable Source source) {}

    /**
     * The command that repeats a run, without its settings.
     *
     * @param before the words before the settings
     * @param simulation the version of the simulation that the seed needs, or null
     * @param after null if the command takes no settings
     */
    public record Command(
            List<String> before, @Nullable String simulation, @Nullable List<String> after) {
        public static Command whole(List<String> words) {
            return new Command(words, null, null);
        }

        private String with(List<String> settings) {
            return ShellWords.line(
                    after == null
                            ? before
                            : Stream.of(before, settings, after).flatMap(List::stream).toList());
        }
    }

    public static RunParameters ofTest(Origin origin, Settings settings) {
        Path planFile = settings.asked().faults().planFile();
        Load load = settings.load();
        Duration maxOutage = settings.asked().maxOutage();
        return new RunParameters(
                origin.run,
                origin.cluster,
                origin.system,
                origin.image,
                origin.bin,
                origin.plantedBug,
                settings.members().size(),
                load.workload(),
                faultLabels(settings),
                origin.logFailures,
                origin.selfTest,
                planFile == null ? null : planFile.toString(),
                settings.time().toMillis(),
                load.rate(),
                load.clients(),
                load.timeout().toMillis(),
                settings.seed(),
                origin.command.with(settings.words(origin.command.simulation)),
                origin.versions,
                settings.faultIntervalMillis(),
                settings.asked().availability(),
                maxOutage == null ? null : maxOutage.toMillis(),
                origin.source);
    }

    private static List<String> faultLabels(Settings settings) {
        FaultPlan plan = settings.plan();
        return plan == null
                ? FaultChoice.parse(settings.faults().names()).labels()
                : plan.faults().stream()
                        .map(fault -> fault.kind().family().label())
                        .distinct()
                        .toList();
    }

    /** For a cluster of the shell, where the user is the only client and injects all faults. */
    public static RunParameters ofSession(Origin origin, int nodes, long seed) {
        return new RunParameters(
                origin.run,
                origin.cluster,
                origin.system,
                origin.image,
                origin.bin,
                origin.plantedBug,
                nodes,
                "shell",
                List.of(),
                origin.logFailures,
                origin.selfTest,
                null,
                0,
                0,
                1,
                0,
                seed,
                origin.command.with(List.of()),
                origin.versions,
                null,
                null,
                null,
                origin.source);
    }

    /** See {@link Source#fromSearch}. */
    public boolean fromSearch() {
        return source != null && source.fromSearch;
    }

    /**
     * Returns the first of its versions that another run does not share, or "". A version without
     * its commit fits every commit.
     */
    public String otherVersion(RunParameters other) {
        return versions.stream()
                .filter(own ->
                        other.versions.stream()
                                .noneMatch(theirs ->
                                        (own + " ").startsWith(theirs + " ")
                                                || theirs.startsWith(own + " ")))
                .findFirst()
                .orElse("");
    }

    /** Returns a new ID for a run. */
    public static String newRunId() {
        return "r"
                + Long.toString(System.currentTimeMillis(), 36)
                + Long.toString(ProcessHandle.current().pid(), 36);
    }

    public RunParameters {
        faults = List.copyOf(faults);
        logFailures = List.copyOf(logFailures);
        versions = List.copyOf(versions);
    }

    /** Returns whether the run is a history that {@code history import} has saved. */
    @JsonIgnore
    public boolean isImported() {
        return kind() == ClusterKind.IMPORT;
    }

    public ClusterKind kind() {
        return ClusterKind.ofLabel(cluster);
    }

    /** Says that the lab itself has made the nodes wrong, or returns "". */
    public String plantedWords() {
        return plantedBug == null
                ? ""
                : "This run tested the lab's own node with a deliberate bug, the mutant "
                        + plantedBug
                        + ".";
    }
}
