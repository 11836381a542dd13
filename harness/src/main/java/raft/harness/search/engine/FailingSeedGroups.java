package raft.harness.search.engine;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.run.RunFolder;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Finding;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SeedRecorder;
import raft.harness.search.Shrinker;
import raft.harness.search.ShrunkScenario;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;

/**
 * Groups the failing seeds of a search in virtual time by the violation that they show (their
 * signature). At the end, it shrinks one seed of each group and records it as a run, which has a
 * report like any other.
 */
final class FailingSeedGroups {
    static final int SHRINK_SECONDS = 20;
    private static final int SHRUNK_MAX = 3;

    /** The seed that stands for a group. */
    private record Example(
            long seed,
            Scenario scenario,
            Showed showed,
            String words,
            long eventCount,
            double seconds) {
        FindingSignature signature() {
            return Objects.requireNonNull(showed.signature());
        }
    }

    private final SeedRecorder recorder;
    private final NodeCode code;
    private final NodeImplementation nodes;
    private final SearchOptions options;
    private final CampaignFolder folder;
    private final SearchListener listener;
    private final Map<FindingSignature, Example> examples = new HashMap<>();
    private final Map<FindingSignature, Long> counts = new HashMap<>();

    FailingSeedGroups(
            Subject subject,
            NodeCode code,
            SearchOptions options,
            CampaignFolder folder,
            SeedRecorder recorder,
            SearchListener listener) {
        this.recorder = recorder;
        this.code = code;
        this.nodes = subject.choice().simulatedNodes();
        this.options = options;
        this.folder = folder;
        this.listener = listener;
    }

    /** Takes a failed run, and returns how many seeds have its signature now. */
    long add(long seed, Scenario scenario, SimRun.Result failure, double seconds) {
        var example =
                new Example(
                        seed,
                        scenario,
                        Showed.of(failure, nodes).by(code.program()),
                        failure.judgment().words(),
                        failure.eventCount(),
                        seconds);
        FindingSignature signature = example.signature();
        // Without shrinking, the shortest run is the best example.
        Comparator<Example> bySize =
                Comparator.comparingLong(one -> options.shrinks() ? 0 : one.eventCount);
        examples.merge(
                signature, example, BinaryOperator.minBy(bySize.thenComparingLong(Example::seed)));
        return counts.merge(signature, 1L, Long::sum);
    }

    void saveAll() throws IOException, InterruptedException {
        int seconds =
                options.shrinking() == null
                        ? SHRINK_SECONDS
                        : Math.toIntExact(options.shrinking().toSeconds());
        // Ctrl-C ends only the phase in which it was pressed.
        BooleanSupplier stopped =
                listener.isStopped() ? options.deadline()::hasPassed : listener::isStopped;
        List<Example> all = new ArrayList<>(examples.values());
        all.sort(
                Comparator.comparing((Example one) -> one.signature().kind())
                        .thenComparingLong(Example::seed));
        Path latest = null;
        for (Example example : all) {
            boolean isOfNodes = !example.signature().rule().equals(Rules.SIMULATOR.name());
            boolean shrinks =
                    isOfNodes
                            && seconds > 0
                            && all.indexOf(example) < SHRUNK_MAX
                            && !stopped.getAsBoolean();
            ScenarioFile.write(
                    folder.wholeScenario(example.seed), example.scenario, example.showed);
            Path file =
                    shrinks
                            ? shrink(example, seconds, stopped)
                            : folder.wholeScenario(example.seed);
            Finding recorded = isOfNodes ? recorder.record(file, example.signature()) : null;
            long count = Objects.requireNonNull(counts.get(example.signature()));
            Path evidence = recorded == null ? file : recorded.run().folder();
            var saved =
                    new SavedFinding(
                            example.signature(), List.of(), example.words, count, evidence);
            folder.findings().add(saved, example.seconds);
            listener.found(saved, recorded);
            latest = latest == null && recorded != null ? evidence : latest;
        }
        if (latest != null) {
            RunFolder.pointLatest(options.root().toAbsolutePath(), latest.toAbsolutePath());
        }
    }

    /** Returns the file of the smallest scenario. */
    private Path shrink(Example example, int seconds, BooleanSupplier stopped)
            throws IOException, InterruptedException {
        long seed = example.seed;
        SimRun.Result failure = SimRun.run(example.scenario, code, null);
        String other = example.showed.difference(failure, nodes);
        if (!other.isEmpty()) {
            listener.print("seed " + seed + " was not shrunk. " + other);
            return folder.wholeScenario(seed);
        }
        listener.tell("shrinking seed " + seed + " for up to " + seconds + " s");
        ShrunkScenario small =
                ShrunkScenario.of(
                        example.scenario,
                        failure,
                        code,
                        nodes,
                        seconds,
                        stopped,
                        folder.scenario(seed));
        listener.print("seed %d shrunk: %s".formatted(seed, Shrinker.size(small.scenario())));
        if (!small.difference().isEmpty()) {
            listener.print(small.secondRun());
        }
        return folder.scenario(seed);
    }
}
