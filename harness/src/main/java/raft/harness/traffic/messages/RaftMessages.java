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
 * that this dialect is wrong, a new check replays the {@link MessageTrace} and takes over. A breach
 * becomes a violation only through a {@link Retrial}.
 *
 * <p>The caller must report a message before anything that it causes. Apart from that, messages may
 * come in any order. Only one thread at a time may call this class.
 */
public final class RaftMessages {
    private static final long TRACE_BYTES_MAX =
            Math.min(96 << 20, Runtime.getRuntime().maxMemory() / 16);
    private static final int CORRECTIONS_MAX = 40;

    final GoalCounter goals = new GoalCounter();

    /** Only the files of a run need them. */
    boolean makesGists = true;

    private final Function<Dialect, RuleCheck> checks;
    private final MessageTrace trace;
    private final Constellations constellations = new Constellations();
    private final FirstElection firstElection = new FirstElection();
    private final Gists gists = new Gists();
    private final StateReports reports = new StateReports();
    private final Understanding understanding;
    private RuleCheck check;
    private int correctionCount;
    private long eventCount;
    private long firstCandidacyMillis;
    private boolean hasHeardPreVote;

    // The newest retrial, and how many events and breaches it knew.
    private Retrial.Result result = Retrial.Result.CLEAN;
    private long triedEventCount;
    private int triedBreachCount;

    /**
     * @param rejectsOnlyMismatches whether the program's protocol says that a follower rejects an
     *     append of its own term only if the logs do not match
     */
    public RaftMessages(Names names, boolean rejectsOnlyMismatches) {
        this(names, rejectsOnlyMismatches, TRACE_BYTES_MAX);
    }

    RaftMessages(Names names, boolean rejectsOnlyMismatches, long traceBytesMax) {
        Glossary glossary = new Glossary(names);
        this.checks = dialect -> new RuleCheck(glossary, dialect, rejectsOnlyMismatches);
        this.check = checks.apply(Dialect.PLAIN);
        this.trace = new MessageTrace(traceBytesMax);
        this.understanding = new Understanding(names, () -> check.reading);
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
        tell(each -> each.reading.endCalm());
    }

    /** Releases a node from its promises at each later restart, because it keeps no state. */
    public void mayForget(ObservedNode node) {
        tell(each -> each.memories.mayForget(node));
    }

    /** Notes that a fault damages or wipes a node's disk. */
    public void damaged(ObservedNode node) {
        tell(each -> each.memories.mayForget(node));
        tell(each -> each.reading.stop(Aspect.MEMORY, "a fault damaged the disk of " + node));
    }

    /** Notes that a fault lets writes to a disk fail. A follower may then reject any append. */
    public void disksFail() {
        tell(RuleCheck::disksFail);
    }

    public void membersChange() {
        tell(each -> each.reading.stop(Aspect.MEMBERS, "a fault changed the members"));
    }

    /** Notes that the lab may have missed messages. */
    public void missed(String why) {
        tell(each -> each.reading.stop(Aspect.COMPLETE, why));
    }

    /** Notes that the lab sees no more messages. Earlier findings stand. */
    public void ended(String why) {
        tell(each -> each.reading.stop(Aspect.LEADERS, why));
    }

    /** Notes that the messages belong to several Rafts. */
    public void severalGroups(String why) {
        tell(each -> each.reading.doubt(Aspect.LEADERS, why));
    }

    // ---- Messages ----

    /** Reads a message on its way. */
    public void sent(Said said) {
        eventCount++;
        said.lifeWhenSeen = said.from.life;
        said.compactable = said.from.state.compactable();
        trace.sent(said);
        check.sent(said);
        if (!check.reading.corrections().isEmpty() && mayCorrect()) {
            adopt(check.reading.corrections());
        }
        said.gists = new ArrayList<>();
        for (Rpc rpc : said.rpcs) {
            if (!rpc.isForAnother) {
                understanding.see(rpc);
                reports.sent(rpc);
                said.from.state.sent(rpc);
                goals.sent(rpc);
                firstElection.sent(said, rpc);
                hasHeardPreVote |= rpc.cues.contains(Cue.PRE_VOTE);
                if (firstCandidacyMillis == 0 && rpc.kind == Kind.VOTE_REQUEST) {
                    firstCandidacyMillis = said.millis;
                }
                if (rpc.cues.contains(Cue.NEW_LEADER)) {
                    constellations.elected(rpc.from, check.reigns.voters);
                }
                if (makesGists) {
                    said.gists.add(gists.of(rpc, check));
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
            Trait.Sort sort = Trait.Sort.of(rpc);
            Map<String, String> marks = rpc.marks;
            tell(each -> each.census.count(sort, marks, ShapeCensus.Sign.CONTRADICTED));
        }
    }

    private boolean mayCorrect() {
        return trace.isComplete() && correctionCount < CORRECTIONS_MAX;
    }

    private void adopt(Collection<Assumption> corrections) {
        Dialect dialect = check.dialect;
        for (Assumption correction : corrections) {
            dialect = dialect.with(correction);
        }
        correctionCount++;
        check = trace.replay(checks.apply(dialect), true);
        // The replay knew less at its beginning than the correction does.
        check.reading.corrections().clear();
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
        int breachCount = check.reading.breaches().size();
        if (breachCount == 0 || reports.isDue()) {
            return List.of();
        }
        boolean isDue = breachCount != triedBreachCount || 2 * eventCount > 3 * triedEventCount;
        return isDue && result.violations().isEmpty() ? broken() : result.violations();
    }

    public MessageProgress progress() {
        return new MessageProgress(
                understanding.messageCount(),
                firstCandidacyMillis,
                !brokenSoFar().isEmpty(),
                trace.isNearlyFull(),
                constellations.seen(),
                goals.counts(check.reading));
    }

    private Retrial.Result retrial() {
        while (triedEventCount != eventCount) {
            triedBreachCount = check.reading.breaches().size();
            result =
                    triedBreachCount == 0
                            ? Retrial.Result.CLEAN
                            : new Retrial(trace, checks).of(check, mayCorrect());
            Assumption correction = result.correction();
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
        return check.reading.isOn(Aspect.VOTES)
                && (!check.reading.isOn(Aspect.MEMBERS)
                        || !check.entries.unexplained().isEmpty()
                        || nodes.stream()
                                .anyMatch(
                                        node ->
                                                !check.hasStood(node)
                                                        && !check.elections.hasVoted(node))
                        || retrial().assumed().stream().anyMatch(Assumption::concernsVoters));
    }

    public ElectionProgress electionProgress() {
        return hasSeenAll() ? firstElection.progress() : ElectionProgress.UNKNOWN;
    }

    /** See {@link Repairs#isUnderWay}. */
    public boolean isRepairing(long nowMillis) {
        return check.repairs.isUnderWay(nowMillis);
    }

    public boolean hasHeardPreVote() {
        return hasHeardPreVote;
    }

    /** Returns how many nodes have taken part in elections. */
    public int voterCount() {
        return check.reigns.voters.size();
    }

    /** Returns whether no message can have been missed. */
    public boolean hasSeenAll() {
        return check.reading.isOn(Aspect.COMPLETE);
    }

    /** Returns whether the messages are known to show who leads. */
    public boolean showsLeaders() {
        return check.reading.isOn(Aspect.LEADERS);
    }

    /**
     * @param problem why data could not be decoded, or ""
     */
    public Overheard overheard(List<String> encodings, String problem) {
        List<Suspicion> warnings = retrial().warnings();
        List<String> notes =
                check.dialect.has(Assumption.Habit.OLDER_TERMS)
                        ? List.of(
                                "Votes carry an older term than their requests. A voter must adopt"
                                        + " the term of the request (§5.1).")
                        : List.of();
        return new Overheard(
                understanding.summary(encodings, problem, warnings, notes),
                broken(),
                understanding.draft());
    }

    public Understanding understanding() {
        return understanding;
    }

    /** Takes a client's read at this node. It counts only for the coverage. */
    public void read(ObservedNode node) {
        goals.read(node);
    }
}
