package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.faults.Promise;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.search.SavedFailure;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.workload.Workloads;
import raft.shell.command.Consent;
import raft.shell.live.UsageException;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SavedSubject;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.WaiveOption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** A saved failure, and the nodes on which a command plays it again. */
record ReplayTarget(SavedFailure source, Subject subject) {

    /** The options of the project's file that a copy of a plan may need. */
    private static final class ProjectOptions {
        @Mixin LoadOptions load = new LoadOptions();
        @Mixin TimeOptions time = new TimeOptions();

        @Option(
                names = {"--nodes", "--size"},
                converter = MaelstromOptions.Nodes.Reader.class)
        MaelstromOptions.@Nullable Nodes nodes;
    }

    private static final class Waivers {
        @Mixin WaiveOption waive = new WaiveOption();
    }

    /**
     * @param given replaces the saved nodes, unless it is null
     * @throws UsageException if the nodes may not start, or do not exist
     */
    static ReplayTarget of(
            SavedFailure source, @Nullable NodeImplementation given, Consent consent) {
        return new ReplayTarget(
                source, SubjectOptions.subject(SavedSubject.of(source, given, consent)));
    }

    /** Reads the folder of a run, a test case or a fault schedule. */
    static SavedFailure read(Path found) throws IOException {
        Path folder = Files.isDirectory(found) ? found : found.toAbsolutePath().resolveSibling("");
        boolean isOfRun =
                (found.endsWith(SavedRun.PLAN) || found.endsWith(ScenarioFile.NAME))
                        && Files.exists(folder.resolve(SavedRun.TEST));
        if (Files.isDirectory(found) || isOfRun) {
            // The link 'latest' moves with each run of the replay.
            SavedRun saved =
                    new SavedRun(Files.isSymbolicLink(folder) ? folder.toRealPath() : folder);
            if (!RepeatCommand.canReplay(saved)) {
                String own = RepeatCommand.of(saved);
                throw new UsageException(
                        ShortPath.of(folder)
                                + " has no fault schedule to replay; "
                                + (own.isEmpty()
                                        ? "'check' judges its history again"
                                        : "it was made by: " + own));
            }
            return SavedFailure.ofRun(saved);
        }
        if (ScenarioFile.isOne(found)) {
            return SavedFailure.ofScenario(found);
        }
        if (!ScenarioFile.hasField(found, "faults")) {
            throw new UsageException(
                    found
                            + " is not a fault schedule, a test case or a saved session; name one,"
                            + " or the folder of a run");
        }
        return SavedFailure.ofPlan(found);
    }

    /**
     * @param root the folder of all runs
     */
    ReplayOptions options(Path root, @Nullable Duration budget) {
        ProjectOptions project = new ProjectOptions();
        boolean isCopy = source.run() == null && source.scenarioFile() == null;
        if (isCopy) {
            ProjectFile.fill(project);
        }
        MaelstromOptions maelstrom = new MaelstromOptions();
        int nodes = project.nodes == null ? 0 : maelstrom.settleNodes(project.nodes);
        RequestedSettings asked = project.load.asked(maelstrom, Math.max(1, nodes));
        return new ReplayOptions(
                root,
                OneTest.context(subject),
                budget,
                isCopy ? asked : asked.waiving(waiversOfProject()),
                nodes,
                project.time.mode);
    }

    /**
     * Returns the waivers in raft.options that set other findings aside. Those that only rule out
     * faults do not apply, because a replay needs the saved faults.
     */
    private Set<Promise> waiversOfProject() {
        if (SavedSubject.optionsFileOf(subject.choice()) == null) {
            return Set.of();
        }
        var project = new Waivers();
        ProjectFile.fill(project);
        SavedTestSettings test = source.settings();
        String workload =
                test != null
                        ? test.workload()
                        : source.scenarios().isEmpty()
                                ? Scenario.REGISTER
                                : source.scenario().workload();
        boolean hasRegisters =
                RequestedSettings.whyNotWaived(
                                Set.of(Promise.FRESH_READS),
                                Workloads.parse(workload).make(1, 1, 1))
                        .isEmpty();
        return project.waive.waived().stream()
                .filter(promise ->
                        promise == Promise.PROGRESS
                                || (promise == Promise.FRESH_READS && hasRegisters))
                .collect(Collectors.toUnmodifiableSet());
    }
}
