package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.nightly.SavedNight;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.shell.command.ProjectFindings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What the argument RUN of a command names. */
public sealed interface NamedRun {
    /**
     * @param isFolder whether the user has named all kept findings, and not one
     */
    record Kept(KeptFindings findings, boolean isFolder) implements NamedRun {}

    record Nightly(SavedNight night) implements NamedRun {}

    record Search(CampaignFolder folder) implements NamedRun {}

    record TestCase(Path file) implements NamedRun {}

    /** A file that the shell's verb {@code save} has written. */
    record SavedSession(Path file) implements NamedRun {}

    /** The folder of a run, or any other file, such as a history or a fault schedule. */
    record Recorded(Path path) implements NamedRun {}

    /** A folder with several histories or runs. */
    record Several(List<Path> paths) implements NamedRun {}

    /**
     * @throws picocli.CommandLine.ParameterException if the word names nothing
     */
    static NamedRun of(String word, Histories histories) throws IOException {
        Path path = Path.of(word);
        if (Files.isDirectory(path)
                && path.toAbsolutePath().normalize().endsWith(KeptFindings.FOLDER)) {
            return new Kept(KeptFindings.read(path, histories.root()), /* isFolder= */ true);
        }
        Path file =
                Files.exists(path)
                        ? path
                        : ProjectFindings.project()
                                .resolve(KeptFindings.FOLDER)
                                .resolve(word + ".json");
        if (KeptFindings.isOne(file)) {
            return new Kept(KeptFindings.ofFile(file, histories.root()), /* isFolder= */ false);
        }
        SavedNight night = SavedNight.find(histories.root(), word);
        if (night != null) {
            return new Nightly(night);
        }
        Path search = CampaignFolder.isOne(path) ? path : histories.runs().findSearch(word);
        if (search != null) {
            return new Search(CampaignFolder.at(search));
        }
        if (ScenarioFile.isOne(path)) {
            return new TestCase(path);
        }
        if (isSession(path)) {
            return new SavedSession(path);
        }
        List<Path> inFolder = histories.inFolder(word);
        return inFolder.size() > 1 ? new Several(inFolder) : new Recorded(histories.find(word));
    }

    private static boolean isSession(Path file) {
        return ScenarioFile.hasField(file, "decisions") && JourneyFile.isOne(file);
    }

    /** Returns the file that repeats it if it is a session of the shell; otherwise null. */
    default @Nullable Path session() {
        return switch (this) {
            case SavedSession(Path file) -> file;
            case Recorded(Path run) when isSession(run.resolve(RepeatCommand.JOURNEY)) ->
                    run.resolve(RepeatCommand.JOURNEY);
            default -> null;
        };
    }

    /** Returns the runs or files that it stands for. Those of the worst findings come first. */
    default List<Path> paths() throws IOException {
        return switch (this) {
            case Kept kept -> {
                List<Path> copies = new ArrayList<>();
                for (String name : kept.findings.byName().keySet()) {
                    copies.add(kept.findings.playable(name));
                }
                yield copies;
            }
            case Nightly(SavedNight night) -> night.findings();
            case Search(CampaignFolder folder) ->
                    folder.distinctFindings().stream()
                            .map(SavedFinding::evidence)
                            .filter(Files::exists)
                            .toList();
            case TestCase(Path file) -> List.of(file);
            case SavedSession(Path file) -> List.of(file);
            case Recorded(Path path) -> List.of(path);
            case Several(List<Path> paths) -> paths;
        };
    }
}
