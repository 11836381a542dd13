package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Effect.RoleName;
import raft.core.Event;
import raft.core.LogWrite;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.Sometimes;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks elections: which nodes may start one, and which candidates may get a vote (§5.2, §5.4.1,
 * thesis §4.2.3 and §9.6). The checks read logs, votes and members from {@link Shadow}, the
 * simulator's copy of a node's state. They ask the node only for its role, term and leader.
 *
 * <p>A node processes events in batches, called steps, and the log or the leader may change in the
 * middle of a step. If such a change could justify what the node did, the check reports nothing.
 */
final class Ballots {
    private static final int MUST_REFUSE = 1;
    private static final int MAY_GRANT = 2;
    private static final int GRANTED = 4;

    private final SimCluster world;
    private final SimInvariants simInvariants;
    private final int nodeCount;

    /** Each candidate's request for votes, by term, then by the candidate's number. */
    private final TreeMap<Long, Message.@Nullable VoteRequest[]> asked = new TreeMap<>();

    /**
     * The state of each pre-vote request, by prospective term, then by candidate and voter: a
     * combination of the flags above.
     */
    private final TreeMap<Long, byte[]> preVotes = new TreeMap<>();

    /** Whether the current step consists of one vote request that the node must refuse. */
    private boolean mustRefuse;

    /**
     * Whether the node started an election in the current step without being a voter. A later write
     * to the log in the same step can still make it a voter, see {@link #logMayHaveChanged}.
     */
    private boolean standsWithoutVote;

    private boolean standsOnRequest;

    private long termBefore;
    private @Nullable NodeId votedForBefore;

    private record LogEnd(long index, long term) {
        static LogEnd of(Message.VoteRequest request) {
            return new LogEnd(request.lastLogIndex(), request.lastLogTerm());
        }

        static LogEnd of(Shadow.Copy log) {
            return new LogEnd(log.lastIndex(), log.termAt(log.lastIndex()));
        }

        /** Returns whether a log that ends here is less up to date than {@code log} (§5.4.1). */
        boolean isBehind(Shadow.Copy log) {
            long last = log.lastIndex();
            long lastTerm = log.termAt(last);
            return term < lastTerm || (term == lastTerm && index < last);
        }

        RaftRules.LastEntry entry() {
            return new RaftRules.LastEntry(index, term);
        }

        @Override
        public String toString() {
            return index + " of term " + term;
        }
    }

    Ballots(SimCluster world, SimInvariants simInvariants, int nodeCount) {
        this.world = world;
        this.simInvariants = simInvariants;
        this.nodeCount = nodeCount;
    }

    // ---- Steps ----

    void stepBegins(SimNode node, Raft raft, long localNanos, List<Event> events) {
        mustRefuse = false;
        standsWithoutVote = false;
        boolean single = events.size() == 1;
        for (Event event : events) {
            if (!(event instanceof Event.Receive(NodeId from, Message message))) {
                continue;
            }
            if (message instanceof Message.VoteRequest request && !request.handedOver()) {
                mustRefuse = single && hearsLeader(node, raft, localNanos);
                termBefore = node.shadow.memory.term;
                votedForBefore = node.shadow.memory.votedFor;
            } else if (message instanceof Message.PreVoteRequest request) {
                LogEnd end = new LogEnd(request.lastLogIndex(), request.lastLogTerm());
                boolean refuse =
                        single
                                && (end.isBehind(node.shadow.memory)
                                        || hearsLeader(node, raft, localNanos));
                preVotes(request.prospectiveTerm())[
                                place(world.nodeNamed(from.name()).number, node.number)] |=
                        (byte) (refuse ? MUST_REFUSE : MAY_GRANT);
            }
        }
    }

    void stepEnded(SimNode node, Raft raft, long localNanos, List<Event> events) {
        Shadow.Copy memory = node.shadow.memory;
        logMayHaveChanged(node);
        // Only a voter, or a node whose removal is not committed yet, may start an election.
        if (standsWithoutVote) {
            simInvariants.broken(
                    Rules.ELECTION_OF_VOTERS,
                    node,
                    "starts an election, but is not a voter: the members are "
                            + node.shadow.members());
        }
        // A node that hears from a leader must neither vote nor adopt the candidate's term.
        // Otherwise, a node that was cut off could depose a working leader (thesis
        // §4.2.3).
        if (mustRefuse
                && (memory.term != termBefore
                        || !Objects.equals(memory.votedFor, votedForBefore))) {
            simInvariants.broken(
                    Rules.NO_DISRUPTION,
                    node,
                    "voted or changed its term (term "
                            + termBefore
                            + " before, "
                            + memory.term
                            + " after) because of a vote request, although it knew that a leader"
                            + " was alive");
        }
        for (Event event : events) {
            if (!(event instanceof Event.Receive(NodeId from, Message message))) {
                continue;
            }
            if (message.isOfLeader()
                    && message.term() == raft.term()
                    && from.equals(raft.leader())) {
                node.shadow.leaderHeard(raft.term(), localNanos);
            }
            if (message.term() > raft.term() && !mayBeRefused(message)) {
                simInvariants.broken(
                        Rules.TERMS,
                        node,
                        "stays in term " + raft.term() + " although it received " + message);
            }
        }
    }

    private boolean hearsLeader(SimNode node, Raft raft, long localNanos) {
        return switch (raft.role()) {
            case LEADER -> true;
            case FOLLOWER ->
                    raft.leader() != null
                            && node.shadow.leaderHeardTerm == raft.term()
                            && localNanos - node.shadow.leaderHeardLocalNanos
                                    < world.options.electionTimeoutNanos();
            case PRE_CANDIDATE, CANDIDATE -> false;
        };
    }

    /**
     * Returns whether a node may ignore a message of a higher term. Only requests for votes and
     * pre-votes may be ignored, for example while a leader is alive.
     */
    private static boolean mayBeRefused(Message message) {
        return message instanceof Message.VoteRequest || message instanceof Message.PreVoteRequest;
    }

    // ---- Votes ----

    void voteAsked(SimNode candidate, Message.VoteRequest request) {
        asked.computeIfAbsent(request.term(), ignored -> new Message.VoteRequest[nodeCount])[
                        candidate.number] =
                request;
        Shadow.Copy memory = candidate.shadow.memory;
        SimNode.Life life = candidate.life;
        // A snapshot may have replaced the log before the request was sent. The request
        // then describes the old log. That is safe: the old log lacks some committed entries, so
        // the candidate cannot win with this request.
        boolean replaced = memory.base > 0 && memory.lastIndex() == memory.base;
        // A node that is not a candidate any more may have received entries since its request.
        if (life != null
                && life.raft.role() == RoleName.CANDIDATE
                && !replaced
                && !LogEnd.of(request).equals(LogEnd.of(memory))) {
            simInvariants.broken(
                    Rules.UP_TO_DATE,
                    candidate,
                    "claims in a vote request that its log ends at index "
                            + LogEnd.of(request)
                            + ", but the log ends at index "
                            + LogEnd.of(memory));
        }
    }

    /**
     * Checks a vote when the voter writes it to its disk.
     *
     * @param log the voter's log at that moment
     */
    void voted(SimNode voter, Shadow.Copy log, LogWrite.HardState state) {
        NodeId candidate = state.votedFor();
        if (candidate == null || candidate.equals(voter.id)) {
            return;
        }
        Message.@Nullable VoteRequest[] ofTerm = asked.get(state.term());
        Message.VoteRequest request =
                ofTerm == null ? null : ofTerm[world.nodeNamed(candidate.name()).number];
        if (request == null || LogEnd.of(request).isBehind(log)) {
            simInvariants.brokenBy(
                    Rules.UP_TO_DATE,
                    voter.id.name(),
                    request == null
                            ? voter.id
                                    + " voted for "
                                    + candidate
                                    + " in term "
                                    + state.term()
                                    + " without a vote request"
                            : RaftRules.wrongVote(
                                    voter.id.name(),
                                    candidate.name(),
                                    state.term(),
                                    LogEnd.of(log).entry(),
                                    LogEnd.of(request).entry()));
        }
        raft.core.LogEnd lost = voter.shadow.lostUpTo;
        if (lost != null && request != null) {
            world.census.reached(Sometimes.VOTE_DURING_REPAIR);
            if (lost.compareTo(new raft.core.LogEnd(request.lastLogTerm(), request.lastLogIndex()))
                    > 0) {
                simInvariants.broken(
                        Rules.UP_TO_DATE,
                        voter,
                        "votes for "
                                + candidate
                                + ", whose log ends at index "
                                + LogEnd.of(request)
                                + ", although it has lost entries up to index "
                                + new LogEnd(lost.index(), lost.term()));
            }
        }
        keepsPromise(voter, state, request);
        voter.shadow.voteGranted(voter.clock.nanoTime());
    }

    /**
     * Checks that a voter does not vote while a leader's lease may be valid (thesis §6.4.1). After
     * a node hears from a leader, it must wait an election timeout before it votes, even if it sees
     * a higher term. The exception is an election during a leadership transfer.
     */
    private void keepsPromise(
            SimNode voter, LogWrite.HardState state, Message.@Nullable VoteRequest request) {
        long silentNanos = voter.clock.nanoTime() - voter.shadow.leaderHeardLocalNanos;
        if (world.leasesAreOn()
                && request != null
                && !request.handedOver()
                && voter.shadow.leaderHeardTerm >= 0
                && silentNanos < world.options.electionTimeoutNanos()) {
            simInvariants.broken(
                    Rules.LEASE,
                    voter,
                    "votes in term "
                            + state.term()
                            + " for "
                            + state.votedFor()
                            + " only "
                            + silentNanos / 1_000_000
                            + " ms after it heard from the leader of term "
                            + voter.shadow.leaderHeardTerm);
        }
    }

    void preVoteGranted(SimNode voter, NodeId candidate, long prospectiveTerm) {
        int place = place(world.nodeNamed(candidate.name()).number, voter.number);
        byte[] ofTerm = preVotes(prospectiveTerm);
        if (ofTerm[place] == MUST_REFUSE) {
            simInvariants.broken(
                    Rules.PRE_VOTE,
                    voter,
                    "would vote for "
                            + candidate
                            + " in term "
                            + prospectiveTerm
                            + ", although the candidate's log is behind or a leader is alive");
        }
        ofTerm[place] |= GRANTED;
    }

    private byte[] preVotes(long prospectiveTerm) {
        return preVotes.computeIfAbsent(
                prospectiveTerm, ignored -> new byte[nodeCount * nodeCount]);
    }

    private int place(int candidate, int voter) {
        return candidate * nodeCount + voter;
    }

    // ---- Starting an election ----

    /**
     * Checks a node that starts an election.
     *
     * @param asked whether an operator or a leadership transfer requested the election
     */
    void stands(SimNode node, Effect.Transition transition, boolean asked) {
        standsWithoutVote = !mayStand(node, asked);
        standsOnRequest = asked;
        if (asked) {
            return;
        }
        if (transition.to() == RoleName.CANDIDATE) {
            won(node, transition.term(), node.shadow.voters());
        } else if (transition.from() == RoleName.FOLLOWER) {
            long local = node.clock.nanoTime();
            long timeout = world.options.electionTimeoutNanos();
            boolean heard =
                    node.shadow.leaderHeardTerm == transition.term()
                            && local - node.shadow.leaderHeardLocalNanos < timeout;
            boolean voted =
                    node.shadow.voteGrantedLocalNanos > Long.MIN_VALUE
                            && local - node.shadow.voteGrantedLocalNanos < timeout;
            if (heard || voted) {
                simInvariants.broken(
                        Rules.ELECTION_TIMER,
                        node,
                        "starts an election less than an election timeout after it "
                                + (heard ? "heard from its leader" : "granted a vote"));
            }
        }
    }

    /**
     * Checks again whether the node may start an election. Called before each write to the log and
     * at the end of the step.
     *
     * <p>The entry that makes a node a voter can arrive in the same step as the leader's request to
     * take over. The node reports the start of its election before the step's writes, so {@link
     * #stands} sees the old log.
     */
    void logMayHaveChanged(SimNode node) {
        standsWithoutVote = standsWithoutVote && !mayStand(node, standsOnRequest);
    }

    private static boolean mayStand(SimNode node, boolean asked) {
        Configuration members = node.shadow.members();
        boolean leaving =
                !members.contains(node.id)
                        && node.shadow.membersIndex() > node.shadow.commitIndex
                        && !asked;
        return members.isVoter(node.id) || leaving;
    }

    /** Checks that a new candidate has received pre-votes from a majority (thesis §9.6). */
    private void won(SimNode node, long term, List<NodeId> voters) {
        byte[] ofTerm = preVotes(term);
        int count = 0;
        for (NodeId voter : voters) {
            int number = world.nodeNamed(voter.name()).number;
            boolean granted = (ofTerm[place(node.number, number)] & GRANTED) != 0;
            count += granted || number == node.number ? 1 : 0;
        }
        if (count <= voters.size() / 2) {
            simInvariants.broken(
                    Rules.PRE_VOTE,
                    node,
                    "becomes a candidate in term "
                            + term
                            + " with pre-votes from only "
                            + count
                            + " of "
                            + voters);
        }
    }
}
