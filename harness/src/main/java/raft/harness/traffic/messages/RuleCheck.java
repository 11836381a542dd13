package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;
import raft.harness.traffic.messages.FieldFlattener.Field;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks Raft's rules on the messages of a run, in one {@link Dialect}. It reads each message,
 * pairs answers with requests, and hands both to the classes with the rules. It changes nothing
 * outside itself and its {@link Rpc}s, so a run can be checked again in another dialect.
 */
final class RuleCheck {
    /** What is known about a node as a receiver. */
    private final class Receiver {
        final AckedEntryRules acknowledged;
        final LogMatchingRule matching = new LogMatchingRule(dialectConfidence, leaderTerms);
        final Map<ObservedNode, RequestAnswerPairing> pairings = new HashMap<>();

        /** Whether the newest append arrived while the one before had no answer. */
        boolean isBusy;

        @Nullable Rpc newestAppend;
        long heardTerm = Rpc.NONE;

        Receiver(ObservedNode node) {
            acknowledged =
                    new AckedEntryRules(
                            node,
                            dialectConfidence,
                            leaderTerms,
                            durabilityExpectations,
                            calibration);
        }

        RequestAnswerPairing from(ObservedNode sender) {
            return pairings.computeIfAbsent(sender, _ -> new RequestAnswerPairing());
        }
    }

    final UserFieldNames names;
    final Dialect dialect;
    final DialectConfidence dialectConfidence = new DialectConfidence();
    final NodesAllowedToLoseState durabilityExpectations = new NodesAllowedToLoseState();
    final OngoingCatchUpDetector catchUpDetector = new OngoingCatchUpDetector();
    final MessageShapeStatistics census = new MessageShapeStatistics();
    final AppendAnswerInference appendAnswerInference = new AppendAnswerInference(census);
    final MatchIndexFieldInference matchIndexInference = new MatchIndexFieldInference();
    final UnknownMessages unknown;
    final RpcInterpreter rpcParser;
    final LeaderTerms leaderTerms;
    final LogIndexCalibration calibration;
    final ElectionRules elections;
    final ConfigEntryDetector entries;
    final ForwardedRequestDetector forwardedRequests;
    final UnreadChannels unreadChannels;
    final VoterEvidence voterEvidence;

    private final PreVoteCalibration preVotes = new PreVoteCalibration();
    private final NodeIdInference nodeIdInference = new NodeIdInference(dialectConfidence);
    private final EntryTermFieldInference entryTermInference;
    private final BatchSplitter batchSplitter;
    private final ProtocolDeviationDetector deviations;
    private final CommitRules commits;
    private final Map<ObservedNode, Receiver> receivers = new HashMap<>();

    /** The newest term in which each node has asked for votes or led. */
    private final Map<ObservedNode, Long> ambitions = new HashMap<>();

    private final boolean rejectsOnlyMismatches;
    private boolean mayRefuse;
    private boolean hasSeenAppend;
    private long eventCount;

    RuleCheck(FieldNameGlossary glossary, Dialect dialect, boolean rejectsOnlyMismatches) {
        this.names = glossary.names;
        this.dialect = dialect;
        this.rejectsOnlyMismatches = rejectsOnlyMismatches;
        Set<String> learners = new HashSet<>();
        dialect.all(DialectAssumption.Learners.class)
                .forEach(assumed -> learners.addAll(assumed.nodes()));
        leaderTerms = new LeaderTerms(node -> learners.contains(node) || names.isLearner(node));
        unknown = new UnknownMessages(glossary, dialectConfidence);
        batchSplitter = new BatchSplitter(glossary);
        rpcParser = new RpcInterpreter(glossary, dialect, dialectConfidence, nodeIdInference);
        forwardedRequests = new ForwardedRequestDetector(glossary);
        unreadChannels = new UnreadChannels(dialect, dialectConfidence);
        voterEvidence = new VoterEvidence(dialectConfidence, leaderTerms);
        deviations = new ProtocolDeviationDetector(dialectConfidence, glossary, voterEvidence);
        calibration = new LogIndexCalibration(dialectConfidence, dialect);
        entries = new ConfigEntryDetector(names, dialect, voterEvidence);
        entryTermInference = new EntryTermFieldInference(dialect, dialectConfidence);
        elections =
                new ElectionRules(dialectConfidence, leaderTerms, durabilityExpectations, dialect);
        commits = new CommitRules(dialectConfidence, leaderTerms, calibration, dialect);
        if (names.assumes(UserFieldNames.OTHER_QUORUMS)) {
            dialectConfidence.stop(
                    RulePrerequisite.MEMBERS,
                    UserFieldNames.FILE + " says that quorums are not majorities");
        }
    }

    private Receiver at(ObservedNode node) {
        return receivers.computeIfAbsent(node, Receiver::new);
    }

    /** Notes that a follower may now reject any append. */
    void disksFail() {
        mayRefuse = true;
    }

    Set<ObservedNode> nodes() {
        return receivers.keySet();
    }

    /** Returns whether an append has had a term and a place in the log. */
    boolean hasSeenAppend() {
        return hasSeenAppend;
    }

    /** Returns whether a node has asked for votes or led. */
    boolean hasStood(ObservedNode node) {
        return ambitions.containsKey(node);
    }

    /** Reads a message on its way, and sets its {@link Said#rpcs}. */
    void sent(Said said) {
        List<BatchSplitter.Part> parts = batchSplitter.split(said.label, said.body);
        List<Rpc> asked = said.request == null ? List.of() : said.request.rpcs;
        at(said.from).acknowledged.mayCompact(said.compactable);
        said.rpcs = new ArrayList<>(parts.size());
        for (BatchSplitter.Part part : parts) {
            Rpc rpc = new Rpc(said, part.body());
            // The answers to a batch may be in any order.
            rpc.request = asked.size() == 1 && parts.size() == 1 ? asked.getFirst() : null;
            said.rpcs.add(rpc);
            read(rpc, part.fields());
            if (!rpc.isForAnother && !rpc.isForwarded) {
                judge(rpc);
            }
        }
    }

    private void read(Rpc rpc, List<Field> fields) {
        rpc.seenAt = ++eventCount;
        rpc.heardTerm =
                Math.max(at(rpc.from).heardTerm, ambitions.getOrDefault(rpc.from, Rpc.NONE));
        rpcParser.read(rpc, fields);
        if (rpc.request == null && !rpc.repliesTo.isEmpty()) {
            Rpc named = at(rpc.from).from(rpc.to).named(rpc);
            if (named != null && named.kind.answer() != RpcKind.OTHER && isAnswer(rpc, named)) {
                rpc.isAnswer = true;
                rpc.request = named;
                rpcParser.read(rpc, fields);
            }
        }
        if (nodeIdInference.isForAnother(rpc)) {
            rpc.isForAnother = true;
            rpc.kind = RpcKind.OTHER;
            rpc.term = Rpc.NONE;
        }
        if (forwardedRequests.isForwarded(rpc, fields, leads(rpc.from), leads(rpc.to))) {
            rpc.isForwarded = true;
            rpc.isForClients = true;
            rpc.kind = RpcKind.OTHER;
            return;
        }
        dialect.apply(rpc);
    }

    /** Returns whether a node has led, and has not heard of a later leader. */
    private boolean leads(ObservedNode node) {
        long term = ambitions.getOrDefault(node, Rpc.NONE);
        return leaderTerms.of(node, term) != null && at(node).heardTerm <= term;
    }

    private void judge(Rpc rpc) {
        census.see(rpc);
        deviations.see(rpc);
        if (rpc.isAppend() || rpc.kind == RpcKind.SNAPSHOT) {
            voterEvidence.offers(rpc);
        }
        switch (rpc.kind) {
            case VOTE_REQUEST -> asks(rpc);
            case PRE_VOTE -> preVotes(rpc);
            case VOTE_ANSWER -> votes(rpc);
            case APPEND -> appends(rpc);
            case APPEND_ANSWER, SNAPSHOT_ANSWER -> answers(rpc);
            case OTHER -> seeUnknown(rpc);
            default -> {}
        }
        noteCue(rpc);
        if (rpc.request == null && rpc.kind.answer() != RpcKind.OTHER) {
            at(rpc.to).from(rpc.from).sent(rpc);
        }
    }

    /** An opaque message may be an acknowledgement or a vote. With data, it may be anything. */
    private void seeUnknown(Rpc rpc) {
        if (!rpc.isOpaque) {
            unknown.see(rpc);
        } else if (rpc.hasData
                || rpc.marks.containsValue(MessageFieldPredicate.BULK)
                || rpc.mentionsSnapshot
                || UnknownMessages.mayHideMessages(rpc)) {
            dialectConfidence.stop(RulePrerequisite.COMPLETE, "a message was not understood");
        } else if (rpc.term == Rpc.NONE || rpc.term == ambitions.getOrDefault(rpc.to, Rpc.NONE)) {
            mayHaveAcknowledged(rpc, at(rpc.from).from(rpc.to));
            elections.voteArrived(rpc);
        }
    }

    private static void noteCue(Rpc rpc) {
        Cue cue =
                switch (rpc.kind) {
                    case PRE_VOTE -> rpc.asksPreVote() ? Cue.PRE_VOTE : null;
                    case VOTE_REQUEST -> Cue.VOTE_REQUEST;
                    case VOTE_ANSWER -> rpc.isYes() ? Cue.VOTE : null;
                    case APPEND -> rpc.hasEntries() || rpc.hasData ? Cue.ENTRIES : null;
                    case APPEND_ANSWER -> Boolean.FALSE.equals(rpc.yes) ? Cue.REJECTION : null;
                    case SNAPSHOT_ANSWER -> Cue.SNAPSHOT_ANSWER;
                    default -> null;
                };
        if (rpc.carriesSnapshot()) {
            rpc.cues.add(Cue.SNAPSHOT);
        }
        if (cue != null) {
            rpc.cues.add(cue);
        }
    }

    /** Two nodes may give the same ID to their own requests. */
    private static boolean isAnswer(Rpc rpc, Rpc named) {
        return !rpc.repliesTo.equals(rpc.id)
                || rpc.yes != null
                || rpc.kind == named.kind.answer()
                || rpc.kind == RpcKind.OTHER;
    }

    /**
     * Notes that a message has reached its receiver, which may read it at any later time.
     *
     * @param life the receiver's
     */
    void arrived(Said said, int life) {
        for (Rpc rpc : said.rpcs.isEmpty() ? List.of(new Rpc(said, said.body)) : said.rpcs) {
            rpc.lifeAtArrival = life;
            if (!rpc.isForwarded) {
                arrived(rpc);
            }
        }
    }

    private void arrived(Rpc rpc) {
        rpc.arrivedAt = rpc.arrivedAt == 0 ? ++eventCount : rpc.arrivedAt;
        Receiver receiver = at(rpc.to);
        if (rpc.kind == RpcKind.APPEND || rpc.kind == RpcKind.SNAPSHOT) {
            receiver.heardTerm = Math.max(receiver.heardTerm, rpc.term);
        }
        switch (rpc.kind) {
            case VOTE_REQUEST -> elections.requestArrived(rpc);
            case VOTE_ANSWER, APPEND_ANSWER -> {
                boolean mayBeVote = rpc.kind == RpcKind.VOTE_ANSWER || rpc.mayBeVote;
                if (mayBeVote && !Boolean.FALSE.equals(rpc.yes)) {
                    elections.voteArrived(rpc);
                }
                if (rpc.kind == RpcKind.APPEND_ANSWER) {
                    appendAnswerInference.answerArrived(rpc);
                }
            }
            case APPEND -> appendArrived(rpc, receiver);
            case SNAPSHOT, OTHER -> mayBringEntries(rpc, receiver);
            default -> {}
        }
    }

    private void asks(Rpc request) {
        if (request.term != Rpc.NONE) {
            if (request.term > ambitions.getOrDefault(request.from, Rpc.NONE)) {
                preVotes.stands(request);
            }
            ambitions.merge(request.from, request.term, Math::max);
            voterEvidence.stands(request);
            elections.asks(request);
            at(request.from).acknowledged.stands(request);
        }
    }

    /** A pre-vote promises nothing, but its request shows what its sender remembers. */
    private void preVotes(Rpc request) {
        if (!request.asksPreVote() || request.isVoid) {
            return;
        }
        preVotes.asks(request);
        long term = preVotes.senderTerm(request);
        if (term != Rpc.NONE) {
            voterEvidence.stands(request);
            elections.asksPreVote(request, term);
            if (preVotes.namesLogEnd(request)) {
                at(request.from).acknowledged.asksPreVote(request, term);
            }
        }
    }

    private void votes(Rpc answer) {
        Rpc request = elections.grants(answer);
        if (request != null) {

            at(answer.from).acknowledged.grants(request, answer);
        }
    }

    private void appends(Rpc append) {
        if (append.term == Rpc.NONE) {
            return;
        }
        ambitions.merge(append.from, append.term, Math::max);
        hasSeenAppend |= append.prevIndex != Rpc.NONE;
        Rpc candidacy = elections.requestOf(append.from, append.term);
        LeaderTerm leaderTerm = leaderTerms.of(append.from, append.term);
        if (leaderTerm == null) {
            leaderTerm = leaderTerms.begin(append);
            elections.begins(leaderTerm);
            append.cues.add(Cue.NEW_LEADER);

            if (candidacy == null
                    && append.prevIndex == Rpc.NONE
                    && append.commit == Rpc.NONE
                    && leaderTerms.of(append.term).size() > 1) {
                deviations.beatsUnelected(append);
            }
        }
        if (append.mayBeDeposed()) {
            return;
        }
        boolean continuesLog =
                append.prevIndex == leaderTerm.highest && append.prevIndex != Rpc.NONE;
        if (!leaderTerm.learn(append)) {
            dialectConfidence.stop(
                    RulePrerequisite.LOGS,
                    "two appends of "
                            + append.from
                            + " in term "
                            + append.term
                            + " contradict each other");
        }
        if (leaderTerms.of(append.term).getFirst().equals(leaderTerm)
                && (candidacy != null || !dialectConfidence.isOn(RulePrerequisite.VOTES))) {
            appendAnswerInference.appends(append, dialectConfidence.isOn(RulePrerequisite.LOGS));
        }
        entries.see(append);
        entryTermInference.see(append);
        catchUpDetector.appends(leaderTerm, append);
        calibration.sawAppend(append);
        calibration.sawElected(leaderTerm, candidacy);
        if (leaderTerm.committing != null && append.commit > leaderTerm.committing.commit) {
            append.cues.add(Cue.COMMIT);
        }
        commits.appends(leaderTerm, append, continuesLog);
        at(append.from).acknowledged.mayCompact(calibration.committedIndex(append));
        at(append.from)
                .acknowledged
                .commits(leaderTerm, calibration.committedIndex(append), append);
    }

    private void appendArrived(Rpc append, Receiver receiver) {
        LeaderTerm leaderTerm = leaderTerms.of(append.from, append.term);
        if (leaderTerm != null) {
            leaderTerm.delivered.merge(append.to, append.end(), Math::max);
        }
        if (append.prevIndex == Rpc.NONE && !append.entries.isEmpty() && leaderTerm != null) {
            // The first append may name no previous entry.
            leaderTerm.delivered.merge(append.to, (long) append.entries.size(), Math::max);
        }
        if (append.entries.isMissingNode() && append.hasData && leaderTerm != null) {
            leaderTerm.delivered.put(append.to, Long.MAX_VALUE);
            receiver.matching.mayHaveUpTo(Long.MAX_VALUE);
        }
        receiver.isBusy = receiver.newestAppend != null && !receiver.newestAppend.isAnswered;
        receiver.newestAppend = append;
        receiver.acknowledged.mayCompact(calibration.committedIndex(append));
        receiver.matching.arrived(append);
        if (append.mayBeDeposed()) {
            receiver.acknowledged.reached(append, append.heardTerm);
        }
        if (append.prevIndex == Rpc.NONE || append.mentionsSnapshot) {
            mayBringEntries(append, receiver);
        } else {
            receiver.acknowledged.reached(append, append.term);
            receiver.from(append.from).arrived(append);
        }
    }

    /** A message that the lab cannot read may be a snapshot, or carry entries in another form. */
    private void mayBringEntries(Rpc rpc, Receiver receiver) {
        long term = rpc.term != Rpc.NONE ? rpc.term : ambitions.getOrDefault(rpc.from, Rpc.NONE);
        if (ambitions.getOrDefault(rpc.from, Rpc.NONE) < term || term == Rpc.NONE) {
            return; // Its sender does not lead that term.
        }
        LeaderTerm leaderTerm = leaderTerms.of(rpc.from, term);
        receiver.acknowledged.reached(rpc, term);
        receiver.acknowledged.mayCompact(commits.highest());
        receiver.matching.mayHaveUpTo(Math.max(commits.highest(), rpc.entries.size()));
        if (rpc.kind != RpcKind.APPEND && rpc.term != Rpc.NONE && leaderTerm != null) {
            receiver.matching.mayHaveUpTo(rpc.mentionsSnapshot ? Rpc.NONE : leaderTerm.highest);
        }
        if (rpc.kind == RpcKind.SNAPSHOT && leaderTerm != null) {
            // A faulty leader's snapshot may hold uncommitted entries. Its follower is innocent.
            receiver.matching.mayHaveUpTo(leaderTerm.highest);
            receiver.matching.snapshotArrived();
        }
        if (rpc.term != Rpc.NONE && rpc.request == null) {
            receiver.from(rpc.from).arrived(rpc);
        }
    }

    private void answers(Rpc answer) {
        Receiver follower = at(answer.from);
        RequestAnswerPairing pairing = follower.from(answer.to);
        List<Rpc> requests = pairing.answered(answer);
        if (answer.kind == RpcKind.APPEND_ANSWER && !Boolean.FALSE.equals(answer.yes)) {
            mayHaveAcknowledged(answer, pairing);
        }
        Rpc matched = requests.isEmpty() ? pairing.matched(answer) : null;
        for (Rpc request : matched == null ? requests : List.of(matched)) {

            boolean wasAlone = !follower.isBusy && request.equals(follower.newestAppend);
            request.isAnswered = true;
            answer.paired = request;
            LeaderTerm leaderTerm = leaderTerms.of(request.from, request.term);
            if (leaderTerm == null || answer.yes == null || answer.isVoid) {
                continue;
            }
            if (answer.isYes()) {
                accepts(leaderTerm, request, answer, requests.size() == 1);
            } else if (!request.mayBeDeposed()) {
                calibration.sawRefusal(request, answer);
                boolean meansMismatch = rejectsOnlyMismatches && !census.givesReason(answer);
                if (meansMismatch || (wasAlone && !mayRefuse)) {
                    follower.acknowledged.rejects(request, answer, meansMismatch);
                }
            }
        }
    }

    /** Gives the leader the benefit of every doubt about what a success acknowledges. */
    private void mayHaveAcknowledged(Rpc answer, RequestAnswerPairing pairing) {
        Rpc request = answer.request;
        long term = request != null ? request.term : answer.term;
        LeaderTerm leaderTerm = leaderTerms.of(answer.to, term);
        if (leaderTerm == null
                || (request == null && dialect.has(DialectAssumption.Habit.OLDER_TERMS))) {
            leaderTerm = leaderTerms.of(answer.to, ambitions.getOrDefault(answer.to, Rpc.NONE));
        }
        if (leaderTerm == null
                || (term != Rpc.NONE && term != leaderTerm.term && request != null)) {
            return;
        }
        long index = leaderTerm.delivered.getOrDefault(answer.from, Rpc.NONE);
        long matched = dialect.knowsMatchIndex() ? answer.match : pairing.matchedIndex(answer);
        if (matched != Rpc.NONE) {
            index = Math.min(index, matched);
        } else if (request != null && request.prevIndex != Rpc.NONE && answer.match == Rpc.NONE) {
            index = request.end();
        }
        commits.acknowledged(leaderTerm, answer.from, index);
    }

    private void accepts(LeaderTerm leaderTerm, Rpc request, Rpc answer, boolean isOwnAnswer) {
        if (answer.term != Rpc.NONE && answer.term > request.term) {
            return; // The term tells the leader that it is deposed, whatever the flag says.
        }
        if (request.prevIndex == Rpc.NONE) {
            return;
        }
        if (request.hasEntries() && isOwnAnswer) {
            matchIndexInference.see(request, answer);
        }
        long index = dialect.acknowledgedIndex(request, answer);
        voterEvidence.accepts(request, index, calibration.committedIndex(request));
        if (index < request.end() && index <= request.prevIndex) {
            if (dialect.knowsMatchIndex()) {
                calibration.sawSuccess(request);
            }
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
        follower.acknowledged.accepts(leaderTerm, request, index, answer);
        if (index == request.end()) {
            answer.accepted.add(request);
        }
    }
}
