package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EventSink;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds out whether a violation depends on the value with which a register starts.
 *
 * <p>Only an operation that began before the first write ended can have seen the initial value. So
 * the values that those operations read or expected are the only ones worth trying.
 */
public final class InitialValues {
    private static final int TRIED_MOST = 16;
    private static final int EVENTS_MOST = 100_000;

    private InitialValues() {}

    /**
     * Returns an initial value with which the violation would disappear. Returns null if there is
     * none, or if none was found within the budget.
     */
    public static @Nullable Value thatExplains(
            Verdict.Explanation violation, StreamChecker.Source history, Model model, Budget budget)
            throws IOException {
        if (violation.events().isEmpty() || !Models.hasInitialValue(model)) {
            return null;
        }
        var meter = new Meter(budget, Checker.Progress.NONE);
        Meter.Gauge gauge = meter.gauge();
        HistoryEvent last = violation.events().getLast();
        var prefix = new Prefix(last, model.equals(Models.VERSIONED_REGISTER));
        try {
            history.feed(
                    prefix,
                    bytes -> {
                        if (!gauge.lookNow()) {
                            throw new Meter.Spent();
                        }
                    });
        } catch (Meter.Spent e) {
            // Either the prefix is complete, or the time is over.
        }
        if (!prefix.complete) {
            return null;
        }
        for (Value value : prefix.candidates) {
            if (verdict(prefix, Models.startingWith(model, value), meter)
                    instanceof Verdict.Valid) {
                // An explanation that leaves operations out may end before the violation does.
                return verdict(prefix, model, meter) instanceof Verdict.Violation ? value : null;
            }
        }
        return null;
    }

    private static Verdict verdict(Prefix prefix, Model model, Meter meter) {
        Meter rest = meter.within(meter.secondsLeft(), meter.askedBytes());
        return new Check(prefix.events, model, Check.Options.DEFAULT, rest).withoutWhy().run();
    }

    /** Collects the events of one key up to the violation, and the values to try. */
    private static final class Prefix implements EventSink {
        private final List<HistoryEvent> events = new ArrayList<>();
        private final Set<Value> candidates = new LinkedHashSet<>();

        /** For each process with an open operation on the key: whether it began early. */
        private final Map<Long, Boolean> open = new HashMap<>();

        private final HistoryEvent last;
        private final boolean versioned;
        private boolean written;
        private boolean complete;

        Prefix(HistoryEvent last, boolean versioned) {
            this.last = last;
            this.versioned = versioned;
        }

        @Override
        public void header(HistoryHeader header) {
            // The caller has chosen the model.
        }

        @Override
        public void event(HistoryEvent event) {
            if (event.type() == Type.INVOKE) {
                invocation(event);
            } else {
                completion(event);
            }
            complete = event.index() >= last.index();
            if (complete || events.size() > EVENTS_MOST) {
                throw new Meter.Spent();
            }
        }

        private void invocation(HistoryEvent event) {
            if (event.process() == HistoryEvent.NEMESIS || !event.key().equals(last.key())) {
                return;
            }
            events.add(event);
            open.put(event.process(), !written);
            if (!written && event.f().equals("cas")) {
                add(element(plain(event.value()), 0));
            }
        }

        private void completion(HistoryEvent event) {
            Boolean early = open.remove(event.process());
            if (early == null) {
                return;
            }
            events.add(event);
            if (event.type() == Type.OK && early && Mistake.isRead(event)) {
                add(plain(event.value()));
            }
            if (early && event.refusedCas()) {
                // A cas that expected nil is refused by any value.
                add(Value.of(0));
            }
            written |= event.type() == Type.OK && Set.of("write", "put", "cas").contains(event.f());
        }

        /** Leaves out the version. */
        private Value plain(Value value) {
            return versioned ? element(value, 1) : value;
        }

        private static Value element(Value value, int index) {
            return value instanceof Value.Seq(List<Value> values) && index < values.size()
                    ? values.get(index)
                    : Value.NIL;
        }

        private void add(Value value) {
            if (!(value instanceof Value.Nil) && candidates.size() < TRIED_MOST) {
                candidates.add(value);
            }
        }
    }
}
