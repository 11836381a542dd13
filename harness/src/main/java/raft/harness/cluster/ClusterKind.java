package raft.harness.cluster;

import java.util.stream.Stream;

/** Where the nodes of a cluster run. Files name it in the field "cluster". */
public enum ClusterKind {
    DOCKER("docker"),

    /** Our own node, in the simulation. */
    SIM("sim"),

    /** The processes of {@code --bin}, in virtual or real time. */
    BIN("bin"),

    /** The processes of {@code --run}, in real time. */
    LOCAL("run"),

    /** The processes of {@code --run}, under the scheduler. */
    SCHEDULED("virtual"),

    /** Another tool has recorded the history. */
    IMPORT("import"),

    /** A file does not say, or is of a later release. */
    UNKNOWN("");

    private final String label;

    ClusterKind(String label) {
        this.label = label;
    }

    public static ClusterKind ofLabel(String label) {
        return Stream.of(values())
                .filter(kind -> kind.label.equals(label))
                .findFirst()
                .orElse(UNKNOWN);
    }

    /** Returns its name in files and options. */
    public String label() {
        return label;
    }

    /** Names its nodes for people, for example "containers". */
    public String nodeWords() {
        return nodeWords(false);
    }

    private String nodeWords(boolean isOne) {
        String nodes = isOne ? "node" : "nodes";
        return switch (this) {
            case DOCKER -> isOne ? "container" : "containers";
            case SIM -> "simulated " + nodes;
            case LOCAL -> "local " + nodes;
            case SCHEDULED -> nodes + " in virtual time";
            case BIN -> nodes + " of --bin";
            case IMPORT, UNKNOWN -> nodes;
        };
    }

    /** Returns for example "5 containers". */
    public String nodeWords(int count) {
        return count + " " + nodeWords(count == 1);
    }

    public boolean isInContainers() {
        return this == DOCKER;
    }

    /** Returns whether the nodes are our own, in the simulation. */
    public boolean isSimulation() {
        return this == SIM;
    }

    /** Returns whether the nodes have sockets. Otherwise the lab delivers their messages. */
    public boolean hasPorts() {
        return this != SIM && this != BIN;
    }

    @Override
    public String toString() {
        return label;
    }
}
