package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;

import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the message that made a node truncate its log. That message came after the last sign that
 * the node had an entry, and before the first sign that it lacked it.
 *
 * @param acknowledged the append that brought the entry
 */
record LogTruncationFinder(MessageIndex messages, SentMessage acknowledged) {
    private String node() {
        return acknowledged.to();
    }

    /**
     * Returns the first such message that can remove entries, with its answer; or nothing.
     *
     * @param nanos when a judge has seen the loss or its effect
     */
    List<SentMessage> find(long nanos) {
        SentMessage lack =
                messages.stream()
                        .filter(sent -> sent.from().equals(node()))
                        .filter(sent -> sent.nanos() >= acknowledged.arrivedNanos())
                        .filter(sent -> sent.nanos() <= nanos && showsLack(sent))
                        .findFirst()
                        .orElse(null);
        if (lack == null) {
            return List.of();
        }
        SentMessage lastSign =
                messages.accepted().stream()
                        .filter(one -> one.request().to().equals(node()))
                        .filter(one -> one.answer().nanos() <= lack.nanos())
                        .map(MessageIndex.Exchange::request)
                        .filter(request -> request.end() >= acknowledged.end())
                        .reduce(acknowledged, (_, later) -> later);
        SentMessage cut =
                messages.received(node(), lastSign.arrivedNanos(), lack.nanos())
                        .dropWhile(sent -> !sent.equals(lastSign))
                        .filter(this::mayCut)
                        .findFirst()
                        .orElse(null);
        return Stream.ofNullable(cut)
                .flatMap(one -> Stream.concat(Stream.of(one), Stream.ofNullable(answerTo(one))))
                .toList();
    }

    private boolean showsLack(SentMessage own) {
        SentMessage request = messages.requestOf(own);
        LogEntryId entry = acknowledged.last();
        return (entry != null && own.is(Kind.VOTE_REQUEST) && messages.showsLackOf(entry, own))
                || (own.is(Kind.APPEND_ANSWER)
                        && own.isNo()
                        && request != null
                        && own.term() == acknowledged.term()
                        && request.term() == acknowledged.term()
                        && request.arrivedNanos() >= acknowledged.arrivedNanos()
                        && request.index() <= acknowledged.end());
    }

    private boolean mayCut(SentMessage sent) {
        return sent.is(Kind.SNAPSHOT)
                || (sent.is(Kind.APPEND)
                        && sent.end() != SentMessage.NONE
                        && sent.end() < acknowledged.end());
    }

    private @Nullable SentMessage answerTo(SentMessage request) {
        return messages.stream()
                .filter(sent -> request.equals(messages.requestOf(sent)))
                .findFirst()
                .orElse(null);
    }
}
