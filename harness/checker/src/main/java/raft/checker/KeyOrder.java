package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.model.Model;
import raft.checker.model.Operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An order of one key's operations that explains their answers, with the state after each. It is
 * for pictures, and decides no verdict.
 *
 * @param points if there is a misfit, they explain all answers before it
 * @param misfit the invocation of the first operation whose answer no order explains; null if the
 *     operations are linearizable
 */
public record KeyOrder(List<Point> points, @Nullable HistoryEvent misfit) {
    /**
     * A linearization point.
     *
     * @param states the states that are possible after it; more than one only if the model leaves a
     *     choice
     */
    public record Point(HistoryEvent invocation, Set<Object> states) {}

    /**
     * Returns the order, or null if the time is not enough.
     *
     * @param key the events of one key, as whole operations
     * @throws IllegalArgumentException if the model does not know an operation
     */
    public static @Nullable KeyOrder of(History key, Model model, Duration time) {
        try {
            return new Finder(key, model, time).find();
        } catch (OutOfTime e) {
            return null;
        }
    }

    private static final class OutOfTime extends Exception {
        private static final long serialVersionUID = 1;
    }

    private static final class Finder {
        private final History history;
        private final Model model;
        private final long deadlineNanos;

        /** The other event of the same operation, by an event's index. */
        private final Map<Long, HistoryEvent> partners = new HashMap<>();

        Finder(History history, Model model, Duration time) {
            this.history = history;
            this.model = model;
            this.deadlineNanos = System.nanoTime() + time.toNanos();
            Map<Long, HistoryEvent> open = new HashMap<>();
            for (HistoryEvent event : history.events()) {
                HistoryEvent invocation = open.remove(event.process());
                if (event.type() == Type.INVOKE) {
                    open.put(event.process(), event);
                } else if (invocation != null) {
                    partners.put(invocation.index(), event);
                    partners.put(event.index(), invocation);
                }
            }
        }

        /** Every prefix of a linearizable history is linearizable, so a binary search works. */
        KeyOrder find() throws OutOfTime {
            int fails = history.events().size();
            List<HistoryEvent> order = linearize(fails);
            if (order != null) {
                return new KeyOrder(points(order), null);
            }
            int fits = 0;
            order = List.of();
            while (fails - fits > 1) {
                int middle = (fits + fails) >>> 1;
                List<HistoryEvent> found = linearize(middle);
                if (found == null) {
                    fails = middle;
                } else {
                    fits = middle;
                    order = found;
                }
            }
            HistoryEvent misfit = invocationOf(history.events().get(fits));
            return new KeyOrder(points(withoutNeedlessEnd(order)), misfit);
        }

        /** Returns an order of the first events, or null if there is none. */
        private @Nullable List<HistoryEvent> linearize(int eventCount) throws OutOfTime {
            List<HistoryEvent> prefix = new ArrayList<>(history.events().subList(0, eventCount));
            long lastIndex = prefix.isEmpty() ? -1 : prefix.getLast().index();
            prefix.removeIf(event -> failsAfter(event, lastIndex));
            var budget = new Budget(timeLeft(), Budget.DEFAULT.memoryBytes() / 8);
            var part = new History(history.header(), prefix);
            // Unlike a linearization, a plain verdict spends no time on an explanation.
            if (Checker.verdict(part, model, budget) instanceof Verdict.Violation) {
                return null;
            }
            Checker.Linearization found = Checker.linearize(part, model, budget);
            if (found.verdict() instanceof Verdict.Valid) {
                return found.order();
            }
            throw new OutOfTime();
        }

        /** An open operation may take effect, but one that fails later must not. */
        private boolean failsAfter(HistoryEvent event, long lastIndex) {
            HistoryEvent partner = partners.get(event.index());
            return partner != null && partner.type() == Type.FAIL && partner.index() > lastIndex;
        }

        /** No answer has seen the operations without an answer at the end of an order. */
        private static List<HistoryEvent> withoutNeedlessEnd(List<HistoryEvent> order) {
            int size = order.size();
            while (size > 0 && order.get(size - 1).type() == Type.INVOKE) {
                size--;
            }
            return order.subList(0, size);
        }

        private List<Point> points(List<HistoryEvent> order) throws OutOfTime {
            List<Point> points = new ArrayList<>();
            Set<Object> states = Set.of(model.initial());
            for (HistoryEvent event : order) {
                timeLeft();
                HistoryEvent invocation = invocationOf(event);
                Operation operation =
                        Preparation.operation(
                                invocation, event.type() == Type.INVOKE ? null : event, model);
                Set<Object> after = new LinkedHashSet<>();
                states.forEach(state -> after.addAll(model.step().apply(state, operation)));
                states = after.equals(states) ? states : after;
                points.add(new Point(invocation, states));
            }
            return points;
        }

        private HistoryEvent invocationOf(HistoryEvent event) {
            return event.type() == Type.INVOKE
                    ? event
                    : partners.getOrDefault(event.index(), event);
        }

        private Duration timeLeft() throws OutOfTime {
            long nanos = deadlineNanos - System.nanoTime();
            if (nanos <= 0) {
                throw new OutOfTime();
            }
            return Duration.ofNanos(nanos);
        }
    }
}
