package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds why a stuck cluster elects no leader, or keeps none. */
final class ElectionStalls {
    private final Evidence evidence;
    private final Standstill stall;

    ElectionStalls(Evidence evidence, Standstill stall) {
        this.evidence = evidence;
        this.stall = stall;
    }

    @Nullable Step find() {
        if (stall.all(sent -> sent.is(Kind.APPEND)).size() >= Standstill.REPEATS_MIN) {
            return null;
        }
        List<Sent> requests = stall.all(sent -> sent.is(Kind.VOTE_REQUEST));
        Step silent =
                Stream.of(
                                silentWinner(),
                                wrongRefusal(requests),
                                silentVoter(),
                                passiveVoter(requests),
                                passivePreVoter(),
                                endlessCandidate(requests))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        if (silent != null || !stall.recent.isEmpty()) {
            return silent;
        }
        Sent last =
                evidence.messages().stream()
                        .filter(
                                sent ->
                                        (sent.is(Kind.VOTE_REQUEST) || sent.is(Kind.APPEND))
                                                && stall.present.contains(sent.from()))
                        .reduce((_, next) -> next)
                        .orElse(null);
        if (last == null || last.nanos() >= stall.fromNanos) {
            return null;
        }
        String words =
                last.is(Kind.APPEND)
                        ? "%s sent its last append of term %d at %s. No node has sent an append or"
                                + " asked for votes since."
                        : "%s stood for term %d at %s. Nobody leads, but no node has asked for"
                                + " votes since.";
        return fails(
                last.from(),
                Behaviour.SILENT,
                words.formatted(last.from(), last.term(), Words.time(last.nanos())),
                Concern.START_ELECTION);
    }

    /** Votes that come after the candidate's next timeout no longer count. */
    private boolean isInTime(Sent vote) {
        return vote.arrivedNanos() < stall.endNanos - Inquiry.JUDGES_LAG_NANOS
                && evidence.messages()
                                .lastSent(
                                        vote.to(),
                                        vote.arrivedNanos(),
                                        sent -> sent.term() > vote.term())
                        == null;
    }

    /** Each node stands in every term, so none has a vote to give. */
    private @Nullable Step endlessCandidate(List<Sent> requests) {
        Map<Long, Set<String>> candidates =
                requests.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Sent::term,
                                        Collectors.mapping(Sent::from, Collectors.toSet())));
        long splitCount =
                candidates.values().stream()
                        .filter(all -> all.size() > 1 && all.size() == stall.present.size())
                        .count();
        if (splitCount < Math.max(Standstill.REPEATS_MIN, candidates.size() - 2)) {
            return null;
        }
        Sent last = requests.getLast();
        String words =
                "%s stood in the same %d terms as all other nodes, so every vote was split."
                        .formatted(last.from(), splitCount);
        return fails(last.from(), Behaviour.REPEATS, words, Concern.START_ELECTION)
                .shownBy(List.of(last));
    }

    /** A node gets a majority, and then sends nothing. */
    private @Nullable Step silentWinner() {
        int needed = evidence.facts().nodes().size() / 2;
        for (Sent vote : stall.all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.isYes())) {
            long count =
                    stall
                            .all(
                                    other ->
                                            other.is(Kind.VOTE_ANSWER)
                                                    && other.isYes()
                                                    && other.to().equals(vote.to())
                                                    && other.term() == vote.term()
                                                    && isInTime(other))
                            .stream()
                            .map(Sent::from)
                            .distinct()
                            .count();
            if (count >= needed
                    && stall.all(sent -> sent.is(Kind.APPEND) && sent.from().equals(vote.to()))
                            .isEmpty()) {
                String words =
                        "%s got the votes of a majority in term %d, but sent no append."
                                .formatted(vote.to(), vote.term());
                return Step.likely(
                                vote.to(),
                                stall.endNanos,
                                Rules.LIVENESS_OF_REPLICATION,
                                words,
                                Concern.SEND_APPEND,
                                Concern.APPEND_ANSWER,
                                Concern.COUNT_VOTES)
                        .stalling(Behaviour.SILENT)
                        .shownBy(List.of(vote));
            }
        }
        return null;
    }

    /** A free voter refuses a candidate whose log is at least as new as its own. */
    private @Nullable Step wrongRefusal(List<Sent> requests) {
        for (Sent refusal : stall.all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.isNo())) {
            String voter = refusal.from();
            Sent request =
                    stall.between(refusal.to(), voter, Kind.VOTE_REQUEST).stream()
                            .filter(sent -> sent.term() == refusal.term())
                            .findFirst()
                            .orElse(null);
            Entry theirs = request == null ? null : request.named();
            Entry own =
                    requests.stream()
                            .filter(sent -> sent.from().equals(voter))
                            .findFirst()
                            .map(Sent::named)
                            .orElse(null);
            boolean isFree =
                    evidence.messages()
                                    .lastSent(
                                            voter,
                                            stall.endNanos,
                                            sent ->
                                                    sent.term() == refusal.term()
                                                            && (sent.is(Kind.VOTE_REQUEST)
                                                                    || sent.isYes()))
                            == null;
            if (request != null
                    && theirs != null
                    && own != null
                    && isFree
                    && Entry.BY_AGE.compare(theirs, own) >= 0) {
                String words =
                        "%s refused its vote to %s, although it had given none in term %d, and its own log ends with %s, which is not newer. It refused %d requests in all."
                                .formatted(
                                        voter,
                                        refusal.to(),
                                        refusal.term(),
                                        own,
                                        stall.all(
                                                        sent ->
                                                                sent.is(Kind.VOTE_ANSWER)
                                                                        && sent.isNo()
                                                                        && sent.from()
                                                                                .equals(voter))
                                                .size());
                return fails(
                                voter,
                                Behaviour.REFUSES,
                                words,
                                Concern.COMPARE_LOGS,
                                Concern.GRANT_VOTE,
                                Concern.ADOPT_TERM)
                        .shownBy(List.of(request, refusal));
            }
        }
        return null;
    }

    /** A node gets requests for votes again and again, and sends nothing back. */
    private @Nullable Step silentVoter() {
        for (String voter : stall.present) {
            for (String candidate : stall.present) {
                List<Sent> requests =
                        stall.all(
                                sent ->
                                        sent.from().equals(candidate)
                                                && sent.to().equals(voter)
                                                && sent.hasArrived()
                                                && !sent.isYes()
                                                && !sent.isNo()
                                                && (sent.is(Kind.VOTE_REQUEST)
                                                        || sent.is(Kind.PRE_VOTE)));
                boolean answers =
                        !stall.all(
                                        sent ->
                                                sent.from().equals(voter)
                                                        && sent.to().equals(candidate)
                                                        && (sent.isYes()
                                                                || sent.isNo()
                                                                || sent.is(Kind.VOTE_ANSWER)))
                                .isEmpty();
                if (requests.size() >= Standstill.REPEATS_MIN
                        && !answers
                        && !mayRefuseSilently(requests.getLast())) {
                    String words =
                            "%s answered none of the last %d requests of %s for its vote."
                                    .formatted(voter, requests.size(), candidate);
                    return fails(
                                    voter,
                                    Behaviour.SILENT,
                                    words,
                                    Concern.GRANT_VOTE,
                                    Concern.ADOPT_TERM)
                            .shownBy(List.of(requests.getLast()));
                }
            }
        }
        return null;
    }

    /** Some Rafts send only the votes that they grant. A voter with a newer log grants none. */
    private boolean mayRefuseSilently(Sent request) {
        Sent own =
                evidence.messages()
                        .lastSent(
                                request.to(),
                                stall.endNanos,
                                sent ->
                                        sent.is(Kind.VOTE_REQUEST)
                                                && sent.nanos() >= stall.fromNanos);
        Entry ours = own == null ? null : own.named();
        Entry theirs = request.named();
        return ours != null && theirs != null && Entry.BY_AGE.compare(ours, theirs) > 0;
    }

    /** A node refuses its vote term after term, and never stands itself. */
    private @Nullable Step passiveVoter(List<Sent> requests) {
        for (String voter : stall.present) {
            List<Sent> answers =
                    stall.all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.from().equals(voter));
            long termCount = answers.stream().mapToLong(Sent::term).distinct().count();
            if (termCount >= Standstill.REPEATS_MIN
                    && answers.stream().allMatch(Sent::isNo)
                    && requests.stream().noneMatch(sent -> sent.from().equals(voter))) {
                String words =
                        "%s refused its vote in the last %d terms, but never started an election itself."
                                .formatted(voter, termCount);
                return fails(
                                voter,
                                Behaviour.REFUSES,
                                words,
                                Concern.START_ELECTION,
                                Concern.GRANT_VOTE)
                        .shownBy(List.of(answers.getLast()));
            }
        }
        return null;
    }

    /** The same with pre-votes, which raise no term. */
    private @Nullable Step passivePreVoter() {
        for (String voter : stall.present) {
            List<Sent> sent = stall.all(one -> one.from().equals(voter) && !one.is(Kind.OTHER));
            if (sent.size() >= Standstill.REPEATS_MIN
                    && sent.stream().allMatch(one -> one.is(Kind.PRE_VOTE) && one.isNo())) {
                String words =
                        "%s refused the last %d pre-votes, but never asked for one itself."
                                .formatted(voter, sent.size());
                return fails(
                                voter,
                                Behaviour.REFUSES,
                                words,
                                Concern.HANDLE_VOTE,
                                Concern.START_ELECTION)
                        .shownBy(List.of(sent.getLast()));
            }
        }
        return null;
    }

    private Step fails(String node, Behaviour behaviour, String words, Concern... concerns) {
        return Step.likely(node, stall.endNanos, Rules.LIVENESS_OF_ELECTIONS, words, concerns)
                .stalling(behaviour);
    }
}
