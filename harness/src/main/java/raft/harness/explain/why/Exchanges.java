package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist;
import raft.harness.cluster.Gist.Kind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds messages of a run, and the requests of answers. */
final class Exchanges {
    /** A request, and the answer to it. */
    record Exchange(Sent request, Sent answer) {
        List<Sent> both() {
            return List.of(request, answer);
        }
    }

    private final List<Sent> all;
    private final Map<Long, Sent> byNumber = new HashMap<>();
    private final List<Exchange> accepted = new ArrayList<>();
    private final Map<String, Set<String>> names = new HashMap<>();

    Exchanges(List<Sent> all) {
        this.all = all;
        for (Sent sent : all) {
            Gist gist = sent.gist();
            if (gist == null) {
                continue;
            }
            // A message that was held back is first recorded as lost.
            byNumber.merge(
                    gist.number(),
                    sent,
                    (one, other) -> one.arrivedNanos() == Sent.LOST ? other : one);
            gist.names()
                    .forEach(
                            (word, own) ->
                                    names.computeIfAbsent(word, _ -> new HashSet<>()).addAll(own));
            Sent request = requestOf(sent);
            boolean accepts =
                    request != null
                            && sent.is(Kind.APPEND_ANSWER)
                            && sent.isYes()
                            && request.is(Kind.APPEND)
                            && sent.term() <= request.term()
                            && (sent.index() == Sent.NONE || sent.index() >= request.end());
            if (request != null && accepts) {
                accepted.add(new Exchange(request, sent));
            }
        }
    }

    Stream<Sent> stream() {
        return all.stream();
    }

    /** Returns whether the lab could read the messages as those of Raft. */
    boolean areUnderstood() {
        return all.stream().anyMatch(sent -> sent.is(Kind.APPEND) || sent.is(Kind.VOTE_REQUEST));
    }

    boolean areHeartbeatsAnswered() {
        return accepted.stream().anyMatch(one -> one.request().isHeartbeat());
    }

    /** Returns the program's own words for each of the paper's. */
    Map<String, Set<String>> names() {
        return names;
    }

    /** Returns the appends that their receivers accepted, in the order of the answers. */
    List<Exchange> accepted() {
        return accepted;
    }

    @Nullable Sent requestOf(Sent answer) {
        Gist gist = answer.gist();
        return gist == null || gist.answers() == null ? null : byNumber.get(gist.answers());
    }

    /** Returns those of these messages that were recorded. */
    List<Sent> numbered(List<Long> numbers) {
        return numbers.stream().map(byNumber::get).filter(Objects::nonNull).toList();
    }

    /** Returns the last fitting message that had reached a node by a moment, or null. */
    @Nullable Sent lastReceived(String node, long nanos, Predicate<Sent> fits) {
        Sent last = null;
        for (Sent sent : all) {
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

    /** Returns the last fitting message that a node had sent by a moment, or null. */
    @Nullable Sent lastSent(String node, long nanos, Predicate<Sent> fits) {
        return all.reversed().stream()
                .filter(sent -> sent.nanos() <= nanos && sent.from().equals(node))
                .filter(fits)
                .findFirst()
                .orElse(null);
    }

    /** Returns the message that reached a node last in a short time, and its first answer. */
    List<Sent> handledIn(String node, long fromNanos, long toNanos) {
        Sent answer = lastSent(node, toNanos, sent -> sent.nanos() >= fromNanos);
        Sent received =
                lastReceived(
                        node,
                        answer == null ? toNanos : answer.nanos(),
                        sent -> sent.arrivedNanos() >= fromNanos);
        return Stream.of(received, answer).filter(Objects::nonNull).toList();
    }
}
