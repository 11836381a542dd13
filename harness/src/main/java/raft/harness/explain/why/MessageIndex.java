package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An index of the messages of a run. It finds messages, and the request that belongs to an answer.
 */
final class MessageIndex {
    /** A request, and the answer to it. */
    record Exchange(SentMessage request, SentMessage answer) {
        List<SentMessage> both() {
            return List.of(request, answer);
        }
    }

    private final List<SentMessage> all;
    private final Map<Long, SentMessage> byNumber = new HashMap<>();
    private final List<Exchange> accepted = new ArrayList<>();
    private final Map<String, Set<String>> names = new HashMap<>();

    /** Whether a pre-vote has said yes or no. */
    private final Set<Boolean> preVoteForms = new HashSet<>();

    MessageIndex(List<SentMessage> all) {
        this.all = all;
        for (SentMessage sent : all) {
            RaftFields raftFields = sent.gist();
            if (raftFields == null) {
                continue;
            }
            if (sent.is(Kind.PRE_VOTE)) {
                preVoteForms.add(raftFields.yes() != null);
            }
            // A message that was held back is first recorded as lost.
            byNumber.merge(
                    raftFields.number(),
                    sent,
                    (one, other) -> one.arrivedNanos() == SentMessage.LOST ? other : one);
            raftFields
                    .names()
                    .forEach((word, own) ->
                            names.computeIfAbsent(word, _ -> new HashSet<>()).addAll(own));
            SentMessage request = requestOf(sent);
            boolean accepts =
                    request != null
                            && sent.is(Kind.APPEND_ANSWER)
                            && sent.isYes()
                            && request.is(Kind.APPEND)
                            && sent.term() <= request.term()
                            && (sent.index() == SentMessage.NONE || sent.index() >= request.end());
            if (request != null && accepts) {
                accepted.add(new Exchange(request, sent));
            }
        }
    }

    Stream<SentMessage> stream() {
        return all.stream();
    }

    /** Returns whether the lab could read the messages as those of Raft. */
    boolean areUnderstood() {
        return all.stream().anyMatch(sent -> sent.is(Kind.APPEND) || sent.is(Kind.VOTE_REQUEST));
    }

    /** Returns whether the lab can tell the requests for pre-votes from their answers. */
    boolean readsPreVotes() {
        return preVoteForms.size() == 2;
    }

    boolean mayAskForVote(SentMessage sent) {
        return sent.is(Kind.VOTE_REQUEST)
                || (sent.is(Kind.PRE_VOTE) && !(readsPreVotes() && (sent.isYes() || sent.isNo())));
    }

    /** Returns false for the answer to a heartbeat only if its request is certain. */
    boolean mayAnswerData(SentMessage sent) {
        SentMessage request = requestOf(sent);
        return sent.is(Kind.SNAPSHOT_ANSWER)
                || (sent.is(Kind.APPEND_ANSWER) && (request == null || request.carriesData()));
    }

    /** Returns whether a success is known to be about entries, and no answer to a heartbeat. */
    boolean confirmsEntries(SentMessage sent) {
        SentMessage request = requestOf(sent);
        return sent.is(Kind.APPEND_ANSWER)
                && sent.isYes()
                && request != null
                && request.carriesData();
    }

    /** Returns whether the request of any success is known. */
    boolean pairsAnswers() {
        return !accepted.isEmpty();
    }

    /** Some followers answer only appends with entries. */
    boolean areHeartbeatsAnswered() {
        return accepted.stream().anyMatch(one -> one.request().isHeartbeat());
    }

    /**
     * Returns whether a candidate names an older last entry, or a new leader fills the entry's
     * place.
     */
    boolean showsLackOf(LogEntryId entry, SentMessage sent) {
        LogEntryId last = sent.logEnd();
        return sent.is(Kind.VOTE_REQUEST)
                ? last != null && LogEntryId.BY_AGE.compare(last, entry) < 0
                : sent.term() > entry.term()
                        && sent.entries().stream()
                                .anyMatch(own ->
                                        own.term() == sent.term() && own.index() <= entry.index());
    }

    /** Returns the program's own words for each of the paper's. */
    Map<String, Set<String>> names() {
        return names;
    }

    /** Returns the appends that their receivers accepted, in the order of the answers. */
    List<Exchange> accepted() {
        return accepted;
    }

    @Nullable SentMessage requestOf(SentMessage answer) {
        RaftFields raftFields = answer.gist();
        return raftFields == null || raftFields.answers() == null
                ? null
                : byNumber.get(raftFields.answers());
    }

    /** Returns those of these messages that were recorded. */
    List<SentMessage> numbered(List<Long> numbers) {
        return numbers.stream().map(byNumber::get).filter(Objects::nonNull).toList();
    }

    /** Returns the last fitting message that had reached a node by a moment, or null. */
    @Nullable SentMessage lastReceived(String node, long nanos, Predicate<SentMessage> fits) {
        SentMessage last = null;
        for (SentMessage sent : all) {
            boolean isLater = last == null || sent.arrivedNanos() >= last.arrivedNanos();
            if (isLater
                    && sent.arrivedNanos() <= nanos
                    && sent.to().equals(node)
                    && fits.test(sent)) {
                last = sent;
            }
        }
        return last;
    }

    /** Returns the messages that reached a node between two moments, in that order. */
    Stream<SentMessage> received(String node, long fromNanos, long toNanos) {
        return all.stream()
                .filter(sent -> sent.to().equals(node))
                .filter(sent -> sent.arrivedNanos() >= fromNanos && sent.arrivedNanos() <= toNanos)
                .sorted(Comparator.comparingLong(SentMessage::arrivedNanos));
    }

    /** Returns all answers, of any term, that a leader got during the candidacy for its term. */
    List<SentMessage> votesBefore(SentMessage append) {
        long since =
                all.stream()
                        .filter(sent -> sent.from().equals(append.from()))
                        .filter(sent -> sent.is(Kind.VOTE_REQUEST) && sent.term() == append.term())
                        .mapToLong(SentMessage::nanos)
                        .findFirst()
                        .orElse(Long.MAX_VALUE);
        return received(append.from(), since, append.nanos())
                .filter(sent -> sent.is(Kind.VOTE_ANSWER))
                .toList();
    }

    /** Returns when the message before this one was sent on the same link, or Long.MIN_VALUE. */
    long previousNanos(SentMessage sent) {
        return all.stream()
                .takeWhile(other -> !other.equals(sent))
                .filter(other -> other.isOn(sent.from(), sent.to()))
                .mapToLong(SentMessage::nanos)
                .reduce(Long.MIN_VALUE, Math::max);
    }

    /** Returns the last fitting message that a node had sent by a moment, or null. */
    @Nullable SentMessage lastSent(String node, long nanos, Predicate<SentMessage> fits) {
        return all.reversed().stream()
                .filter(sent -> sent.nanos() <= nanos && sent.from().equals(node))
                .filter(fits)
                .findFirst()
                .orElse(null);
    }

    /** Returns the message that reached a node last in a short time, and its first answer. */
    List<SentMessage> handledIn(String node, long fromNanos, long toNanos) {
        SentMessage answer = lastSent(node, toNanos, sent -> sent.nanos() >= fromNanos);
        SentMessage received =
                lastReceived(
                        node,
                        answer == null ? toNanos : answer.nanos(),
                        sent -> sent.arrivedNanos() >= fromNanos);
        return Stream.of(received, answer).filter(Objects::nonNull).toList();
    }
}
