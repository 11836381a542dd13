package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Finds why a stuck cluster that has a leader commits nothing. */
final class ReplicationStalls {
    private final Evidence evidence;
    private final Standstill stall;

    /** The last append or snapshot of the highest term; null if hardly any were sent. */
    private final @Nullable Sent newest;

    ReplicationStalls(Evidence evidence, Standstill stall) {
        this.evidence = evidence;
        this.stall = stall;
        List<Sent> requests = stall.all(sent -> sent.is(Kind.APPEND) || sent.is(Kind.SNAPSHOT));
        this.newest =
                requests.size() < Standstill.REPEATS_MIN
                        ? null
                        : Collections.max(
                                requests.reversed(), Comparator.comparingLong(Sent::term));
    }

    /**
     * A majority has accepted an entry of the leader's term, so the leader waits for no follower.
     */
    @Nullable Step idleLeader() {
        Sent last = newest;
        if (last == null || last.commit() == Sent.NONE || !last.isSure()) {
            return null;
        }
        Map<String, Exchanges.Exchange> accepted = new TreeMap<>();
        for (Exchanges.Exchange one : evidence.messages().accepted()) {
            Entry entry = one.request().last();
            if (entry != null
                    && entry.term() == last.term()
                    && entry.index() > last.commit()
                    && one.answer().arrivedNanos() < stall.fromNanos) {
                accepted.put(one.answer().from(), one);
            }
        }
        if (accepted.isEmpty() || accepted.size() < evidence.facts().nodes().size() / 2) {
            return null;
        }
        int count =
                stall.all(sent -> sent.from().equals(last.from()) && sent.commit() == last.commit())
                        .size();
        String words =
                "%s sent %d appends with the commit index %d, although %s had accepted later entries of its term."
                        .formatted(
                                last.from(), count, last.commit(), Words.list(accepted.keySet()));
        return stalls(last.from(), Behaviour.REPEATS, words, Concern.COMMIT, Concern.APPEND_ANSWER)
                .shownBy(accepted.values().iterator().next().both());
    }

    @Nullable Step find() {
        if (newest == null) {
            return null;
        }
        String leader = newest.from();
        List<String> followers =
                stall.present.stream().filter(node -> !node.equals(leader)).toList();
        return Stream.<BiFunction<String, String, @Nullable Step>>of(
                        this::deposedLeader, this::repeatedSnapshot, this::ofAppends)
                .flatMap(
                        suspect ->
                                followers.stream().map(follower -> suspect.apply(leader, follower)))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** A node in a higher term is right to reject or ignore the leader. */
    private @Nullable Step deposedLeader(String leader, String follower) {
        long term = Objects.requireNonNull(newest).term();
        Sent news =
                evidence.messages().stream()
                        .filter(
                                sent ->
                                        sent.from().equals(follower)
                                                && sent.to().equals(leader)
                                                && sent.hasArrived())
                        .filter(
                                sent ->
                                        term != Sent.NONE
                                                && sent.term() > term
                                                && !sent.is(Kind.PRE_VOTE)
                                                && !sent.is(Kind.OTHER))
                        .findFirst()
                        .orElse(null);
        List<Sent> later =
                stall.between(leader, follower, Kind.APPEND).stream()
                        .filter(sent -> news != null && sent.nanos() > news.arrivedNanos())
                        .toList();
        if (news == null || later.size() < Standstill.REPEATS_MIN) {
            return null;
        }
        String words =
                "%s sent %d more appends of term %d, although %s had shown it term %d. A leader must step down when it sees a higher term."
                        .formatted(leader, later.size(), term, follower, news.term());
        return stalls(
                        leader,
                        Behaviour.REPEATS,
                        words,
                        Concern.APPEND_ANSWER,
                        Concern.KEPT_ROLE,
                        Concern.ADOPT_TERM)
                .shownBy(List.of(news, later.getLast()));
    }

    private @Nullable Step repeatedSnapshot(String leader, String follower) {
        List<Sent> snapshots = stall.between(leader, follower, Kind.SNAPSHOT);
        // The parts of one large snapshot differ.
        long count =
                snapshots.stream()
                        .filter(sent -> sent.content().equals(snapshots.getLast().content()))
                        .count();
        if (count < Standstill.REPEATS_MIN) {
            return null;
        }
        List<Sent> answers = stall.between(follower, leader, Kind.APPEND_ANSWER);
        String words =
                "%s sent the same snapshot to %s %d times".formatted(leader, follower, count);
        if (!answers.isEmpty() && answers.stream().allMatch(Sent::isNo)) {
            return stalls(
                            follower,
                            Behaviour.REFUSES,
                            words + ", and " + follower + " rejected each append in between.",
                            Concern.INSTALL_SNAPSHOT,
                            Concern.MATCH_CHECK)
                    .shownBy(List.of(snapshots.getLast(), answers.getLast()));
        }
        return stalls(
                        leader,
                        Behaviour.REPEATS,
                        words + ".",
                        Concern.SNAPSHOT_ANSWER,
                        Concern.INSTALL_SNAPSHOT)
                .shownBy(List.of(snapshots.getLast()));
    }

    private @Nullable Step ofAppends(String leader, String follower) {
        if (stall.all(
                        sent ->
                                sent.from().equals(leader)
                                        && sent.to().equals(follower)
                                        && (sent.is(Kind.APPEND) || sent.is(Kind.SNAPSHOT)))
                .isEmpty()) {
            return stalls(
                    leader,
                    Behaviour.SILENT,
                    "%s leads, but sends no appends to %s.".formatted(leader, follower),
                    Concern.SEND_APPEND,
                    Concern.APPEND_ANSWER);
        }
        List<Sent> appends = stall.between(leader, follower, Kind.APPEND);
        List<Sent> answers = stall.between(follower, leader, Kind.APPEND_ANSWER);
        if (appends.size() < Standstill.REPEATS_MIN
                || appends.getLast().index() == Sent.NONE
                || isAhead(follower, appends)) {
            return null;
        }
        if (answers.isEmpty()) {
            return unanswered(appends);
        }
        long index = appends.getLast().index();
        List<Sent> same =
                appends.reversed().stream()
                        .takeWhile(sent -> sent.index() == index)
                        .toList()
                        .reversed();
        List<Sent> replies =
                answers.stream()
                        .filter(sent -> sent.nanos() >= same.getFirst().arrivedNanos())
                        .toList();
        // A new term may interrupt a loop.
        boolean isUsual =
                2 * appends.stream().filter(sent -> sent.index() == index).count() > appends.size();
        return isUsual && replies.size() >= Standstill.REPEATS_MIN
                ? repeated(same, replies)
                : circling(appends, answers);
    }

    private @Nullable Step repeated(List<Sent> appends, List<Sent> answers) {
        Sent answer = answers.getLast();
        Sent request =
                Objects.requireNonNullElse(
                        evidence.messages().requestOf(answer), appends.getFirst());
        Step step =
                answers.stream().allMatch(Sent::isNo)
                        ? rejected(appends, answers)
                        : accepted(appends, answers);
        return step == null ? null : step.shownBy(List.of(request, answer));
    }

    /** Returns whether the follower had a higher term than most of these appends. */
    private boolean isAhead(String follower, List<Sent> appends) {
        Sent middle = appends.get(appends.size() / 2);
        return evidence.messages()
                        .lastSent(
                                follower,
                                middle.nanos(),
                                sent -> !sent.is(Kind.PRE_VOTE) && sent.term() > middle.term())
                != null;
    }

    private @Nullable Step unanswered(List<Sent> appends) {
        Sent append = appends.getLast();
        if (appends.stream().allMatch(Sent::isHeartbeat)
                && !evidence.messages().areHeartbeatsAnswered()) {
            return null;
        }
        String words =
                "%s answered none of the last %d appends of %s."
                        .formatted(append.to(), appends.size(), append.from());
        return stalls(append.to(), Behaviour.SILENT, words, Concern.MATCH_CHECK)
                .shownBy(List.of(append));
    }

    /** A hint that does not lead back leaves the leader where it is. */
    private Step rejected(List<Sent> appends, List<Sent> answers) {
        Sent append = appends.getLast();
        Sent answer = answers.getLast();
        if (answer.next() == Sent.NONE
                ? answer.index() >= append.index()
                : answer.next() > append.index()) {
            String words =
                    "%s rejected the last %d appends of %s at index %d, with a hint that does not lead back."
                            .formatted(append.to(), answers.size(), append.from(), append.index());
            return stalls(
                    append.to(),
                    Behaviour.REFUSES,
                    words,
                    Concern.MATCH_CHECK,
                    Concern.APPEND_ANSWER);
        }
        String words =
                "%s sent the last %d appends to %s behind the same index %d, although they were rejected."
                        .formatted(append.from(), appends.size(), append.to(), append.index());
        boolean hasHint = answer.next() != Sent.NONE || answer.index() != Sent.NONE;
        return stalls(
                append.from(),
                Behaviour.REPEATS,
                hasHint ? words : words + " If the answers have a hint, that may be wrong instead.",
                Concern.APPEND_ANSWER,
                Concern.MATCH_CHECK);
    }

    private @Nullable Step accepted(List<Sent> appends, List<Sent> answers) {
        Sent append = Collections.max(appends, Comparator.comparingLong(Sent::end));
        String leader = append.from();
        long count = appends.stream().filter(sent -> sent.end() == append.end()).count();
        if (!append.isHeartbeat()) {
            String words =
                    "%s sent the entries %d to %d to %s %d times, although they were accepted."
                            .formatted(
                                    leader, append.index() + 1, append.end(), append.to(), count);
            return count >= Standstill.REPEATS_MIN && answers.stream().allMatch(Sent::isYes)
                    ? stalls(
                            leader,
                            Behaviour.REPEATS,
                            words,
                            Concern.APPEND_ANSWER,
                            Concern.SEND_APPEND)
                    : null;
        }
        var last = evidence.logs().before(leader, appends.getFirst().nanos()).lastEntry();
        if (last == null || last.getKey() <= append.end()) {
            return null;
        }
        String words =
                "%s has entries up to index %d, but its last %d appends to %s ended at index %d."
                        .formatted(
                                leader, last.getKey(), appends.size(), append.to(), append.end());
        return stalls(leader, Behaviour.REPEATS, words, Concern.SEND_APPEND, Concern.APPEND_ANSWER);
    }

    /**
     * A leader begins its search again and again, for example in each new term, and never gets
     * further.
     */
    private @Nullable Step circling(List<Sent> appends, List<Sent> answers) {
        long lowest = appends.stream().mapToLong(Sent::index).min().orElseThrow();
        List<Sent> deepest = appends.stream().filter(sent -> sent.index() == lowest).toList();
        if (deepest.size() < Standstill.REPEATS_MIN
                || answers.isEmpty()
                || !answers.stream().allMatch(Sent::isNo)) {
            return null;
        }
        Sent append = deepest.getLast();
        String words =
                "%s rejected the last %d appends of %s, which went back to index %d and no further."
                        .formatted(append.to(), answers.size(), append.from(), lowest);
        return stalls(
                        append.to(),
                        Behaviour.REFUSES,
                        words,
                        Concern.MATCH_CHECK,
                        Concern.APPEND_ANSWER)
                .shownBy(List.of(append, answers.getLast()));
    }

    private Step stalls(String node, Behaviour behaviour, String words, Concern... concerns) {
        return Step.likely(node, stall.endNanos, Rules.LIVENESS_OF_REPLICATION, words, concerns)
                .stalling(behaviour);
    }
}
