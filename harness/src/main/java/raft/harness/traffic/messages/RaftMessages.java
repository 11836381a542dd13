package raft.harness.traffic.messages;

import raft.harness.cluster.ElectionProgress;
import raft.harness.cluster.MessageProgress;
import raft.harness.faults.Cue;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.Suspicion;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Follows a Raft by the messages between its nodes, and checks its rules (docs/messages.md).
 *
 * <p>One {@link RuleCheck} follows the run in the likeliest {@link Dialect}. If the program shows
 * that this dialect is wrong, a new check replays the {@link RuleInputReplayBuffer} and takes over.
 * A breach becomes a violation only through a {@link ViolationRecheck}.
 *
 * <p>The caller must report a message before anything that it causes. Apart from that, messages may
 * come in any order. Only one thread at a time may call this class.
 */
public final class RaftMessages {
    private static final long TRACE_BYTES_MAX =
            Math.min(96 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final int CORRECTIONS_MAX = 40;

    final CoverageGoalCounter goals = new CoverageGoalCounter();

    /** Only the files of a run need them. */
    boolean makesGists = true;

    private final Function<Dialect, RuleCheck> checks;
    private final RuleInputReplayBuffer trace;
    private final ElectionLogCoverage electionLogCoverage = new ElectionLogCoverage();
    private final FirstElectionTracker firstElection = new FirstElectionTracker();
    private final RaftFieldsExtractor raftFieldsExtractor = new RaftFieldsExtractor();
    private final StateReportCrossCheck reports = new StateReportCrossCheck();
    private final InterpretationReport interpretationReport;
    private RuleCheck check;
    private int correctionCount;
    private long eventCount;
    private long firstCandidacyMillis;
    private boolean hasHeardPreVote;

    // The newest retrial, and how many events and breaches it knew.
    private ViolationRecheck.Result result = ViolationRecheck.Result.CLEAN;
    private long triedEventCount;
    private int triedBreachCount;

    /**
     * @param rejectsOnlyMismatches whether the program's protocol says that a follower rejects an
     *     append of its own term only if the logs do not match
     */
    public RaftMessages(UserFieldNames names, boolean rejectsOnlyMismatches) {
        this(names, rejectsOnlyMismatches, TRACE_BYTES_MAX);
    }

    RaftMessages(UserFieldNames names, boolean rejectsOnlyMismatches, long traceBytesMax) {
        FieldNameGlossary glossary = new FieldNameGlossary(names);
        this.checks = dialect -> new RuleCheck(glossary, dialect, rejectsOnlyMismatches);
        this.check = checks.apply(Dialect.PLAIN);
        this.trace = new RuleInputReplayBuffer(traceBytesMax);
        this.interpretationReport =
                new InterpretationReport(
                        names,
                        () -> check.dialectConfidence,
                        () -> check.unreadChannels.firstProblem());
    }

    /** Tells something to the present check, and to each one that replays the run. */
    private void tell(Consumer<RuleCheck> note) {
        eventCount++;
        trace.note(note);
        note.accept(check);
    }

    // ---- Faults ----

    /** Notes that a fault begins. */
    public void endCalm() {
        tell(each -> each.dialectConfidence.endCalm());
    }

    /** Releases a node from its promises at each later restart, because it keeps no state. */
    public void mayForget(ObservedNode node) {
        tell(each -> each.durabilityExpectations.mayForget(node));
    }

    /** Notes that a fault damages or wipes a node's disk. */
    public void damaged(ObservedNode node) {
        tell(each -> each.durabilityExpectations.mayForget(node));
        tell(each ->
                each.dialectConfidence.stop(
                        RulePrerequisite.MEMORY, "a fault damaged the disk of " + node));
    }

    /** Notes that a fault lets writes to a disk fail. A follower may then reject any append. */
    public void disksFail() {
        tell(RuleCheck::disksFail);
    }

    /** Notes that a fault may change the members, until it is healed. */
    public void membersChange(long fault) {
        tell(each -> each.voterEvidence.faultBegins(fault));
    }

    public void healed(long fault) {
        if (check.voterEvidence.hasChanged()) {
            tell(each -> each.voterEvidence.faultEnds(fault));
        }
    }

    /** Notes that the lab may have missed messages. */
    public void missed(String why) {
        tell(each -> each.dialectConfidence.stop(RulePrerequisite.COMPLETE, why));
    }

    /** Notes that the lab sees no more messages. Earlier findings stand. */
    public void ended(String why) {
        tell(each -> each.dialectConfidence.stop(RulePrerequisite.LEADERS, why));
    }

    /** Notes that the messages belong to several Rafts. */
    public void severalGroups(String why) {
        tell(each -> each.dialectConfidence.doubt(RulePrerequisite.LEADERS, why));
    }

    // ---- Messages ----

    /** Notes the key of a client's request, which a node may pass on. */
    public void requested(String key) {
        if (!check.forwardedRequests.knows(key)) {
            tell(each -> each.forwardedRequests.requested(key));
        }
    }

    /** See {@link UnreadChannels#see}. */
    public void unread(String channel, String why) {
        if (!check.unreadChannels.knows(channel)) {
            tell(each -> each.unreadChannels.see(channel, why));
        }
    }

    /** Reads a message on its way. */
    public void sent(Said said) {
        eventCount++;
        said.lifeWhenSeen = said.from.life;
        said.compactable = said.from.state.compactable();
        trace.sent(said);
        check.sent(said);
        if (!check.dialectConfidence.corrections().isEmpty() && mayCorrect()) {
            adopt(check.dialectConfidence.corrections());
        }
        said.gists = new ArrayList<>();
        for (Rpc rpc : said.rpcs) {
            if (!rpc.isForAnother) {
                interpretationReport.see(rpc);
                reports.sent(rpc);
                said.from.state.sent(rpc);
                goals.sent(rpc);
                firstElection.sent(said, rpc);
                hasHeardPreVote |= rpc.cues.contains(Cue.PRE_VOTE);
                if (firstCandidacyMillis == 0 && rpc.kind == RpcKind.VOTE_REQUEST) {
                    firstCandidacyMillis = said.millis;
                }
                if (rpc.cues.contains(Cue.NEW_LEADER)) {
                    electionLogCoverage.elected(rpc.from, check.leaderTerms.voters);
                }
                if (makesGists) {
                    said.gists.add(raftFieldsExtractor.of(rpc, check));
                }
            }
        }
    }

    /** Notes that a message has reached its receiver, which may read it at any later time. */
    public void arrived(Said said) {
        int life = said.to.life;
        if (said.rpcs.isEmpty()) {
            tell(each -> each.arrived(said, life)); // The lab could not decode it.
        } else {
            eventCount++;
            trace.arrived(said, life);
            check.arrived(said, life);
            said.rpcs.forEach(goals::arrived);
        }
    }

    /** Notes that a node has reported its state. */
    void reported(ObservedNode node) {
        for (Rpc rpc : reports.reported(node)) {
            MessageFieldPredicate.Sort sort = MessageFieldPredicate.Sort.of(rpc);
            Map<String, String> marks = rpc.marks;
            tell(each -> each.census.count(sort, marks, MessageShapeStatistics.Sign.CONTRADICTED));
        }
    }

    private boolean mayCorrect() {
        return trace.isComplete() && correctionCount < CORRECTIONS_MAX;
    }

    private void adopt(Collection<DialectAssumption> corrections) {
        Dialect dialect = check.dialect;
        for (DialectAssumption correction : corrections) {
            dialect = dialect.with(correction);
        }
        correctionCount++;
        check = trace.replay(checks.apply(dialect), true);
        // The replay knew less at its beginning than the correction does.
        check.dialectConfidence.corrections().clear();
    }

    // ---- Results ----

    /** Returns the rules that are broken in every plausible reading, oldest first. */
    public List<Judgment> broken() {
        return retrial().violations();
    }

    /**
     * As {@link #broken}, but cheap enough for each message. It repeats a retrial only if the run
     * has grown by half.
     */
    List<Judgment> brokenSoFar() {
        int breachCount = check.dialectConfidence.breaches().size();
        if (breachCount == 0 || reports.isDue()) {
            return List.of();
        }
        boolean isDue = breachCount != triedBreachCount || 2 * eventCount > 3 * triedEventCount;
        return isDue && result.violations().isEmpty() ? broken() : result.violations();
    }

    public MessageProgress progress() {
        return new MessageProgress(
                interpretationReport.messageCount(),
                firstCandidacyMillis,
                !brokenSoFar().isEmpty(),
                trace.isNearlyFull(),
                electionLogCoverage.seen(),
                goals.counts(check.dialectConfidence));
    }

    private ViolationRecheck.Result retrial() {
        while (triedEventCount != eventCount) {
            triedBreachCount = check.dialectConfidence.breaches().size();
            result =
                    triedBreachCount == 0
                            ? ViolationRecheck.Result.CLEAN
                            : new ViolationRecheck(trace, checks).of(check, mayCorrect());
            DialectAssumption correction = result.correction();
            if (correction == null) {
                triedEventCount = eventCount;
            } else {
                adopt(List.of(correction));
            }
        }
        return result;
    }

    /** Returns whether a majority of these nodes may be no majority of the voters. */
    public boolean mayHaveOtherVoters(Collection<ObservedNode> nodes) {
        return check.dialectConfidence.isOn(RulePrerequisite.VOTES)
                && (!check.dialectConfidence.isOn(RulePrerequisite.MEMBERS)
                        || check.voterEvidence.hasChanged()
                        || !check.entries.unexplained().isEmpty()
                        || nodes.stream()
                                .anyMatch(node ->
                                        !check.hasStood(node) && !check.elections.hasVoted(node))
                        || retrial().assumed().stream()
                                .anyMatch(DialectAssumption::concernsVoters));
    }

    /** See {@link raft.harness.cluster.MessageView#mustServeAfterChange}. */
    public boolean mustServeAfterChange(Collection<ObservedNode> connected, long nowMillis) {
        return check.voterEvidence.hasChanged()
                && check.dialectConfidence.isOn(RulePrerequisite.LOGS)
                && hasSeenAllOfRaft()
                && (check.voterEvidence.areVoters(connected)
                        || check.voterEvidence.isAnyLeftBehind(connected, nowMillis));
    }

    private boolean hasSeenAllOfRaft() {
        return check.dialectConfidence.isOn(RulePrerequisite.COMPLETE)
                && check.unreadChannels.doubt().isEmpty();
    }

    public ElectionProgress electionProgress() {
        return hasSeenAll() ? firstElection.progress() : ElectionProgress.UNKNOWN;
    }

    /** See {@link OngoingCatchUpDetector#isUnderWay}. */
    public boolean isRepairing(long nowMillis) {
        return check.catchUpDetector.isUnderWay(nowMillis);
    }

    public boolean hasHeardPreVote() {
        return hasHeardPreVote;
    }

    /** Returns how many nodes have taken part in elections. */
    public int voterCount() {
        return check.leaderTerms.voters.size();
    }

    /** Returns whether no message can have been missed. */
    public boolean hasSeenAll() {
        return check.dialectConfidence.isOn(RulePrerequisite.COMPLETE)
                && check.unreadChannels.firstProblem().isEmpty();
    }

    /** Returns whether the messages are known to be those of one Raft. */
    public boolean areOfRaft() {
        return check.dialectConfidence.isOn(RulePrerequisite.LEADERS);
    }

    /**
     * Returns whether they show who leads. Appends do that even if their answers are not
     * understood.
     */
    public boolean showsLeaders() {
        return areOfRaft()
                || (check.hasSeenAppend()
                        && !check.dialectConfidence.isDoubted(RulePrerequisite.LEADERS));
    }

    /**
     * @param problem why data could not be decoded, or ""
     */
    public Overheard overheard(List<String> encodings, String problem) {
        List<Suspicion> warnings = retrial().warnings();
        List<String> notes =
                check.dialect.has(DialectAssumption.Habit.OLDER_TERMS)
                        ? List.of(
                                "Votes carry an older term than their requests. A voter must adopt"
                                        + " the term of the request (§5.1).")
                        : List.of();
        return new Overheard(
                interpretationReport.summary(encodings, problem, warnings, notes),
                broken(),
                interpretationReport.draft());
    }

    public InterpretationReport understanding() {
        return interpretationReport;
    }

    /** Takes a client's read at this node. It counts only for the coverage. */
    public void read(ObservedNode node) {
        goals.read(node);
    }
}
