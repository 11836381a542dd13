package raft.harness.search.nightly;

import org.jspecify.annotations.Nullable;

import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The results of a night (one nightly run) so far, and the files that show them. */
final class NightResults {
    /**
     * A canary is a planted bug that the night must find. One or two seeds may miss it. After three
     * misses, the verdict "valid" of the other tests cannot be trusted.
     */
    static final int CANARY_TRIES = 3;

    /** An inconclusive test is repeated at most this often, each time with another seed. */
    static final int REPETITIONS_MAX = 2;

    private final Path root;
    private final EarlierNights earlier;
    private final NightOptions options;
    private final NightFolder folder;
    private final List<NightRun> runs;

    /** Problems that belong to no single test, for example a failure of 'sim score'. */
    final List<String> problems = new ArrayList<>();

    /** If the night was split among machines: the parts with missing or incomplete results. */
    final List<Shard> missing = new ArrayList<>();

    /** The test that had no verdict yet at the end of the budget, or "". */
    String stoppedTest = "";

    /** Those that are in force in the project. */
    final List<AcceptedFinding> acceptances = new ArrayList<>();

    /** How many planted bugs the simulation found, and how many there were. */
    int[] score = {0, 0};

    /**
     * @param root the folder of all runs
     */
    NightResults(Path root, NightOptions options, NightFolder folder, EarlierNights earlier)
            throws IOException {
        this.earlier = earlier;
        this.root = root;
        this.options = options;
        this.folder = folder;
        this.runs = folder.doneHere();
    }

    /** Returns all finished tests, in the order in which they ended. */
    List<NightRun> runs() {
        return runs;
    }

    long spentMillis() {
        return Math.round(1e3 * runs.stream().mapToDouble(NightRun::wallSeconds).sum());
    }

    void add(NightRun run) throws IOException {
        folder.append(run);
        runs.add(run);
    }

    /**
     * @param name the {@link Cell#id} of a test, or the name of a canary
     */
    boolean has(String name, int round) {
        return runs.stream().anyMatch(run -> run.cell().equals(name) && run.round() == round);
    }

    /** Returns the last test of a combination in a round if it must be repeated, otherwise null. */
    @Nullable NightRun toRepeat(Cell cell, int round) {
        return runs.reversed().stream()
                .filter(run -> run.round() == round && run.cell().equals(cell.id()))
                .findFirst()
                .filter(last ->
                        last.isInconclusive()
                                && !last.isInDoubt()
                                && last.repetition() < REPETITIONS_MAX)
                .orElse(null);
    }

    static String name(NightOptions.Canary canary) {
        return "canary, " + canary.cluster();
    }

    boolean found(NightOptions.Canary canary) {
        return runs.stream().anyMatch(run -> run.cell().equals(name(canary)) && run.isViolation());
    }

    /** Returns the canaries that were missed in all of their tries. */
    private List<NightOptions.Canary> missed() {
        return options.canaries().stream()
                .filter(canary -> has(name(canary), CANARY_TRIES - 1))
                .filter(canary -> !found(canary))
                .toList();
    }

    /** Returns the value of {@link NightSummary#canary}. */
    private String canary() {
        if (options.canaries().isEmpty()) {
            return "none";
        }
        if (!missed().isEmpty()) {
            return "missed";
        }
        return options.canaries().stream().allMatch(this::found) ? "found" : "pending";
    }

    /** Returns what the first round has taken, plus an estimate for the tests that it left out. */
    private double secondsForAll() {
        double spent =
                runs.stream()
                        .filter(run -> run.round() == 0)
                        .mapToDouble(NightRun::wallSeconds)
                        .sum();
        return spent
                + options.cells().stream()
                        .filter(cell -> !has(cell.id(), 0))
                        .mapToDouble(cell -> expectedSeconds(cell.cluster()))
                        .sum();
    }

    /**
     * Returns the duration of the last test on this kind of cluster, or else {@link
     * NightOptions#timeMillis}.
     */
    private double expectedSeconds(String cluster) {
        return runs.reversed().stream()
                .filter(run -> run.cluster().equals(cluster) && !run.isCanary())
                .filter(run -> run.wallSeconds() > 0)
                .findFirst()
                .map(NightRun::wallSeconds)
                .orElse(options.timeMillis() / 1e3);
    }

    /** Saves the results of a night that goes on. */
    NightSummary saveRunning(Night.Now now) throws IOException {
        return save(false, now);
    }

    /**
     * @param finished false if the night was stopped
     */
    NightSummary saveEnded(boolean finished) throws IOException {
        return save(finished, null);
    }

    /**
     * Writes all files that show the results so far.
     *
     * @param now what is running, or null if the night has ended or was stopped
     */
    private NightSummary save(boolean finished, Night.@Nullable Now now) throws IOException {
        NightSummary summary = summary(finished);

        folder.save("summary.json", FileFormat.NIGHT_SUMMARY, summary);
        NightPage.write(root, folder, options, summary, runs, now);
        // This comes last, so that it turns green only when nothing can fail any more.
        folder.write("junit.xml", JUnitXml.of(summary, options, runs));
        return summary;
    }

    private NightSummary summary(boolean finished) {
        List<String> all = new ArrayList<>(problems);
        if (finished && missing.isEmpty() && runs.stream().allMatch(NightRun::isCanary)) {
            all.add("The time budget was too small for even one test.");
        }
        for (NightOptions.Canary canary : missed()) {
            NightRun last =
                    runs.reversed().stream()
                            .filter(run -> run.cell().equals(name(canary)))
                            .findFirst()
                            .orElseThrow();
            all.add(
                    String.format(
                            "The mutant %s was not found, so do not trust the verdict 'valid'"
                                    + " on the cluster '%s'. To see why: %s",
                            canary.bug(), canary.cluster(), last.explain()));
        }
        String name = folder.path().getFileName().toString();
        return NightSummary.of(
                name,
                options,
                finished,
                secondsForAll(),
                runs,
                canary(),
                score,
                missing,
                all,
                stoppedTest,
                earlier.notSeenIn(runs),
                acceptances);
    }
}
