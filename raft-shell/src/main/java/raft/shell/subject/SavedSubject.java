package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ParameterException;

import raft.harness.cluster.ClusterKind;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.report.SourceProjectFinder;
import raft.harness.plan.NodeImplementation;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFailure;
import raft.harness.subject.Choice;
import raft.harness.subject.ProjectFiles;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.ClusterOption;
import raft.shell.command.Consent;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;
import raft.shell.command.Trust;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Finds the nodes of a replay. They are those of the project in which the user works, if the run
 * belongs to that project or to a copy of it.
 *
 * <p>A run of the nodes in the project's file is repeated on the nodes that this file names today,
 * because a fix may have changed it. Any other run names its nodes itself.
 */
public final class SavedSubject {

    private SavedSubject() {}

    /**
     * Returns the project's file if it names exactly these nodes and their client, otherwise null.
     */
    public static @Nullable Path optionsFileOf(Choice choice) {
        Path file = choice.isOwnNode() ? null : Home.trustedProjectFile();
        try {
            return file != null
                            && SubjectOptions.parse(ProjectFile.subjectWords(file))
                                    .choice(choice.binArguments())
                                    .equals(choice)
                    ? file
                    : null;
        } catch (ParameterException | UsageException e) {
            return null; // A file that does not work is not what the command has used.
        }
    }

    /**
     * @param given replaces the saved nodes, unless it is null
     * @throws UsageException if the run may not start its nodes, or its files are damaged
     */
    public static Choice of(
            SavedFailure source, @Nullable NodeImplementation given, Consent consent) {
        if (given != null && source.scenarioFile() == null) {
            throw new UsageException(
                    "--bin and --bug need a test case, a saved session or a seed; leave them out,"
                            + " because "
                            + ShortPath.of(source.path())
                            + " has other nodes");
        }
        if (given != null) {
            return of(given);
        }
        if (source.run() != null) {
            return ofRun(source.run(), consent);
        }
        return source.scenarioFile() == null ? ofProject() : ofScenario(source, consent);
    }

    public static Choice of(NodeImplementation nodes) {
        Choice choice = new RunOptions().choice(nodes.bin(), nodes.bug());
        return nodes.bin() == null ? choice.withCluster(ClusterKind.SIM) : choice;
    }

    /**
     * Returns the nodes on which a seed runs; null if the project's nodes do not run in the
     * simulator.
     */
    public static @Nullable Choice ofSeed(@Nullable NodeImplementation given) {
        if (given != null || Home.projectFile() == null) {
            return of(Objects.requireNonNullElse(given, new NodeImplementation(null, null)));
        }
        Choice project = ofProject();
        if (project.bin() != null) {
            return project;
        }
        return project.isOwnNode() ? of(project.simulatedNodes()) : null;
    }

    /**
     * Returns these nodes, prepared.
     *
     * @throws UsageException if they run only in real time
     */
    public static Subject inSimulator(Choice choice) throws IOException, InterruptedException {
        Subject subject = SubjectOptions.subject(choice);
        subject.prepare(List.of("n1", "n2", "n3"));
        if (!subject.mode().runsInMemory()) {
            throw new UsageException(
                    choice.bin()
                            + " runs in real time, so a seed cannot repeat its runs; add the"
                            + " extension 'steps' (docs/programs.md), or give a saved run to 'raft"
                            + " replay'");
        }
        return subject;
    }

    /** Returns a sentence if the replay starts code outside the project. */
    public static List<String> notices(Subject subject) {
        List<Path> outside =
                subject.needsUserFiles()
                        ? ProjectFiles.outside(subject.parts(), projectFolder())
                        : List.of();
        return outside.stream()
                .limit(1)
                .map(path -> "this replay starts code outside your project: " + path)
                .toList();
    }

    private static Path projectFolder() {
        Path file = Home.trustedProjectFile();
        return file == null ? Path.of("").toAbsolutePath() : file.resolveSibling("");
    }

    private static Choice ofProject() {
        Path file = Home.projectFile();
        if (file == null) {
            throw new UsageException(
                    "a fault schedule does not name its nodes, and there is no "
                            + Home.PROJECT_FILE
                            + " here; replay it in your project, or give your options to 'test"
                            + " --plan'");
        }
        String distrust = Trust.ofUser().problem(file);
        if (!distrust.isEmpty()) {
            throw new UsageException(distrust);
        }
        Choice choice = parse(ProjectFile.subjectWords(file), file).choice(List.of());
        return choice.leavesClusterOpen() && ClusterOption.engineProblem() != null
                ? choice.withCluster(ClusterKind.SIM)
                : choice;
    }

    private static Choice ofScenario(SavedFailure source, Consent consent) {
        NodeImplementation nodes =
                Objects.requireNonNullElse(savedNodes(source), new NodeImplementation(null, null));
        if (source.showed().simulation().equals(Showed.REAL_TIME) && nodes.bin() == null) {
            throw new UsageException(
                    source.path()
                            + " does not say which nodes it ran on; name the run or the plan.json"
                            + " of its finding");
        }
        consent.require(nodes, source.path());
        return of(nodes);
    }

    /** An older test case leaves it to the search in whose folder it lies. */
    private static @Nullable NodeImplementation savedNodes(SavedFailure source) {
        try {
            return source.showed().nodes() != null
                    ? source.showed().nodes()
                    : CampaignFolder.at(source.path().toAbsolutePath().resolveSibling("")).nodes();
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static Choice ofRun(SavedRun run, Consent consent) {
        Path saved = run.folder().resolve(SavedRun.TEST);
        RunParameters.Source source = run.parameters().source();
        SourceProjectFinder.Relocated place =
                source == null
                        ? new SourceProjectFinder.Relocated(
                                Path.of(""), olderWords(run.parameters()), List.of(), true)
                        : SourceProjectFinder.relocate(source, run.folder(), projectFolder());
        List<String> arguments = place.programArguments();
        Path project = projectOf(run, place.isHere());
        if (project != null && arguments.isEmpty()) {
            return requireNodes(project);
        }
        // A run from another machine may still fit the working folder.
        List<String> options =
                Files.isDirectory(place.folder())
                        ? RelativePaths.rebased(place.arguments(), place.folder())
                        : place.arguments();
        SubjectOptions.All parsed = parse(options, saved);
        // A stranger's run must not get the user's secrets before the user agrees.
        parsed.environment.values().removeIf(RunOptions.INHERITED::equals);
        Choice choice = parsed.choice(arguments);
        OwnPrograms own = OwnPrograms.ofUser();
        boolean wasTested =
                own.wasTested(place.folder(), place.arguments(), arguments)
                        || (source != null
                                && own.wasTested(
                                        Path.of(source.folder()),
                                        source.arguments(),
                                        source.programArguments()));
        if (!wasTested) {
            NodeImplementation simulated = choice.simulatedNodes();
            if (choice.isOwnNode()
                    || (arguments.isEmpty()
                            && options.equals(List.of("--bin", String.valueOf(choice.bin()))))) {
                consent.require(simulated, saved);
            } else {
                consent.require(
                        (ShellWords.line(options) + " " + ShellWords.line(arguments)).strip(),
                        saved);
            }
        }
        Choice whole = parse(options, saved).choice(arguments);
        return whole.isOwnNode() && whole.cluster() == null
                ? whole.withCluster(
                        run.parameters().kind().isSimulation()
                                ? ClusterKind.SIM
                                : ClusterKind.DOCKER)
                : whole;
    }

    /**
     * Returns the file of the project in the working folder, unless the run belongs to another
     * project.
     */
    private static @Nullable Path projectOf(SavedRun run, boolean isCopy) {
        RunParameters.Source source = run.parameters().source();
        String recorded =
                source == null ? "" : Objects.requireNonNullElse(source.optionsFile(), "");
        Path here = Home.trustedProjectFile();
        if (recorded.isEmpty() || here == null) {
            return null;
        }
        // The run may be a download from CI, or the project may have been copied with its runs.
        boolean isInside =
                run.folder().toAbsolutePath().normalize().startsWith(here.resolveSibling(""));
        return isCopy || isInside || !Files.exists(Path.of(recorded)) ? here : null;
    }

    /** Without such an option, the replay would test the lab's own node, and pass. */
    private static Choice requireNodes(Path project) {
        Choice choice = parse(ProjectFile.subjectWords(project), project).choice(List.of());
        if (choice.isOwnNode()) {
            throw new UsageException(
                    ShortPath.of(project) + " names no nodes any more; add --run or --bin again");
        }
        return choice;
    }

    private static SubjectOptions.All parse(List<String> options, Path file) {
        try {
            return SubjectOptions.parse(options);
        } catch (ParameterException e) {
            throw new UsageException(
                    ShortPath.of(file)
                            + " names its nodes wrongly ("
                            + e.getMessage()
                            + "); correct it");
        }
    }

    /** The first releases saved scenarios only for these two kinds of nodes. */
    private static List<String> olderWords(RunParameters test) {
        List<String> words = new ArrayList<>();
        ShellWords.add(words, "--bin", test.bin());
        ShellWords.add(words, "--bug", test.plantedBug());
        return words;
    }
}
