package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunDifference;
import raft.harness.plan.NodeChoice;

import java.util.Locale;

/** The reasons why a replay has other events than its original, each with its remedy. */
public final class Divergence {

    private static final String START = "This replay is not the original run: ";

    private Divergence() {}

    /** Describes a replay whose nodes were selected with other options. */
    static String ofOtherNodes(NodeChoice original) {
        return START
                + (original.words().isEmpty()
                        ? "that one tested the lab's own node, so leave out --bin and --bug"
                        : "that one had other nodes, so use" + original.words())
                + " to repeat it.";
    }

    /** Describes a replay of a run that another version of the lab saved. */
    static String ofOtherSimulation() {
        return START
                + "another version of the simulation saved that one, so use that version of the"
                + " lab, or search again with 'raft search'.";
    }

    /** Describes a replay with the same simulation and the same options. */
    static String ofChange(boolean isProgram) {
        return START
                + (isProgram
                        ? "the program or the saved file has changed, or the program is not"
                                + " deterministic, so undo the change, or look for the cause with"
                                + " 'sim replay --check'."
                        : "the node's code or the saved file has changed, so undo the change, or"
                                + " search again with 'raft search'.");
    }

    /** Describes a replay of a saved session, which does not name its program. */
    public static String ofSession(boolean isProgram) {
        return START
                + (isProgram
                        ? "the program is another one, has changed, or is not deterministic"
                        : "the session had other nodes, or their code has changed")
                + ", so use the same --bin or --bug as in that session, with the same code.";
    }

    /**
     * Describes a replay that differs from a run of the same process.
     *
     * @param event the first event at which the difference was seen
     */
    public static String ofSameCode(long event) {
        return START
                + "it differs by event #"
                + event
                + ", because the nodes or the lab are not deterministic; look for the cause with"
                + " 'sim replay --check'.";
    }

    /**
     * Describes a replay of programs under the scheduler.
     *
     * @param difference null if there is none
     */
    public static String ofScheduled(@Nullable RunDifference difference) {
        if (difference == null) {
            return "This replay has the same history and messages as the original run.";
        }
        String cause;
        if (!difference.isUnintended()) {
            cause = difference.change() + " has changed.";
        } else if (difference.isOfOtherLab()) {
            cause =
                    "another version of the lab or of the system saved that one, so use that"
                            + " version, or test again.";
        } else if (!difference.variable().isEmpty()) {
            cause =
                    "the variable "
                            + difference.variable()
                            + " is not the same, so use the environment of that run.";
        } else {
            cause =
                    "a file or a variable is different, or the program reads something that the"
                            + " scheduler does not control; see docs/virtual-time.md.";
        }
        return START
                + String.format(
                        Locale.ROOT, "it differs from %.3f s on, and ", difference.nanos() / 1e9)
                + cause;
    }
}
