package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunSummary;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.Outcome;
import raft.harness.support.files.NewerFormatException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** A night as commands such as {@code why} see it. Its folder may have been moved or renamed. */
public final class SavedNight {
    private static final String OPTIONS = "night.json";
    private static final String PAGE = "index.html";

    private final NightFolder folder;

    private SavedNight(Path path) {
        this.folder = NightFolder.at(path);
    }

    /**
     * Returns the night that a path or a name means, or null.
     *
     * @param root the folder of all runs
     */
    public static @Nullable SavedNight find(Path root, String word) {
        return Stream.of(Path.of(word), root.resolve(word), root.resolve("nightly").resolve(word))
                .filter(Files::exists)
                .findFirst()
                .map(path -> path.endsWith(PAGE) ? path.toAbsolutePath().resolveSibling("") : path)
                .filter(path -> Files.isRegularFile(path.resolve(OPTIONS)))
                .map(SavedNight::new)
                .orElse(null);
    }

    /** Returns the night to which a run belongs, or null. */
    public static @Nullable SavedNight around(Path run) {
        Path night = run.toAbsolutePath().resolve("../../..").normalize();
        return Files.isRegularFile(night.resolve(OPTIONS)) ? new SavedNight(night) : null;
    }

    /** Leaves out the canaries of nights, whose violations say nothing about the user's program. */
    public static List<RunSummary> withoutCanaries(Path root, List<RunSummary> runs) {
        Map<Path, List<Path>> canaries = new HashMap<>();
        List<RunSummary> others = new ArrayList<>();
        for (RunSummary run : runs) {
            Path path = root.resolve(run.name()).toAbsolutePath().normalize();
            SavedNight night = run.plantedBug() == null ? null : around(path);
            if (night == null
                    || !canaries.computeIfAbsent(night.folder.path(), _ -> night.canaries())
                            .contains(path)) {
                others.add(run);
            }
        }
        return others;
    }

    private List<Path> canaries() {
        try {
            return folder.done().stream()
                    .filter(NightRun::isCanary)
                    .map(folder::folderOf)
                    .filter(Objects::nonNull)
                    .toList();
        } catch (IOException | NewerFormatException e) {
            return List.of(); // Such a run still says that its bug is planted.
        }
    }

    public Outcome verdict() throws IOException {
        return Outcome.of(folder.summary().verdict());
    }

    /** Returns one run of each violation that is still there. New ones come first. */
    public List<Path> findings() throws IOException {
        return FailureKey.byFailure(folder.doneHere()).values().stream()
                .flatMap(same ->
                        same.stream()
                                .filter(test -> test.isViolation() && !test.run().isEmpty())
                                .map(test -> Path.of(test.run()))
                                .filter(SavedRun::isOne)
                                .limit(1))
                .toList();
    }

    /** Says why a night without {@link #findings} has nothing to explain. */
    public String whyNoFinding() throws IOException {
        NightSummary summary = folder.summary();
        return "the nightly run "
                + summary.night()
                + switch (verdict()) {
                    case VALID -> " is valid, so there is nothing to explain";
                    case VIOLATION -> " has a violation, but lacks its run; copy its whole folder";
                    case ERROR, UNKNOWN, INSUFFICIENT_EVIDENCE ->
                            " has found no violation, but is not valid";
                };
    }

    /**
     * Returns what the night lacks, and one reason for each combination with a test that did not
     * pass.
     */
    public List<String> remarks() throws IOException {
        NightSummary summary = folder.summary();
        if (verdict() == Outcome.VALID) {
            return summary.remarks();
        }
        List<String> lines = new ArrayList<>(List.of(summary.whyUndecided()));
        Set<String> told = new HashSet<>();
        for (NightRun test : folder.doneHere()) {
            if (!test.isCanary() && !test.passed() && told.add(test.cell())) {
                lines.add(test.label() + ": " + test.why());
            }
        }
        return lines;
    }

    public Path page() {
        return folder.path().resolve(PAGE);
    }

    /** Returns its page, with the links and commands that fit a file in this folder. */
    public String html(Path pageFolder) throws IOException {
        return NightPage.of(
                folder, folder.doneHere().stream().map(NightRun::explained).toList(), pageFolder);
    }
}
