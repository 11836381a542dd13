package raft.harness.explain.report;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.SourceProject;
import raft.harness.real.mit.MitSolution;
import raft.harness.support.files.UserText;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the source code of a saved run's nodes. If the run was recorded elsewhere, as in CI, its
 * project may be around the run's folder or the working folder.
 */
public final class SourceProjectFinder {
    private static final int OPTIONS_BYTES_MAX = 100_000;

    private final RunParameters.Source source;
    private final @Nullable Path optionsFile;
    private final Path workingFolder;

    /** The top folder of the project when the run was recorded. */
    private final Path recorded;

    private SourceProjectFinder(RunParameters.Source source) {
        this.source = source;
        this.workingFolder = Path.of(source.folder().replace("\0", "")).toAbsolutePath();
        String file = Objects.requireNonNullElse(source.optionsFile(), "").replace("\0", "");
        this.optionsFile = file.isEmpty() ? null : Path.of(file).toAbsolutePath();
        this.recorded =
                optionsFile == null
                        ? upper(workingFolder, source.arguments())
                        : optionsFile.resolveSibling("").toAbsolutePath();
    }

    /** A command in a subfolder of its project has the project as its --workdir. */
    private static Path upper(Path folder, List<String> arguments) {
        int at = arguments.indexOf("--workdir");
        boolean goesUp =
                at >= 0
                        && at + 1 < arguments.size()
                        && arguments.get(at + 1).matches("\\.\\.(/\\.\\.)*");
        return goesUp ? folder.resolve(arguments.get(at + 1)).normalize() : folder;
    }

    /**
     * The options of a saved run, for the place at which its project is now.
     *
     * @param folder their paths are relative to it
     * @param isHere whether that is the project in which the user works
     */
    public record Relocated(
            Path folder, List<String> arguments, List<String> programArguments, boolean isHere) {}

    /**
     * Moves a run's options to the project {@code here} if that is a copy of the run's own, and
     * otherwise leaves them where its project is.
     */
    public static Relocated relocate(RunParameters.Source source, Path runFolder, Path here) {
        SourceProjectFinder locator = new SourceProjectFinder(source);
        boolean isHere = here.equals(locator.recorded) || locator.holdsProject(here);
        Path top = isHere ? here : locator.top(runFolder);
        UnaryOperator<String> move = word -> locator.moved(word, top);
        return new Relocated(
                locator.folder(top),
                source.arguments().stream().map(move).toList(),
                source.programArguments().stream().map(move).toList(),
                isHere);
    }

    /** Returns null unless the nodes are a program of the user. */
    public static @Nullable SourceProject of(SavedRun run) {
        RunParameters.Source source = run.parameters().source();
        if (source == null
                || Stream.of("--bin", "--run", "--compose")
                        .noneMatch(source.arguments()::contains)) {
            return null;
        }
        SourceProjectFinder locator = new SourceProjectFinder(source);
        return locator.at(locator.top(run.folder()));
    }

    private Path top(Path runFolder) {
        if (Files.exists(optionsFile == null ? recorded : optionsFile)) {
            return recorded;
        }
        return Stream.of(runFolder, Path.of(""))
                .flatMap(start ->
                        Stream.iterate(
                                start.toAbsolutePath().normalize(),
                                Objects::nonNull,
                                Path::getParent))
                .filter(this::holdsProject)
                .findFirst()
                .orElse(recorded);
    }

    /**
     * A place in another project's source would mislead, so the folder must have the run's program
     * or command.
     */
    private boolean holdsProject(Path top) {
        if (top.getParent() == null) {
            return false;
        }
        if (Files.isRegularFile(folder(top).resolve(value("--compose", top)))
                || at(top).named().stream()
                        .anyMatch(file -> file.startsWith(top) && !isElsewhere(file))) {
            return true;
        }
        Path file =
                optionsFile == null
                        ? top.resolve("raft.options")
                        : top.resolve(recorded.relativize(optionsFile));
        try {
            String command = value("--run", recorded) + value("--bin", recorded);
            return Files.isRegularFile(file)
                    && !command.isEmpty()
                    && UserText.read(file, OPTIONS_BYTES_MAX).contains(command);
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * A file that the run has named by its full path is in every folder above it, and says nothing
     * about those.
     */
    private boolean isElsewhere(Path file) {
        return !file.startsWith(recorded)
                && source.arguments().stream().anyMatch(word -> word.contains(file.toString()));
    }

    private Path folder(Path top) {
        return top.resolve(recorded.relativize(workingFolder)).normalize();
    }

    private SourceProject at(Path top) {
        if (source.arguments().contains("--bin")) {
            return SourceProject.ofProgram(folder(top), value("--bin", top));
        }
        Path work = folder(top).resolve(value("--workdir", top));
        String command = value("--run", top);
        try {
            MitSolution solution = MitSolution.namedIn(command, work);
            return solution == null
                    ? SourceProject.of(work, command, value("--client", top))
                    : SourceProject.ofFiles(work, solution.files());
        } catch (IOException e) {
            return SourceProject.ofFiles(work, List.of()); // The source is gone.
        }
    }

    /** Returns an option's value, with its absolute paths moved to another top folder. */
    private String value(String option, Path top) {
        List<String> arguments = source.arguments();
        int at = arguments.indexOf(option);
        return at < 0 || at + 1 == arguments.size() ? "" : moved(arguments.get(at + 1), top);
    }

    private String moved(String word, Path top) {
        return word.replace("\0", "")
                .replaceAll(
                        "(?<![\\w./-])" + Pattern.quote(recorded.toString()) + "(?![\\w.-])",
                        Matcher.quoteReplacement(top.toString()));
    }
}
