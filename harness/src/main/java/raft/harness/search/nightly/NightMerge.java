package raft.harness.search.nightly;

import raft.harness.judge.Outcome;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Combines the results of all shards into one nightly run (a night), as if one machine had run
 * everything.
 *
 * <p>A shard may appear several times, for example because its first machine died. Each test then
 * counts once, with its worst result. So a repeated shard can never hide a failure.
 */
public final class NightMerge {
    /** A test, and the folder of the shard that ran it. */
    private record Source(NightRun run, NightFolder folder) {}

    private NightMerge() {}

    /**
     * Creates the folder of the whole night. The folders of the shards stay unchanged.
     *
     * @param root the folder of all runs
     * @param tests receives each test
     * @throws IllegalArgumentException with a sentence for the user if {@code parts} are not the
     *     shards of one night
     */
    public static NightSummary merge(Path root, ShardFolders parts, Consumer<NightRun> tests)
            throws IOException {
        List<NightFolder> folders = parts.with("night.json").stream().map(NightFolder::at).toList();
        NightFolder first = folders.getFirst();
        NightOptions whole = whole(folders);
        Set<Shard> missing = new TreeSet<>(Shard.split(first.options().shard().of()));
        Map<List<Object>, Source> worst = new LinkedHashMap<>();
        int[] score = {0, 0};
        List<AcceptedFinding> acceptances = new ArrayList<>();
        for (NightFolder folder : folders) {
            ShardFolders.checkSame(
                    first.path(), first.sharedOptions(), folder.path(), folder.sharedOptions());
            for (NightRun run : folder.done()) {
                worst.merge(
                        List.of(
                                run.cell(),
                                run.round(),
                                run.repetition(),
                                Objects.toString(run.finding(), "")),
                        new Source(run, folder),
                        (one, other) -> isWorse(other.run(), one.run()) ? other : one);
            }
            if (folder.isFinished()) {
                missing.remove(folder.options().shard());
                NightSummary summary = folder.summary();
                acceptances.addAll(summary.unusedAcceptances());
                boolean better = score[1] == 0 || summary.score() > score[0];
                score = better ? summary.scores() : score;
            }
        }
        for (Source source : List.copyOf(worst.values())) {
            if (source.run().finding() != null) {
                worst.remove(
                        List.of(
                                source.run().cell(),
                                source.run().round(),
                                source.run().repetition(),
                                ""));
            }
        }
        NightFolder night = NightFolder.create(root, whole, first.begin());
        var earlier = new EarlierNights(root, first.begin(), whole.subject());
        NightResults results = new NightResults(root, whole, night, earlier);
        for (Source source : inOrder(worst.values(), whole)) {
            NightRun run = copy(source, night, earlier, results.runs());
            results.add(run);
            tests.accept(run);
        }
        results.missing.addAll(missing);
        results.score = score;
        results.acceptances.addAll(acceptances);
        if (whole.scoreMillis() > 0 && score[1] == 0) {
            results.problems.add("The score of mutants is missing: no shard has measured it.");
        }
        return results.saveEnded(true);
    }

    /**
     * A test that did not pass is worse than one that passed. A canary (a test with a planted bug)
     * does not pass if it misses its bug.
     */
    private static boolean isWorse(NightRun run, NightRun other) {
        return run.passed() != other.passed()
                ? other.passed()
                : Outcome.of(run.verdict()).compareTo(Outcome.of(other.verdict())) > 0;
    }

    /** Returns the tests in the order in which one machine runs them. */
    private static List<Source> inOrder(Iterable<Source> sources, NightOptions options) {
        List<String> names =
                Stream.concat(
                                options.canaries().stream().map(NightResults::name),
                                options.matrix().stream().map(Cell::id))
                        .toList();
        List<Source> sorted = new ArrayList<>();
        sources.forEach(sorted::add);
        sorted.sort(
                Comparator.comparing((Source source) -> !source.run().isCanary())
                        .thenComparingInt(s -> s.run().isCanary() ? 0 : s.run().round())
                        .thenComparingInt(source -> names.indexOf(source.run().cell()))
                        .thenComparingInt(source -> source.run().round()));
        return sorted;
    }

    /**
     * Copies the files of a test, and returns the test with its new paths.
     *
     * @param copied the tests before it
     */
    private static NightRun copy(
            Source source, NightFolder night, EarlierNights earlier, List<NightRun> copied)
            throws IOException {
        NightRun run = source.run();
        FileTools.copyTree(source.folder().log(run), night.log(run));
        Path from = source.folder().folderOf(run);
        if (from != null) {
            FileTools.copyTree(from, Objects.requireNonNull(night.folderOf(run)));
        }
        return night.located(run, copied)
                .explained()
                .seenBefore(earlier.firstSighting(run), earlier.isStillOpen(run));
    }

    private static NightOptions whole(List<NightFolder> shards) throws IOException {
        NightOptions whole = shards.getFirst().options().withShard(Shard.ALL);
        if (shards.getFirst().knowsMatrix()) {
            return whole;
        }
        Set<Cell> cells = new LinkedHashSet<>();
        for (NightFolder shard : shards) {
            cells.addAll(shard.options().cells());
        }
        return whole.with(List.copyOf(cells), whole.source());
    }
}
