package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.Member;
import raft.client.Request;
import raft.client.Result;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.ImpossibleRequestException;
import raft.harness.system.Operator;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Changes the voters and the leader of nodes that speak our client protocol. Thread-safe. */
public final class ProtocolOperator implements Operator {
    private static final long STATUS_MILLIS = 1_000;

    private final AdminClient client;
    private final Map<String, String> peerAddresses;
    private final List<String> founders;
    private final StatusProbe statuses;

    /** Null until a node has answered. */
    private volatile @Nullable Boolean reportsVoters;

    /**
     * @param peerAddresses the host:port at which other nodes reach each node
     * @param founders the initial voters
     */
    public ProtocolOperator(
            AdminClient client,
            Map<String, String> peerAddresses,
            List<String> founders,
            StatusProbe statuses) {
        this.client = client;
        this.peerAddresses = Map.copyOf(peerAddresses);
        this.founders = List.copyOf(founders);
        this.statuses = statuses;
    }

    /** The requests are optional. A server that has them shows its configuration in its status. */
    @Override
    public boolean changesMembers() {
        if (reportsVoters == null) {
            statuses.askAllNow(STATUS_MILLIS).stream()
                    .filter(NodeStatus::reachable)
                    .findFirst()
                    .ifPresent(node -> reportsVoters = hasConfiguration(node));
        }
        return Boolean.TRUE.equals(reportsVoters);
    }

    @Override
    public boolean transfersLeadership() {
        return changesMembers();
    }

    @Override
    public boolean mayEndWhenRemoved() {
        return false;
    }

    @Override
    public String whyItMustStay(String node, List<String> members) {
        return whyItMustStay(node, members, founders);
    }

    /**
     * Returns why a voter must not be removed, or "" if it may be. A fault may also wipe the
     * removed node's disk, and the node then starts as an initial member again. If a majority of
     * the initial members were removed and wiped, they would form a second cluster.
     *
     * @param first the cluster's initial members
     */
    public static String whyItMustStay(
            String node, Collection<String> voters, Collection<String> first) {
        if (voters.size() < 3) {
            return "none of " + voters + " can be removed: at least two voters must stay";
        }
        long left = first.stream().filter(one -> !one.equals(node) && voters.contains(one)).count();
        return 2 * left < first.size() ? "at least half of " + first + " must stay voters" : "";
    }

    /** Returns the committed voters. Only the leader knows them, so {@code via} does not matter. */
    @Override
    public List<String> members(String via) throws IOException {
        List<NodeStatus> nodes = statuses.askAllNow(STATUS_MILLIS);
        NodeStatus leader = newestLeader(nodes);
        if (leader == null) {
            throw new IOException("no node leads");
        }
        List<String> voters =
                hasConfiguration(leader) ? committedVoters(nodes) : askForVoters(leader.node());
        if (voters.isEmpty()) {
            throw new IOException(
                    leader.node()
                            + " leads term "
                            + leader.term()
                            + ", but the voters are changing, or no majority of them reports that"
                            + " term");
        }
        return voters;
    }

    private static boolean hasConfiguration(NodeStatus node) {
        return node.json().contains("\"configuration\"");
    }

    private List<String> askForVoters(String leader) throws IOException {
        Result result = resultOf(client.ask(leader, new Request.Admin.ReadConfiguration()));
        return result instanceof Result.Configuration configuration
                ? configuration.members().stream().filter(Member::voter).map(Member::id).toList()
                : List.of();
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

    static @Nullable NodeStatus newestLeader(List<NodeStatus> nodes) {
        return nodes.stream()
                .filter(NodeStatus::isLeader)
                .max(Comparator.comparingLong(NodeStatus::term))
                .orElse(null);
    }

    /** Adds the node as a learner. The leader promotes it once it has caught up. */
    @Override
    public void add(String via, String node) throws IOException {
        String address = Objects.requireNonNull(peerAddresses.get(node));
        AdminClient.Answer added = client.ask(via, new Request.Admin.AddLearner(node, address));
        // Any other refusal may mean that an earlier attempt has added the learner.
        if (added.refusal() == Refusal.UNSUPPORTED) {
            throw new ImpossibleRequestException(added.words());
        }
        var _ = resultOf(client.ask(via, new Request.Admin.Promote(node)));
    }

    @Override
    public void remove(String via, String node) throws IOException {
        var _ = resultOf(client.ask(via, new Request.Admin.Remove(node)));
    }

    @Override
    public void transfer(String leader, String to) throws IOException {
        AdminClient.Answer answer = client.ask(leader, new Request.Admin.TransferLeadership(to));
        if (answer.refusal() == Refusal.NO_SUCH_MEMBER) {
            throw new ImpossibleRequestException(answer.words());
        }
        var _ = resultOf(answer);
    }

    private static Result resultOf(AdminClient.Answer answer) throws IOException {
        Result result = answer.result();
        if (result == null) {
            throw answer.refusal() == Refusal.UNSUPPORTED
                    ? new ImpossibleRequestException(answer.words())
                    : new IOException(answer.words());
        }
        return result;
    }
}
