package raft.harness.explain.why;

import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.stream.Stream;

/** Decides which end is to blame if a leader and a follower repeat an exchange without progress. */
final class ReplicationLoopAnalysis {
    /** So many of its last exchanges show how a loop has settled. */
    private static final int EXCHANGES_MAX = 2_000;

    private final IndexedEvidence evidence;
    private final StallPeriod stall;
    private final String leader;
    private final long term;

    /**
     * @param led the leader's usual message
     */
    ReplicationLoopAnalysis(IndexedEvidence evidence, StallPeriod stall, SentMessage led) {
        this.evidence = evidence;
        this.stall = stall;
        this.leader = led.from();
        this.term = stall.ledTerm(leader);
    }

    Stream<SuspectNodeAction> suspects() {
        return Streams.concat(
                ignoredTerm(),
                stall.loops(sent -> sent.is(Kind.SNAPSHOT) && sent.from().equals(leader))
                        .flatMap(this::ofSnapshots),
                stall.loops(sent -> isRejection(sent) && sent.to().equals(leader))
                        .flatMap(this::ofRejections),
                stall.loops(sent ->
                                sent.is(Kind.APPEND)
                                        && sent.carriesData()
                                        && sent.from().equals(leader))
                        .flatMap(this::ofEntries));
    }

    private static boolean isRejection(SentMessage sent) {
        return sent.is(Kind.APPEND_ANSWER) && sent.isNo();
    }

    /** A node in a higher term is right to reject or ignore the leader. */
    private Stream<SuspectNodeAction> ignoredTerm() {
        return evidence.messages().stream()
                .filter(sent ->
                        sent.to().equals(leader) && sent.hasArrived() && stall.isAmongPresent(sent))
                .filter(sent ->
                        term != SentMessage.NONE
                                && sent.term() > term
                                && !sent.is(Kind.PRE_VOTE)
                                && !sent.isUnknown())
                .limit(1)
                .flatMap(this::ignored);
    }

    private Stream<SuspectNodeAction> ignored(SentMessage news) {
        List<SentMessage> later =
                evidence.messages().stream()
                        .filter(sent ->
                                sent.isOn(leader, news.from())
                                        && sent.is(Kind.APPEND)
                                        && sent.term() == term
                                        && sent.nanos() > news.arrivedNanos())
                        .toList();
        if (later.size() < StallPeriod.REPEATS_MIN) {
            return Stream.empty();
        }
        String words =
                "%s sent %d more appends of term %d, although %s had shown it term %d. A leader must step down when it sees a higher term."
                        .formatted(leader, later.size(), term, news.from(), news.term());
        return blame(
                leader,
                words,
                List.of(news, later.getLast()),
                SourcePattern.APPEND_ANSWER,
                SourcePattern.KEPT_ROLE,
                SourcePattern.ADOPT_TERM);
    }

    private Stream<SuspectNodeAction> ofSnapshots(MessagesDuringStall flow) {
        SentMessage last = flow.last();
        // The parts of one large snapshot differ.
        long count =
                flow.all().stream().filter(sent -> sent.content().equals(last.content())).count();
        if (count < StallPeriod.REPEATS_MIN) {
            return Stream.empty();
        }
        String follower = last.to();
        String words =
                "%s sent the same snapshot to %s %d times".formatted(leader, follower, count);
        MessagesDuringStall rejections =
                stall.loops(sent -> sent.isOn(follower, leader) && isRejection(sent))
                        .findFirst()
                        .orElse(null);
        if (rejections != null) {
            return blame(
                    follower,
                    "%s, and %s rejected %d appends."
                            .formatted(words, follower, rejections.all().size()),
                    List.of(last, rejections.last()),
                    SourcePattern.INSTALL_SNAPSHOT,
                    SourcePattern.MATCH_CHECK);
        }
        return new StallOutputDiff(evidence, stall).complainsAt(follower, flow.all())
                ? blame(
                        follower,
                        words + ", and " + follower + " keeps printing an error when it comes.",
                        List.of(last),
                        SourcePattern.INSTALL_SNAPSHOT)
                : blame(
                        leader,
                        words + ".",
                        List.of(last),
                        SourcePattern.SNAPSHOT_ANSWER,
                        SourcePattern.INSTALL_SNAPSHOT);
    }

    private Stream<SuspectNodeAction> ofRejections(MessagesDuringStall flow) {
        String follower = flow.last().from();
        List<MessageIndex.Exchange> rejected =
                flow.all().reversed().stream()
                        .limit(
                                Math.clamp(
                                        flow.all().size() / 2,
                                        4 * StallPeriod.REPEATS_MIN,
                                        EXCHANGES_MAX))
                        .flatMap(this::withRequest)
                        .toList()
                        .reversed();
        long lowest =
                rejected.stream()
                        .mapToLong(one -> one.request().index())
                        .min()
                        .orElse(SentMessage.NONE);
        List<MessageIndex.Exchange> deepest =
                rejected.stream().filter(one -> one.request().index() == lowest).toList();
        if (deepest.size() < StallPeriod.REPEATS_MIN || lowest == SentMessage.NONE) {
            return Stream.empty();
        }
        SentMessage answer = deepest.getLast().answer();
        List<SentMessage> shown = deepest.getLast().both();
        String words =
                "%s rejected %d appends of %s".formatted(follower, flow.all().size(), leader);
        SentMessage accepted = lastAcceptance(follower, lowest);
        FaultSpan ending =
                accepted == null
                        ? null
                        : evidence.facts().ending(follower, accepted.nanos(), answer.nanos());
        if (accepted != null && ending != null) {
            String lost =
                    "%s. It keeps rejecting those after index %d, which it had acknowledged before a restart."
                            .formatted(words, lowest);
            return Stream.of(
                    stall.step(
                                    follower,
                                    Rules.PERSISTENT_STATE,
                                    Behaviour.REFUSES,
                                    lost,
                                    ending.isPowerLoss()
                                            ? SourcePattern.UNSYNCED
                                            : SourcePattern.LOAD,
                                    SourcePattern.TAKE_ENTRIES)
                            .shownBy(List.of(accepted, shown.getFirst(), answer))
                            .after(ending));
        }
        if (2 * deepest.size() <= rejected.size()) {
            return blame(
                    follower,
                    "%s, which go back to index %d again and again.".formatted(words, lowest),
                    shown,
                    SourcePattern.MATCH_CHECK,
                    SourcePattern.APPEND_ANSWER);
        }
        if (answer.next() == SentMessage.NONE ? answer.index() >= lowest : answer.next() > lowest) {
            return blame(
                    follower,
                    "%s. It keeps rejecting those after index %d, and the lab read no earlier index in its answers."
                            .formatted(words, lowest),
                    shown,
                    SourcePattern.MATCH_CHECK,
                    SourcePattern.APPEND_ANSWER);
        }
        boolean hasHint = answer.next() != SentMessage.NONE || answer.index() != SentMessage.NONE;
        return blame(
                leader,
                "%s, but %s keeps sending them after index %d.%s"
                        .formatted(
                                words,
                                leader,
                                lowest,
                                hasHint
                                        ? ""
                                        : " If the answers have a hint, that may be wrong"
                                                + " instead."),
                shown,
                SourcePattern.APPEND_ANSWER,
                SourcePattern.MATCH_CHECK);
    }

    /** A leader is right not to go back behind what a follower has acknowledged in its term. */
    private @Nullable SentMessage lastAcceptance(String follower, long index) {
        return evidence.messages().accepted().reversed().stream()
                .filter(one ->
                        one.request().isOn(leader, follower)
                                && one.request().term() == term
                                && one.request().end() >= Math.max(1, index))
                .map(MessageIndex.Exchange::answer)
                .findFirst()
                .orElse(null);
    }

    /** Leaves out the rejection of an older term, which says nothing about the logs. */
    private Stream<MessageIndex.Exchange> withRequest(SentMessage answer) {
        SentMessage paired = evidence.messages().requestOf(answer);
        SentMessage request =
                paired != null
                        ? paired
                        : evidence.messages()
                                .lastSent(
                                        leader,
                                        answer.nanos(),
                                        sent ->
                                                sent.is(Kind.APPEND)
                                                        && sent.to().equals(answer.from())
                                                        && sent.arrivedNanos() <= answer.nanos());
        return request == null || answer.term() > request.term()
                ? Stream.empty()
                : Stream.of(new MessageIndex.Exchange(request, answer));
    }

    private Stream<SuspectNodeAction> ofEntries(MessagesDuringStall flow) {
        SentMessage last = flow.last();
        String follower = last.to();
        List<SentMessage> answers =
                stall.all(sent -> sent.isOn(follower, leader) && sent.is(Kind.APPEND_ANSWER));
        long count = flow.all().stream().filter(sent -> sent.index() == last.index()).count();
        if (last.index() == SentMessage.NONE
                || 2 * count < flow.all().size()
                || answers.size() < StallPeriod.REPEATS_MIN
                || !answers.stream()
                        .filter(evidence.messages()::mayAnswerData)
                        .allMatch(SentMessage::isYes)) {
            return Stream.empty();
        }
        List<SentMessage> appends =
                stall.all(sent ->
                        sent.isOn(leader, follower) && sent.is(Kind.APPEND) && sent.hasArrived());
        long emptyCount = appends.stream().filter(sent -> !sent.carriesData()).count();
        long unexplainedCount = answers.size() - emptyCount;
        List<SentMessage> confirming =
                answers.stream().filter(answer -> confirms(answer, last)).toList();
        if (Math.max(confirming.size(), unexplainedCount) >= StallPeriod.REPEATS_MIN) {
            String words =
                    "%s sent the entries from index %d on to %s %d times, although %3$s keeps answering with a success."
                            .formatted(leader, last.index() + 1, follower, count);
            return blame(
                    leader,
                    words,
                    List.of(last, (confirming.isEmpty() ? answers : confirming).getLast()),
                    SourcePattern.APPEND_ANSWER,
                    SourcePattern.SEND_APPEND);
        }
        long fullCount = appends.size() - emptyCount;
        if (!confirming.isEmpty()
                || !evidence.messages().areHeartbeatsAnswered()
                || fullCount - Math.max(0, unexplainedCount) < StallPeriod.REPEATS_MIN) {
            return Stream.empty();
        }
        String words =
                "Since %s, %s has got %d appends with entries from %s, and %d empty ones. It has sent only %d answers, and none is known to confirm entries."
                        .formatted(
                                SentenceFormat.time(stall.fromNanos),
                                follower,
                                fullCount,
                                leader,
                                emptyCount,
                                answers.size());
        return Stream.of(
                stall.step(
                                follower,
                                Rules.LIVENESS_OF_REPLICATION,
                                Behaviour.STOPS,
                                words,
                                SourcePattern.TAKE_ENTRIES)
                        .shownBy(List.of(last)));
    }

    /** The answer to a heartbeat may name the next index, which is that of the first entry. */
    private boolean confirms(SentMessage answer, SentMessage append) {
        return evidence.messages().confirmsEntries(answer)
                || (answer.isYes() && answer.index() > append.index() + 1);
    }

    private Stream<SuspectNodeAction> blame(
            String node, String words, List<SentMessage> shown, SourcePattern... concerns) {
        return Stream.of(
                stall.step(
                                node,
                                Rules.LIVENESS_OF_REPLICATION,
                                node.equals(leader) ? Behaviour.REPEATS : Behaviour.REFUSES,
                                words,
                                concerns)
                        .shownBy(shown));
    }
}
