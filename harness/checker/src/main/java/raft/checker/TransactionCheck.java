package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.txn.Anomaly;
import raft.checker.txn.TransactionChecker;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a {@link TransactionChecker} within a budget, and turns what it finds into a verdict. */
final class TransactionCheck {

    private final Isolation level;
    private final Meter meter;
    private final Meter.Gauge gauge;
    private final TransactionChecker checker;

    /**
     * @param model that of an {@link Isolation}
     */
    TransactionCheck(Model model, Meter meter) {
        level = Objects.requireNonNull(Isolation.of(model));
        this.meter = meter;
        gauge = meter.gauge();
        Value initial = model.initial() instanceof Value given ? given : null;
        checker = new TransactionChecker(level, initial, new MeteredLimits(gauge));
    }

    /** Checks a history that is in memory. */
    StreamChecker.Result run(List<HistoryEvent> events, boolean withOrder) {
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

    StreamChecker.Result finish(boolean withOrder) {
        try {
            return decided(checker.finish(withOrder));
        } catch (Meter.Spent | OutOfMemoryError e) {
            TransactionChecker.Result soFar = checker.soFar();
            if (soFar == null) {
                return unknown("while looking for anomalies");
            }
            return soFar.anomaly() == null
                    ? unknown("in the search for an order of the writes")
                    : decided(soFar);
        }
    }

    private StreamChecker.Result decided(TransactionChecker.Result result) {
        Anomaly anomaly = result.anomaly();
        if (anomaly != null) {
            var violation = new Verdict.Violation(checker.count(), explanation(anomaly));
            return StreamChecker.Result.of(violation, level.label());
        }
        return valid(checker.remarks())
                .withOrder(
                        result.order().stream()
                                .map(party ->
                                        Objects.requireNonNullElse(
                                                answer(party), party.invocation()))
                                .toList());
    }

    private StreamChecker.Result valid(List<String> remarks) {
        return new StreamChecker.Result(
                new Verdict.Valid(checker.count()), level.label(), remarks, false);
    }

    private StreamChecker.Result unknown(String where) {
        return StreamChecker.Result.of(
                new Verdict.Unknown(checker.count(), meter.ended(where)), level.label());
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
                                        party.name() + " by " + party.invocation().who(),
                                        true))
                        .toList(),
                null,
                anomaly.wrongAnswer(),
                anomaly);
    }
}
