package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.plan.Scenario;
import raft.harness.search.LooseTestCases;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.search.SeedScenarios;
import raft.harness.search.engine.Search;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.Candidates;
import raft.shell.command.SecondsOption;
import raft.shell.live.UsageException;
import raft.shell.subject.ProgramOptions;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SavedSubject;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The options that belong to a seed. With those of a search, a seed gives that search's run. */
class SeedOptions {
    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            description = "with a seed: how long clients send requests (default: as in 'search')")
    private @Nullable Integer seconds;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "with a seed: what clients do (default: as in 'search')")
    private @Nullable String workload;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "with a seed and --bin: cluster size (default: the seed chooses)")
    private @Nullable Integer nodes;

    /** A search also takes its faults from the project's file. */
    private static final class OfProject extends SeedOptions {
        @Option(names = "--faults")
        @Nullable String faults;
    }

    boolean isGiven() {
        return seconds != null || workload != null || nodes != null;
    }

    /**
     * Saves the test case of a seed.
     *
     * @param isOfProject whether the project's file has named the nodes, so that its options count
     */
    ReplayTarget target(long seed, Choice choice, boolean isOfProject, Path root)
            throws IOException, InterruptedException {
        OfProject project = new OfProject();
        if (isOfProject) {
            ProjectFile.fill(project);
        }
        Subject subject = SavedSubject.inSimulator(choice);
        var builder = new SearchOptions.Builder(root);
        builder.faults = project.faults;
        applyTo(builder, project);
        applyTo(builder, this);
        if (builder.nodes != 0 && choice.isOwnNode()) {
            throw new UsageException(
                    "for the lab's own node, the seed chooses the size; leave --nodes out");
        }
        SearchOptions options = builder.build(subject);
        String refusal = Search.whyNot(subject, options);
        if (!refusal.isEmpty()) {
            throw new UsageException(refusal);
        }
        Scenario scenario = new SeedScenarios(subject, options).of(seed);
        Path file = LooseTestCases.newFile(root, seed);
        ScenarioFile.write(file, scenario, Showed.notYet(choice.simulatedNodes()));
        return new ReplayTarget(SavedFailure.ofScenario(file), subject);
    }

    private static void applyTo(SearchOptions.Builder builder, SeedOptions given) {
        if (given.seconds != null) {
            if (given.seconds < 1 || given.seconds > SearchOptions.SECONDS_MAX) {
                throw new UsageException("--time-limit must be between 1s and 3600s");
            }
            builder.time = Duration.ofSeconds(given.seconds);
        }
        if (given.workload != null) {
            builder.workload = ProgramOptions.ownName(given.workload);
        }
        if (given.nodes != null) {
            builder.nodes = given.nodes;
        }
    }
}
