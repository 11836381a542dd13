package raft.harness.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist.Kind;
import raft.harness.judge.Rules;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Finds what a stuck cluster repeats or leaves undone, in the last part of its standstill. */
final class StallSteps {
    /** Fewer repetitions may be chance. */
    private static final int REPEATS_MIN = 5;

    private final Evidence evidence;
    private final long endNanos;

    /** The nodes that no fault keeps away. */
    private final List<String> present;

    /** The messages between them. */
    private final List<Sent> recent;

    StallSteps(Evidence evidence, long endNanos) {
        Facts facts = evidence.facts();
        this.evidence = evidence;
        this.endNanos = endNanos;
        long calmNanos =
                facts.faults().stream()
                        .flatMapToLong(
                                fault -> LongStream.of(fault.askedNanos(), fault.healAskedNanos()))
                        .filter(nanos -> nanos < endNanos - 1_000_000_000)
                        .max()
                        .orElse(0);
        long fromNanos = (calmNanos + endNanos) / 2;
        present =
                facts.nodes().stream()
                        .filter(node -> !facts.isCutOff(node, fromNanos, fromNanos))
                        .toList();
        recent =
                evidence.messages().stream()
                        .filter(sent -> sent.nanos() >= fromNanos && sent.nanos() <= endNanos)
                        .filter(
                                sent ->
                                        present.contains(sent.from())
                                                && present.contains(sent.to()))
                        .toList();
    }

    @Nullable Step find() {
        if (!evidence.messages().areUnderstood()) {
            return null;
        }
        List<Sent> appends = all(sent -> sent.is(Kind.APPEND));
        if (appends.size() < REPEATS_MIN) {
            return ofElections();
        }
        Sent newest = appends.stream().max(Comparator.comparingLong(Sent::term)).orElseThrow();
        return present.stream()
                .filter(node -> !node.equals(newest.from()))
                .map(follower -> ofReplication(newest.from(), follower))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private List<Sent> all(Predicate<Sent> fits) {
        return recent.stream().filter(fits).toList();
    }

    private List<Sent> between(String from, String to, Kind kind) {
        return all(sent -> sent.is(kind) && sent.from().equals(from) && sent.to().equals(to));
    }

    // ---- With a leader ----

    private @Nullable Step ofReplication(String leader, String follower) {
        List<Sent> appends = between(leader, follower, Kind.APPEND);
        List<Sent> answers = between(follower, leader, Kind.APPEND_ANSWER);
        if (appends.isEmpty()) {
            return stalls(
                    leader,
                    "%s leads, but sends no appends to %s.".formatted(leader, follower),
                    Concern.SEND_APPEND,
                    Concern.APPEND_ANSWER);
        }
        Sent append = appends.getLast();
        if (appends.size() < REPEATS_MIN || append.index() == Sent.NONE) {
            return null;
        }
        if (appends.getFirst().index() != append.index()) {
            return circling(appends, answers);
        }
        if (answers.isEmpty()) {
            return stalls(
                            follower,
                            "%s answered none of the last %d appends of %s."
                                    .formatted(follower, appends.size(), leader),
                            Concern.MATCH_CHECK)
                    .shownBy(List.of(append));
        }
        Sent answer = answers.getLast();
        Sent request =
                Objects.requireNonNullElse(
                        evidence.messages().requestOf(answer), appends.getFirst());
        if (answers.stream().allMatch(Sent::isNo)) {
            // A hint that does not lead back leaves the leader where it is.
            boolean hintsForward = answer.index() >= append.index();
            String words =
                    hintsForward
                            ? "%s rejected the last %d appends of %s at index %d, with a hint that does not lead back."
                                    .formatted(follower, answers.size(), leader, append.index())
                            : "%s sent the last %d appends to %s behind the same index %d, although they were rejected."
                                    .formatted(leader, appends.size(), follower, append.index());
            return (hintsForward
                            ? stalls(follower, words, Concern.MATCH_CHECK, Concern.APPEND_ANSWER)
                            : stalls(leader, words, Concern.APPEND_ANSWER, Concern.MATCH_CHECK))
                    .shownBy(List.of(request, answer));
        }
        var last = evidence.logs().before(leader, appends.getFirst().nanos()).lastEntry();
        return last != null && last.getKey() > append.end() && append.end() == append.index()
                ? stalls(
                                leader,
                                "%s has entries up to index %d, but its last %d appends to %s ended at index %d."
                                        .formatted(
                                                leader,
                                                last.getKey(),
                                                appends.size(),
                                                follower,
                                                append.end()),
                                Concern.SEND_APPEND,
                                Concern.APPEND_ANSWER)
                        .shownBy(List.of(request, answer))
                : null;
    }

    /**
     * A leader begins its search again and again, for example in each new term, and never gets
     * further.
     */
    private @Nullable Step circling(List<Sent> appends, List<Sent> answers) {
        long lowest = appends.stream().mapToLong(Sent::index).min().orElseThrow();
        List<Sent> deepest = appends.stream().filter(sent -> sent.index() == lowest).toList();
        if (deepest.size() < REPEATS_MIN
                || answers.isEmpty()
                || !answers.stream().allMatch(Sent::isNo)) {
            return null;
        }
        Sent append = deepest.getLast();
        String words =
                "%s rejected the last %d appends of %s, which went back to index %d and no further."
                        .formatted(append.to(), answers.size(), append.from(), lowest);
        return stalls(append.to(), words, Concern.MATCH_CHECK, Concern.APPEND_ANSWER)
                .shownBy(List.of(append));
    }

    private Step stalls(String node, String words, Concern... concerns) {
        return Step.likely(node, endNanos, Rules.LIVENESS_OF_REPLICATION, words, concerns);
    }

    // ---- Without a leader ----

    private @Nullable Step ofElections() {
        List<Sent> requests = all(sent -> sent.is(Kind.VOTE_REQUEST));
        Step silent =
                Stream.of(
                                silentWinner(),
                                wrongRefusal(requests),
                                silentVoter(),
                                passiveVoter(requests))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        if (silent != null || !recent.isEmpty()) {
            return silent;
        }
        Sent last =
                evidence.messages().stream()
                        .filter(sent -> sent.is(Kind.VOTE_REQUEST) && present.contains(sent.from()))
                        .reduce((_, next) -> next)
                        .orElse(null);
        return last == null
                ? null
                : fails(
                        last.from(),
                        "%s stood for term %d at %s. Nobody leads, but no node has asked for votes since."
                                .formatted(last.from(), last.term(), Words.time(last.nanos())),
                        Concern.START_ELECTION);
    }

    /** A node gets a majority, and then sends nothing. */
    private @Nullable Step silentWinner() {
        int needed = evidence.facts().nodes().size() / 2;
        for (Sent vote : all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.isYes())) {
            long count =
                    all(
                                    other ->
                                            other.is(Kind.VOTE_ANSWER)
                                                    && other.isYes()
                                                    && other.to().equals(vote.to())
                                                    && other.term() == vote.term())
                            .stream()
                            .map(Sent::from)
                            .distinct()
                            .count();
            if (count >= needed
                    && all(sent -> sent.is(Kind.APPEND) && sent.from().equals(vote.to()))
                            .isEmpty()) {
                String words =
                        "%s got the votes of a majority in term %d, but sent no append."
                                .formatted(vote.to(), vote.term());
                return stalls(
                                vote.to(),
                                words,
                                Concern.SEND_APPEND,
                                Concern.APPEND_ANSWER,
                                Concern.COUNT_VOTES)
                        .shownBy(List.of(vote));
            }
        }
        return null;
    }

    /** A free voter refuses a candidate whose log is at least as new as its own. */
    private @Nullable Step wrongRefusal(List<Sent> requests) {
        for (Sent refusal : all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.isNo())) {
            String voter = refusal.from();
            Sent request =
                    between(refusal.to(), voter, Kind.VOTE_REQUEST).stream()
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
                                            endNanos,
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
                        "%s refused its vote to %s, although it had given none in term %d, and its own log ends with %s, which is not newer."
                                .formatted(voter, refusal.to(), refusal.term(), own);
                return fails(voter, words, Concern.COMPARE_LOGS, Concern.GRANT_VOTE)
                        .shownBy(List.of(request, refusal));
            }
        }
        return null;
    }

    /** A node gets requests for votes again and again, and sends nothing back. */
    private @Nullable Step silentVoter() {
        for (String voter : present) {
            for (String candidate : present) {
                List<Sent> requests =
                        all(
                                sent ->
                                        sent.from().equals(candidate)
                                                && sent.to().equals(voter)
                                                && sent.arrivedNanos() != Sent.LOST
                                                && !sent.isYes()
                                                && !sent.isNo()
                                                && (sent.is(Kind.VOTE_REQUEST)
                                                        || sent.is(Kind.PRE_VOTE)));
                boolean answers =
                        !all(sent ->
                                        sent.from().equals(voter)
                                                && sent.to().equals(candidate)
                                                && (sent.isYes()
                                                        || sent.isNo()
                                                        || sent.is(Kind.VOTE_ANSWER)))
                                .isEmpty();
                if (requests.size() >= REPEATS_MIN && !answers) {
                    String words =
                            "%s answered none of the last %d requests of %s for its vote."
                                    .formatted(voter, requests.size(), candidate);
                    return fails(voter, words, Concern.GRANT_VOTE, Concern.ADOPT_TERM)
                            .shownBy(List.of(requests.getLast()));
                }
            }
        }
        return null;
    }

    /** A node refuses its vote term after term, and never stands itself. */
    private @Nullable Step passiveVoter(List<Sent> requests) {
        for (String voter : present) {
            List<Sent> answers =
                    all(sent -> sent.is(Kind.VOTE_ANSWER) && sent.from().equals(voter));
            long termCount = answers.stream().mapToLong(Sent::term).distinct().count();
            if (termCount >= REPEATS_MIN
                    && answers.stream().allMatch(Sent::isNo)
                    && requests.stream().noneMatch(sent -> sent.from().equals(voter))) {
                String words =
                        "%s refused its vote in the last %d terms, but never started an election itself."
                                .formatted(voter, termCount);
                return fails(voter, words, Concern.START_ELECTION, Concern.GRANT_VOTE)
                        .shownBy(List.of(answers.getLast()));
            }
        }
        return null;
    }

    private Step fails(String node, String words, Concern... concerns) {
        return Step.likely(node, endNanos, Rules.LIVENESS_OF_ELECTIONS, words, concerns);
    }
}
