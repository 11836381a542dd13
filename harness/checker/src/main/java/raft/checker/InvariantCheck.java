package raft.checker;

import raft.checker.history.HistoryEvent;
import raft.checker.invariant.Call;
import raft.checker.invariant.Finding;
import raft.checker.invariant.InvariantChecker;
import raft.checker.model.Model;

import java.util.List;
import java.util.stream.Stream;

/** Runs an {@link InvariantChecker} within a budget, and turns what it finds into a verdict. */
final class InvariantCheck {
    private final Model model;
    private final InvariantChecker checker;

    InvariantCheck(Model model, Meter meter) {
        this.model = model;
        checker = new InvariantChecker(model, new MeteredLimits(meter.gauge()));
    }

    /** Takes the next event of a client. */
    void add(HistoryEvent event) {
        try {
            checker.add(event);
        } catch (ArithmeticException e) {
            throw overflow(e);
        }
    }

    StreamChecker.Result finish(long operationCount) {
        try {
            return switch (checker.finish()) {
                case Finding.Holds(List<String> remarks) ->
                        new StreamChecker.Result(
                                new Verdict.Valid(operationCount), model.name(), remarks, false);
                case Finding.NoEvidence(String reason) ->
                        new StreamChecker.Result(
                                new Verdict.Unknown(operationCount, reason),
                                model.name(),
                                List.of(),
                                true);
                case Finding.Broken broken ->
                        new StreamChecker.Result(
                                new Verdict.Violation(operationCount, explanation(broken)),
                                model.name(),
                                List.of(),
                                false);
            };
        } catch (ArithmeticException e) {
            throw overflow(e);
        }
    }

    private static IllegalArgumentException overflow(ArithmeticException cause) {
        return new IllegalArgumentException(
                "a sum in this history does not fit into 64 bits; record smaller amounts", cause);
    }

    private static Verdict.Explanation explanation(Finding.Broken broken) {
        var why =
                new Verdict.Explanation(
                        broken.summary(), List.of(), List.of(), null, broken.wrong().completion());
        for (Call call :
                Stream.concat(broken.witnesses().stream(), Stream.of(broken.wrong())).toList()) {
            why = why.showing(call.invocation(), call.completion());
        }
        return why;
    }
}
