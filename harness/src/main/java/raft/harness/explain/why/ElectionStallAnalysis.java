package raft.harness.explain.why;

import com.google.common.collect.Streams;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides who is to blame if the elections of a stuck cluster repeat, or have stopped. */
final class ElectionStallAnalysis {
    private static final int VOTES_MAX = 100;

    private final MessageIndex messages;
    private final StallPeriod stall;
    private final int nodeCount;
    private final List<SentMessage> requests;

    ElectionStallAnalysis(IndexedEvidence evidence, StallPeriod stall) {
        this.messages = evidence.messages();
        this.stall = stall;
        this.nodeCount = evidence.facts().nodes().size();
        this.requests = stall.all(sent -> sent.is(Kind.VOTE_REQUEST));
    }

    Stream<SuspectNodeAction> suspects() {
        return Streams.concat(
                lastVotes(SentMessage::isYes).flatMap(this::idleWinner),
                stall.loops(sent -> sent.is(Kind.VOTE_REQUEST)).flatMap(this::sameTerm),
                lastVotes(SentMessage::isNo).flatMap(this::wrongRefusal),
                stall.loops(SentMessage::isOfElection).flatMap(this::unanswered),
                stall.present.stream().flatMap(this::passiveVoter),
                splitVotes(),
                noCandidate(),
                stall.leaving.stream().flatMap(this::passiveVoter));
    }

    private Stream<SentMessage> lastVotes(Predicate<SentMessage> fits) {
        return stall.all(sent -> sent.is(Kind.VOTE_ANSWER) && fits.test(sent)).reversed().stream()
                .limit(VOTES_MAX);
    }

    /** A node gets a majority, and does not lead. */
    private Stream<SuspectNodeAction> idleWinner(SentMessage vote) {
        String candidate = vote.to();
        List<String> voters =
                stall
                        .all(other ->
                                other.is(Kind.VOTE_ANSWER)
                                        && other.isYes()
                                        && other.to().equals(candidate)
                                        && other.term() == vote.term()
                                        && isInTime(other))
                        .stream()
                        .map(SentMessage::from)
                        .distinct()
                        .sorted()
                        .toList();
        String words =
                "%s had its own vote and that of %s in term %d, but has sent no append since."
                        .formatted(candidate, SentenceFormat.list(voters), vote.term());
        return voters.size() < nodeCount / 2 || vote.term() == SentMessage.NONE
                ? Stream.empty()
                : Stream.of(
                        stall.step(
                                        candidate,
                                        Rules.LIVENESS_OF_REPLICATION,
                                        Behaviour.STOPS,
                                        words,
                                        SourcePattern.COUNT_VOTES,
                                        SourcePattern.SEND_APPEND)
                                .shownBy(List.of(vote))
                                .claiming(
                                        absent(NonOccurrenceClaim.Kind.NO_LEADER, candidate, "")));
    }

    /** Votes that come after the candidate's next timeout no longer count. */
    private boolean isInTime(SentMessage vote) {
        return vote.arrivedNanos() < stall.endNanos - FailureDiagnoser.JUDGES_LAG_NANOS
                && messages.lastSent(
                                vote.to(), vote.arrivedNanos(), sent -> sent.term() > vote.term())
                        == null;
    }

    /** Votes that are given for a term stay given, so only a new term can help. */
    private Stream<SuspectNodeAction> sameTerm(MessagesDuringStall flow) {
        SentMessage last = flow.last();
        long count = flow.all().stream().filter(sent -> sent.term() == last.term()).count();
        boolean lasts =
                flow.all().stream()
                        .anyMatch(sent ->
                                sent.term() == last.term() && sent.nanos() <= stall.fromNanos);
        String words =
                "%s asked %s for its vote %d times in the same term %d. A new election needs a new term."
                        .formatted(last.from(), last.to(), count, last.term());
        return !lasts || count < StallPeriod.REPEATS_MIN || last.term() == SentMessage.NONE
                ? Stream.empty()
                : Stream.of(
                        fails(last.from(), Behaviour.REPEATS, words, SourcePattern.BECOME_CANDIDATE)
                                .shownBy(List.of(last)));
    }

    /** A free voter refuses a candidate whose log is at least as new as its own. */
    private Stream<SuspectNodeAction> wrongRefusal(SentMessage refusal) {
        String voter = refusal.from();
        SentMessage request =
                requests.stream()
                        .filter(sent ->
                                sent.isOn(refusal.to(), voter) && sent.term() == refusal.term())
                        .findFirst()
                        .orElse(null);
        LogEntryId theirs = request == null ? null : request.logEnd();
        LogEntryId own =
                requests.stream()
                        .filter(sent -> sent.from().equals(voter))
                        .findFirst()
                        .map(SentMessage::logEnd)
                        .orElse(null);
        boolean isFree =
                messages.lastSent(
                                voter,
                                Long.MAX_VALUE,
                                sent ->
                                        sent.term() == refusal.term()
                                                && (sent.is(Kind.VOTE_REQUEST) || sent.isYes()))
                        == null;
        if (request == null
                || theirs == null
                || own == null
                || !isFree
                || LogEntryId.BY_AGE.compare(theirs, own) < 0) {
            return Stream.empty();
        }
        String words =
                "%s refused its vote to %s, although the lab saw it give none in term %d. Its own log ends with %s, which is not newer."
                        .formatted(voter, refusal.to(), refusal.term(), own);
        return Stream.of(
                fails(
                                voter,
                                Behaviour.REFUSES,
                                words,
                                SourcePattern.COMPARE_LOGS,
                                SourcePattern.GRANT_VOTE,
                                SourcePattern.ADOPT_TERM)
                        .shownBy(List.of(request, refusal)));
    }

    private Stream<SuspectNodeAction> unanswered(MessagesDuringStall flow) {
        List<SentMessage> got =
                flow.all().stream()
                        .filter(sent ->
                                sent.nanos() > stall.fromNanos
                                        && sent.hasArrived()
                                        && messages.mayAskForVote(sent))
                        .toList();
        if (got.size() < StallPeriod.REPEATS_MIN || mayRefuseSilently(got.getLast())) {
            return Stream.empty();
        }
        SentMessage last = got.getLast();
        String words =
                "%s answered none of the last %d requests of %s for its vote."
                        .formatted(last.to(), got.size(), last.from());
        return Stream.of(
                fails(
                                last.to(),
                                Behaviour.STOPS,
                                words,
                                SourcePattern.GRANT_VOTE,
                                SourcePattern.ADOPT_TERM)
                        .shownBy(List.of(last))
                        .claiming(absent(NonOccurrenceClaim.Kind.NO_VOTE, last.to(), last.from())));
    }

    /** Some Rafts send only the votes that they grant. A voter with a newer log grants none. */
    private boolean mayRefuseSilently(SentMessage request) {
        LogEntryId theirs = request.logEnd();
        return theirs != null
                && requests.stream()
                        .filter(sent -> sent.from().equals(request.to()))
                        .map(SentMessage::logEnd)
                        .anyMatch(ours ->
                                ours != null && LogEntryId.BY_AGE.compare(ours, theirs) > 0);
    }

    /**
     * A node refuses all votes or pre-votes, and never stands itself. One that is being removed
     * must still stand until its removal is committed.
     */
    private Stream<SuspectNodeAction> passiveVoter(String voter) {
        List<SentMessage> answers =
                stall.recent.stream()
                        .filter(sent ->
                                sent.isOfElection()
                                        && sent.from().equals(voter)
                                        && stall.present.contains(sent.to()))
                        .toList();
        if (answers.size() < StallPeriod.REPEATS_MIN
                || !answers.stream().allMatch(SentMessage::isNo)) {
            return Stream.empty();
        }
        String words =
                "%s refused the last %d %s, and asked for none itself in that time."
                        .formatted(
                                voter,
                                answers.size(),
                                answers.getLast().is(Kind.PRE_VOTE) ? "pre-votes" : "votes");
        return Stream.of(
                fails(
                                voter,
                                Behaviour.REFUSES,
                                words,
                                SourcePattern.ELECTION_TIMER,
                                SourcePattern.GRANT_VOTE)
                        .shownBy(List.of(answers.getLast()))
                        .claiming(absent(NonOccurrenceClaim.Kind.NO_CANDIDACY, voter, "")));
    }

    /** Each node stands in every term, so none has a vote to give. */
    private Stream<SuspectNodeAction> splitVotes() {
        Map<Long, Set<String>> candidates =
                requests.stream()
                        .collect(
                                Collectors.groupingBy(
                                        SentMessage::term,
                                        Collectors.mapping(SentMessage::from, Collectors.toSet())));
        long count =
                candidates.values().stream()
                        .filter(all -> all.size() > 1 && all.size() == stall.present.size())
                        .count();
        if (count < Math.max(StallPeriod.REPEATS_MIN, candidates.size() - 2)) {
            return Stream.empty();
        }
        SentMessage last = requests.getLast();
        String words =
                "%s all stood in the same %d terms, so those votes were split."
                        .formatted(SentenceFormat.list(stall.present), count);
        return Stream.of(
                fails(last.from(), Behaviour.REPEATS, words, SourcePattern.START_ELECTION)
                        .shownBy(List.of(last)));
    }

    /** Each node could start an election. The last one that has led or stood is named. */
    private Stream<SuspectNodeAction> noCandidate() {
        String words =
                "After %s, none of %s has sent an append or asked for votes."
                        .formatted(
                                SentenceFormat.time(stall.fromNanos),
                                SentenceFormat.list(stall.present));
        NonOccurrenceClaim[] claims =
                stall.present.stream()
                        .flatMap(node ->
                                Stream.of(
                                        absent(NonOccurrenceClaim.Kind.NO_LEADER, node, ""),
                                        absent(NonOccurrenceClaim.Kind.NO_CANDIDACY, node, "")))
                        .toArray(NonOccurrenceClaim[]::new);
        return Streams.findLast(
                        messages.stream()
                                .filter(sent ->
                                        (sent.is(Kind.VOTE_REQUEST) || sent.is(Kind.APPEND))
                                                && stall.present.contains(sent.from())))
                .stream()
                .map(last ->
                        fails(
                                        last.from(),
                                        Behaviour.STOPS,
                                        words,
                                        SourcePattern.ELECTION_TIMER,
                                        SourcePattern.START_ELECTION)
                                .claiming(claims));
    }

    private NonOccurrenceClaim absent(NonOccurrenceClaim.Kind kind, String node, String peer) {
        return stall.claim(kind, node, peer, stall.fromNanos);
    }

    private SuspectNodeAction fails(
            String node, Behaviour behaviour, String words, SourcePattern... concerns) {
        return stall.step(node, Rules.LIVENESS_OF_ELECTIONS, behaviour, words, concerns);
    }
}
