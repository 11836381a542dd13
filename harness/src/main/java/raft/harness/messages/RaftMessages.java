package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows a Raft by the messages between its nodes, and checks its rules (docs/messages.md). It
 * reads each message, pairs answers with requests, and hands both to the classes with the rules.
 *
 * <p>The caller must report a message before anything that it causes. Apart from that, messages may
 * come in any order. Only one thread at a time may call this class.
 */
public final class RaftMessages {
    /** What is known about a node as a receiver. */
    private final class Receiver {
        final AcknowledgedRules acknowledged;
        final MatchingRule matching = new MatchingRule(reading, reigns);
        final Map<ObservedNode, Pairing> pairings = new HashMap<>();

        /** Whether the newest append arrived while the one before had no answer. */
        boolean isBusy;

        @Nullable Said newestAppend;
        long heardTerm = Said.NONE;

        Receiver(ObservedNode node) {
            acknowledged = new AcknowledgedRules(node, reading, reigns, memories, calibration);
        }

        Pairing from(ObservedNode sender) {
            return pairings.computeIfAbsent(sender, _ -> new Pairing());
        }
    }

    private final Vocabulary vocabulary;
    private final Reading reading = new Reading();
    private final Reigns reigns = new Reigns();
    private final Memories memories = new Memories();
    private final Calibration calibration = new Calibration(reading);
    private final Addresses addresses = new Addresses(reading);
    private final Deviations deviations = new Deviations(reading);
    private final ElectionRules elections = new ElectionRules(reading, reigns, memories);
    private final CommitRules commits = new CommitRules(reading, reigns, calibration);
    private final Constellations constellations = new Constellations();
    private final Repairs repairs = new Repairs();
    private final Gists gists = new Gists(reading, calibration);
    private final Understanding understanding;
    private final Map<ObservedNode, Receiver> receivers = new HashMap<>();

    /** The newest term in which each node has asked for votes or led. */
    private final Map<ObservedNode, Long> ambitions = new HashMap<>();

    private final boolean rejectsOnlyMismatches;
    private boolean mayRefuse;
    private long eventCount;

    /**
     * @param rejectsOnlyMismatches whether the program's protocol says that a follower rejects an
     *     append of its own term only if the logs do not match
     */
    public RaftMessages(Names names, boolean rejectsOnlyMismatches) {
        this.vocabulary = new Vocabulary(names);
        this.understanding = new Understanding(names, reading);
        this.rejectsOnlyMismatches = rejectsOnlyMismatches;
    }

    private Receiver at(ObservedNode node) {
        return receivers.computeIfAbsent(node, Receiver::new);
    }

    // ---- Faults ----

    /** Notes that a fault begins. */
    public void endCalm() {
        reading.endCalm();
    }

    /** Releases a node from its promises at each later restart, because it keeps no state. */
    public void mayForget(ObservedNode node) {
        memories.mayForget(node);
    }

    /** Notes that a fault damages or wipes a node's disk. */
    public void damaged(ObservedNode node) {
        memories.mayForget(node);
        reading.stop(Aspect.MEMORY, "a fault damaged the disk of " + node);
    }

    /** Notes that a fault lets writes to a disk fail. A follower may then reject any append. */
    public void disksFail() {
        mayRefuse = true;
    }

    public void membersChange() {
        reading.stop(Aspect.MEMBERS, "a fault changed the members");
    }

    /** Notes that the lab may have missed messages. */
    public void missed(String why) {
        reading.stop(Aspect.COMPLETE, why);
    }

    /** Notes that the lab sees no more messages. Earlier findings stand. */
    public void ended(String why) {
        reading.stop(Aspect.LEADERS, why);
    }

    /** Notes that the messages belong to several Rafts. */
    public void severalGroups(String why) {
        reading.doubt(Aspect.LEADERS, why);
    }

    // ---- Messages ----

    /** Reads a message on its way. */
    public void sent(Said said) {
        said.seenAt = ++eventCount;
        said.lifeWhenSeen = said.from.life;
        said.heardTerm =
                Math.max(at(said.from).heardTerm, ambitions.getOrDefault(said.from, Said.NONE));
        vocabulary.read(said);
        if (said.request == null && !said.repliesTo.isEmpty()) {
            Said named = at(said.from).from(said.to).named(said);
            if (named != null && named.kind.answer() != Kind.OTHER && isAnswer(said, named)) {
                said.answers(named);
                vocabulary.read(said);
            }
        }
        if (addresses.isForAnother(said)) {
            said.kind = Kind.OTHER;
            said.term = Said.NONE;
            return;
        }
        understanding.see(said);
        deviations.see(said);
        said.from.state.sent(said);
        at(said.from).acknowledged.mayCompact(said.from.state.compactable());
        switch (said.kind) {
            case VOTE_REQUEST -> asks(said);
            case VOTE_ANSWER -> votes(said);
            case APPEND -> appends(said);
            case APPEND_ANSWER, SNAPSHOT_ANSWER -> answers(said);
            default -> {}
        }
        noteCue(said);
        said.gist = gists.of(said);
        if (said.request == null && said.kind.answer() != Kind.OTHER) {
            at(said.to).from(said.from).sent(said);
        }
    }

    private static void noteCue(Said said) {
        Cue cue =
                switch (said.kind) {
                    case VOTE_REQUEST -> Cue.VOTE_REQUEST;
                    case VOTE_ANSWER -> said.isYes() ? Cue.VOTE : null;
                    case APPEND -> said.hasEntries() || said.hasData ? Cue.ENTRIES : null;
                    case APPEND_ANSWER -> Boolean.FALSE.equals(said.yes) ? Cue.REJECTION : null;
                    case SNAPSHOT -> Cue.SNAPSHOT;
                    default -> null;
                };
        if (cue != null) {
            said.cues.add(cue);
        }
    }

    /** Two nodes may give the same ID to their own requests. */
    private static boolean isAnswer(Said said, Said named) {
        return !said.repliesTo.equals(said.id)
                || said.yes != null
                || said.kind == named.kind.answer()
                || said.kind == Kind.OTHER;
    }

    /** Notes that a message has reached its receiver, which may read it at any later time. */
    public void arrived(Said said) {
        said.arrivedAt = said.arrivedAt == 0 ? ++eventCount : said.arrivedAt;
        Receiver receiver = at(said.to);
        if (said.kind == Kind.APPEND || said.kind == Kind.SNAPSHOT) {
            receiver.heardTerm = Math.max(receiver.heardTerm, said.term);
        }
        switch (said.kind) {
            case VOTE_REQUEST -> elections.requestArrived(said);
            case VOTE_ANSWER, APPEND_ANSWER -> {
                boolean mayBeVote = said.kind == Kind.VOTE_ANSWER || said.mayBeVote;
                if (mayBeVote && !Boolean.FALSE.equals(said.yes)) {
                    elections.voteArrived(said);
                }
            }
            case APPEND -> appendArrived(said, receiver);
            case SNAPSHOT, OTHER -> mayBringEntries(said, receiver);
            default -> {}
        }
    }

    private void asks(Said request) {
        if (request.term != Said.NONE) {
            ambitions.merge(request.from, request.term, Math::max);
            elections.asks(request);
            at(request.from).acknowledged.stands(request);
        }
    }

    private void votes(Said answer) {
        Said request = answer.isYes() ? elections.grants(answer) : null;
        if (request != null) {
            answer.from.state.votedFor(request, answer.millis);
            at(answer.from).acknowledged.grants(request, answer);
        }
    }

    private void appends(Said append) {
        if (append.term == Said.NONE) {
            return;
        }
        ambitions.merge(append.from, append.term, Math::max);
        Said candidacy = elections.requestOf(append.from, append.term);
        Reign reign = reigns.of(append.from, append.term);
        if (reign == null) {
            reign = reigns.begin(append);
            elections.begins(reign);
            append.cues.add(Cue.NEW_LEADER);
            constellations.elected(append.from, reigns.voters);
            if (candidacy == null
                    && append.prevIndex == Said.NONE
                    && append.commit == Said.NONE
                    && reigns.of(append.term).size() > 1) {
                deviations.beatsUnelected(append);
            }
        }
        if (append.mayBeDeposed()) {
            return;
        }
        boolean continuesLog = append.prevIndex == reign.highest && append.prevIndex != Said.NONE;
        if (!reign.learn(append)) {
            reading.stop(
                    Aspect.LOGS,
                    "two appends of "
                            + append.from
                            + " in term "
                            + append.term
                            + " contradict each other");
        }
        repairs.appends(reign, append);
        calibration.sawAppend(append);
        calibration.sawElected(reign, candidacy);
        if (reign.committing != null && append.commit > reign.committing.commit) {
            append.cues.add(Cue.COMMIT);
        }
        commits.appends(reign, append, continuesLog);
        at(append.from).acknowledged.mayCompact(append.commit);
    }

    private void appendArrived(Said append, Receiver receiver) {
        Reign reign = reigns.of(append.from, append.term);
        if (reign != null) {
            reign.delivered.merge(append.to, append.end(), Math::max);
        }
        if (append.prevIndex == Said.NONE && !append.entries.isEmpty() && reign != null) {
            // The first append may name no previous entry.
            reign.delivered.merge(append.to, (long) append.entries.size(), Math::max);
        }
        if (append.entries.isMissingNode() && append.hasData && reign != null) {
            reign.delivered.put(append.to, Long.MAX_VALUE);
            receiver.matching.mayHaveUpTo(Long.MAX_VALUE);
        }
        receiver.isBusy = receiver.newestAppend != null && !receiver.newestAppend.isAnswered;
        receiver.newestAppend = append;
        receiver.acknowledged.mayCompact(append.commit);
        receiver.matching.arrived(append);
        if (append.mayBeDeposed()) {
            receiver.acknowledged.reached(append, append.heardTerm);
        }
        if (append.prevIndex == Said.NONE || append.mentionsSnapshot) {
            mayBringEntries(append, receiver);
        } else {
            receiver.acknowledged.reached(append, append.term);
            receiver.from(append.from).arrived(append);
        }
    }

    /** A message that the lab cannot read may be a snapshot, or carry entries in another form. */
    private void mayBringEntries(Said said, Receiver receiver) {
        long term =
                said.term != Said.NONE ? said.term : ambitions.getOrDefault(said.from, Said.NONE);
        if (ambitions.getOrDefault(said.from, Said.NONE) < term || term == Said.NONE) {
            return; // Its sender does not lead that term.
        }
        Reign reign = reigns.of(said.from, term);
        receiver.acknowledged.reached(said, term);
        receiver.acknowledged.mayCompact(commits.highest());
        receiver.matching.mayHaveUpTo(Math.max(commits.highest(), said.entries.size()));
        if (said.kind != Kind.APPEND && said.term != Said.NONE && reign != null) {
            receiver.matching.mayHaveUpTo(said.mentionsSnapshot ? Said.NONE : reign.highest);
        }
        if (said.term != Said.NONE && said.request == null) {
            receiver.from(said.from).arrived(said);
        }
    }

    private void answers(Said answer) {
        Receiver follower = at(answer.from);
        Pairing pairing = follower.from(answer.to);
        List<Said> requests = pairing.answered(answer);
        if (answer.kind == Kind.APPEND_ANSWER && !Boolean.FALSE.equals(answer.yes)) {
            mayHaveAcknowledged(answer, pairing);
        }
        Said matched = requests.isEmpty() ? pairing.matched(answer) : null;
        for (Said request : matched == null ? requests : List.of(matched)) {

            boolean wasAlone = !follower.isBusy && request.equals(follower.newestAppend);
            request.isAnswered = true;
            answer.paired = request;
            Reign reign = reigns.of(request.from, request.term);
            if (reign == null || answer.yes == null) {
                continue;
            }
            if (answer.isYes()) {
                accepts(reign, request, answer, requests.size() == 1);
            } else if (!request.mayBeDeposed()
                    && (rejectsOnlyMismatches || (wasAlone && !mayRefuse))) {
                follower.acknowledged.rejects(request, answer, rejectsOnlyMismatches);
            }
        }
    }

    /** Gives the leader the benefit of every doubt about what a success acknowledges. */
    private void mayHaveAcknowledged(Said answer, Pairing pairing) {
        Said request = answer.request;
        long term = request != null ? request.term : answer.term;
        Reign reign = reigns.of(answer.to, term);
        if (reign == null) {
            reign = reigns.of(answer.to, ambitions.getOrDefault(answer.to, Said.NONE));
        }
        if (reign == null || (term != Said.NONE && term != reign.term && request != null)) {
            return;
        }
        long index = reign.delivered.getOrDefault(answer.from, Said.NONE);
        long matched = pairing.matchedIndex(answer);
        if (matched != Said.NONE) {
            index = Math.min(index, matched);
        } else if (request != null && request.prevIndex != Said.NONE && answer.match == Said.NONE) {
            index = request.end();
        }
        commits.acknowledged(reign, answer.from, index);
    }

    private void accepts(Reign reign, Said request, Said answer, boolean isOwnAnswer) {
        if (answer.term != Said.NONE && answer.term > request.term) {
            return; // The term tells the leader that it is deposed, whatever the flag says.
        }
        // A follower may take only some of the entries, and say so.
        boolean isPartial = answer.match != Said.NONE && answer.match < request.end();
        if (isPartial || request.prevIndex == Said.NONE) {
            answer.from.state.follows(request, answer.millis);
            return;
        }
        Receiver follower = at(answer.from);
        if (request.hasEntries()) {
            answer.cues.add(Cue.ACKNOWLEDGEMENT);
        }
        calibration.sawSuccess(request);
        deviations.follows(request);
        if (request.hasEntries() && isOwnAnswer) {
            elections.agrees(request, answer);
        }
        follower.matching.accepts(request, answer, follower.acknowledged.compactable());
        follower.acknowledged.accepts(reign, request, request.end(), answer);
        answer.from.state.accepted(request, answer.millis);
    }

    // ---- Results ----

    /** Returns the broken rules, oldest first. */
    public List<Judgment> broken() {
        return reading.broken();
    }

    /** See {@link Repairs#isUnderWay}. */
    public boolean isRepairing(long nowMillis) {
        return repairs.isUnderWay(nowMillis);
    }

    /** Returns how many nodes have taken part in elections. */
    public int voterCount() {
        return reigns.voters.size();
    }

    /** Returns whether no message can have been missed. */
    public boolean hasSeenAll() {
        return reading.isOn(Aspect.COMPLETE);
    }

    /** Returns whether the messages are known to show who leads. */
    public boolean showsLeaders() {
        return reading.isOn(Aspect.LEADERS);
    }

    /**
     * @param problem why data could not be decoded, or ""
     */
    public Overheard overheard(List<String> encodings, String problem) {
        return new Overheard(
                understanding.summary(encodings, problem),
                broken(),
                understanding.draft(),
                constellations.seen());
    }

    public Understanding understanding() {
        return understanding;
    }
}
