package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.txn.Anomaly;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The result of a check. Every verdict says how many client operations it covers. */
public sealed interface Verdict {
    long operationCount();

    /**
     * The history keeps the promise of its model, usually linearizability. That is also true if no
     * operation succeeded.
     */
    record Valid(long operationCount) implements Verdict {}

    /** The history breaks the promise of its model. */
    record Violation(long operationCount, Explanation explanation) implements Verdict {}

    /**
     * The check could not decide, usually because it ran out of time or memory. {@code reason} says
     * why, and how far the check got.
     */
    record Unknown(long operationCount, String reason) implements Verdict {}

    /**
     * Why a history is impossible, in words and as data.
     *
     * @param summary one line that names the mistake, and then sentences that name the operations
     *     which contradict each other. Operations and events are identified by their indexes in the
     *     history
     * @param events the events of the smallest impossible sub-history that was found, in order. An
     *     operation has no completion here if it crashed (its outcome is unknown) or was still
     *     running at the last of these events
     * @param operations the operations of that sub-history, in the order of their invocations
     * @param deadEnd where the search for a valid order of these operations gets stuck; null if
     *     there was no such search
     * @param wrongAnswer the completion of the operation that the summary's first sentence is
     *     about; null if it is unknown. Later events may be needed to prove that it is wrong
     * @param anomaly what transactions did wrong; null for other models. The summary then has one
     *     more line for each step of its cycle
     */
    record Explanation(
            String summary,
            List<HistoryEvent> events,
            List<Involved> operations,
            @Nullable DeadEnd deadEnd,
            @Nullable HistoryEvent wrongAnswer,
            @Nullable Anomaly anomaly) {
        public Explanation {
            events = List.copyOf(events);
            operations = List.copyOf(operations);
        }

        public Explanation(String summary, List<HistoryEvent> events) {
            this(summary, events, List.of(), null, null);
        }

        public Explanation(
                String summary,
                List<HistoryEvent> events,
                List<Involved> operations,
                @Nullable DeadEnd deadEnd,
                @Nullable HistoryEvent wrongAnswer) {
            this(summary, events, operations, deadEnd, wrongAnswer, null);
        }

        /**
         * Returns this explanation with one more accused operation, unless it shows that already.
         */
        public Explanation showing(HistoryEvent invocation, @Nullable HistoryEvent completion) {
            if (events.contains(invocation)) {
                return this;
            }
            boolean isAnswered = completion != null && completion.type() != HistoryEvent.Type.INFO;
            String words =
                    "the %s by %s (event %s)"
                            .formatted(invocation.f(), invocation.who(), invocation.index());
            List<HistoryEvent> moreEvents = new ArrayList<>(events);
            moreEvents.addAll(
                    completion == null ? List.of(invocation) : List.of(invocation, completion));
            moreEvents.sort(Comparator.comparingLong(HistoryEvent::index));
            List<Involved> more = new ArrayList<>(operations);
            more.add(new Involved(invocation, isAnswered ? completion : null, words, true));
            more.sort(Comparator.comparingLong(one -> one.invocation().index()));
            return new Explanation(summary, moreEvents, more, deadEnd, wrongAnswer, anomaly);
        }

        /** Returns this explanation with more sentences in the first line of its summary. */
        public Explanation addingToHeadline(String sentences) {
            int end = (summary + "\n").indexOf('\n');
            return new Explanation(
                    summary.substring(0, end) + " " + sentences + summary.substring(end),
                    events,
                    operations,
                    deadEnd,
                    wrongAnswer,
                    anomaly);
        }

        /** Returns this explanation with more sentences at the end of its summary. */
        public Explanation adding(String sentences) {
            return new Explanation(
                    summary + (anomaly == null ? " " : "\n") + sentences,
                    events,
                    operations,
                    deadEnd,
                    wrongAnswer,
                    anomaly);
        }
    }

    /**
     * An operation of the smallest sub-history.
     *
     * @param completion null if the operation crashed or had not ended at the violation
     * @param words a description such as "the read by process 13 (event 412) returned 3"
     * @param accused whether the summary names the operation as part of the contradiction. If the
     *     checker cannot tell which operations contradict each other, it accuses the first
     *     operation whose answer cannot be explained
     */
    record Involved(
            HistoryEvent invocation,
            @Nullable HistoryEvent completion,
            String words,
            boolean accused) {}

    /**
     * The first completion that cannot be explained.
     *
     * @param at that completion
     * @param possible some of the states that were possible at that moment, each with one order of
     *     operations that leads there
     * @param possibleCount how many states were possible
     */
    record DeadEnd(HistoryEvent at, List<Possible> possible, int possibleCount) {
        public DeadEnd {
            possible = possible instanceof ShortenedStates ? possible : List.copyOf(possible);
        }

        /**
         * Returns whether the states are those of a sub-history that lacks some writes. The whole
         * history may have had others.
         */
        public boolean isShortened() {
            return possible instanceof ShortenedStates;
        }

        DeadEnd shortened() {
            return new DeadEnd(at, new ShortenedStates(possible), possibleCount);
        }
    }

    /**
     * A state that was possible.
     *
     * @param state the state as text
     * @param order the invocations of the operations that lead there, in the order of their effects
     */
    record Possible(String state, List<HistoryEvent> order) {
        public Possible {
            order = List.copyOf(order);
        }
    }
}
