package raft.harness.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.CallException;
import raft.client.ClientConnection;
import raft.client.Credentials;
import raft.client.Member;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import tools.jackson.databind.json.JsonMapper;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends administrative requests to the system under test: change the voters, transfer leadership,
 * take a snapshot, start an election. The lab injects these requests as faults, through the client
 * protocol. If a server refuses a request as unsupported, the fault is skipped, with the server's
 * message as the reason. Not thread-safe.
 */
public final class Administration {
    private static final long CALL_MILLIS = 5_000;
    private static final long EFFECT_MILLIS = 15_000;
    private static final long PAUSE_MILLIS = 50;

    private final Map<String, InetSocketAddress> clients;
    private final @Nullable Credentials credentials;
    private final Map<String, String> peerAddresses = new TreeMap<>();
    private final List<String> members;
    private final StatusProbe statuses;

    /** Maps the ID of a fault to the voter that the fault removed. */
    private final Map<Long, String> removed = new TreeMap<>();

    /** IDs of the faults that added a voter. */
    private final Set<Long> grown = new HashSet<>();

    /** Whether the voters may differ from the initial members. */
    private boolean changed;

    /**
     * @param credentials TLS credentials, or null to connect without TLS
     * @param peerAddresses the host:port at which other nodes reach each node
     * @param members the initial voters
     */
    public Administration(
            Map<String, InetSocketAddress> clients,
            @Nullable Credentials credentials,
            Map<String, String> peerAddresses,
            List<String> members,
            StatusProbe statuses) {
        this.clients = new TreeMap<>(clients);
        this.credentials = credentials;
        this.peerAddresses.putAll(peerAddresses);
        this.members = List.copyOf(members);
        this.statuses = statuses;
    }

    /** The committed voters. The list is empty if they are unknown; {@code told} then says why. */
    private record Electorate(List<String> voters, Said told) {
        boolean isKnown() {
            return !voters.isEmpty();
        }
    }

    /** A server's answer, or the reason why there is none. */
    private record Said(@Nullable Result result, @Nullable Refusal refusal, String words) {
        boolean ok() {
            return result != null;
        }

        FaultOutcome outcome() {
            return Findings.of(
                    refusal == Refusal.UNSUPPORTED ? Status.SKIPPED : Status.INDETERMINATE, words);
        }
    }

    public FaultOutcome command(FaultAction.RaftCommand command) {
        return switch (command) {
            case FaultAction.TransferLeadership(String to) -> transfer(to);
            case FaultAction.TakeSnapshot(List<String> nodes) -> snapshots(nodes);
            case FaultAction.StartElection(String node) -> election(node);
        };
    }

    private FaultOutcome transfer(String to) {
        NodeStatus before = leader();
        Said said = askLeader(new Request.Admin.TransferLeadership(to));
        if (!said.ok()) {
            return said.outcome();
        }
        long termBefore = before == null ? 0 : before.term();
        boolean leads = waitFor(() -> status(to).isLeader());
        NodeStatus now = status(to);
        return Findings.of(
                leads && now.term() > termBefore ? Status.INSTALLED : Status.INDETERMINATE,
                before == null
                        ? "no leader was known before"
                        : before.node() + " led term " + termBefore + " and agreed to hand over",
                to + " is " + now.role() + " of term " + now.term());
    }

    /**
     * Takes snapshots on these nodes. Another fault may have killed or paused a node, so nodes that
     * do not answer are asked again until the timeout.
     */
    private FaultOutcome snapshots(List<String> nodes) {
        Map<String, FaultOutcome> found = new LinkedHashMap<>();
        waitFor(
                () -> {
                    for (String node : nodes) {
                        if (!isTold(found.get(node))) {
                            found.put(node, snapshot(node));
                        }
                    }
                    return found.values().stream().allMatch(Administration::isTold);
                });
        return Findings.all(List.copyOf(found.values()));
    }

    private static boolean isTold(@Nullable FaultOutcome outcome) {
        return outcome != null && outcome.status() != Status.INDETERMINATE;
    }

    private FaultOutcome snapshot(String node) {
        NodeStatus before = status(node);
        Said said = ask(node, new Request.Admin.TakeSnapshot());
        if (!said.ok()) {
            return said.outcome();
        }
        // The new snapshot must cover all entries that were applied before the request.
        boolean newer = waitFor(() -> snapshotIndex(status(node)) >= before.appliedIndex());
        return Findings.of(
                newer ? Status.INSTALLED : Status.INDETERMINATE,
                node
                        + "'s snapshot ends at index "
                        + snapshotIndex(status(node))
                        + ", previously at "
                        + snapshotIndex(before)
                        + "; before the request, the node had applied index "
                        + before.appliedIndex());
    }

    /** Returns the index at which the node's snapshot ends, or 0 if it has none. */
    private static long snapshotIndex(NodeStatus status) {
        return status.json().isEmpty()
                ? 0
                : JsonMapper.shared()
                        .readTree(status.json())
                        .path("snapshot")
                        .path("index")
                        .asLong(0);
    }

    private FaultOutcome election(String node) {
        NodeStatus before = leader();
        long termBefore = newestTerm();
        Said[] asked = {new Said(null, null, "")};
        waitFor(
                () -> {
                    asked[0] = ask(node, new Request.Admin.StartElection());
                    return asked[0].ok() || asked[0].refusal != null;
                });
        Said said = asked[0];
        if (!said.ok()) {
            return said.outcome();
        }
        boolean newer =
                waitFor(
                        () -> {
                            NodeStatus now = leader();
                            return now != null && now.term() > termBefore;
                        });
        NodeStatus now = leader();
        return Findings.of(
                newer ? Status.INSTALLED : Status.INDETERMINATE,
                before == null
                        ? "no leader was known before"
                        : before.node() + " led term " + before.term(),
                node + " said that it started an election",
                now == null ? "there is no leader" : now.node() + " leads term " + now.term());
    }

    public FaultOutcome removeVoter(long fault, String node) {
        Electorate electorate = settled();
        if (!electorate.isKnown()) {
            return electorate.told.outcome();
        }
        List<String> before = electorate.voters;
        if (!before.contains(node)) {
            return Findings.of(Status.SKIPPED, node + " is not a voter; the voters are " + before);
        }
        String whyNot = whyItMustStay(node, before, members);
        if (whyNot != null) {
            return Findings.of(Status.SKIPPED, whyNot);
        }
        FaultOutcome outcome = takeOut(node, before);
        if (outcome.status() != Status.SKIPPED) {
            removed.put(fault, node); // Even if the removal was not seen, it may still happen.
        }
        return outcome;
    }

    /**
     * Returns why a voter must not be removed, or null if it may be. A fault may also wipe the
     * removed node's disk, and the node then starts as an initial member again. If a majority of
     * the initial members were removed and wiped, they would form a second cluster.
     *
     * @param first the cluster's initial members
     */
    public static @Nullable String whyItMustStay(
            String node, Collection<String> voters, Collection<String> first) {
        if (voters.size() < 3) {
            return "none of " + voters + " can be removed: at least two voters must stay";
        }
        long left = first.stream().filter(one -> !one.equals(node) && voters.contains(one)).count();
        return 2 * left < first.size() ? "at least half of " + first + " must stay voters" : null;
    }

    private FaultOutcome takeOut(String node, List<String> before) {
        changed = true;
        Said said = askLeader(new Request.Admin.Remove(node));
        if (!said.ok() && said.refusal == null && settled().voters.contains(node)) {
            // The request was lost with its leader.
            Said again = askLeader(new Request.Admin.Remove(node));
            said = again.ok() ? again : said;
        }
        // Even if the leader did not answer, it may have removed the node. So check the voters.
        if (said.refusal != null) {
            return said.outcome();
        }
        boolean gone = waitFor(() -> isWithout(voters(), node));
        return Findings.of(
                gone ? Status.INSTALLED : Status.INDETERMINATE,
                "the committed voters are " + voters() + ", previously " + before,
                said.ok() ? node + " was removed" : said.words);
    }

    private static boolean isWithout(List<String> voters, String node) {
        return !voters.isEmpty() && !voters.contains(node);
    }

    /** Adds one voter: a spare node, or a member that another fault has removed. */
    public FaultOutcome grow(long fault, String node) {
        Electorate electorate = settled();
        if (!electorate.isKnown()) {
            return electorate.told.outcome();
        }
        List<String> before = electorate.voters;
        if (before.contains(node)) {
            return Findings.of(
                    Status.SKIPPED, node + " is already a voter; the voters are " + before);
        }
        FaultOutcome outcome = addVoter(node, before);
        if (outcome.status() != Status.SKIPPED) {
            grown.add(fault); // Even if the promotion was not seen, it may still happen.
        }
        return outcome;
    }

    /** Removes the voter if {@link #grow} added it for this fault. */
    public FaultOutcome ungrow(long fault, String node) {
        if (!grown.contains(fault)) {
            return Findings.of(Status.SKIPPED, node + " was not added by this fault");
        }
        Electorate electorate = settled();
        if (!electorate.isKnown()) {
            return electorate.told.outcome();
        }
        List<String> before = electorate.voters;
        if (!before.contains(node)) {
            return Findings.of(
                    Status.INSTALLED, node + " is not a voter; the voters are " + before);
        }
        return takeOut(node, before);
    }

    /**
     * Adds a removed voter again. If the outcome is not {@code INSTALLED}, the caller may try
     * again.
     */
    public FaultOutcome restoreVoter(long fault, String node) {
        Electorate electorate = settled();
        if (!electorate.isKnown()) {
            return electorate.told.outcome();
        }
        List<String> before = electorate.voters;
        FaultOutcome outcome =
                before.contains(node)
                        ? Findings.of(
                                Status.INSTALLED, node + " is a voter; the voters are " + before)
                        : addVoter(node, before);
        if (outcome.status() == Status.INSTALLED) {
            removed.remove(fault);
        }
        return outcome;
    }

    /** Adds the node as a learner and promotes it to a voter once it has caught up. */
    private FaultOutcome addVoter(String node, List<String> before) {
        String address = peerAddresses.get(node);
        if (address == null) {
            return Findings.of(Status.SKIPPED, "there is no pod for " + node);
        }
        changed = true;
        Said added = askLeader(new Request.Admin.AddLearner(node, address));
        if (added.refusal != null && !added.words.contains("already")) {
            return added.outcome();
        }
        Said[] promoted = {askLeader(new Request.Admin.Promote(node))};
        boolean votes =
                waitFor(
                        () -> {
                            if (voters().contains(node)) {
                                return true;
                            }
                            if (!promoted[0].ok()) {
                                promoted[0] = askLeader(new Request.Admin.Promote(node));
                            }
                            return false;
                        });
        boolean knows = votes && waitFor(() -> status(node).voters().contains(node));
        NodeStatus itself = status(node);
        return Findings.of(
                knows ? Status.INSTALLED : Status.INDETERMINATE,
                "the committed voters are " + voters() + ", previously " + before,
                promoted[0].ok() ? node + " was promoted" : promoted[0].words,
                node
                        + " says that it is "
                        + itself.role()
                        + " of term "
                        + itself.term()
                        + " and has applied index "
                        + itself.appliedIndex());
    }

    public boolean hasRemoved(long fault) {
        return removed.containsKey(fault);
    }

    /** Restores the initial voters. If no leader appears in time, the next call tries again. */
    public void restoreAll() {
        removed.clear();
        grown.clear();
        if (!changed) {
            return;
        }
        for (String node : members) {
            List<String> now = settled().voters;
            if (isWithout(now, node)) {
                FaultOutcome restored = addVoter(node, now);
                assert restored != null;
            }
        }
        for (String node : settled().voters) {
            if (!members.contains(node)) {
                FaultOutcome restored = takeOut(node, settled().voters);
                assert restored != null;
            }
        }
        changed = !Set.copyOf(voters()).equals(Set.copyOf(members));
    }

    /**
     * Returns {@link #electorate}, but retries for up to {@link #EFFECT_MILLIS} while the voters
     * are unknown. They are unknown during an election, for example.
     */
    private Electorate settled() {
        Electorate[] seen = {electorate()};
        waitFor(
                () -> {
                    if (seen[0].isKnown() || seen[0].told.refusal == Refusal.UNSUPPORTED) {
                        return true;
                    }
                    seen[0] = electorate();
                    return false;
                });
        return seen[0];
    }

    private List<String> voters() {
        return electorate().voters;
    }

    /**
     * Reads the committed voters from the nodes' status. If the status does not contain them, asks
     * the leader with a protocol request.
     */
    private Electorate electorate() {
        List<NodeStatus> nodes = statuses.statuses(1_000).join();
        NodeStatus leader = newestLeader(nodes);
        if (leader == null) {
            return new Electorate(List.of(), new Said(null, null, "no node leads"));
        }
        if (leader.json().contains("\"configuration\"")) {
            return new Electorate(
                    committedVoters(nodes),
                    new Said(
                            null,
                            null,
                            leader.node()
                                    + " leads term "
                                    + leader.term()
                                    + ", but the voters are changing, or no majority of them"
                                    + " reports that term"));
        }
        Said said = ask(leader.node(), new Request.Admin.ReadConfiguration());
        List<String> voters =
                said.result instanceof Result.Configuration configuration
                        ? configuration.members().stream()
                                .filter(Member::voter)
                                .map(Member::id)
                                .toList()
                        : List.of();
        return new Electorate(voters, said);
    }

    /**
     * Returns the voters that the leader of the newest term reports. Returns an empty list unless a
     * majority of these voters has the leader's term. This check is needed because a leader that
     * was cut off and replaced still reports the old voters. If its successor is down, the old
     * leader looks like the newest one. The list is also empty while a membership change is in
     * progress.
     */
    static List<String> committedVoters(List<NodeStatus> nodes) {
        NodeStatus leader = newestLeader(nodes);
        if (leader == null) {
            return List.of();
        }
        List<String> voters = leader.voters();
        long inItsTerm =
                nodes.stream()
                        .filter(node -> voters.contains(node.node()))
                        .filter(node -> node.term() == leader.term())
                        .count();
        return inItsTerm > voters.size() / 2 ? voters : List.of();
    }

    private static @Nullable NodeStatus newestLeader(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(NodeStatus::isLeader)
                .max(Comparator.comparingLong(NodeStatus::term))
                .orElse(null);
    }

    private @Nullable NodeStatus leader() {
        return newestLeader(statuses.statuses(1_000).join());
    }

    private NodeStatus status(String node) {
        return statuses.askNow(node, 1_000);
    }

    private long newestTerm() {
        return statuses.statuses(1_000).join().stream().mapToLong(NodeStatus::term).max().orElse(0);
    }

    private Said askLeader(Request.Admin request) {
        Said[] last = {new Said(null, null, "no node leads")};
        waitFor(
                () -> {
                    NodeStatus leader = leader();
                    if (leader == null) {
                        return false;
                    }
                    last[0] = ask(leader.node(), request);
                    // Repeat the request only if its refusal is temporary.
                    return last[0].ok()
                            || (last[0].refusal != Refusal.NOT_LEADER
                                    && last[0].refusal != Refusal.CHANGE_IN_PROGRESS
                                    && last[0].refusal != Refusal.NOT_POSSIBLE_NOW);
                });
        return last[0];
    }

    private Said ask(String node, Request.Admin request) {
        InetSocketAddress address = clients.get(node);
        if (address == null) {
            return new Said(null, null, "there is no node " + node);
        }
        try (ClientConnection connection =
                ClientConnection.connect(
                        address.getAddress().getHostAddress(),
                        address.getPort(),
                        credentials,
                        CALL_MILLIS)) {
            return switch (connection.call(request, CALL_MILLIS)) {
                case Reply.Ok(Result result, long term, long index) ->
                        new Said(result, null, String.valueOf(result));
                case Reply.Refused(Refusal reason, String leader, String message) ->
                        new Said(
                                null,
                                reason,
                                node
                                        + " refused ("
                                        + reason.name().toLowerCase(java.util.Locale.ROOT)
                                        + "): "
                                        + message);
                case Reply.Unknown(String message) ->
                        new Said(null, null, node + " does not know the outcome: " + message);
            };
        } catch (CallException e) {
            return new Said(null, null, node + " did not answer: " + e.getMessage());
        }
    }

    private static boolean waitFor(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EFFECT_MILLIS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
