package raft.harness.virtual.sim;

import raft.harness.plan.NodeImplementation;

/** The reasons why a replay has other events than its original, each with its remedy. */
public final class Divergence {

    public static final String START = "This replay is not the original run: ";

    private Divergence() {}

    /** Describes a replay whose nodes were selected with other options. */
    static String ofOtherNodes(NodeImplementation original) {
        return START
                + (original.words().isEmpty()
                        ? "that one tested the lab's own node, so leave out --bin and --bug"
                        : "that one had other nodes, so use" + original.words())
                + " to repeat it.";
    }

    /** Describes a replay of a run that another version of the lab saved. */
    public static String ofOtherSimulation() {
        return START
                + "another version of the lab saved that one, so use that version"
                + ", or search again with 'raft search'.";
    }

    /** Describes a replay with the same simulation and the same options. */
    static String ofChange(boolean isProgram) {
        return START
                + (isProgram
                        ? "the program or the saved file has changed, or the program is not"
                                + " deterministic, so undo the change, or look for the cause with"
                                + " 'raft replay --check'."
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
                + " 'raft replay --check'.";
    }
}
