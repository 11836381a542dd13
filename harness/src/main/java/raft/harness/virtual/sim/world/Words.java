package raft.harness.virtual.sim.world;

import raft.core.Effect.RoleName;
import raft.core.Message;
import raft.harness.virtual.sim.Steppable.Occurrence;

/** Events and roles in words, for traces and views. */
final class Words {
    private Words() {}

    static String of(SimCluster world, Happening happening) {
        SimNode node = happening.node();
        String at = node == null ? "" : node.id.name();
        return switch (happening.kind()) {
            case MESSAGE ->
                    at
                            + " <- "
                            + world.nodeIds().get(happening.from())
                            + " "
                            + message(happening.payload())
                            + (node != null && !node.isUp() ? " (lost: the node is down)" : "");
            case TURN -> at + " processes what has arrived";
            case TIMER -> at + " timer";
            case FSYNC -> at + " fsync ended";
            case REQUEST -> at + " <- client " + asked(happening.payload());
            case REPLY -> "client <- " + SimClients.describe(happening.payload());
            case CLIENT_TIMEOUT -> "client timeout";
            case FAULT_CHANGE ->
                    happening.payload() instanceof SimFaults.Change change
                            ? (change.injected() ? "fault " : "heal ")
                                    + change.fault().kind()
                                    + " #"
                                    + change.fault().id()
                                    + ": "
                                    + change.fault().action()
                            : "fault";
            case OBSERVE -> "harness asks for the status";
            case SNAPSHOT -> at + " snapshot: " + happening.payload();
            case UPKEEP ->
                    happening.node() == null
                            ? "an operator acts"
                            : at
                                    + (happening.payload() == SimUpkeep.Act.CRASH
                                            ? " crashes"
                                            : " restarts");
            case LONE_CLIENT -> "a client outside the workload acts";
            case DISK_WORK -> at + " disk: " + happening.payload();
        };
    }

    static String role(RoleName role) {
        return switch (role) {
            case FOLLOWER -> "follower";
            case PRE_CANDIDATE -> "pre-candidate";
            case CANDIDATE -> "candidate";
            case LEADER -> "leader";
        };
    }

    /** Returns the type of a message and its fields in brackets. */
    static String message(@org.jspecify.annotations.Nullable Object payload) {
        if (payload instanceof Message.AppendEntries append) {
            return "AppendEntries[term="
                    + append.term()
                    + ", prev="
                    + append.prevLogIndex()
                    + "/"
                    + append.prevLogTerm()
                    + ", entries="
                    + append.entries().size()
                    + ", commit="
                    + append.leaderCommit()
                    + "]";
        }
        return String.valueOf(payload);
    }

    private static String asked(@org.jspecify.annotations.Nullable Object payload) {
        return payload instanceof SimClients.Asked asked
                ? asked.op().invocation.f()
                        + " "
                        + asked.op().invocation.key()
                        + " "
                        + asked.op().invocation.value()
                        + Occurrence.ofProcess(asked.op().invocation.process())
                : "";
    }
}
