package raft.harness.search.engine;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.faults.FaultKind;
import raft.harness.judge.CommandRecord;
import raft.harness.plan.episodes.SwarmTestingConfig;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.OptionalStoreFeature;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Knows which kinds of request ({@link OptionalStoreFeature}) a store supports. Each gets a trial,
 * on a cluster of its own. Thread-safe.
 */
final class SupportedStoreFeatures {
    /** A leader may change by itself during a trial. */
    private static final int TRIALS_MAX = 3;

    private final SearchOptions options;
    private final CommandRecord record;
    private final Consumer<String> notices;
    private final Set<OptionalStoreFeature> offered = EnumSet.noneOf(OptionalStoreFeature.class);
    private final Set<OptionalStoreFeature> tried = EnumSet.noneOf(OptionalStoreFeature.class);
    private final Set<OptionalStoreFeature> passed = EnumSet.noneOf(OptionalStoreFeature.class);

    private final Multiset<OptionalStoreFeature> failures =
            EnumMultiset.create(OptionalStoreFeature.class);
    private final Map<OptionalStoreFeature, CommandRecord.Work> owed =
            new EnumMap<>(OptionalStoreFeature.class);
    private final List<String> gaps = new ArrayList<>();

    SupportedStoreFeatures(SearchOptions options, CommandRecord record, Consumer<String> notices) {
        this.options = options;
        this.record = record;
        this.notices = notices;
    }

    synchronized void learnFrom(EpisodeSelectionInputs progress) {
        offered.addAll(progress.offered());
    }

    /** Returns null if no ingredient waits for its trial. */
    synchronized @Nullable StoreFeatureTrial nextTrial(ExecutionMode mode) {
        for (OptionalStoreFeature one : offered) {
            boolean isAllowed =
                    one.isOfWorkload()
                            ? drawsWorkload(mode)
                            : !options.allowed(Set.of(FaultKind.RAFT_MAINTENANCE)).isEmpty();
            if (isAllowed && tried.add(one)) {
                return new StoreFeatureTrial(one);
            }
        }
        return null;
    }

    /** In real time, a heavy load may look like a stall. */
    private boolean drawsWorkload(ExecutionMode mode) {
        return options.workload() == null && mode.repeatsExactly();
    }

    /** Returns the workload of a new cluster. */
    synchronized String workload(
            SwarmTestingConfig swarm, @Nullable StoreFeatureTrial trial, ExecutionMode mode) {
        String usual = options.usualWorkload();
        if (!drawsWorkload(mode)) {
            return usual;
        }
        if (trial != null) {
            return trial.optionalStoreFeature.isOfWorkload()
                    ? usual + "," + trial.optionalStoreFeature.option
                    : usual;
        }
        var workload = new StringBuilder(Objects.requireNonNullElse(swarm.workload(), usual));
        for (OptionalStoreFeature one : passed) {
            if (one.isOfWorkload() && swarm.drawsIngredient()) {
                workload.append(',').append(one.option);
            }
        }
        return workload.toString();
    }

    synchronized boolean hasPassed(OptionalStoreFeature one) {
        return passed.contains(one);
    }

    synchronized void pass(StoreFeatureTrial trial) {
        passed.add(trial.optionalStoreFeature);
        release(trial.optionalStoreFeature);
    }

    private void release(OptionalStoreFeature feature) {
        Optional.ofNullable(owed.remove(feature)).ifPresent(CommandRecord.Work::finish);
    }

    /**
     * Takes a trial that has come to its end, and has not passed.
     *
     * @param hasViolation if so, that counts or is accepted, and explains the failure
     */
    synchronized void failed(
            StoreFeatureTrial trial, List<Results.FaultResult> faults, boolean hasViolation) {
        OptionalStoreFeature feature = trial.optionalStoreFeature;
        release(feature);
        failures.add(feature);
        boolean isLast = failures.count(feature) >= TRIALS_MAX;
        if (trial.isLacking(faults)) {
            leaveOut(feature, "the store answered \"not supported\"");
            return;
        }
        if (!feature.isDeclared() || (hasViolation && isLast)) {
            leaveOut(feature, "a trial without faults failed");
            return;
        }
        if (!hasViolation) {
            owed.put(
                    feature,
                    record.owe(
                            "the client declares %s, which failed without any fault: %s; %s"
                                    .formatted(
                                            feature.words,
                                            trial.failure(faults),
                                            remedy(feature))));
        }
        if (!isLast) {
            repeat(trial);
        }
    }

    private void leaveOut(OptionalStoreFeature feature, String reason) {
        String gap = feature.words + ", because " + reason;
        notices.accept("the search leaves out " + gap + "; " + remedy(feature));
        gaps.add("Not covered: " + gap + ".");
    }

    private static String remedy(OptionalStoreFeature feature) {
        return "to see why, run 'raft test' on these nodes with " + feature.testOptions();
    }

    /** Returns a sentence for each feature that the search has left out. */
    synchronized List<String> gaps() {
        return List.copyOf(gaps);
    }

    /** Takes a trial that has shown nothing, because its cluster ended for another reason. */
    synchronized void repeat(StoreFeatureTrial trial) {
        tried.remove(trial.optionalStoreFeature);
    }
}
