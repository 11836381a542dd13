package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist.Kind;

import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the message that made a node truncate its log. That message came after the last sign that
 * the node had an entry, and before the first sign that it lacked it.
 *
 * @param acknowledged the append that brought the entry
 */
record Truncations(Exchanges messages, Sent acknowledged) {
    private String node() {
        return acknowledged.to();
    }

    /**
     * Returns the first such message that can remove entries, with its answer; or nothing.
     *
     * @param nanos when a judge has seen the loss or its effect
     */
    List<Sent> find(long nanos) {
        Sent lack =
                messages.stream()
                        .filter(sent -> sent.from().equals(node()))
                        .filter(sent -> sent.nanos() >= acknowledged.arrivedNanos())
                        .filter(sent -> sent.nanos() <= nanos && showsLack(sent))
                        .findFirst()
                        .orElse(null);
        if (lack == null) {
            return List.of();
        }
        Sent lastSign =
                messages.accepted().stream()
                        .filter(one -> one.request().to().equals(node()))
                        .filter(one -> one.answer().nanos() <= lack.nanos())
                        .map(Exchanges.Exchange::request)
                        .filter(request -> request.end() >= acknowledged.end())
                        .reduce(acknowledged, (_, later) -> later);
        Sent cut =
                messages.received(node(), lastSign.arrivedNanos(), lack.nanos())
                        .dropWhile(sent -> !sent.equals(lastSign))
                        .filter(this::mayCut)
                        .findFirst()
                        .orElse(null);
        return Stream.ofNullable(cut)
                .flatMap(one -> Stream.concat(Stream.of(one), Stream.ofNullable(answerTo(one))))
                .toList();
    }

    private boolean showsLack(Sent own) {
        Sent request = messages.requestOf(own);
        Entry entry = acknowledged.last();
        return (entry != null && own.is(Kind.VOTE_REQUEST) && messages.showsLackOf(entry, own))
                || (own.is(Kind.APPEND_ANSWER)
                        && own.isNo()
                        && request != null
                        && own.term() == acknowledged.term()
                        && request.term() == acknowledged.term()
                        && request.arrivedNanos() >= acknowledged.arrivedNanos()
                        && request.index() <= acknowledged.end());
    }

    private boolean mayCut(Sent sent) {
        return sent.is(Kind.SNAPSHOT)
                || (sent.is(Kind.APPEND)
                        && sent.end() != Sent.NONE
                        && sent.end() < acknowledged.end());
    }

    private @Nullable Sent answerTo(Sent request) {
        return messages.stream()
                .filter(sent -> request.equals(messages.requestOf(sent)))
                .findFirst()
                .orElse(null);
    }
}
