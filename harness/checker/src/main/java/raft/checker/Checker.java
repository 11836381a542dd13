package raft.checker;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Invariant;
import raft.checker.model.Isolation;
import raft.checker.model.Model;

import java.util.List;

/**
 * Decides whether a history is linearizable. That is the case if some order of its operations
 * explains every answer and respects real time: an operation that ended before another began must
 * come first. Operations that ended as {@code info} (outcome unknown) may be left out. Operations
 * that ended as {@code fail} are always left out, except for a cas that found another value; see
 * {@link Preparation}.
 *
 * <p>The checker first tries algorithms that need no search: {@link Rejections} and {@link
 * UniqueValues} for registers, {@link Stages} for sets and lists, and {@link Counters}, {@link
 * Queues} and {@link Locks} for their models. Where possible, {@link Texts} turns the gets, puts
 * and appends of a key into the history of a register. If these algorithms find no answer, {@link
 * DepthSearch} runs in a {@link Race} against either {@link RegisterSearch} or {@link
 * GeneralSearch}. The tests compare all these algorithms with each other and with brute force.
 *
 * <p>With a model of {@link Isolation}, the operations are transactions, and {@link
 * raft.checker.txn.TransactionChecker} decides. On registers, it searches for an order of the
 * writes. A model of {@link Invariant} has a check of its own, which finds no linearization.
 */
public final class Checker {
    private Checker() {}

    /**
     * Checks the operations of clients and ignores the events of faults. It never throws for a
     * well-formed history, never runs out of memory, and returns soon after the budget's time is
     * up.
     *
     * @throws IllegalArgumentException if the history is not well-formed: a completion without an
     *     invocation, two open invocations of one process, or a kind of operation that the model
     *     does not have
     */
    public static Verdict check(History history, Model model, Budget budget) {
        return check(history, model, budget, Progress.NONE);
    }

    /** Checks a history and reports to {@code progress} from time to time, from any thread. */
    public static Verdict check(History history, Model model, Budget budget, Progress progress) {
        if (Invariant.of(model) != null) {
            return StreamChecker.check(history, model, budget, progress).verdict();
        }
        var meter = new Meter(budget, progress);
        if (Isolation.of(model) != null) {
            return new TransactionCheck(model, meter).run(history.events(), false).verdict();
        }
        return new Check(history.events(), model, Check.Options.DEFAULT, meter)
                .ofWholeHistory()
                .run();
    }

    /**
     * Returns only the verdict, as fast as possible. A violation usually gets only a one-sentence
     * explanation without events. Use this to check many histories and explain few.
     */
    public static Verdict verdict(History history, Model model, Budget budget) {
        if (Isolation.of(model) != null || Invariant.of(model) != null) {
            return check(history, model, budget);
        }
        var meter = new Meter(budget, Progress.NONE);
        return new Check(history.events(), model, Check.Options.DEFAULT, meter).withoutWhy().run();
    }

    /**
     * Checks a history and, if it is valid, also returns one linearization. The linearization lists
     * the operations in an order that explains all answers, one key after the other. Each operation
     * appears as its completion, or as its invocation if its outcome is unknown. This costs more
     * memory than {@link #check}.
     */
    public static Linearization linearize(History history, Model model, Budget budget) {
        if (Invariant.of(model) != null) {
            return new Linearization(check(history, model, budget), List.of());
        }
        if (Isolation.of(model) != null) {
            StreamChecker.Result result = StreamChecker.linearize(history, model, budget);
            return new Linearization(result.verdict(), result.order());
        }
        var meter = new Meter(budget, Progress.NONE);
        Check.Traced traced =
                new Check(history.events(), model, Check.Options.TRACED, meter).runTraced();
        List<HistoryEvent> order = traced.order();
        return new Linearization(traced.verdict(), order == null ? List.of() : order);
    }

    /**
     * A verdict with its proof.
     *
     * @param order the linearization; empty unless the verdict is valid
     */
    public record Linearization(Verdict verdict, List<HistoryEvent> order) {
        public Linearization {
            order = List.copyOf(order);
        }
    }

    /** Receives the progress of a check. */
    @FunctionalInterface
    public interface Progress {
        Progress NONE = (judged, all) -> {};

        /**
         * Reports that {@code judgedCount} of {@code operationCount} operations are checked. While
         * the history is still being read, {@code operationCount} is 0 and {@code judgedCount} is
         * the number of operations read.
         */
        void at(long judgedCount, long operationCount);
    }

    static Verdict check(
            List<HistoryEvent> events, Model model, Budget budget, Check.Options options) {
        return new Check(events, model, options, new Meter(budget, Progress.NONE))
                .ofWholeHistory()
                .run();
    }
}
