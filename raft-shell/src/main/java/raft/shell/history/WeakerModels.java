package raft.shell.history;

import raft.checker.Budget;
import raft.checker.Verdict;
import raft.checker.model.Invariant;
import raft.checker.model.Model;
import raft.harness.judge.Outcome;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the weaker models say about a history that has not passed. Its test may never have promised
 * more: Jepsen and Maelstrom do not demand that sets and counters are linearizable.
 *
 * @param passed a sentence for each model that the history passes
 * @param failed a sentence for each model that it fails too
 */
record WeakerModels(List<String> passed, List<String> failed) {
    /** A search may have used up the budget, and these checks are fast. */
    private static final Duration TIME_MIN = Duration.ofSeconds(1);

    static WeakerModels of(HistoryCheck check, HistoryCheck.Result result, Supplier<Budget> left)
            throws IOException {
        var weaker = new WeakerModels(new ArrayList<>(), new ArrayList<>());
        Model model = result.meaning().model();
        boolean isOpen =
                result.outcome() == Outcome.VIOLATION || result.outcome() == Outcome.UNKNOWN;
        if (model != null && isQueue(model) && result.outcome() != Outcome.INSUFFICIENT_EVIDENCE) {
            weaker.addTotalQueue(
                    check.again(
                            result.meaning().with(Invariant.TOTAL_QUEUE.model()),
                            atLeastBrief(left.get())),
                    isOpen,
                    check);
        }
        // The lab's own tests do promise linearizability.
        if (model == null || !isOpen || !(check.mayBeOfJepsen() || Invariant.of(model) != null)) {
            return weaker;
        }
        for (Invariant invariant : Invariant.weakerThan(model)) {
            try {
                weaker.add(
                        invariant,
                        check.again(
                                result.meaning().with(invariant.model()), atLeastBrief(left.get())),
                        result.verdict());
            } catch (IllegalArgumentException e) {
                // The weaker model lacks an operation of this history.
            }
        }
        return weaker;
    }

    private static Budget atLeastBrief(Budget budget) {
        return new Budget(Collections.max(List.of(TIME_MIN, budget.time())), budget.memoryBytes());
    }

    private static boolean isQueue(Model model) {
        return model.shape() == Model.Shape.FIFO_QUEUE
                || model.shape() == Model.Shape.UNORDERED_QUEUE;
    }

    /** That model allows more orders, but demands that the test empties the queue. */
    private void addTotalQueue(Verdict verdict, boolean isOpen, HistoryCheck check)
            throws IOException {
        if (verdict instanceof Verdict.Violation(long _, Verdict.Explanation why) && !isOpen) {
            failed.add(
                    "If the test should have emptied the queue, it fails --model total-queue. "
                            + why.summary().replace('\n', ' '));
        } else if (verdict instanceof Verdict.Valid && isOpen && check.mayBeOfJepsen()) {
            add(Invariant.TOTAL_QUEUE, verdict, verdict);
        }
    }

    private void add(Invariant invariant, Verdict verdict, Verdict strict) {
        String option =
                "--model "
                        + invariant.label()
                        + ", which "
                        + switch (invariant) {
                            case BANK_OVERDRAFT -> "allows negative balances";
                            case EVENTUAL_COUNTER -> "Maelstrom uses";
                            default -> "Jepsen uses";
                        };
        if (verdict instanceof Verdict.Valid) {
            passed.add(
                    "The history is valid with the weaker %s: it is %s."
                            .formatted(option, invariant.promise()));
        } else if (verdict instanceof Verdict.Violation && !verdict.equals(strict)) {
            failed.add("It is a violation even with the weaker " + option + ".");
        }
    }
}
