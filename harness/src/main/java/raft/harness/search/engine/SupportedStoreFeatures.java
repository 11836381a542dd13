package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.SwarmTestingConfig;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.EpisodeSelectionInputs;
import raft.harness.search.warm.OptionalStoreFeature;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Knows which kinds of request ({@link OptionalStoreFeature}) a store supports. Each gets one
 * trial, on a cluster of its own. Thread-safe.
 */
final class SupportedStoreFeatures {
    private final SearchOptions options;
    private final Consumer<String> notices;
    private final Set<OptionalStoreFeature> offered = EnumSet.noneOf(OptionalStoreFeature.class);
    private final Set<OptionalStoreFeature> tried = EnumSet.noneOf(OptionalStoreFeature.class);
    private final Set<OptionalStoreFeature> passed = EnumSet.noneOf(OptionalStoreFeature.class);

    SupportedStoreFeatures(SearchOptions options, Consumer<String> notices) {
        this.options = options;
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
    }

    void leaveOut(StoreFeatureTrial trial) {
        notices.accept(
                "the search leaves out %s, because a trial without faults failed; to see why, run 'raft test' on these nodes with %s"
                        .formatted(
                                trial.optionalStoreFeature.words,
                                trial.optionalStoreFeature.testOptions()));
    }

    /** Takes a trial that has shown nothing, because its cluster ended for another reason. */
    synchronized void repeat(StoreFeatureTrial trial) {
        tried.remove(trial.optionalStoreFeature);
    }
}
