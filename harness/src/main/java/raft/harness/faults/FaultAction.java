package raft.harness.faults;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A fault with all details decided: the links or nodes that it affects, and values such as a delay.
 * A cluster needs nothing else to inject the fault. If a cluster does not support an action, it
 * answers with {@link FaultOutcome.Status#SKIPPED} and the reason.
 *
 * <p>Most actions last until they are healed. Actions of several faults may be active at the same
 * time, even on the same node or link. Healing one leaves the others active.
 */
public sealed interface FaultAction {
    /** Why our own node gets no {@link CutFile} and no {@link OldFile}. */
    String ONLY_OTHER_STORES =
            "this fault is for other stores; use disk-log-end or disk-log-missing";

    /** Returns the nodes that may lose data which was on their disk. */
    default List<String> nodesThatForget() {
        return switch (this) {
            case LogDamage damage -> damage.nodes();
            case ReplaceVoter(String node) -> List.of(node);
            default -> List.of();
        };
    }

    /** Returns whether a node may get a new process because of this action. */
    default boolean mayRestart() {
        return switch (this) {
            case Kill _, Stop _, RollingRestart _, MemoryLimit _, Membership _ -> true;
            case Disk disk -> !(disk instanceof SlowDisk || disk instanceof HangingDisk);
            default -> false;
        };
    }

    /** Returns why only the scheduler of virtual time can do this, or "" if others can too. */
    default String whyOnlyInVirtualTime() {
        return switch (this) {
            case HeldThreads _ -> HeldThreads.ONLY_VIRTUAL_TIME;
            case FailedWrites _ -> "only --virtual-time has this fault; use disk-error";
            case HangingDisk hang when hang.awaitsName ->
                    "only --virtual-time has this fault; use disk-hang";
            default -> "";
        };
    }

    default boolean mayChangeMembers() {
        return this instanceof Membership || !nodesThatLeave().isEmpty();
    }

    /** Returns the nodes that may cease to be members. */
    default List<String> nodesThatLeave() {
        return switch (this) {
            case RemoveVoter(String node) -> List.of(node);
            case ReplaceVoter(String node) -> List.of(node);
            case AdminRequest request when request.change == AdminRequest.Change.REMOVE ->
                    List.of(request.node);
            default -> List.of();
        };
    }

    /**
     * Returns the nodes that are down, frozen, removed or cut off from a majority while this action
     * is active.
     *
     * @param voters the cluster's current voters
     */
    default Set<String> keepsAway(List<String> voters) {
        return switch (this) {
            case Kill(List<String> nodes) -> Set.copyOf(nodes);
            case Stop(List<String> nodes) -> Set.copyOf(nodes);
            case Pause(List<String> nodes) -> Set.copyOf(nodes);
            case LostWrites(List<String> nodes, int ignored) -> Set.copyOf(nodes);
            case RemoveVoter(String node) -> Set.of(node);
            case ReplaceVoter(String node) -> Set.of(node);
            case Cut(List<Link> links) -> cutOff(links, voters);
            default -> Set.of();
        };
    }

    /** Returns the voters that no longer reach a majority in both directions. */
    private static Set<String> cutOff(List<Link> links, List<String> voters) {
        Set<Link> cut = Set.copyOf(links);
        return voters.stream()
                .filter(node ->
                        voters.stream()
                                        .filter(peer ->
                                                !cut.contains(new Link(node, peer))
                                                        && !cut.contains(new Link(peer, node)))
                                        .count()
                                <= voters.size() / 2)
                .collect(Collectors.toSet());
    }

    // ---- Links ----

    /** Drops all packets on these links. Healed by letting them pass again. */
    record Cut(List<Link> links) implements FaultAction {
        public Cut {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "cut " + links;
        }
    }

    /**
     * Cuts and restores the links repeatedly, starting with a cut.
     *
     * @param periodMillis time from one cut to the next; the links are cut for half of it
     */
    record Flap(List<Link> links, long periodMillis) implements FaultAction {
        public Flap {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "cut and restore " + links + " every " + periodMillis + " ms";
        }
    }

    /** Affects packets without cutting the links. Healed by handling all packets normally again. */
    sealed interface Packets extends FaultAction {
        /** The links whose packets are affected. */
        List<Link> links();
    }

    /**
     * @param percent share of packets that are dropped at random, 1 to 100
     */
    record PacketLoss(List<Link> links, int percent) implements Packets {
        public PacketLoss {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "lose " + percent + " % of packets on " + links;
        }
    }

    /** Delays each packet by {@code delayMillis} ± {@code jitterMillis}. */
    record PacketDelay(List<Link> links, int delayMillis, int jitterMillis) implements Packets {
        public PacketDelay {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "delay packets by " + delayMillis + " ± " + jitterMillis + " ms on " + links;
        }
    }

    /**
     * @param percent share of packets that arrive twice
     */
    record PacketDuplication(List<Link> links, int percent) implements Packets {
        public PacketDuplication {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "duplicate " + percent + " % of packets on " + links;
        }
    }

    /**
     * @param percent share of packets that are delayed, so that later packets overtake them
     * @param delayMillis how long these packets are delayed
     */
    record PacketReordering(List<Link> links, int percent, int delayMillis) implements Packets {
        public PacketReordering {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "reorder " + percent + " % of packets on " + links;
        }
    }

    /**
     * @param percent share of packets in which one bit is flipped
     */
    record PacketCorruption(List<Link> links, int percent) implements Packets {
        public PacketCorruption {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "corrupt " + percent + " % of packets on " + links;
        }
    }

    /**
     * @param kbitPerSecond maximum bandwidth of each link
     */
    record PacketRate(List<Link> links, int kbitPerSecond) implements Packets {
        public PacketRate {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "at most " + kbitPerSecond + " kbit/s on " + links;
        }
    }

    /**
     * Holds messages back, also those that are under way, and delivers them at random times after
     * it is healed.
     *
     * @param selection 0 holds all messages, and 1 loses them. Each other number decides for each
     *     sender and type of message whether it passes, is held, is lost, or passes while a copy is
     *     held
     * @param catchMillis later messages pass, while the earlier ones stay held; 0 for no such limit
     */
    record PacketHold(List<Link> links, int selection, int catchMillis) implements Packets {
        public static final String ONLY_PROGRAMS =
                "the lab carries single messages only in the simulator, for --bin, and in the"
                        + " random fault schedules of --run";

        /** This selection holds all messages, but lets the nodes open their connections. */
        public static final int ALL_BUT_HANDSHAKES = -1;

        public PacketHold(List<Link> links, int selection) {
            this(links, selection, 0);
        }

        public PacketHold {
            links = sorted(links);
        }

        @Override
        public String toString() {
            if (catchMillis > 0) {
                return "hold back the messages of the next " + catchMillis + " ms on " + links;
            }
            if (selection == ALL_BUT_HANDSHAKES) {
                return "hold back all messages, but no handshakes, on " + links;
            }
            return (selection == 0
                            ? "hold back all messages"
                            : selection == 1
                                    ? "lose all messages, also those under way,"
                                    : "hold back, lose or repeat some types of messages")
                    + " on "
                    + links;
        }
    }

    /**
     * Breaks TCP connections at both ends. The segment that is hit is lost, and so are all behind
     * it.
     *
     * @param percent share of segments that are hit
     */
    record ConnectionReset(List<Link> links, int percent) implements Packets {
        public static final String NEEDS_RELAY =
                "the lab resets connections only where it carries the packets: with --virtual-time,"
                        + " and in a fault schedule that is scaled to the election time";

        public ConnectionReset {
            links = sorted(links);
        }

        @Override
        public String toString() {
            return "reset the connection at " + percent + " % of segments on " + links;
        }
    }

    // ---- Processes ----

    /** Ends the nodes with SIGKILL. Healed by starting them again with their old data. */
    record Kill(List<String> nodes) implements FaultAction {
        public Kill {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "kill " + nodes;
        }
    }

    /**
     * Ends the nodes with SIGTERM, so they can shut down properly. Healed by starting them again.
     */
    record Stop(List<String> nodes) implements FaultAction {
        public Stop {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "stop " + nodes;
        }
    }

    /** Freezes the processes. Healed by resuming them. */
    record Pause(List<String> nodes) implements FaultAction {
        public Pause {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "pause " + nodes;
        }
    }

    /**
     * Restarts the nodes one after another, in this order. Each is stopped with SIGTERM and started
     * again, and must answer before the next one is stopped. The fault is complete when the last
     * node answers, so there is nothing to heal.
     */
    record RollingRestart(List<String> nodes) implements FaultAction {
        public RollingRestart {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "restart " + nodes + " one after the other";
        }
    }

    /**
     * Holds single threads back, again and again, while the others run.
     *
     * @param holdMillis the longest hold
     */
    record HeldThreads(List<String> nodes, int holdMillis) implements FaultAction {
        public static final String ONLY_VIRTUAL_TIME =
                "the lab holds single threads back only with --virtual-time";

        public HeldThreads {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "hold threads back for up to " + holdMillis + " ms on " + nodes;
        }
    }

    // ---- Clocks ----

    /**
     * Changes the clocks of nodes, never the clock of the host. Healed by restoring the true time.
     */
    sealed interface Clock extends FaultAction {
        List<String> nodes();
    }

    /**
     * Shifts the wall clock. The monotonic clock, which measures durations, stays correct. Several
     * jumps on one node add up.
     *
     * @param offsetMillis positive for the future, negative for the past
     */
    record ClockJump(List<String> nodes, long offsetMillis) implements Clock {
        public ClockJump {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "wall clock wrong by " + offsetMillis + " ms on " + nodes;
        }
    }

    /**
     * Makes the wall clock jump back and forth.
     *
     * @param offsetMillis offset during half of each period; in the other half it is 0
     * @param periodMillis length of one cycle: a jump, and the jump back
     */
    record ClockStrobe(List<String> nodes, long offsetMillis, long periodMillis) implements Clock {
        public ClockStrobe {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "wall clock back and forth by "
                    + offsetMillis
                    + " ms every "
                    + periodMillis
                    + " ms on "
                    + nodes;
        }
    }

    /**
     * Makes all clocks of a node run at another rate, including those that measure timeouts and
     * leases.
     *
     * @param ratePercent rate in percent of the true rate, 5 to 200
     */
    record ClockDrift(List<String> nodes, int ratePercent) implements Clock {
        public ClockDrift {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "clocks at " + ratePercent + " % of the true rate on " + nodes;
        }
    }

    /** Resets the nodes' wall clocks, which undoes all jumps. There is nothing to heal. */
    record ClockReset(List<String> nodes) implements Clock {
        public ClockReset {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "reset the clocks of " + nodes;
        }
    }

    // ---- Disks ----

    /** Affects the nodes' disks and files. */
    sealed interface Disk extends FaultAction {
        List<String> nodes();
    }

    /**
     * A node loses a synced part of its log, so only the other nodes can repair it. The damage can
     * remain after the fault is healed. {@link DamagedLogs} decides whether a log may be damaged
     * now.
     */
    sealed interface LogDamage extends Disk {}

    /** Makes syncs slow, or makes them fail. */
    sealed interface OfSyncs extends Disk {}

    /** Kills each node, cuts the end off one of its files, and starts it again. */
    record CutFile(List<String> nodes, int bytes) implements LogDamage {
        public CutFile {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "shorten a file by " + bytes + " bytes on " + nodes;
        }
    }

    /**
     * Copies the files of each node, kills it a little later, puts a copy back, and starts it
     * again.
     */
    record OldFile(List<String> nodes) implements LogDamage {
        public OldFile {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "put back an older copy of a file on " + nodes;
        }
    }

    /**
     * Kills each node, flips one bit in an old part of its log, and starts it again. Healed by
     * starting nodes that are not running.
     */
    record BitFlip(List<String> nodes) implements LogDamage {
        public BitFlip {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "flip a bit in the log of " + nodes;
        }
    }

    /**
     * Kills each node, damages the end of its log, and starts it again. To the node this can look
     * like a write that a crash interrupted. Healed by starting nodes that are not running.
     *
     * @param zeroedBytes number of bytes at the end of the log to overwrite with zeros; 0 flips one
     *     bit of the last record instead
     */
    record DamagedLogEnd(List<String> nodes, int zeroedBytes) implements LogDamage {
        public DamagedLogEnd {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return (zeroedBytes == 0
                            ? "flip a bit in the last record"
                            : "overwrite the last " + zeroedBytes + " bytes of the log with zeros")
                    + " on "
                    + nodes;
        }
    }

    /**
     * Kills each node, deletes the files of its log, and starts it again. All other files stay.
     * Healed by starting nodes that are not running.
     */
    record MissingLog(List<String> nodes) implements LogDamage {
        public MissingLog {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "delete the log of " + nodes;
        }
    }

    /**
     * Simulates a power loss. Each node is killed in the middle of writing and loses its unsynced
     * data. Healed by starting it again.
     *
     * @param keptPercent share of the unsynced bytes that reached the disk; with more than 0, the
     *     last write may be torn
     */
    record LostWrites(List<String> nodes, int keptPercent) implements Disk {
        public LostWrites {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "power loss on "
                    + nodes
                    + (keptPercent == 0 ? "" : ", " + keptPercent + " % of the unsynced data kept");
        }
    }

    /**
     * Leaves no free space on the disk. Healed by freeing the space and starting nodes that are not
     * running.
     */
    record FullDisk(List<String> nodes) implements Disk {
        public FullDisk {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "disk full on " + nodes;
        }
    }

    /**
     * @param syncMillis extra time that every sync takes
     */
    record SlowDisk(List<String> nodes, int syncMillis) implements OfSyncs {
        public SlowDisk {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "every sync " + syncMillis + " ms slower on " + nodes;
        }
    }

    /**
     * Makes writes and syncs fail with EIO. Healed by repairing the disk and starting nodes that
     * are not running.
     */
    record DiskErrors(List<String> nodes) implements OfSyncs {
        public DiskErrors {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "I/O errors on " + nodes;
        }
    }

    /**
     * Makes the next sync of each node fail once. The data that it should have made durable is
     * lost. As on Linux, later syncs succeed although the data is gone. A correct node therefore
     * stops instead of retrying. Healed by starting nodes that are not running.
     */
    record FailedSync(List<String> nodes) implements OfSyncs {
        public FailedSync {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "one failed sync on " + nodes;
        }
    }

    /**
     * Lets a node run up to a crash point. That step of its disk waits until the heal, and so do
     * all later ones.
     *
     * @param step counts the syncs from 1; in virtual time, also the changes of files
     * @param awaitsName whether the count begins only when a file is created, renamed or deleted.
     *     Snapshots and compactions do that, whoever has started them
     */
    record HangingDisk(List<String> nodes, int step, boolean awaitsName) implements OfSyncs {
        public HangingDisk(List<String> nodes, int step) {
            this(nodes, step, false);
        }

        public static final String ONLY_OTHER_STORES =
                "this fault is for other stores with sockets; use disk-slow";

        public HangingDisk {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "the disk hangs at its step "
                    + step
                    + (awaitsName ? " from the next new or deleted file" : "")
                    + " on "
                    + nodes;
        }
    }

    /**
     * Makes each write to a file fail with EIO, while syncs succeed. A node may stop. Healed by
     * repairing the disk and starting nodes that are not running.
     */
    record FailedWrites(List<String> nodes) implements OfSyncs {
        public FailedWrites {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "failed writes on " + nodes;
        }
    }

    // ---- Resources ----

    /**
     * @param percent share of one processor that each node may use
     */
    record CpuQuota(List<String> nodes, int percent) implements FaultAction {
        public CpuQuota {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "at most " + percent + " % of a CPU for " + nodes;
        }
    }

    /**
     * Limits the nodes' memory to what they use now, plus a little.
     *
     * @param headroomBytes the extra memory
     */
    record MemoryLimit(List<String> nodes, long headroomBytes) implements FaultAction {
        public MemoryLimit {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "at most " + (headroomBytes >> 20) + " MB of additional memory for " + nodes;
        }
    }

    // ---- Membership ----

    /** Changes the voters with the system's own administrative requests. */
    sealed interface Membership extends FaultAction {}

    /**
     * Lets a spare node join as a learner and become a voter. Healed by removing it.
     *
     * @param node a node that is not a voter yet
     */
    record AddVoter(String node) implements Membership {
        @Override
        public String toString() {
            return "add " + node;
        }
    }

    /** Removes a voter, whose process continues to run. Healed by adding it again. */
    record RemoveVoter(String node) implements Membership {
        @Override
        public String toString() {
            return "remove " + node;
        }
    }

    /**
     * Removes a voter, deletes its data, and lets it join again as a new node. The fault is active
     * once the node is removed. It is healed once the node is a voter again.
     */
    record ReplaceVoter(String node) implements Membership {
        @Override
        public String toString() {
            return "replace " + node;
        }
    }

    // ---- Raft ----

    /** A request that an operator would send to a Raft system. There is nothing to heal. */
    sealed interface RaftCommand extends FaultAction {}

    /**
     * @param to the new leader
     */
    record TransferLeadership(String to) implements RaftCommand {
        @Override
        public String toString() {
            return "hand leadership to " + to;
        }
    }

    /** Makes each node take a snapshot and compact its log. */
    record TakeSnapshot(List<String> nodes) implements RaftCommand {
        public TakeSnapshot {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String toString() {
            return "snapshot now on " + nodes;
        }
    }

    /**
     * @param node the node that starts an election although it hears from a leader
     */
    record StartElection(String node) implements RaftCommand {
        @Override
        public String toString() {
            return "election started by " + node;
        }
    }

    /** Lets the client ask a node for the store's own maintenance, such as a compaction. */
    record Maintenance(String node) implements RaftCommand {
        public static final String NEEDS_CLIENT =
                "this fault needs a client with the function 'maintain' (docs/clients.md)";

        @Override
        public String toString() {
            return "maintenance on " + node;
        }
    }

    /**
     * A request that is sent once. The plan goes on at once, so that the next fault can interrupt
     * the change. Healing a removal adds the node again, if it has left.
     *
     * @param via the node that gets the request
     */
    record AdminRequest(Change change, String via, String node) implements FaultAction {

        /** What is asked for. */
        public enum Change {
            REMOVE,
            ADD,
            TRANSFER
        }

        @Override
        public String toString() {
            String verb =
                    switch (change) {
                        case REMOVE -> "remove";
                        case ADD -> "add";
                        case TRANSFER -> "hand leadership to";
                    };
            return "ask " + via + " to " + verb + " " + node;
        }
    }

    private static List<Link> sorted(List<Link> links) {
        return links.stream().sorted().distinct().toList();
    }

    /**
     * Like {@link #nodesThatForget}, for a store whose status is only sampled. A term that it has
     * reported for a while counts as saved, which is wrong if its syncs hang or fail. A removed
     * node may return without its data.
     */
    default List<String> nodesThatSeemToForget() {
        return switch (this) {
            case OfSyncs syncs -> syncs.nodes();
            case RemoveVoter _, AdminRequest _ -> nodesThatLeave();
            default -> nodesThatForget();
        };
    }
}
