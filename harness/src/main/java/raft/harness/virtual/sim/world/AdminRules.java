package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.Reply;
import raft.client.Request.Admin;
import raft.client.Result;
import raft.core.Configuration;
import raft.core.Configuration.Member;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks what PROTOCOL.md promises to operators: "done" is true, a refused request has no effect,
 * and the reason for a refusal is true.
 *
 * <p>Several steps can lie between a request and its answer. If a change in between could justify
 * the answer, the check reports nothing.
 */
final class AdminRules {

    /** A node counts a peer as reachable for two timeouts; the rest allows for slow clocks. */
    private static final int REACHABLE_TIMEOUTS = 6;

    /** A request that is not answered yet, and its node's state when it arrived. */
    static final class Open {
        private final SimNode node;
        private final Raft raft;
        private final Admin request;
        private final long nanos;
        private final long term;
        private final boolean led;
        private final long lastIndex;
        private final long appliedIndex;
        private final long membersIndex;
        private final Configuration members;

        /** Whether the node did what this or an equal request asked for. */
        private boolean begun;

        /** Whether a request of the same kind was open at the same time. */
        private boolean shared;

        private Open(SimNode node, Raft raft, Admin request, long nanos) {
            this.node = node;
            this.raft = raft;
            this.request = request;
            this.nanos = nanos;
            this.term = raft.term();
            this.led = raft.role() == RoleName.LEADER;
            this.lastIndex = raft.lastIndex();
            this.appliedIndex = raft.appliedIndex();
            this.membersIndex = node.shadow.membersIndex();
            this.members = node.shadow.members();
        }
    }

    private final SimCluster world;
    private final Promises promises;
    private final NavigableMap<Long, Configuration> committedMembers;
    private final TreeMap<Long, NodeId> leaders = new TreeMap<>();
    private final List<Open> open = new ArrayList<>();

    AdminRules(
            SimCluster world,
            Promises promises,
            NavigableMap<Long, Configuration> committedMembers) {
        this.world = world;
        this.promises = promises;
        this.committedMembers = committedMembers;
    }

    Open asked(SimNode node, Raft raft, Admin request) {
        Open asked = new Open(node, raft, request, world.nowNanos());
        for (Open other : of(node, request.getClass())) {
            other.shared = true;
            asked.shared = true;
        }
        open.add(asked);
        return asked;
    }

    void died(SimNode node) {
        open.removeIf(one -> one.node == node);
    }

    private List<Open> of(SimNode node, Class<?> kind) {
        return open.stream()
                .filter(one -> one.node == node && kind.isInstance(one.request))
                .toList();
    }

    // ---- Effects ----

    void leads(SimNode node, long term) {
        leaders.put(term, node.id);
    }

    void standsOnRequest(SimNode node) {
        of(node, Admin.StartElection.class).forEach(one -> one.begun = true);
    }

    /** Notes that a leader asks another node to take over, and stays the leader for now. */
    void asksToTakeOver(SimNode node, NodeId successor) {
        boolean wanted = false;
        for (Open one : of(node, Admin.TransferLeadership.class)) {
            String to = ((Admin.TransferLeadership) one.request).to();
            one.begun |= to == null || to.equals(successor.name());
            wanted |= one.begun;
        }
        require(wanted, node, "asks " + successor + " to take over, but no open request says so");
    }

    /** Checks a configuration that a leader adds to its log. */
    void appends(SimNode leader, Configuration before, Entry entry) {
        Configuration after = Configuration.decode(entry.payload());
        List<Open> causes =
                of(leader, Admin.class).stream()
                        .filter(one -> isResult(one.request, before, after, entry.index()))
                        .toList();
        require(
                !causes.isEmpty(),
                leader,
                "changes the members from "
                        + before
                        + " to "
                        + after
                        + ", but no open request says so");
        causes.forEach(one -> one.begun = true);
        if (!causes.isEmpty() && causes.getFirst().request instanceof Admin.Promote(String name)) {
            long has = promises.acknowledgedIndex(entry.term(), world.nodeNamed(name).number);
            require(
                    causes.stream()
                            .anyMatch(one ->
                                    !one.led || one.term != entry.term() || has >= one.lastIndex),
                    leader,
                    "promotes " + name + ", which has caught up only to index " + has);
        } else {
            long reachable = after.voters().stream().filter(id -> isReachable(leader, id)).count();
            require(
                    reachable > after.voters().size() / 2,
                    leader,
                    "changes the members to "
                            + after
                            + ", although it hears from no majority of them");
        }
    }

    private boolean isReachable(SimNode leader, NodeId voter) {
        long heard = leader.shadow.heardNanos[world.nodeNamed(voter.name()).number];
        long since =
                Math.max(heard, Math.max(leader.shadow.leadsSinceNanos, leader.awakeSinceNanos()));
        long patience =
                REACHABLE_TIMEOUTS * world.options.electionTimeoutNanos()
                        + world.options.process().hiccupMaxNanos();
        return voter.equals(leader.id) || world.nowNanos() - since < patience;
    }

    /** Returns whether {@code after} is {@code before} with exactly the requested change. */
    private static boolean isResult(
            Admin request, Configuration before, Configuration after, long index) {
        String name = subject(request);
        Member old = name == null ? null : find(before, name);
        Set<Member> expected = new HashSet<>(before.members());
        expected.remove(old);
        switch (request) {
            case Admin.AddLearner(String id, String address) when old == null ->
                    expected.add(new Member(new NodeId(id), address, false, index));
            case Admin.Promote _ when old != null && !old.voter() ->
                    expected.add(new Member(old.id(), old.address(), true, old.addedIndex()));
            case Admin.Remove _ when old != null -> {}
            default -> {
                return false;
            }
        }
        return expected.equals(new HashSet<>(after.members()));
    }

    private static @Nullable String subject(Admin request) {
        return switch (request) {
            case Admin.AddLearner(String id, String _) -> id;
            case Admin.Promote(String id) -> id;
            case Admin.Remove(String id) -> id;
            case Admin.TransferLeadership(String to) -> to;
            default -> null;
        };
    }

    private static @Nullable Member find(Configuration members, String name) {
        return members.members().stream()
                .filter(one -> one.id().name().equals(name))
                .findAny()
                .orElse(null);
    }

    // ---- Answers ----

    void answered(Open asked, Reply reply) {
        open.remove(asked);
        String lie =
                switch (reply) {
                    case Reply.Ok ok -> isDone(asked, ok) ? "" : "that is not true";
                    case Reply.Refused refused -> whyWrong(asked, refused);
                    default -> "";
                };
        require(
                lie.isEmpty(),
                asked.node,
                "answers " + asked.request + " with " + reply + ", but " + lie);
    }

    private boolean isDone(Open asked, Reply.Ok ok) {
        return switch (asked.request) {
            case Admin.AddLearner _, Admin.Promote _, Admin.Remove _ -> {
                Configuration after = committedMembers.get(ok.logIndex());
                var before = committedMembers.lowerEntry(ok.logIndex());
                yield after != null
                        && before != null
                        && isResult(asked.request, before.getValue(), after, ok.logIndex());
            }
            case Admin.TransferLeadership(String to) ->
                    leaders.subMap(asked.term, true, asked.raft.term(), true).values().stream()
                            .anyMatch(id ->
                                    to == null ? !id.equals(asked.node.id) : id.name().equals(to));
            case Admin.TakeSnapshot _ ->
                    ok.result() instanceof Result.Number(long index)
                            && index >= asked.appliedIndex
                            && (index == 0 || asked.node.shadow.hasSaved(index));
            case Admin.StartElection _ -> asked.begun;
            case Admin.ReadConfiguration _ ->
                    ok.result() instanceof Result.Configuration told && isTrue(asked, told);
        };
    }

    private boolean isTrue(Open asked, Result.Configuration told) {
        if (told.members().isEmpty()) {
            return asked.membersIndex == 0 || !hasSameMembers(asked);
        }
        Configuration committed = committedMembers.get(told.logIndex());
        if (told.committed() && (committed == null || !isSame(told, committed))) {
            return false;
        }
        return !hasSameMembers(asked)
                || (told.logIndex() == asked.membersIndex
                        && isSame(told, asked.members)
                        && (told.committed() || told.logIndex() > asked.appliedIndex));
    }

    private static boolean isSame(Result.Configuration told, Configuration members) {
        return told.members()
                .equals(
                        members.members().stream()
                                .map(one ->
                                        new raft.client.Member(
                                                one.id().name(), one.address(), one.voter()))
                                .toList());
    }

    private static boolean hasSameMembers(Open asked) {
        return asked.membersIndex == asked.node.shadow.membersIndex()
                && asked.members.equals(asked.node.shadow.members());
    }

    private String whyWrong(Open asked, Reply.Refused refused) {
        if (asked.begun && !asked.shared) {
            return "it has begun to do what was asked";
        }
        boolean leads =
                asked.led
                        && asked.raft.role() == RoleName.LEADER
                        && asked.raft.term() == asked.term;
        if (refused.reason() == Refusal.NOT_LEADER && leads) {
            return "it has been the leader since " + asked.nanos / 1_000_000 + " ms";
        }
        String name = subject(asked.request);
        if (refused.reason() == Refusal.NO_SUCH_MEMBER
                && name != null
                // One turn of the node can change its members and change them back.
                && asked.raft.term() == asked.term
                && hasSameMembers(asked)
                && find(asked.members, name) != null) {
            return name + " is a member";
        }
        return "";
    }

    private void require(boolean holds, SimNode node, String what) {
        if (!holds) {
            world.watch.broken(Rules.ADMINISTRATION, node, what);
        }
    }
}
