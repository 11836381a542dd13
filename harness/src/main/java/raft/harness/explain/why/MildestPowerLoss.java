package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LossSeverity;

import java.util.List;
import java.util.Optional;

/** The mildest power loss with which a failure still occurs, as far as replays have shown it. */
final class MildestPowerLoss {
    private MildestPowerLoss() {}

    /** Returns null if a replay that would tell is missing. */
    static @Nullable LossSeverity of(List<ReplayExperiment> experiments) {
        for (LossSeverity severity : List.of(LossSeverity.WHOLE, LossSeverity.TORN)) {
            Optional<ReplayExperiment> tried =
                    experiments.stream()
                            .filter(one -> one.kind() == ReplayExperiment.Kind.MILDER_LOSS)
                            .filter(one -> one.subject().equals(severity.name()))
                            .findFirst();
            if (tried.isEmpty()) {
                return null;
            }
            if (tried.get().hasFailed()) {
                return severity;
            }
        }
        return LossSeverity.REORDERED;
    }

    static String sentence(LossSeverity mildest) {
        return switch (mildest) {
            case WHOLE -> "The mildest loss that fails simply drops all unsynced data.";
            case TORN ->
                    "The mildest loss that fails keeps the first part of the unsynced data; the"
                            + " run passes if all of it is dropped.";
            case REORDERED ->
                    "The mildest loss that fails reorders writes; the run passes if the disk keeps"
                            + " only the first part of the unsynced data, or none.";
        };
    }
}
