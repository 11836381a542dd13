package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.MessageShapeStatistics.Sign;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Infers what the answers to AppendEntries mean from how the leader reacts. A leader that goes back
 * in its log has treated an answer as a rejection. The index at which it continues shows how much
 * was acknowledged.
 */
final class AppendAnswerInference {
    private static final int BOUNDS_MAX = 1_000;

    /** The appends of one leader to one follower, in one term. */
    private static final class Replication {
        Rpc last;
        boolean lastFitted;

        /** The newest answer that has arrived since {@link #last}. */
        @Nullable Rpc answer;

        /** The newest refusal since the leader last went on. It may react late. */
        @Nullable Rpc refusal;

        /** The indexes at which appends have begun or ended. */
        final TreeSet<Long> bounds = new TreeSet<>();

        Replication(Rpc first) {
            last = first;
        }
    }

    private final MessageShapeStatistics census;
    private final Map<List<ObservedNode>, Replication> links = new HashMap<>();
    private long longestStep = 1;

    /** Whether the index in a success has been the last index, and not the next one. */
    private boolean hasMatchedEnd;

    AppendAnswerInference(MessageShapeStatistics census) {
        this.census = census;
    }

    /**
     * Takes an append of the first leader of its term.
     *
     * @param knowsLogs whether its indexes are known to mean what their names say
     */
    void appends(Rpc append, boolean knowsLogs) {
        boolean showsNoPlace = append.prevIndex == Rpc.NONE;
        // Where appends show places, a message without one is too easily mistaken for an append.
        if ((showsNoPlace ? links.isEmpty() : !knowsLogs)
                && !append.marks.containsValue(MessageFieldPredicate.BULK)) {
            count(append, Sign.IN_SEQUENCE);
        }
        if (showsNoPlace) {
            return;
        }
        Replication link = links.get(List.of(append.from, append.to));
        if (link == null || link.last.term != append.term) {
            link = new Replication(append);
            link.lastFitted = true;
            links.put(List.of(append.from, append.to), link);
        } else {
            follow(link, append);
        }
        link.bounds.add(append.prevIndex);
        link.bounds.add(append.end());
        while (link.bounds.size() > BOUNDS_MAX) {
            link.bounds.pollFirst();
        }
    }

    private void follow(Replication link, Rpc next) {
        Rpc last = link.last;
        Rpc answer = link.answer;
        boolean fits = link.bounds.contains(next.prevIndex);
        boolean isAnswered = answer != null || last.hasEntries();
        if (link.lastFitted && isAnswered && next.prevIndex == last.end()) {
            count(last, Sign.IN_SEQUENCE);
        }
        if (next.prevIndex < last.prevIndex) {
            count(link.refusal == null ? answer : link.refusal, Sign.STEPPED_BACK);
        } else if (next.prevIndex > last.prevIndex && answer != null) {
            count(answer, Sign.WENT_ON);
            link.refusal = answer.isYes() ? null : link.refusal;
        }
        if (next.prevIndex <= last.end()) {
            longestStep = Math.max(longestStep, next.prevIndex - last.prevIndex);
        }
        // A snapshot brings a follower up to the commit index.
        if (next.prevIndex > Math.max(link.bounds.last(), last.commit)) {
            count(last, Sign.OVERSHOT);
        }
        link.last = next;
        link.lastFitted = fits;
        link.answer = null;
    }

    void answerArrived(Rpc answer) {
        Replication link = links.get(List.of(answer.to, answer.from));
        if (link != null && (answer.term == Rpc.NONE || answer.term == link.last.term)) {
            hasMatchedEnd |=
                    answer.isYes() && !link.last.hasEntries() && answer.match == link.last.end();
            if (answer.isYes() && answer.match > link.bounds.last() + (hasMatchedEnd ? 0 : 1)) {
                count(link.last, Sign.OVERSHOT);
            }
            link.answer = answer;
            link.refusal = answer.isYes() ? link.refusal : answer;
        }
    }

    private void count(@Nullable Rpc rpc, Sign sign) {
        if (rpc != null) {
            census.count(MessageFieldPredicate.Sort.of(rpc), rpc.marks, sign);
        }
    }

    /** Returns the most entries of one append behind which a leader has gone on. */
    long longestStep() {
        return longestStep;
    }
}
