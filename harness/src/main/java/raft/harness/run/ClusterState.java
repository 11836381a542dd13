package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Trigger;
import raft.harness.faults.Trigger.Stage;
import raft.harness.faults.View;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What is known about the cluster during a run: the leader, the nodes that are away (down, frozen,
 * removed or cut off), and the nodes that have not caught up. The parts of the {@link Interpreter}
 * tell this class what they learn, and ask it whether a fault's trigger has fired.
 */
final class ClusterState {
    /** How long a cluster must work before it counts as recovered. */
    private static final long REST_NANOS = 200_000_000;

    /** A cluster that should recover counts as stuck only after this many unsuccessful writes. */
    private static final long VAIN_WRITES_MIN = 20;

    private final List<String> members;
    private final Map<Long, Long> endedNanos = new HashMap<>();
    private long lastWriteNanos;
    private @Nullable String leader;
    private long leaderTerm;
    private long newestTerm;
    private boolean wasObserved;
    private boolean countsTerms;
    private long newestCommitIndex;
    private List<String> voters;
    private long acknowledgedCount;

    /** The newest write that began before the present leader was first seen. */
    private long lastIndexBeforeLeader = -1;

    private long lastLeaderTerm;

    // The places in the history at which the newest write began, and the newest acknowledged one.
    private long invokedIndex = -1;
    private long acknowledgedIndex = -1;

    private long firstLeaderMillis;

    /** When the cluster began to recover; -1 if it has decided a write since then. */
    private long recoveringSinceNanos = -1;

    /** Number of writes that ended since {@link #recoveringSinceNanos}. */
    private long vainWriteCount;

    private boolean hasEverRead;
    private boolean owesRead;
    private long vainReadCount;

    /** The last known commit index of each node. */
    private final Map<String, Long> commitIndexes = new HashMap<>();

    /** For each fault that has started, the nodes that it keeps away or has kept away. */
    private final Map<Long, Set<String>> awayBy = new HashMap<>();

    private final Set<Long> ended = new HashSet<>();

    /** Nodes that were away and returned, most recent first. */
    private final List<String> rejoined = new ArrayList<>();

    /**
     * Nodes that are away, or have returned but not caught up, in the order in which they left. The
     * value is the commit index that the node must reach; {@code Long.MAX_VALUE} until the node
     * returns.
     */
    private final Map<String, Long> behind = new LinkedHashMap<>();

    /** For the text of each {@code log-line} trigger, the number of lines that contained it. */
    private final Map<String, Long> lineCounts = new TreeMap<>();

    private final Map<Cue, Long> heardCounts = new EnumMap<>(Cue.class);
    private List<String> heard = List.of();
    private List<String> left = List.of();
    private final boolean isPaced;
    private long restNanos;
    private long lastEnded;

    /** Null unless the plan is a storm that runs in real time, and is not paced. */
    private final @Nullable ServingTime servingTime;

    /**
     * @param mustRecover see {@link ClusterTraits.Flag#MUST_RECOVER}
     */
    ClusterState(List<String> members, FaultPlan plan, boolean mustRecover) {
        this.servingTime =
                mustRecover && plan.isStorm() && !plan.isPaced() ? new ServingTime() : null;
        this.isPaced = plan.isPaced();
        follow(plan);
        this.members = members;
        this.voters = members;
        plan.logTexts().forEach(text -> lineCounts.put(text, 0L));
    }

    /** Takes the election time of a plan. */
    void follow(FaultPlan plan) {
        restNanos = isPaced ? plan.electionMillis() * 1_000_000 / 4 : REST_NANOS;
    }

    /** Returns the ID of the fault that was healed last, or 0. */
    long lastEnded() {
        return lastEnded;
    }

    @Nullable String leader() {
        return leader;
    }

    /** Returns the leader if it has committed a write of its own term; otherwise null. */
    @Nullable String provenLeader() {
        return leaderTerm == lastLeaderTerm
                        && leaderTerm == newestTerm
                        && !countsTerms
                        && acknowledgedIndex > lastIndexBeforeLeader
                ? leader
                : null;
    }

    /** Returns the term of the current leader, or 0 if there is none. */
    long leaderTerm() {
        return leaderTerm;
    }

    /**
     * Returns whether a fault that needs the leader must wait until a leader is known. If the nodes
     * report no terms, they never report a leader either, so the fault does not wait.
     */
    boolean awaitsLeader() {
        return leader == null && (seesTerms() || !wasObserved);
    }

    /** Returns whether any node has reported a term. */
    boolean seesTerms() {
        return newestTerm > 0;
    }

    /** Returns whether the terms are only the lab's own count of leaders. */
    boolean countsTerms() {
        return countsTerms;
    }

    /** Returns when a leader was first seen, or 0 until then. */
    long firstLeaderMillis() {
        return firstLeaderMillis;
    }

    /** Returns whether no write was decided since {@link #beginRecovery}. */
    boolean isRecovering() {
        return recoveringSinceNanos >= 0;
    }

    /** Returns whether a storm must let the cluster serve for longer; see {@link ServingTime}. */
    boolean needsServingTime() {
        return servingTime != null && invokedIndex >= 0 && servingTime.isOwed();
    }

    long lastWriteNanos() {
        return lastWriteNanos;
    }

    long recoveringSinceNanos() {
        return recoveringSinceNanos;
    }

    /** Returns whether a recovering cluster has had enough writes to count as stuck. */
    boolean hasWrittenInVain() {
        return vainWriteCount >= VAIN_WRITES_MIN;
    }

    /** Returns whether a cluster that can read has served no read since {@link #beginRecovery}. */
    boolean owesRead() {
        return owesRead;
    }

    boolean hasReadInVain() {
        return vainReadCount >= VAIN_WRITES_MIN;
    }

    View view() {
        List<String> lagging = new ArrayList<>(members);
        List<String> longest = List.copyOf(behind.keySet());
        lagging.sort(
                Comparator.<String>comparingLong(node -> commitIndexes.getOrDefault(node, 0L))
                        .thenComparing(node -> !behind.containsKey(node))
                        .thenComparingInt(longest::indexOf));
        return new View(leader, voters, away(), rejoined, lagging, heard, left);
    }

    Set<String> away() {
        Set<String> away = new HashSet<>();
        awayBy.forEach((fault, nodes) -> {
            if (!ended.contains(fault)) {
                away.addAll(nodes);
            }
        });
        return away;
    }

    /**
     * Returns whether a working cluster must elect another leader while this action lasts. This is
     * the case if the action takes the leader away but leaves a majority of the voters.
     */
    boolean mustElect(FaultAction action) {
        Set<String> away = away();
        boolean led = leader != null && !away.contains(leader);
        away.addAll(action.keepsAway(voters));
        return led
                && away.contains(leader)
                && voters.stream().filter(away::contains).count() < (voters.size() + 1) / 2;
    }

    // ---- Events ----

    /**
     * Returns the current term or count if the trigger waits for one to grow, otherwise 0. Pass the
     * result to {@link #happened} later.
     */
    long mark(Trigger trigger) {
        return switch (trigger) {
            case Trigger.LeaderElected ignored -> newestTerm;
            case Trigger.WriteAcknowledged _, Trigger.Writes _ -> acknowledgedCount;
            case Trigger.NewWrite _ -> invokedIndex;
            case Trigger.LogLine(String text) -> lineCounts.getOrDefault(text, 0L);
            case Trigger.Heard(Cue cue) -> heardCounts.getOrDefault(cue, 0L);
            default -> 0;
        };
    }

    /** Returns whether this trigger can be observed. Some systems never report a term. */
    boolean canSee(Trigger trigger) {
        return !(trigger instanceof Trigger.LeaderElected) || seesTerms();
    }

    /** Returns whether the trigger's event has happened since {@code mark}. */
    boolean happened(Trigger trigger, long mark) {
        return switch (trigger) {
            case Trigger.Time ignored -> true;
            case Trigger.Heard(Cue cue) -> heardCounts.getOrDefault(cue, 0L) > mark;
            // A Wait knows the time, and takes a sequence apart.
            case Trigger.Lapse _, Trigger.After _ -> false;
            case Trigger.LeaderElected ignored -> leader != null && leaderTerm > mark;
            case Trigger.LogIndex(long index) -> newestCommitIndex >= index;
            case Trigger.WriteAcknowledged ignored -> acknowledgedCount > mark;
            case Trigger.Writes(long count) -> acknowledgedCount >= mark + count;
            case Trigger.NewWrite _ -> acknowledgedIndex > mark;
            case Trigger.LogLine(String text) -> lineCounts.getOrDefault(text, 0L) > mark;
            case Trigger.OfFault(long id, Stage stage) ->
                    switch (stage) {
                        case STARTED -> awayBy.containsKey(id);
                        case ENDED -> ended.contains(id);
                        case RECOVERED ->
                                lastWriteNanos - endedNanos.getOrDefault(id, Long.MAX_VALUE)
                                                >= restNanos
                                        && !needsServingTime();
                        case CAUGHT_UP -> ended.contains(id) && haveCaughtUp(awayBy.get(id));
                    };
        };
    }

    private boolean haveCaughtUp(@Nullable Set<String> nodes) {
        return nodes == null || nodes.stream().noneMatch(behind::containsKey);
    }

    // ---- What the interpreter learns ----

    /** Notes that the cluster should take writes again from now on. */
    void beginRecovery(long nowNanos) {
        recoveringSinceNanos = nowNanos;
        vainWriteCount = 0;
        vainReadCount = 0;
        owesRead = hasEverRead;
    }

    /**
     * @param isDecided whether the write succeeded, or is a compare-and-set whose comparison failed
     */
    void writeEnded(boolean isDecided, long nowNanos) {
        if (servingTime != null && isDecided) {
            boolean isUndisturbed = isRecovering() && ended.containsAll(awayBy.keySet());
            servingTime.writeDecided(nowNanos, isUndisturbed ? nowNanos - recoveringSinceNanos : 0);
        } else if (servingTime != null) {
            servingTime.writeFailed();
        }
        if (isDecided) {
            recoveringSinceNanos = -1;
            lastWriteNanos = nowNanos;
        }
        vainWriteCount++;
    }

    /**
     * @param isAwaited whether a fault waits for this message
     */
    void heard(Completion.Heard message, boolean isAwaited) {
        heardCounts.merge(message.cue(), 1L, Long::sum);
        heard = isAwaited ? List.of(message.from(), message.to()) : heard;
        if (message.cue() == Cue.NEW_LEADER && !countsTerms && message.term() > leaderTerm) {
            leader = message.from();
            leaderTerm = message.term();
            newestTerm = Math.max(newestTerm, leaderTerm);
        }
    }

    void readEnded(boolean isServed) {
        hasEverRead |= isServed;
        owesRead &= !isServed;
        vainReadCount++;
    }

    void writeInvoked(long index) {
        if (leaderTerm != lastLeaderTerm) {
            lastLeaderTerm = leaderTerm;
            lastIndexBeforeLeader = invokedIndex;
        }
        invokedIndex = index;
    }

    void acknowledged(long invocationIndex) {
        acknowledgedIndex = Math.max(acknowledgedIndex, invocationIndex);
        acknowledgedCount++;
    }

    /**
     * @param action null if the fault was skipped
     */
    void faultStarted(long id, @Nullable FaultAction action) {
        Set<String> nodes = action == null ? Set.of() : action.keepsAway(voters);
        awayBy.put(id, nodes);
        left = nodes.isEmpty() ? left : members.stream().filter(nodes::contains).toList();
        // The next fault of a paced plan comes before the next observation.
        if (isPaced
                && action != null
                && action.mayRestart()
                && leader != null
                && nodes.contains(leader)) {
            leader = null;
            leaderTerm = 0;
        }
        for (String node : members) {
            if (nodes.contains(node)) {
                behind.putIfAbsent(node, Long.MAX_VALUE);
            }
        }
    }

    void faultEnded(long id, long nowNanos) {
        endedNanos.put(id, nowNanos);
        ended.add(id);
        lastEnded = id;
        Set<String> away = away();
        Set<String> returned = awayBy.getOrDefault(id, Set.of());
        // Iterate over the members, because the set's order changes with every start of the JVM.
        for (String node : members) {
            if (returned.contains(node) && !away.contains(node)) {
                rejoined.remove(node);
                rejoined.addFirst(node);
                behind.put(node, newestCommitIndex);
            }
        }
    }

    /** Counts the new lines of the nodes' log output that match a {@code log-line} trigger. */
    void logged(List<String> lines) {
        lineCounts.replaceAll((text, count) ->
                count + lines.stream().filter(line -> line.contains(text)).count());
    }

    boolean awaitsLogLines() {
        return !lineCounts.isEmpty();
    }

    void observed(List<NodeStatus> nodes, long nowNanos) {
        wasObserved = true;
        leader = null;
        leaderTerm = 0;
        long votersKnownAt = -1;
        for (NodeStatus node : nodes) {
            newestTerm = Math.max(newestTerm, node.term());
            countsTerms |= node.termIsCounted();
            newestCommitIndex = Math.max(newestCommitIndex, node.commitIndex());
            if (node.reachable()) {
                commitIndexes.put(node.node(), node.commitIndex());
            }
            // The node with the highest commit index knows the newest committed configuration.
            if (!node.voters().isEmpty() && node.commitIndex() > votersKnownAt) {
                votersKnownAt = node.commitIndex();
                voters = node.voters();
            }
            // A deposed leader may still consider itself the leader. The one with the highest term
            // is right.
            if (node.isLeader() && node.term() > leaderTerm) {
                leader = node.node();
                leaderTerm = node.term();
            }
        }
        nodes.stream().filter(this::hasCaughtUp).map(NodeStatus::node).forEach(behind::remove);
        if (firstLeaderMillis == 0 && leader != null) {
            firstLeaderMillis = 1 + nowNanos / 1_000_000;
        }
    }

    /**
     * Returns whether a node answers, follows the leader of the current term, and has reached the
     * commit index that the cluster had when the node returned after a fault.
     */
    private boolean hasCaughtUp(NodeStatus node) {
        boolean follows =
                newestTerm == 0
                        || (leader != null
                                && node.term() == leaderTerm
                                && (node.leader() == null || leader.equals(node.leader())));
        return node.reachable()
                && follows
                && node.commitIndex() >= behind.getOrDefault(node.node(), 0L);
    }

    /** Returns whether a fault has neither begun nor ended. */
    boolean isAhead(long fault) {
        return !awayBy.containsKey(fault) && !ended.contains(fault);
    }

    /** Returns a number that grows whenever a fault begins or ends. */
    int faultChangeCount() {
        return awayBy.size() + ended.size();
    }
}
