package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.model.Isolation;
import raft.checker.txn.Anomaly;
import raft.checker.txn.TransactionChecker;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a {@link TransactionChecker} within a budget, and turns what it finds into a verdict. */
final class TransactionCheck {

    private final Meter meter;
    private final Meter.Gauge gauge;
    private final TransactionChecker checker;

    TransactionCheck(Isolation level, Meter meter) {
        this.meter = meter;
        gauge = meter.gauge();
        checker = new TransactionChecker(level, new MeteredLimits(gauge));
    }

    /** Checks a history that is in memory. */
    Checker.Linearization run(List<HistoryEvent> events, boolean withOrder) {
        try {
            events.forEach(this::add);
        } catch (Meter.Spent | OutOfMemoryError e) {
            return unknown("while reading the transactions");
        }
        return finish(withOrder);
    }

    /** Takes the next event. Throws {@link Meter.Spent} if the budget ends. */
    void add(HistoryEvent event) {
        checker.add(event);
        gauge.at(checker.count());
    }

    Checker.Linearization finish(boolean withOrder) {
        TransactionChecker.Result result;
        try {
            result = checker.finish(withOrder);
        } catch (Meter.Spent | OutOfMemoryError e) {
            return unknown("while looking for anomalies");
        }
        Anomaly anomaly = result.anomaly();
        return new Checker.Linearization(
                anomaly == null
                        ? new Verdict.Valid(checker.count())
                        : new Verdict.Violation(checker.count(), explanation(anomaly)),
                result.order().stream()
                        .map(party -> Objects.requireNonNullElse(answer(party), party.invocation()))
                        .toList());
    }

    List<String> remarks() {
        return checker.remarks();
    }

    private Checker.Linearization unknown(String where) {
        return new Checker.Linearization(
                new Verdict.Unknown(checker.count(), meter.ended(where)), List.of());
    }

    /** Returns the completion, unless the outcome is unknown. */
    private static @Nullable HistoryEvent answer(Anomaly.Party party) {
        HistoryEvent end = party.completion();
        return end == null || end.type() == HistoryEvent.Type.INFO ? null : end;
    }

    private static Verdict.Explanation explanation(Anomaly anomaly) {
        List<Anomaly.Party> parties =
                anomaly.transactions().stream()
                        .sorted(Comparator.comparingLong(party -> party.invocation().index()))
                        .toList();
        return new Verdict.Explanation(
                Stream.concat(
                                Stream.of(anomaly.sentence()),
                                anomaly.cycle().stream().map(Anomaly.Link::line))
                        .collect(Collectors.joining("\n")),
                parties.stream()
                        .flatMap(party -> Stream.of(party.invocation(), party.completion()))
                        .filter(Objects::nonNull)
                        .sorted(Comparator.comparingLong(HistoryEvent::index))
                        .toList(),
                parties.stream()
                        .map(party ->
                                new Verdict.Involved(
                                        party.invocation(),
                                        answer(party),
                                        party.name()
                                                + " by process "
                                                + party.invocation().process(),
                                        true))
                        .toList(),
                null,
                anomaly.wrongAnswer(),
                anomaly);
    }
}
