package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.plan.NodeImplementation;
import raft.harness.search.SavedFailure;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.shell.command.Consent;
import raft.shell.live.UsageException;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SavedSubject;
import raft.shell.subject.SubjectOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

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
        if (source.run() == null && source.scenarioFile() == null) {
            ProjectFile.fill(project);
        }
        MaelstromOptions maelstrom = new MaelstromOptions();
        int nodes = project.nodes == null ? 0 : maelstrom.settleNodes(project.nodes);
        return new ReplayOptions(
                root,
                OneTest.context(subject),
                budget,
                project.load.asked(maelstrom, Math.max(1, nodes)),
                nodes,
                project.time.mode);
    }
}
