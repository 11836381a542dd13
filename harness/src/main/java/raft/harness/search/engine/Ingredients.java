package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.SwarmConfig;
import raft.harness.search.SearchOptions;
import raft.harness.search.warm.ClusterProgress;
import raft.harness.search.warm.Ingredient;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Knows which kinds of request ({@link Ingredient}) a store supports. Each gets one trial, on a
 * cluster of its own. Thread-safe.
 */
final class Ingredients {
    private final SearchOptions options;
    private final Consumer<String> notices;
    private final Set<Ingredient> offered = EnumSet.noneOf(Ingredient.class);
    private final Set<Ingredient> tried = EnumSet.noneOf(Ingredient.class);
    private final Set<Ingredient> passed = EnumSet.noneOf(Ingredient.class);

    Ingredients(SearchOptions options, Consumer<String> notices) {
        this.options = options;
        this.notices = notices;
    }

    synchronized void learnFrom(ClusterProgress progress) {
        offered.addAll(progress.offered());
    }

    /** Returns null if no ingredient waits for its trial. */
    synchronized @Nullable IngredientTrial nextTrial(ExecutionMode mode) {
        for (Ingredient one : offered) {
            boolean isAllowed =
                    one.isOfWorkload()
                            ? drawsWorkload(mode)
                            : !options.allowed(Set.of(FaultKind.RAFT_MAINTENANCE)).isEmpty();
            if (isAllowed && tried.add(one)) {
                return new IngredientTrial(one);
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
            SwarmConfig swarm, @Nullable IngredientTrial trial, ExecutionMode mode) {
        String usual = options.usualWorkload();
        if (!drawsWorkload(mode)) {
            return usual;
        }
        if (trial != null) {
            return trial.ingredient.isOfWorkload() ? usual + "," + trial.ingredient.option : usual;
        }
        var workload = new StringBuilder(Objects.requireNonNullElse(swarm.workload(), usual));
        for (Ingredient one : passed) {
            if (one.isOfWorkload() && swarm.drawsIngredient()) {
                workload.append(',').append(one.option);
            }
        }
        return workload.toString();
    }

    synchronized boolean hasPassed(Ingredient one) {
        return passed.contains(one);
    }

    synchronized void pass(IngredientTrial trial) {
        passed.add(trial.ingredient);
    }

    void leaveOut(IngredientTrial trial) {
        notices.accept(
                "the search leaves out %s, because a trial without faults failed; to see why, run 'raft test' on these nodes with %s"
                        .formatted(trial.ingredient.words, trial.ingredient.testOptions()));
    }

    /** Takes a trial that has shown nothing, because its cluster ended for another reason. */
    synchronized void repeat(IngredientTrial trial) {
        tried.remove(trial.ingredient);
    }
}
