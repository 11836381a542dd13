package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ParameterException;

import raft.harness.explain.report.Parameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.plan.NodeChoice;
import raft.harness.subject.Choice;
import raft.harness.support.files.ShellWords;
import raft.shell.command.Consent;
import raft.shell.command.Home;
import raft.shell.command.OwnPrograms;
import raft.shell.live.UsageException;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What a saved run has tested, as options for a replay.
 *
 * <p>A run of the nodes in the project's file is repeated on the nodes that this file names today,
 * because a fix may have changed it. Any other run names its nodes itself.
 *
 * @param options they work in the working folder
 * @param programArguments the words after {@code --}
 */
public record SavedSubject(List<String> options, List<String> programArguments) {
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
     * @throws UsageException if the run may not start its nodes, or its files are damaged
     */
    public static SavedSubject of(SavedRun run, Consent consent) {
        Path saved = run.folder().resolve(SavedRun.TEST);
        Parameters.Source source = run.parameters().source();
        List<String> arguments = source == null ? List.of() : source.programArguments();
        Path project = projectOf(run);
        if (project != null && arguments.isEmpty()) {
            return new SavedSubject(requireNodes(project), arguments);
        }
        Path folder = Path.of(source == null ? "" : source.folder());
        List<String> words = source == null ? olderWords(run.parameters()) : source.arguments();
        // A run from another machine may still fit the working folder.
        List<String> options =
                new ArrayList<>(
                        Files.isDirectory(folder) ? RelativePaths.rebased(words, folder) : words);
        SubjectOptions.All parsed = parse(options, saved);
        parsed.environment.values().removeIf(RunOptions.INHERITED::equals);
        Choice choice = parsed.choice(arguments);
        if (!OwnPrograms.ofUser().wasTested(folder, words, arguments)) {
            NodeChoice simulated = choice.simulatedNodes();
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
        if (choice.isOwnNode() && choice.cluster() == null) {
            options.addAll(
                    List.of(
                            "--cluster",
                            run.parameters().kind().isSimulation() ? "sim" : "docker"));
        }
        return new SavedSubject(options, arguments);
    }

    /** Returns whether the project's file leaves no choice of the number of nodes. */
    public static boolean projectFixesNodes() {
        Path file = Home.trustedProjectFile();
        return file != null && ProjectFile.subjectWords(file).contains("--compose");
    }

    /**
     * Returns the file of the project in the working folder, unless the run belongs to another
     * project.
     */
    private static @Nullable Path projectOf(SavedRun run) {
        Parameters.Source source = run.parameters().source();
        String recorded =
                source == null ? "" : Objects.requireNonNullElse(source.optionsFile(), "");
        Path here = Home.trustedProjectFile();
        if (recorded.isEmpty() || here == null) {
            return null;
        }
        // The run may be a download from CI, or the project may have been copied with its runs.
        boolean isInside =
                run.folder().toAbsolutePath().normalize().startsWith(here.resolveSibling(""));
        return here.equals(Path.of(recorded)) || isInside || !Files.exists(Path.of(recorded))
                ? here
                : null;
    }

    /** Without such an option, the replay would test the lab's own node, and pass. */
    private static List<String> requireNodes(Path project) {
        List<String> options = ProjectFile.subjectWords(project);
        if (parse(options, project).choice(List.of()).isOwnNode()) {
            throw new UsageException(
                    ShortPath.of(project) + " names no nodes any more; add --run or --bin again");
        }
        return options;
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
    private static List<String> olderWords(Parameters test) {
        List<String> words = new ArrayList<>();
        ShellWords.add(words, "--bin", test.bin());
        ShellWords.add(words, "--bug", test.plantedBug());
        return words;
    }
}
