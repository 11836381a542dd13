package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogWindow;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.Link;

import java.util.List;

/**
 * Everything that the screen shows, at one moment.
 *
 * @param title which cluster this is
 * @param clock the time of the run, with the event count if it is simulated; "" if unknown
 * @param speed simulated seconds per second; null if the cluster does not run in virtual time
 * @param foreign whether another process started the cluster; if so, only that process can inject
 *     faults
 * @param messages messages on their way; empty for clusters that are not simulated
 * @param traffic statistics of recent requests; null if no request ended in the last few seconds
 * @param events newest last
 * @param broken the rule of Raft that is broken, or ""
 */
record Snapshot(
        String title,
        String clock,
        @Nullable Double speed,
        boolean foreign,
        List<Node> nodes,
        List<Message> messages,
        @Nullable Traffic traffic,
        List<Fault> faults,
        List<Event> events,
        String broken) {
    Snapshot {
        nodes = List.copyOf(nodes);
        messages = List.copyOf(messages);
        faults = List.copyOf(faults);
        events = List.copyOf(events);
    }

    enum State {
        UP,
        DEAD,
        PAUSED,
        /** The node does not answer, and no fault explains it. */
        SILENT
    }

    /**
     * One node.
     *
     * @param role "leader", "follower", …, or "" if unknown
     * @param vote the node's vote in this term, or "-"
     */
    record Node(String name, State state, String role, long term, String vote, LogWindow log) {}

    /**
     * A message between two nodes.
     *
     * @param progress how much of its way it has travelled, 0 to 1
     */
    record Message(String from, String to, String what, double progress) {}

    /**
     * @param nanos on the run's clock
     * @param role the new role if a node changed its role, otherwise ""
     * @param isMilestone whether it is the start or end of a fault, or an election that was won
     */
    record Event(long nanos, String words, String role, boolean isMilestone) {}

    /**
     * An active fault.
     *
     * @param name the shell command that injected the fault, or the kind of fault
     * @param isProven whether its effect is proven
     */
    record Fault(String name, FaultEffect effect, boolean isProven) {
        /** Returns what the fault does to a node's process. */
        State state(String node) {
            return switch (effect.holds(node)) {
                case "" -> State.UP;
                case "paused" -> State.PAUSED;
                default -> State.DEAD;
            };
        }
    }

    boolean isCut(Link link) {
        return faults.stream().anyMatch(fault -> fault.effect().cuts(link.from(), link.to()));
    }

    boolean isDisturbed(Link link) {
        return faults.stream().anyMatch(fault -> fault.effect().disturbs(link.from(), link.to()));
    }

    /**
     * Returns the leader with the highest term among the nodes that are up, or null if none of them
     * leads.
     */
    @Nullable Node leader() {
        Node best = null;
        for (Node node : nodes) {
            if (node.state() == State.UP
                    && node.role().equals("leader")
                    && (best == null || node.term() > best.term())) {
                best = node;
            }
        }
        return best;
    }
}
