package raft.harness.cluster;

/**
 * The one thing in which a replay in virtual time differs from its run. Up to there, both are
 * equal.
 */
public sealed interface Intervention {
    /** A fault is left out. Those that wait for it still come. */
    record WithoutFault(long id) implements Intervention {}

    /** A power loss keeps all data, as a kill does. */
    record WithoutDataLoss() implements Intervention {}

    /** No power loss is worse than this. */
    record MilderLoss(LossSeverity worst) implements Intervention {}

    /** A node prints its stacks when it is about to send a message or to change a file. */
    record StackDump(Breakpoint at) implements Intervention {}
}
