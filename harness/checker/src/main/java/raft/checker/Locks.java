package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.collect.IntList;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Models;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks locks without a search, in O(n log n).
 *
 * <p>A process runs one operation at a time. So its operations tell when it certainly held the
 * lock: from the end of an acquire to the beginning of the next release, or forever if no release
 * follows. No two of these intervals may overlap. If none do, their order in time is the only
 * possible order of the holders.
 *
 * <p>An acquire may return a fencing token. The tokens must grow from one interval to the next. A
 * holder that acquires the lock again must get the same token.
 *
 * <p>A crashed release (one with an unknown outcome) may free the lock as soon as it begins. A
 * crashed acquire is left out: it may have had no effect, and if it had one, it could only block
 * other processes.
 */
final class Locks {
    private static final int NONE = -1;

    /** The time in which one process certainly held the lock. */
    private static final class Section {
        final IntList acquires = new IntList(1);
        final int from;
        int release = NONE;
        int to = Places.NEVER;

        /** The acquire that returned the token, or the latest acquire if no token is known. */
        int tokenFrom;

        Section(int acquire, int from) {
            acquires.add(acquire);
            tokenFrom = acquire;
            this.from = from;
        }
    }

    private final Part part;
    private final List<HistoryEvent> events;
    private final List<Section> sections = new ArrayList<>();
    private final Map<Long, Section> held = new HashMap<>();

    private Locks(Part part, List<HistoryEvent> events) {
        this.part = part;
        this.events = events;
    }

    /** Returns null (undecided) if a process continues after one of its operations crashed. */
    static @Nullable Outcome judge(Part part, List<HistoryEvent> events, Meter.Gauge gauge) {
        return new Locks(part, events).judge(gauge);
    }

    private @Nullable Outcome judge(Meter.Gauge gauge) {
        Places places = Places.of(part.events(), part.operationCount());
        Map<Long, Integer> lastOf = new HashMap<>();
        for (int i = 0; i < part.operationCount(); i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            Integer before = lastOf.put(call.process(), i);
            if (before != null && part.crashed(before)) {
                return null;
            }
            Outcome outcome =
                    call.f().equals("release")
                            ? release(i, call, places.calls()[i])
                            : part.crashed(i) ? null : acquire(i, call, places.returns()[i]);
            if (outcome != null) {
                return outcome;
            }
        }
        return inOrder();
    }

    private @Nullable Outcome acquire(int operation, HistoryEvent call, int end) {
        Section section = held.get(call.process());
        if (section == null) {
            section = new Section(operation, end);
            held.put(call.process(), section);
            sections.add(section);
            return null;
        }
        section.acquires.add(operation);
        if (token(section.tokenFrom) instanceof Value.Int known) {
            return token(operation) instanceof Value.Int given && !given.equals(known)
                    ? Stages.impossible(
                            part, Contradiction.GOT_ANOTHER_TOKEN, operation, section.tokenFrom)
                    : null;
        }
        section.tokenFrom = operation;
        return null;
    }

    private @Nullable Outcome release(int operation, HistoryEvent call, int begin) {
        Section section = held.get(call.process());
        if (section == null) {
            return part.crashed(operation)
                    ? null
                    : Stages.impossible(part, Contradiction.RELEASED_WITHOUT_HOLDING, operation);
        }
        if (token(section.tokenFrom) instanceof Value.Int(long token)
                && !Models.isToken(call.value(), token)) {
            // The release names a wrong token, so a correct lock would have refused it.
            return part.crashed(operation)
                    ? null
                    : Stages.impossible(
                            part, Contradiction.NAMED_ANOTHER_TOKEN, operation, section.tokenFrom);
        }
        section.release = operation;
        section.to = begin;
        held.remove(call.process());
        return null;
    }

    /** Returns an acquire's answer. If the answer is a number, it is the token. */
    private Value token(int acquire) {
        return events.get(part.completions()[acquire]).value();
    }

    private Outcome inOrder() {
        sections.sort(Comparator.comparingInt(section -> section.from));
        var order = new IntList();
        long newest = Long.MIN_VALUE;
        int newestFrom = NONE;
        for (int i = 0; i < sections.size(); i++) {
            Section section = sections.get(i);
            int acquire = section.acquires.at(0);
            if (i > 0 && sections.get(i - 1).to > section.from) {
                Section other = sections.get(i - 1);
                return Stages.impossible(
                        part, Contradiction.WAS_HELD, acquire, other.acquires.at(0), other.release);
            }
            if (token(section.tokenFrom) instanceof Value.Int(long given)) {
                if (given <= newest) {
                    return Stages.impossible(
                            part, Contradiction.TOKEN_FELL, section.tokenFrom, newestFrom);
                }
                newest = given;
                newestFrom = section.tokenFrom;
            }
            for (int j = 0; j < section.acquires.length(); j++) {
                order.add(section.acquires.at(j));
            }
            if (section.release >= 0) {
                order.add(section.release);
            }
        }
        return new Fits(order.toArray());
    }
}
