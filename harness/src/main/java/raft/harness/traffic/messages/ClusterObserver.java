package raft.harness.traffic.messages;

import com.google.common.collect.MapMaker;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;
import raft.harness.cluster.Completion;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageProgress;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.RaftFields;
import raft.harness.cluster.Transition;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.RaftRules;
import raft.harness.judge.RuleCoverage;
import raft.harness.judge.Suspicion;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows a cluster of programs by its messages, and answers questions about the cluster: which
 * node leads, what the logs hold, and which {@link CoverageGoal} situations the run has reached. It
 * never changes the run.
 */
public final class ClusterObserver implements MessageView {
    private final List<ObservedNode> nodes;
    private final Runnable onElection;
    private final RaftMessages raftMessages;

    /** The reading of each message that can still arrive. */
    private final Map<Message, Said> underway =
            new MapMaker().weakKeys().concurrencyLevel(1).makeMap();

    private final LeaderGuesser leaderGuesser;

    private final ClientRequestCoverage clientRequestCoverage;
    private final StateMachineDigestCheck appliedStateCheck;

    private long writtenCount;
    private long electionCount;

    /**
     * @param rules collects the rules that the nodes' reports break
     * @param keepsState whether the program keeps its state on disk
     * @param names what the program calls the parts of its messages
     * @param onElection called as soon as a node is seen to be a new leader
     */
    public ClusterObserver(
            List<? extends ObservedNode> nodes,
            RaftRules rules,
            boolean keepsState,
            UserFieldNames names,
            Runnable onElection) {
        this.nodes = List.copyOf(nodes);
        this.onElection = onElection;

        this.appliedStateCheck = new StateMachineDigestCheck(rules);
        this.raftMessages = new RaftMessages(names, true);
        this.clientRequestCoverage = new ClientRequestCoverage(this.nodes, raftMessages.goals);
        if (!keepsState) {
            nodes.forEach(raftMessages::mayForget);
        }

        this.leaderGuesser = new LeaderGuesser(nodes.size());
    }

    /** Saves the time for {@link #gists} in a run that records nothing. */
    public void setRecorded(boolean is) {
        raftMessages.makesGists = is;
    }

    // ---- What happens ----

    /** Reads a message between nodes when it is sent. */
    public void check(ObservedNode from, ObservedNode to, Message message, long millis) {
        if (!from.equals(to)) {
            Said said = new Said(from, to, message, millis);

            underway.put(message, said);
            raftMessages.sent(said);
        }
    }

    /**
     * Returns whether the messages break a rule of Raft.
     *
     * @param isFinal whether the run is over; before, a finding that was in doubt may be told late
     */
    public Judgment verdict(boolean isFinal) {
        List<Judgment> broken = isFinal ? raftMessages.broken() : raftMessages.brokenSoFar();
        return broken.isEmpty() ? Judgment.VALID : broken.getFirst();
    }

    /**
     * Notes that a message is on its way to another node. If the programs tell nothing about their
     * roles, only this traffic shows the leader.
     *
     * @param arrives whether the receiver will get the message
     */
    public void travels(ObservedNode from, ObservedNode to, boolean arrives, long nowNanos) {
        if (isMute() && leaderGuesser.sent(from.number, to.number, arrives, nowNanos)) {
            elected(from, 0);
        }
    }

    /**
     * Takes each message that a node sends, after its state has been updated.
     *
     * @param to null if the receiver is not a node
     * @param ledBefore the sender's {@link ObservedNode#termAsLeader} before this message
     */
    public void sent(
            ObservedNode from, @Nullable ObservedNode to, Message message, long ledBefore) {

        if (to != null) {
            clientRequestCoverage.sent(from, message);
        } else if (message.to().equals(Message.LAB)) {
            appliedStateCheck.reported(from, message.body());
            raftMessages.reported(from);
        }
        if (from.state.role().equals("leader") && from.state.term() != ledBefore) {
            elected(from, from.state.term());
        }
    }

    /**
     * Notes that a message of a node reaches another node.
     *
     * @param electionCount the {@link #electionCount} when the message was sent
     */
    public void arrives(ObservedNode to, Message message, long electionCount) {
        // The votes for a leader and its first messages are sent just before the lab counts it.
        boolean isOld =
                this.electionCount - electionCount > 1
                        || message.body().path("term").asLong(Long.MAX_VALUE) < to.state.term();
        if (isOld && !hearsRaft()) {
            reach(CoverageGoal.OLD_MESSAGE);
        }
    }

    /** Notes that a node's process gets a message of any sender. */
    public void received(Message message) {
        for (ObservedNode node : nodes) {
            if (node.name.equals(message.to())) {
                clientRequestCoverage.received(node, message);
            }
        }
        Said said = underway.get(message);
        if (said != null) {
            raftMessages.arrived(said);
            if (said.rpcs.stream().anyMatch(rpc -> rpc.kind == RpcKind.SNAPSHOT)) {

                appliedStateCheck.offered(said.to);
            }
        }
    }

    /** Returns what a message between nodes means. Call it after {@link #check}. */
    public List<RaftFields> gists(Message message) {
        Said said = underway.get(message);
        return said == null ? List.of() : said.gists();
    }

    /** See {@link Said#heard}. Call it after {@link #check}. */
    public List<Completion.Heard> heard(Message message, Set<Cue> awaited) {
        Said said = underway.get(message);
        return said == null || !hearsRaft() ? List.of() : said.heard(awaited);
    }

    @Override
    public MessageProgress progress() {
        return raftMessages.progress();
    }

    /** Returns whether the messages are known to be those of Raft. */
    @Override
    public boolean hearsRaft() {
        return raftMessages.areOfRaft();
    }

    /** Notes that a fault begins. */
    public void endCalm() {
        raftMessages.endCalm();
    }

    /** See {@link RaftMessages#mayHaveOtherVoters}. */
    @Override
    public boolean mayHaveOtherVoters() {
        return !reportsState() && raftMessages.mayHaveOtherVoters(nodes);
    }

    private boolean reportsState() {
        return nodes.stream().anyMatch(node -> node.state.reports());
    }

    /**
     * Returns null if the programs send no messages, or report their own state and need no warning.
     */
    public @Nullable Overheard overheard() {
        Overheard heard = raftMessages.overheard(List.of(), "");
        Overheard.Reading reading = heard.reading();
        if (!reportsState()) {
            return reading.count() == 0 ? null : heard;
        }
        if (reading.warnings().isEmpty() && reading.unusedNames().isEmpty()) {
            return null;
        }
        // The other rules are checked on the reports, whatever the messages show.
        List<String> warned = reading.warnings().stream().map(Suspicion::rule).toList();
        List<RuleCoverage> rules =
                reading.rules().stream()
                        .filter(one -> one.whyOff().isEmpty() || warned.contains(one.rule()))
                        .toList();
        return new Overheard(
                Overheard.Reading.of(
                        List.of(),
                        reading.count(),
                        reading.checkedShare(),
                        rules,
                        reading.warnings(),
                        reading.notes(),
                        reading.unusedNames()),
                heard.broken(),
                "");
    }

    /** Notes an answer to a client that is waiting for it. */
    public void answered(Message answer) {
        writtenCount += answer.type().matches("write_ok|cas_ok|txn_ok") ? 1 : 0;
    }

    /** Notes a situation that messages do not show. */
    public void reach(CoverageGoal situation) {
        raftMessages.goals.reach(situation);
    }

    private void elected(ObservedNode leader, long term) {
        electionCount++;
        raftMessages.goals.elected(leader, term);

        onElection.run();
    }

    // ---- What is known ----

    /**
     * Returns whether a message asks for a vote that its receiver has given to another node. That
     * is known only of programs that do not report their state.
     */
    public boolean asksForSecondVote(Message message) {
        Said said = underway.get(message);
        if (said == null || said.to.state.reports()) {
            return false;
        }
        String vote = said.to.state.vote();
        return vote != null
                && !vote.equals(said.from.name)
                && said.rpcs.stream()
                        .anyMatch(rpc ->
                                rpc.kind == RpcKind.VOTE_REQUEST
                                        && rpc.term == said.to.state.term());
    }

    /** Returns how many leaders have been elected. */
    public long electionCount() {
        return electionCount;
    }

    /** Returns the number of writes that nodes have answered with success. */
    public long writtenCount() {
        return writtenCount;
    }

    public NodeStatus status(ObservedNode node, boolean up) {
        NodeStatus status = node.state.status(up);
        return isMute() ? leaderGuesser.guessed(status, node.number) : status;
    }

    /**
     * Returns whether the programs tell nothing about their roles, in steps or in messages that the
     * lab knows.
     */
    private boolean isMute() {
        for (ObservedNode node : nodes) {
            if (node.state.reports() || node.state.term() > 0) {
                return false;
            }
        }
        return true;
    }

    public List<LogWindow> logs(long fromIndex, int count) {
        return nodes.stream().map(node -> node.state.window(fromIndex, count)).toList();
    }

    /**
     * @param after for each node, the last transition that the caller knows
     */
    public List<Transition> transitions(Map<String, Transition> after) {
        List<Transition> found = new ArrayList<>();
        for (ObservedNode node : nodes) {
            Transition last = after.get(node.name);
            found.addAll(node.state.transitionsAfter(last == null ? 0 : last.number()));
        }
        return found;
    }
}
