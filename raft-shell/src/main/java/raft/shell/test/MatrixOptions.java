package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.checker.history.TxnStep;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.Offer;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind.Family;
import raft.harness.faults.Promise;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.search.SearchOptions;
import raft.harness.search.engine.Search;
import raft.harness.search.nightly.Cell;
import raft.harness.search.nightly.NightOptions;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.support.files.FileWarnings;
import raft.harness.support.files.ShellWords;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;
import raft.shell.command.Candidates;
import raft.shell.command.ClusterOption;
import raft.shell.command.DurationOption;
import raft.shell.subject.MaxOutageOption;
import raft.shell.subject.ProgramOptions;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.WaiveOption;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** The options of {@code nightly} that say what is under test, and in which combinations. */
final class MatrixOptions {
    /** All that the lab can do to a program, except for kills. */
    private static final String ALL_BUT_KILLS = "partition+pause+packets";

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do; K=V sets an option (default: all that are supported)")
    private List<String> workloadLists = List.of();

    @Option(
            names = "--faults",
            split = ",",
            defaultValue = "none,partition,kill,pause,all",
            paramLabel = "LIST",
            completionCandidates = Candidates.Faults.class,
            description =
                    "search and test only with these faults (default: all that are supported)")
    private List<String> faults = List.of();

    @Option(
            names = "--cluster",
            split = ",",
            paramLabel = "docker|sim",
            description =
                    "run the lab's own node in Docker or in the simulator (default: docker,sim;"
                            + " only sim on a Swarm, on Kubernetes or without Docker); see"
                            + " docs/modes.md")
    private List<ClusterOption> clusters = List.of();

    @Option(
            names = "--nodes",
            split = ",",
            defaultValue = "3,5",
            paramLabel = "N",
            description = "cluster sizes (default: 3,5 for tests; a search chooses its own)")
    private List<Integer> nodes = List.of(3, 5);

    @Option(
            names = "--node-image",
            paramLabel = "IMAGE",
            description = "your node as a container image; without --on, --image means the same")
    private @Nullable String nodeImage;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "longest wait for an answer (default: as in 'test')")
    private @Nullable Duration timeout;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            description = "number of clients (default: as in 'test')")
    private @Nullable String concurrency;

    @Mixin private TimeOptions time = new TimeOptions();

    @Mixin private WaiveOption waive = new WaiveOption();
    @Mixin private MaxOutageOption maxOutage = new MaxOutageOption();

    @Mixin private SubjectOptions tested = new SubjectOptions();

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** What the user's client program can do, or null if that is unknown or there is none. */
    private @Nullable Offer offer;

    /** Whether there are more shards than a night with searches has combinations. */
    private boolean needsAllCells;

    private String noSearch = "";

    /**
     * Returns what is under test.
     *
     * @param image the value of {@code --image} if it names the user's node, otherwise null
     */
    Subject subject(@Nullable String image) throws IOException, InterruptedException {
        Choice choice =
                tested.choice(
                        nodeImage != null ? nodeImage : image,
                        clusters.contains(ClusterOption.SIM)
                                ? ClusterOption.SIM
                                : clusters.isEmpty() ? null : ClusterOption.DOCKER,
                        List.of());
        Subject subject = SubjectOptions.subject(choice);
        if (time.demandsVirtual()) {
            requireVirtualTime(
                    clusters.contains(ClusterOption.DOCKER)
                            ? SubjectOptions.subject(choice.withCluster(ClusterKind.DOCKER))
                            : subject);
        }
        subject.prepare(List.of("n1", "n2", "n3"));
        return subject;
    }

    /** Refuses the option once, instead of in each test. */
    private void requireVirtualTime(Subject subject) {
        try {
            var _ = subject.inVirtualTime(FileWarnings::warn);
        } catch (IOException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /** Returns what the night's tests have in common. */
    NightOptions.Tested tested(Subject subject) {
        List<String> arguments = new ArrayList<>(subject.arguments());
        ShellWords.add(arguments, "--timeout", timeout == null ? null : timeout.toMillis() + "ms");
        ShellWords.add(arguments, "--concurrency", concurrency);
        arguments.addAll(timeAndWaivers());
        ShellWords.add(arguments, "--max-outage", maxOutage.limit());
        List<String> leftOut =
                new ArrayList<>(
                        subject.nodes().isEmpty() && !leavesSizeOpen(subject)
                                ? List.of()
                                : List.of("--nodes"));
        // A test could miss a rate that it is given, although the user never asked for it.
        if (!isGiven("--rate")) {
            leftOut.add("--rate");
        }
        if (subject.policy().has(SubjectRunDefaults.Trait.MEASURES_PACE)
                && !isGiven("--time-limit")) {
            leftOut.add("--time-limit");
        }
        return new NightOptions.Tested(
                arguments,
                subject.identity(),
                searches(),
                leftOut,
                asked().stream().filter(workload -> !whyNot(subject, workload).isEmpty()).toList(),
                searches() ? searchArguments(subject) : List.of());
    }

    private List<String> searchArguments(Subject subject) {
        List<String> arguments = new ArrayList<>(subject.arguments());
        arguments.addAll(timeAndWaivers());
        ShellWords.add(
                arguments, "--faults", isGiven("--faults") ? String.join(",", faults) : null);
        // In the simulator, only the test knows this limit.
        ShellWords.add(
                arguments,
                "--max-outage",
                subject.mode().runsInMemory() ? null : maxOutage.limit());
        return arguments;
    }

    private List<String> timeAndWaivers() {
        List<String> arguments = new ArrayList<>();
        if (time.mode != null) {
            arguments.add(time.demandsVirtual() ? "--virtual-time" : "--no-virtual-time");
        }
        ShellWords.add(
                arguments,
                "--waive",
                waive.waived().isEmpty() ? null : Promise.labels(waive.waived()));
        return arguments;
    }

    /** A search shows bugs sooner than a matrix of faults. */
    private boolean searches() {
        return noSearch.isEmpty() && !needsAllCells;
    }

    /** Returns why these options allow no search, or "". Call it after {@link #matrix}. */
    String whyNoSearch() {
        return noSearch;
    }

    private String whyNoSearch(Subject subject, List<String> kinds) {
        var options = new SearchOptions.Builder(Path.of(""));
        options.faults = isGiven("--faults") ? String.join(",", faults) : null;
        options.nodes = isGiven("--nodes") ? Collections.min(nodes) : 0;
        options.waived = waive.waived();
        options.mode = time.mode;
        for (String kind : kinds) {
            Subject nodesOfKind =
                    subject.choice().isOwnNode()
                            ? SubjectOptions.subject(
                                    subject.choice().withCluster(ClusterKind.ofLabel(kind)))
                            : subject;
            String refusal = Search.whyNot(nodesOfKind, options.build(nodesOfKind));
            if (!refusal.isEmpty()) {
                return refusal;
            }
        }
        return "";
    }

    /** A search tries more sizes than a matrix has. The test after it has its usual size. */
    private boolean leavesSizeOpen(Subject subject) {
        return searches()
                && !isGiven("--nodes")
                && subject.choice().bin() == null
                && subject.takesAnySize();
    }

    /**
     * Returns the kinds of cluster.
     *
     * @param isLocal whether the tests run on this machine. Other machines may have no Docker
     *     engine
     */
    List<String> kinds(Subject subject, boolean isLocal) {
        if (subject.choice().leavesClusterOpen()) {
            return isLocal && ClusterOption.engineProblem() == null
                    ? List.of(ClusterKind.SIM.label(), ClusterKind.DOCKER.label())
                    : List.of(ClusterKind.SIM.label());
        }
        List<String> kinds =
                clusters.isEmpty()
                        ? List.of(subject.kind().label())
                        : clusters.stream().distinct().map(ClusterOption::toString).toList();
        EngineException problem =
                kinds.stream().map(ClusterKind::ofLabel).anyMatch(ClusterKind::isInContainers)
                                && isLocal
                        ? ClusterOption.engineProblem()
                        : null;
        if (problem != null) {
            throw usage(
                    problem.getMessage()
                            + (subject.choice().isOwnNode() ? ", or use --cluster sim" : ""));
        }
        return kinds;
    }

    /** Returns the combinations that the subject supports. */
    List<Cell> matrix(Subject subject, List<String> kinds, int shardCount) {
        noSearch = whyNoSearch(subject, kinds);
        needsAllCells = false;
        needsAllCells = matrix(subject, kinds).size() < shardCount;
        return matrix(subject, kinds);
    }

    private List<Cell> matrix(Subject subject, List<String> kinds) {
        require(subject.nodes().isEmpty() || !isGiven("--nodes"), Subjects.FIXED_NODES);
        List<Integer> sizes = subject.nodes().isEmpty() ? nodes : List.of(subject.nodes().size());
        sizes =
                subject.nodes().isEmpty() && leavesSizeOpen(subject)
                        ? List.of(sizes.getLast())
                        : sizes;
        for (int count : sizes) {
            require(count >= 1 && count <= 9, "--nodes must be between 1 and 9, got " + count);
        }
        return Cell.matrix(workloads(subject), faults(subject), kinds, sizes).stream()
                .filter(cell ->
                        isGiven("--faults")
                                || cell.nodes() > 1
                                || !cell.faults().equals("partition"))
                .toList();
    }

    /** Asks the user's client program what it can do, if there is one. Call it on valid options. */
    void askClient(Subject subject, Path root, Consumer<String> progress) throws IOException {
        if (subject.hasClientProgram()) {
            List<String> functions =
                    workloads(subject).stream()
                            .flatMap(workload -> made(workload).functions().stream())
                            .distinct()
                            .toList();
            offer = ClientSurvey.ask(subject, nodes.getFirst(), functions, root, progress);
        }
    }

    private List<String> workloads(Subject subject) {
        List<String> supported = new ArrayList<>();
        for (String workload : asked()) {
            String refusal = whyNot(subject, workload);
            require(refusal.isEmpty() || !isGiven("--workload"), refusal);
            if (refusal.isEmpty()) {
                supported.add(workload);
            }
        }
        if (!supported.isEmpty()) {
            return List.copyOf(supported);
        }
        // A driver without compare-and-set.
        String plain = "register:cas=off";
        require(whyNot(subject, plain).isEmpty(), whyNot(subject, plain));
        return List.of(plain);
    }

    /** Returns the workloads that the user has named, or else the usual ones. */
    private List<String> asked() {
        if (!isGiven("--workload")) {
            return offer != null && offer.has(TxnStep.FUNCTION)
                    ? Workloads.offered()
                    : Workloads.names();
        }
        return workloads(String.join(",", workloadLists)).stream()
                .map(ProgramOptions::ownName)
                .toList();
    }

    private Workload made(String workload) {
        try {
            return Workloads.parse(workload).make(1, 1, 1);
        } catch (IllegalArgumentException e) {
            throw usage("--workload: " + e.getMessage());
        }
    }

    private String whyNot(Subject subject, String name) {
        Workload workload = made(name);
        String refusal = RequestedSettings.whyNotWaived(waive.waived(), workload);
        if (!refusal.isEmpty()) {
            return refusal;
        }
        if (offer != null) {
            return offer.fit(workload);
        }
        return isGiven("--workload") ? subject.whyNot(name) : subject.whyNotUnasked(name);
    }

    private List<String> faults(Subject subject) {
        if (isGiven("--faults")) {
            return chosenFaults();
        }
        // A program that is named in a kill is killed, even if it cannot survive that.
        String all =
                subject.choice().bin() != null && subject.lacks().contains(Family.KILL)
                        ? ALL_BUT_KILLS
                        : "all";
        if (searches()) {
            return List.of(all);
        }
        return faults.stream()
                .filter(name ->
                        subject.lacks().stream().noneMatch(family -> family.label().equals(name)))
                .filter(name ->
                        !name.equals("kill")
                                || !subject.policy()
                                        .waived(waive.waived())
                                        .contains(Promise.DURABILITY))
                .map(name -> name.equals("all") ? all : name)
                .toList();
    }

    /** As in a test, the faults are used together. Only shards that would be idle split them. */
    private List<String> chosenFaults() {
        try {
            var _ = FaultChoice.parse(String.join(",", faults));
        } catch (IllegalArgumentException e) {
            throw usage("--faults: " + e.getMessage());
        }
        List<String> real =
                faults.stream().filter(name -> !name.equals(FaultChoice.NO_FAULTS)).toList();
        return needsAllCells || real.isEmpty() ? faults : List.of(String.join("+", real));
    }

    /** Splits a list at its commas, but not between the options of one workload. */
    private static List<String> workloads(String list) {
        List<String> found = new ArrayList<>();
        for (String word : list.split(",", -1)) {
            boolean option = word.contains("=") && !word.contains(":") && !found.isEmpty();
            if (option) {
                found.add(found.removeLast() + "," + word);
            } else {
                found.add(word.strip());
            }
        }
        return found;
    }

    boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void require(boolean holds, String words) {
        if (!holds) {
            throw usage(words);
        }
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
