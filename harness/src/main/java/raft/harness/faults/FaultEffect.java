package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What an active fault does to single nodes and links.
 *
 * @param action the {@link FaultAction} in words
 * @param links the links that the fault affects
 * @param nodes the nodes that the fault ends or pauses
 * @param disks the nodes whose disks it affects, unless it cuts their power
 * @param removal null unless it removes a member
 * @param skew null unless it makes clocks wrong, and in older runs
 */
public record FaultEffect(
        String action,
        Sort sort,
        List<Link> links,
        List<String> nodes,
        List<String> disks,
        @Nullable Removal removal,
        @Nullable Skew skew) {
    /**
     * The wrong clocks of some nodes.
     *
     * @param isRepeated whether the wall clock jumps back and forth
     */
    public record Skew(
            List<String> nodes, long offsetMillis, int ratePercent, boolean isRepeated) {}

    /**
     * A request to remove a member.
     *
     * @param via the node that was asked, or "" if the action leaves that open
     */
    public record Removal(String via, String node) {}

    /** The effects that explain why a node hears nothing. All other effects are OTHER. */
    public enum Sort {
        CUT,
        KILL,
        STOP,
        PAUSE,
        POWER_LOSS,
        /** The nodes are restarted one after the other. */
        RESTART,
        OTHER
    }

    /** Returns the effect of an action. */
    public static FaultEffect of(FaultAction action) {
        String words = action.toString();
        return switch (action) {
            case FaultAction.Cut cut -> onLinks(words, Sort.CUT, cut.links());
            case FaultAction.Flap flap -> onLinks(words, Sort.OTHER, flap.links());
            case FaultAction.Packets packets -> onLinks(words, Sort.OTHER, packets.links());
            case FaultAction.Kill kill -> onNodes(words, Sort.KILL, kill.nodes());
            case FaultAction.Stop stop -> onNodes(words, Sort.STOP, stop.nodes());
            case FaultAction.Pause pause -> onNodes(words, Sort.PAUSE, pause.nodes());
            case FaultAction.LostWrites loss -> onNodes(words, Sort.POWER_LOSS, loss.nodes());
            case FaultAction.RollingRestart roll -> onNodes(words, Sort.RESTART, roll.nodes());
            case FaultAction.Disk disk -> onDisks(words, disk.nodes());
            case FaultAction.RemoveVoter(String node) -> removing(words, "", node);
            case FaultAction.ReplaceVoter(String node) -> removing(words, "", node);
            case FaultAction.AdminRequest request when request.mayChangeMembers() ->
                    removing(words, request.via(), request.node());
            case FaultAction.ClockJump jump ->
                    skewing(words, new Skew(jump.nodes(), jump.offsetMillis(), 100, false));
            case FaultAction.ClockStrobe strobe ->
                    skewing(words, new Skew(strobe.nodes(), strobe.offsetMillis(), 100, true));
            case FaultAction.ClockDrift drift ->
                    skewing(words, new Skew(drift.nodes(), 0, drift.ratePercent(), false));
            default -> onNodes(words, Sort.OTHER, List.of());
        };
    }

    public static FaultEffect onLinks(String action, Sort sort, List<Link> links) {
        return new FaultEffect(action, sort, links, List.of(), List.of(), null, null);
    }

    public static FaultEffect onNodes(String action, Sort sort, List<String> nodes) {
        return new FaultEffect(action, sort, List.of(), nodes, List.of(), null, null);
    }

    public static FaultEffect onDisks(String action, List<String> nodes) {
        return new FaultEffect(action, Sort.OTHER, List.of(), List.of(), nodes, null, null);
    }

    public static FaultEffect removing(String action, String via, String node) {
        return new FaultEffect(
                action, Sort.OTHER, List.of(), List.of(), List.of(), new Removal(via, node), null);
    }

    private static FaultEffect skewing(String action, Skew skew) {
        return new FaultEffect(action, Sort.OTHER, List.of(), List.of(), List.of(), null, skew);
    }

    /** Whether the fault drops all messages from one node to another. */
    public boolean cuts(String from, String to) {
        return sort == Sort.CUT && links.contains(new Link(from, to));
    }

    /**
     * Whether the fault affects a link in another way than {@link #cuts}, for example with delays.
     */
    public boolean disturbs(String from, String to) {
        return sort != Sort.CUT && links.contains(new Link(from, to));
    }

    /**
     * Returns "killed", "stopped" or "paused" if the action does that to the node, otherwise "".
     */
    public String holds(String node) {
        return switch (nodes.contains(node) ? sort : Sort.OTHER) {
            case KILL -> "killed";
            case STOP -> "stopped";
            case PAUSE -> "paused";
            case CUT, POWER_LOSS, RESTART, OTHER -> "";
        };
    }
}
