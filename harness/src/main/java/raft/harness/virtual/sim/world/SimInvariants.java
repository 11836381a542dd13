package raft.harness.virtual.sim.world;

import raft.base.Bytes;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.Event;
import raft.core.LogWrite;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.harness.judge.Judgment;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.Sometimes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks the invariants that only a simulator can check, after every step. It compares what a node
 * claims with what the simulator knows, for example which writes are durable. {@link RaftRules} has
 * the rules for every Raft, and collects the violations that both classes find. Most rule names
 * cite a section of the Raft paper or the thesis.
 */
final class SimInvariants {
    /**
     * Number of election timeouts after which a leader must have noticed that it lost its quorum.
     * CheckQuorum needs two; the rest allows for long pauses of the process.
     */
    private static final int LONELY_LEADER_TIMEOUTS = 7;

    /**
     * Checking a leader's view of its followers is slow, so it is done only at commits and at every
     * n-th event. That is enough, because a mistake stays visible for many steps.
     */
    private static final int LEADER_CHECKED_EVERY = 4;

    private static final int LONG_SUFFIX = 10;

    /** Number of terms that a node may start in a row without hearing from a majority. */
    private static final int LONELY_ELECTIONS_MAX = 2;

    private final SimCluster world;
    private final RaftRules rules;

    /** All entries that any node ever committed, by index. */
    private final List<Entry> committed = new ArrayList<>();

    /** For each committed entry, the term of the node that committed it first. */
    private final List<Long> committedInTerm = new ArrayList<>();

    /** For each committed entry, the hash of the state machine after it. */
    private final List<Long> stateHashes = new ArrayList<>();

    /** The committed configurations by log index; 0 for the initial one. */
    private final TreeMap<Long, Configuration> committedMembers = new TreeMap<>();

    /**
     * How often each command may still be applied: once for each request that was not refused.
     * Requests with equal commands share one count, because they cannot be told apart. The map is
     * never iterated, so its order cannot affect a run.
     */
    private final Map<Bytes, Integer> mayApply = new HashMap<>();

    private final Promises promises;
    private final Ballots ballots;
    final AdminRules admin;

    SimInvariants(SimCluster world) {
        this.world = world;
        this.rules =
                new RaftRules((rule, what) ->
                        Judgment.violation(rule, what)
                                .named()
                                .headed(
                                        String.format(
                                                "%.6f s, event %d",
                                                world.nowNanos() / 1e9, world.eventCount()))
                                .at(world.utcMillis()));
        committedMembers.put(0L, world.membership.founders());
        int machineCount = world.options.nodeCount() + world.options.upkeep().spareCount() + 1;
        this.promises = new Promises(machineCount);
        this.ballots = new Ballots(world, this, machineCount);
        this.admin = new AdminRules(world, promises, committedMembers);
    }

    /** Records that a rule is broken. */
    void broken(Rule rule, String what) {
        rules.broken(rule, what);
    }

    /**
     * @param deed what the node did; its name is put in front
     */
    void broken(Rule rule, SimNode node, String deed) {
        brokenBy(rule, node.id.name(), node.id + " " + deed);
    }

    void brokenBy(Rule rule, String node, String words) {
        rules.broken(rule, node, words);
    }

    /**
     * Records that a node stopped because of a bug. If one of the node's own checks failed, the
     * exception's message begins with the rule's name.
     */
    void crashed(SimNode node, Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        int end = message.indexOf(": ");
        if (cause instanceof IllegalStateException && end > 0) {
            broken(
                    Rules.named(message.substring(0, end)),
                    node,
                    "stops: " + message.substring(end + 2));
        } else {
            rules.crashed(node.id.name(), node.id + " stops: " + cause, cause);
        }
    }

    /**
     * Reports a broken rule unless {@code holds}.
     *
     * @param detail creates the message; called only if the rule is broken, because this method is
     *     called millions of times
     */
    private void require(boolean holds, Rule rule, SimNode node, Supplier<String> detail) {
        if (!holds) {
            broken(rule, node, detail.get());
        }
    }

    boolean holds() {
        return rules.hold();
    }

    List<Judgment> broken() {
        return rules.broken();
    }

    /** Returns the index of the newest committed configuration; 0 for the initial one. */
    long membersIndex() {
        return committedMembers.lastKey();
    }

    /** Returns the newest committed configuration. */
    Configuration members() {
        return committedMembers.lastEntry().getValue();
    }

    long committedCount() {
        return committed.size();
    }

    /** Returns all committed entries. The list grows; callers must not change it. */
    List<Entry> committed() {
        return committed;
    }

    // ---- Disk ----

    /**
     * Checks the state that a node recovers when it starts. It must contain everything that was
     * durable (§5.1), and it must itself be durable. After a kill, unsynced data is still in the
     * page cache, so the new process must sync it before it relies on it.
     */
    void recovered(SimNode node, Recovered recovered) {
        String unsynced = node.disk.unsyncedFile();
        if (unsynced != null) {
            broken(Rules.DURABILITY, node, "relies on " + unsynced + ", which is not synced");
        }
        if (!node.shadow.explains(recovered)) {
            broken(
                    Rules.DURABILITY,
                    node,
                    "started with term "
                            + recovered.hardState().term()
                            + ", vote "
                            + recovered.hardState().votedFor()
                            + " and "
                            + entries(
                                    recovered.baseIndex(),
                                    recovered.baseIndex() + recovered.entries().size())
                            + ", but term "
                            + node.shadow.durable.term
                            + ", vote "
                            + node.shadow.durable.votedFor
                            + " and "
                            + entries(node.shadow.durable.base, node.shadow.durable.lastIndex())
                            + " were durable");
        }
        if (node.shadow.logDamaged
                && recovered.acknowledged().compareTo(node.shadow.promisedEnd()) < 0) {
            broken(
                    Rules.RECOVERY,
                    node,
                    "believes that its log ended at "
                            + recovered.acknowledged()
                            + ", but it was durable up to "
                            + node.shadow.promisedEnd());
        }
        // A node that believes it lost entries starts no election, so a false alarm does harm.
        if (recovered.lostEntries() && !node.shadow.logDamaged && node.shadow.lostUpTo == null) {
            broken(
                    Rules.RECOVERY,
                    node,
                    "believes that it lost entries up to "
                            + recovered.acknowledged()
                            + ", but its disk is intact");
        }
    }

    /** Checks a repair that begins because a heartbeat commits more than the log has. */
    void beginsRepair(SimNode node) {
        require(
                node.shadow.hasHiddenLoss,
                Rules.LEADER_COMPLETENESS,
                node,
                () -> "was told to commit entries that it lacks, and had noticed no loss");
    }

    private static String entries(long base, long last) {
        return last == base ? "no entries after " + base : "entries " + (base + 1) + " to " + last;
    }

    /**
     * Checks a write to the log: log matching (§5.3), and that committed entries are never removed.
     */
    void writes(SimNode node, Shadow.Copy log, LogWrite write) {
        ballots.logMayHaveChanged(node);
        switch (write) {
            case LogWrite.HardState state -> {
                if (state.term() < log.term) {
                    broken(Rules.TERMS, node, "went back from term " + log.term);
                } else if (state.term() == log.term
                        && log.votedFor != null
                        && !log.votedFor.equals(state.votedFor())) {
                    broken(Rules.ONE_VOTE, node, "voted twice in term " + log.term);
                }
                ballots.voted(node, log, state);
            }
            case LogWrite.Append(List<Entry> entries) -> {
                long before = log.termAt(log.lastIndex());
                long expected = log.lastIndex() + 1;
                for (Entry entry : entries) {
                    if (entry.index() != expected++) {
                        broken(
                                Rules.LOG,
                                node,
                                "left a gap in its log before index " + entry.index());
                        return;
                    }
                    rules.holds(node.id.name(), entry.index(), entry.term(), before, entry);
                    before = entry.term();
                    if (entry.kind() == Entry.Kind.CONFIGURATION) {
                        oneChange(node, log, entry);
                    }
                }
            }
            case LogWrite.StartAfter(long index, long term, boolean keepsSuffix) -> {
                require(
                        index <= committed.size() && committed.get((int) index - 1).term() == term,
                        Rules.SNAPSHOT,
                        node,
                        () ->
                                "compacts its log up to index "
                                        + index
                                        + " of term "
                                        + term
                                        + ", which is not committed");
                require(
                        keepsSuffix == (log.termAt(index) == term),
                        Rules.SNAPSHOT,
                        node,
                        () ->
                                (keepsSuffix ? "keeps" : "removes")
                                        + " the entries after index "
                                        + index
                                        + " of term "
                                        + term
                                        + ", although its own entry at that index has term "
                                        + log.termAt(index));
                if (!keepsSuffix) {
                    staysAcknowledged(node, log, index);
                }
                require(
                        index >= log.base,
                        Rules.SNAPSHOT,
                        node,
                        () -> "moves its snapshot index back from " + log.base + " to " + index);
            }
            case LogWrite.Truncate(long from) -> {
                long cut = log.lastIndex() - from + 1;
                world.census.reached(Sometimes.SUFFIX_TRUNCATED);
                if (cut >= LONG_SUFFIX) {
                    world.census.reached(Sometimes.LONG_SUFFIX_TRUNCATED);
                }
                if (log.hasConfigurationFrom(from)) {
                    world.census.reached(Sometimes.CONFIGURATION_CUT_OFF);
                }
                staysAcknowledged(node, log, from - 1);
                // An old leader may make a node truncate a committed entry. That is safe if the
                // node's term is older than the term of the commit, because then the commit did not
                // count this node's copy.
                if (from <= committed.size()
                        && log.term >= committedInTerm.get((int) from - 1)
                        && log.termAt(from) == committed.get((int) from - 1).term()) {
                    broken(
                            Rules.COMMITTED_STAY,
                            node,
                            "truncates its log from index "
                                    + from
                                    + ", but index "
                                    + committed.size()
                                    + " is committed");
                }
            }
        }
    }

    /**
     * Checks that a leader begins a membership change only after the previous one is committed
     * (thesis §4.1).
     */
    private void oneChange(SimNode node, Shadow.Copy log, Entry entry) {
        SimNode.Life life = node.life;
        if (life == null || life.raft.role() != RoleName.LEADER || entry.term() != log.term) {
            return;
        }
        if (log.hasConfigurationFrom(life.raft.commitIndex() + 1)) {
            broken(
                    Rules.CONFIGURATIONS,
                    node,
                    "begins a membership change at index "
                            + entry.index()
                            + " before the previous change is committed; the commit index is "
                            + life.raft.commitIndex());
        }
        admin.appends(node, node.shadow.members(), entry);
    }

    /** Checks that a node keeps the entries that it acknowledged in the current term (§5.3). */
    private void staysAcknowledged(SimNode node, Shadow.Copy log, long lastIndex) {
        long acknowledged = node.shadow.acknowledgedIndex(log.term);
        require(
                lastIndex >= acknowledged,
                Rules.ACKNOWLEDGED_STAYS,
                node,
                () ->
                        "truncates its log after index "
                                + lastIndex
                                + ", although it acknowledged index "
                                + acknowledged
                                + " in its current term "
                                + log.term);
    }

    // ---- Promises ----

    /**
     * Checks that a message is sent only after the term, vote or entries that it confirms are
     * durable (§5.1, thesis §3.8).
     */
    void sent(SimNode node, NodeId to, Message message) {
        Shadow.Copy durable = node.shadow.durable;
        require(
                message.term() <= durable.term,
                Rules.DURABLE_FIRST,
                node,
                () ->
                        "sends a message of term "
                                + message.term()
                                + ", but its disk knows only term "
                                + durable.term);
        switch (message) {
            case Message.VoteReply reply when reply.granted() -> {
                require(
                        durable.term == reply.term() && to.equals(durable.votedFor),
                        Rules.DURABLE_FIRST,
                        node,
                        () -> "grants a vote to " + to + " that is not durable");
                promises.votePromised(reply.term(), node.number, world.nodeNamed(to.name()).number);
            }
            case Message.VoteReply reply -> {
                if (reply.term() == node.shadow.memory.term
                        && node.shadow.memory.votedFor == null) {
                    world.census.reached(Sometimes.VOTE_REFUSED_TO_STALE_LOG);
                }
            }
            case Message.VoteRequest request -> {
                require(
                        durable.term == request.term() && node.id.equals(durable.votedFor),
                        Rules.DURABLE_FIRST,
                        node,
                        () -> "asks for votes before its own vote is durable");
                ballots.voteAsked(node, request);
            }
            case Message.AppendAccepted accepted -> {
                long index = accepted.matchIndex();
                require(
                        durable.termAt(index) == node.shadow.memory.termAt(index),
                        Rules.DURABLE_FIRST,
                        node,
                        () -> "acknowledges index " + index + ", which is not durable");
                promises.indexAcknowledged(accepted.term(), node.number, index);
                node.shadow.acknowledged(accepted.term(), index);
            }
            case Message.TimeoutNow ignored -> {
                require(
                        node.shadow.members().isVoter(to),
                        Rules.HANDING_OVER,
                        node,
                        () -> "asks the non-voter " + to + " to take over");
                if (node.life != null
                        && !node.life.loop.isTerminating()
                        && node.life.raft.role() == RoleName.LEADER) {
                    admin.asksToTakeOver(node, to);
                }
            }
            case Message.PreVoteReply reply when reply.granted() ->
                    ballots.preVoteGranted(node, to, reply.prospectiveTerm());
            case Message.HeartbeatReply(long term, long round, boolean _) -> {
                // Heartbeats are frequent, so build the text only if the rule is broken.
                if (round != Message.HeartbeatReply.NO_ROUND
                        && round > promises.heardRound(term, node.number)) {
                    broken(
                            Rules.READS,
                            node,
                            "replies in term "
                                    + term
                                    + " to heartbeat round "
                                    + round
                                    + ", which it has not received in that term");
                }
            }
            default -> {}
        }
    }

    void received(SimNode node, Message message) {
        if (message instanceof Message.Heartbeat heartbeat) {
            promises.roundHeard(heartbeat.term(), node.number, heartbeat.round());
        }
    }

    // ---- Elections ----

    void transition(SimNode node, Effect.Transition transition) {
        world.recorder.note(node, transition);
        Shadow shadow = node.shadow;
        shadow.saidRole = transition.to();
        shadow.leadsSinceNanos =
                transition.to() == RoleName.LEADER
                        ? shadow.leadsSinceNanos < 0 ? world.nowNanos() : shadow.leadsSinceNanos
                        : -1;
        switch (transition.to()) {
            case LEADER -> {
                elected(node, transition.term());
                rules.leads(node.id.name(), transition.term());
                admin.leads(node, transition.term());
                long last = committed.size();
                require(
                        last == 0
                                || node.shadow.memory.termAt(last)
                                        == committed.get((int) last - 1).term()
                                || transition.term() < committed.getLast().term(),
                        Rules.LEADER_COMPLETENESS,
                        node,
                        () ->
                                "leads term "
                                        + transition.term()
                                        + " without the committed entry at index "
                                        + last);
            }
            case CANDIDATE -> {
                ballots.stands(node, transition, wasAsked(transition));
                if (transition.cause() == Effect.Cause.HANDED_OVER) {
                    world.census.reached(Sometimes.LEADERSHIP_HANDED_OVER);
                } else if (wasAsked(transition)) {
                    admin.standsOnRequest(node);
                }
                if (contactNanos(node) > world.options.electionTimeoutNanos() * 2
                        && !wasAsked(transition)) {
                    shadow.lonelyElectionCount++;
                    require(
                            shadow.lonelyElectionCount <= LONELY_ELECTIONS_MAX,
                            Rules.LIVENESS_OF_TERMS,
                            node,
                            () -> "keeps raising the term without hearing from a majority");
                } else {
                    shadow.lonelyElectionCount = 0;
                }
            }
            case FOLLOWER -> {
                // A leader that steps down because it was removed must ask a voter to take over. It
                // can always find one, because a voter has just acknowledged the removal.
                require(
                        transition.cause() != Effect.Cause.REMOVED
                                || shadow.askedToTakeOverNanos == world.nowNanos(),
                        Rules.HANDING_OVER,
                        node,
                        () -> "leaves the cluster without asking a voter to take over");
                if (transition.from() == RoleName.LEADER
                        && transition.leader() == null
                        && contactNanos(node) > world.options.electionTimeoutNanos()) {
                    world.census.reached(Sometimes.LEADER_STEPPED_DOWN_ALONE);
                }
            }
            case PRE_CANDIDATE -> {
                ballots.stands(node, transition, false);
                if (transition.from() == RoleName.CANDIDATE) {
                    world.census.reached(Sometimes.ELECTION_WITHOUT_WINNER);
                }
            }
        }
    }

    /**
     * Returns whether an operator or the old leader asked the node to start its election. Then
     * there is no pre-vote (thesis §3.10).
     */
    private static boolean wasAsked(Effect.Transition transition) {
        return transition.cause() == Effect.Cause.OPERATOR
                || transition.cause() == Effect.Cause.HANDED_OVER;
    }

    /** Checks that a new leader has the votes of a majority in its term (§5.2). */
    private void elected(SimNode node, long term) {
        int votes = 0;
        List<NodeId> voters = node.shadow.voters();
        for (SimNode voter : world.nodeList()) {
            boolean voted =
                    voter == node
                            ? voter.shadow.durable.term == term
                                    && node.id.equals(voter.shadow.durable.votedFor)
                            : promises.votedFor(term, voter.number, node.number);
            votes += voted && voters.contains(voter.id) ? 1 : 0;
            SimNode.Life life = voter.life;
            if (voter != node && life != null && life.raft.role() == RoleName.LEADER) {
                world.census.reached(Sometimes.TWO_LEADERS);
                require(
                        life.raft.term() > term || !life.raft.holdsLease(voter.clock.nanoTime()),
                        Rules.LEASE,
                        node,
                        () -> "leads term " + term + " while the lease of " + voter.id + " holds");
            }
        }
        int count = votes;
        require(
                count > voters.size() / 2,
                Rules.ELECTION,
                node,
                () -> "leads term " + term + " with only " + count + " votes in that term");
    }

    /**
     * Checks that a node restarted its election timer for a good reason: it heard from the leader
     * or granted a vote (§5.2). Otherwise, a node with a stale log could keep others from starting
     * an election forever.
     *
     * @param events the events of the step; the role and the term did not change in that step
     */
    void deadlineMoved(SimNode node, Raft raft, List<Event> events) {
        for (Event event : events) {
            boolean idle =
                    switch (event) {
                        case Event.Receive(NodeId from, Message message) ->
                                cannotPostpone(raft, from, message);
                        case Event.Persisted ignored -> true;
                        case Event.Propose ignored -> true;
                        case Event.Read ignored -> true;
                        default -> false;
                    };
            if (!idle) {
                return;
            }
        }
        require(
                raft.role() == RoleName.LEADER,
                Rules.ELECTION_TIMER,
                node,
                () ->
                        "postpones its own election without having heard from a leader or granted a"
                                + " vote: "
                                + events);
    }

    private static boolean cannotPostpone(Raft raft, NodeId from, Message message) {
        return message.term() < raft.term()
                || switch (message) {
                    case Message.PreVoteRequest ignored -> true;
                    case Message.PreVoteReply ignored -> true;
                    case Message.VoteRequest ignored -> !from.equals(raft.votedFor());
                    case Message.VoteReply ignored -> true;
                    case Message.AppendAccepted ignored -> true;
                    case Message.AppendRejected ignored -> true;
                    case Message.HeartbeatReply ignored -> true;
                    case Message.RepairNeeded ignored -> true;
                    default -> false;
                };
    }

    /** Returns the time since the node last heard from a majority, including itself. */
    private long contactNanos(SimNode node) {
        List<NodeId> voters = node.shadow.voters();
        long[] heard = new long[voters.size()];
        for (int i = 0; i < heard.length; i++) {
            int number = world.nodeNamed(voters.get(i).name()).number;
            heard[i] = number == node.number ? world.nowNanos() : node.shadow.heardNanos[number];
        }
        Arrays.sort(heard);
        if (heard.length == 0) {
            return 0;
        }
        return world.nowNanos() - heard[(heard.length - 1) / 2];
    }

    // ---- Every step ----

    void stepBegins(SimNode node, Raft raft, long localNanos, List<Event> events) {
        ballots.stepBegins(node, raft, localNanos, events);
    }

    void stepped(SimNode node, SimNode.Life life, long localNanos, List<Event> events) {
        ballots.stepEnded(node, life.raft, localNanos, events);
        require(
                life.raft.role() == node.shadow.saidRole,
                Rules.TRACE,
                node,
                () -> "is " + life.raft.role() + ", but last reported " + node.shadow.saidRole);
        Shadow.Copy memory = node.shadow.memory;
        var raft = life.raft;
        NodeId vote = raft.votedFor();
        // A crash would lose a term or vote that is only in memory.
        if (raft.term() != memory.term
                || !(vote == null ? memory.votedFor == null : vote.equals(memory.votedFor))) {
            broken(Rules.DURABILITY, node, "has a term or vote that it never wrote to disk");
        }
        if (raft.lastIndex() != memory.lastIndex()
                || raft.lastTerm() != memory.termAt(memory.lastIndex())) {
            broken(Rules.DURABILITY, node, "has entries that it never wrote to disk");
        }
        long durable = raft.durableIndex();
        if (node.shadow.durable.termAt(durable) != memory.termAt(durable)
                && !node.shadow.isInSnapshot(durable)) {
            broken(
                    Rules.DURABILITY,
                    node,
                    "treats index " + durable + " as durable, but it is not");
        }
        node.shadow.goesBy(raft.configuration(), this, node);
        if (raft.commitIndex() > committed.size()) {
            broken(
                    Rules.COMMIT,
                    node,
                    "committed up to index "
                            + raft.commitIndex()
                            + ", but no node has applied that entry");
        }
        if (node.shadow.leadsSinceNanos >= 0) {
            if (raft.commitIndex() > node.shadow.commitIndex
                    || world.eventCount() % LEADER_CHECKED_EVERY == 0) {
                lonelyLeader(node);
                counted(node, raft);
            }
            // Entries of earlier terms are committed only along with one of this term (§5.4.2).
            if (raft.commitIndex() > node.shadow.commitIndex
                    && memory.termAt(raft.commitIndex()) != raft.term()) {
                broken(
                        Rules.COMMIT_RULE,
                        node,
                        "commits index "
                                + raft.commitIndex()
                                + " of an earlier term by counting replicas");
            }
        }
        node.shadow.commitIndex = raft.commitIndex();
    }

    /**
     * Checks that a leader counts only entries that a follower acknowledged in the current term
     * (Figure 2). Older acknowledgements do not count: the follower may have truncated its log
     * since.
     */
    private void counted(SimNode node, Raft raft) {
        if (raft.commitIndex() > raft.durableIndex()) {
            world.census.reached(Sometimes.COMMIT_BEFORE_OWN_FSYNC);
        }
        for (Raft.PeerView peer : raft.peerViews()) {
            // The number of messages in flight must be limited, but the limit need not be exact.
            if (peer.inflightCount() > 2 * world.options.inflightAppendsMax() + 1) {
                broken(
                        Rules.MEMORY,
                        node,
                        "has "
                                + peer.inflightCount()
                                + " messages with entries in flight to "
                                + peer.id()
                                + ", more than the limit");
            }
            if (peer.inflightCount() > 1) {
                world.census.reached(Sometimes.ENTRIES_IN_FLIGHT_AT_ONCE);
            }
            int follower = world.nodeNamed(peer.id().name()).number;
            long promised = promises.acknowledgedIndex(raft.term(), follower);
            if (peer.matchIndex() > promised) {
                broken(
                        Rules.ACKNOWLEDGED,
                        node,
                        "assumes that "
                                + peer.id()
                                + " has the entries up to index "
                                + peer.matchIndex()
                                + ", but that follower acknowledged only index "
                                + promised
                                + " in term "
                                + raft.term());
            }
        }
    }

    /** Checks that a leader without contact to a majority steps down (CheckQuorum, thesis §6.2). */
    private void lonelyLeader(SimNode node) {
        long limit = LONELY_LEADER_TIMEOUTS * world.options.electionTimeoutNanos();
        if (world.nowNanos() - node.shadow.leadsSinceNanos > limit
                && world.nowNanos() - node.awakeSinceNanos() > limit
                && contactNanos(node) > limit) {
            broken(
                    Rules.LIVENESS_OF_LEADERS,
                    node,
                    "still leads, although it has heard from no majority for "
                            + contactNanos(node) / 1_000_000
                            + " ms");
        }
    }

    // ---- Committing, applying, answering ----

    /**
     * Checks an entry when a node applies it. All nodes must apply the same entry at an index and
     * then have the same state (§5.4.3). A committed entry must be durable on a majority.
     */
    void applied(SimNode node, Entry entry, long stateHash) {
        int at = (int) entry.index() - 1;
        if (at > committed.size()) {
            broken(
                    Rules.APPLY,
                    node,
                    "applies entry "
                            + entry.index()
                            + ", but no node has applied the entry before it");
            return;
        }
        if (at == committed.size()) {
            require(
                    isDurableOnMajority(node, entry),
                    Rules.COMMITTED_IS_DURABLE,
                    node,
                    () ->
                            "commits index "
                                    + entry.index()
                                    + " of term "
                                    + entry.term()
                                    + ", which is not durable on a majority");
            require(
                    entry.kind() != Entry.Kind.COMMAND || applyOnce(entry.payload()),
                    Rules.REFUSED_MEANS_NEVER,
                    node,
                    () ->
                            "applies the command of index "
                                    + entry.index()
                                    + " more often than clients requested it, or after the request"
                                    + " was refused");
            if (entry.kind() == Entry.Kind.CONFIGURATION) {
                Configuration members = Configuration.decode(entry.payload());
                configurationCommitted(
                        committedMembers.lastEntry().getValue().voters(), members.voters());
                committedMembers.put(entry.index(), members);
            }
            if (node.shadow.leadsSinceNanos >= 0 && entry.term() < node.shadow.memory.term) {
                world.census.reached(Sometimes.EARLIER_TERM_COMMITTED);
            }
            committed.add(entry);
            committedInTerm.add(node.shadow.memory.term);
            stateHashes.add(stateHash);
            return;
        }
        Entry first = committed.get(at);
        require(
                Objects.equals(first, entry),
                Rules.STATE_MACHINE_SAFETY,
                node,
                () ->
                        "applies a different entry at index "
                                + entry.index()
                                + ": term "
                                + entry.term()
                                + " instead of "
                                + first.term());
        require(
                stateHashes.get(at) == stateHash,
                Rules.STATE_MACHINE_SAFETY,
                node,
                () -> "has a different state from the other nodes after index " + entry.index());
    }

    /**
     * Checks that every majority of a configuration overlaps every majority of the next (thesis
     * §4.1).
     */
    private void configurationCommitted(List<NodeId> before, List<NodeId> voters) {
        long common = voters.stream().filter(before::contains).count();
        // Two majorities overlap if together they have more members than there are nodes.
        if (voters.size() / 2 + 1 + before.size() / 2 + 1
                <= voters.size() + before.size() - common) {
            broken(
                    Rules.CONFIGURATIONS,
                    "the committed voters changed from "
                            + before
                            + " to "
                            + voters
                            + ", so an old and a new majority might not overlap");
        }
        if (voters.size() > common) {
            world.census.reached(Sometimes.VOTER_ADDED);
        } else if (before.size() > common) {
            world.census.reached(Sometimes.VOTER_REMOVED);
        }
    }

    /** Returns whether a majority of the leader's voters has made the entry durable. */
    private boolean isDurableOnMajority(SimNode leader, Entry entry) {
        // A step can commit an entry and then append a membership change. The old voters still
        // count for that commit.
        return isDurableOnMajority(leader.shadow.voters(), entry)
                || isDurableOnMajority(leader.shadow.votersBefore, entry);
    }

    private boolean isDurableOnMajority(List<NodeId> voters, Entry entry) {
        int count = 0;
        for (NodeId voter : voters) {
            if (world.nodeNamed(voter.name()).shadow.vouchesFor(entry)) {
                count++;
            }
        }
        return count > voters.size() / 2;
    }

    /** Checks that a node keeps its newest snapshot, which replaces compacted entries (§7). */
    void deletes(SimNode node, Raft raft, long index) {
        Snapshot newest = raft.snapshot();
        require(
                newest == null || newest.index() != index,
                Rules.SNAPSHOT,
                node,
                () ->
                        "deletes its newest snapshot, of index "
                                + index
                                + ", which replaces its compacted entries");
    }

    /** Checks that a snapshot has the configuration that was committed at its index (§7). */
    void saved(SimNode node, Snapshot snapshot) {
        long index = committedMembers.headMap(snapshot.index(), true).lastKey();
        Configuration members = committedMembers.get(index);
        require(
                snapshot.configurationIndex() == index && snapshot.configuration().equals(members),
                Rules.SNAPSHOT,
                node,
                () ->
                        "saves a snapshot of index "
                                + snapshot.index()
                                + " with the members "
                                + snapshot.configuration()
                                + " of index "
                                + snapshot.configurationIndex()
                                + ", but the committed members are "
                                + members
                                + " of index "
                                + index);
    }

    /** Checks that a restored snapshot is the committed state at its index (§7). */
    void restored(SimNode node, Snapshot snapshot, long stateHash) {
        int at = (int) snapshot.index() - 1;
        require(
                at < committed.size()
                        && committed.get(at).term() == snapshot.term()
                        && stateHashes.get(at) == stateHash,
                Rules.SNAPSHOT,
                node,
                () ->
                        "restores a state of index "
                                + snapshot.index()
                                + " and term "
                                + snapshot.term()
                                + " that differs from the committed state");
    }

    /** Checks that a client gets the result of its own command. */
    void answered(SimNode node, Entry entry, Bytes command) {
        require(
                entry.payload().equals(command),
                Rules.ANSWERS,
                node,
                () ->
                        "answers a client with the result of index "
                                + entry.index()
                                + ", but that entry is another client's command");
    }

    /** Counts a lease read that arrives while the leader holds its lease. */
    void leaseUsed(SimNode node) {
        world.census.reached(Sometimes.READ_BY_LEASE);
        if (contactNanos(node) > world.options.electionTimeoutNanos() / 2) {
            world.census.reached(Sometimes.LEASE_OUTLIVED_CONTACT);
        }
    }

    /** Checks that a leader that steps down answers every pending write. */
    void deposed(SimNode node, SimNode.Life life) {
        require(
                life.loop.waiting().stream()
                        .noneMatch(call ->
                                call instanceof SimClientServer.Call own && own.isWriteOfClient()),
                Rules.ANSWERS,
                node,
                () -> "stopped leading and leaves a client without an answer");
    }

    /** Checks that a read sees everything that was committed before it arrived (thesis §6.4). */
    void readServed(SimNode node, long appliedIndex, long committedBefore) {
        require(
                appliedIndex >= committedBefore,
                Rules.READS,
                node,
                () ->
                        "serves a read at index "
                                + appliedIndex
                                + " although index "
                                + committedBefore
                                + " was committed before the read arrived");
    }

    /** Notes that a client sends a command to a node. */
    void asked(Bytes command) {
        mayApply.merge(command, 1, Integer::sum);
    }

    /** Notes that a node refused a command, so this request must never take effect. */
    void refusedForGood(Bytes command) {
        applyOnce(command);
    }

    /** Uses up one request for the command. Returns false if none is left. */
    private boolean applyOnce(Bytes command) {
        Integer left = mayApply.get(command);
        if (left == null) {
            return false;
        }
        mayApply.compute(command, (_, count) -> count == null || count == 1 ? null : count - 1);
        return true;
    }
}
