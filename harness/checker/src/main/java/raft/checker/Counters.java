package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.Outcome.Impossible;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Checks a counter in O(n log n), without a search, if every change (such as an increment) adds the
 * same amount. Counters with different amounts need a search: the checker must find out which
 * amounts add up to the value of a read. That is the NP-hard subset sum problem.
 *
 * <p>A total is a value of the counter that an operation returned. With equal amounts, a total
 * tells how many changes have taken effect. A linearization gives each of these changes a rank: 1,
 * 2, 3 and so on. A read that saw k changes lies between ranks k and k + 1. A change that returned
 * a total has a known rank. Real time limits the rank of any other change. If an operation saw k
 * changes and ended before the change began, the rank is above k. If an operation saw k changes and
 * began after the change ended, the rank is at most k.
 *
 * <p>This is a scheduling problem. The ranks are time slots, and the changes are jobs of length one
 * with release times and deadlines. "Earliest deadline first" fills the slots whenever that is
 * possible. If deadlines are equal, the change that ended first goes first. This respects real time
 * between two changes, because the earlier change never has a later release time or a later
 * deadline.
 *
 * <p>Crashed changes (those with an unknown outcome) have no deadline and may be left out. All
 * ranks up to the largest total must be filled.
 */
final class Counters {
    private static final int NONE = -1;
    private static final int READ = 0;
    private static final int FIXED = 1;
    private static final int FREE = 2;

    private final Part part;
    private final List<HistoryEvent> events;
    private final Meter.Gauge gauge;
    private final int[] kinds;
    // For each operation that returned a total, the number of changes in that total.
    private final long[] ranks;
    private final int[] returns;

    private Counters(Part part, List<HistoryEvent> events, Meter.Gauge gauge) {
        this.part = part;
        this.events = events;
        this.gauge = gauge;
        kinds = new int[part.operationCount()];
        ranks = new long[part.operationCount()];
        returns = new int[part.operationCount()];
        Arrays.fill(returns, Integer.MAX_VALUE);
    }

    /**
     * Returns a verdict, or null if a search must decide, for example because the amounts differ.
     */
    static @Nullable Outcome judge(Part part, List<HistoryEvent> events, Meter.Gauge gauge) {
        return new Counters(part, events, gauge).judge();
    }

    private @Nullable Outcome judge() {
        long amount = amount();
        if (amount == 0) {
            return null;
        }
        for (int i = 0; i < kinds.length; i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            Value learnt = part.crashed(i) ? null : learnt(call, events.get(part.completions()[i]));
            if (learnt == null) {
                kinds[i] = FREE;
                continue;
            }
            kinds[i] = call.f().equals("read") ? READ : FIXED;
            if (!(learnt instanceof Value.Int(long total))) {
                return null;
            }
            if (total % amount != 0 || total / amount < kinds[i]) {
                return impossible(Contradiction.IS_NO_SUM, i);
            }
            ranks[i] = total / amount;
        }
        return ranked();
    }

    /** Returns the amount that all changes share, or 0 if they have no common amount. */
    private long amount() {
        long amount = 0;
        for (int i = 0; i < part.operationCount(); i++) {
            HistoryEvent call = events.get(part.invocations()[i]);
            if (!call.f().equals("read")) {
                long its = call.value() instanceof Value.Int(long number) ? number : 1;
                if (its == 0 || (amount != 0 && its != amount)) {
                    return 0;
                }
                amount = its;
            }
        }
        return amount == 0 ? 1 : amount;
    }

    /** Returns the total that an answer contains, or null if it contains none. */
    private static @Nullable Value learnt(HistoryEvent call, HistoryEvent end) {
        return switch (call.f()) {
            case "read" -> end.value() instanceof Value.Nil ? Value.of(0) : end.value();
            case "increment" -> {
                Value total =
                        call.value() instanceof Value.Nil
                                ? end.value()
                                : end.value() instanceof Value.Seq(List<Value> pair)
                                                && pair.size() > 1
                                        ? pair.get(1)
                                        : Value.NIL;
                yield total instanceof Value.Int ? total : null;
            }
            default -> null;
        };
    }

    private @Nullable Outcome ranked() {
        long[] firstRank = new long[kinds.length];
        long known = 0;
        long finished = 0;
        int knownFrom = NONE;
        int[] all = part.events();
        for (int i = 0; i < all.length; i++) {
            gauge.check();
            int operation = all[i] >> 1;
            if ((all[i] & 1) == 0) {
                firstRank[operation] = known + 1;
                if (kinds[operation] != FREE && ranks[operation] < finished + kinds[operation]) {
                    return impossible(Contradiction.COUNTS_TOO_FEW, operation);
                }
                boolean back =
                        (kinds[operation] == READ && ranks[operation] < known)
                                || (kinds[operation] == FIXED && ranks[operation] <= known);
                if (back) {
                    return impossible(Contradiction.WENT_BACK, operation, knownFrom);
                }
            } else {
                returns[operation] = i;
                finished += kinds[operation] == READ ? 0 : 1;
                if (kinds[operation] != FREE && ranks[operation] > known) {
                    known = ranks[operation];
                    knownFrom = operation;
                }
            }
        }
        return scheduled(firstRank, lastRanks(), known);
    }

    private long[] lastRanks() {
        long[] lastRank = new long[kinds.length];
        Arrays.fill(lastRank, Long.MAX_VALUE);
        long limit = Long.MAX_VALUE;
        int[] all = part.events();
        for (int i = all.length - 1; i >= 0; i--) {
            int operation = all[i] >> 1;
            if ((all[i] & 1) == 1) {
                lastRank[operation] = limit;
            } else if (kinds[operation] != FREE) {
                limit = Math.min(limit, ranks[operation] - kinds[operation]);
            }
        }
        return lastRank;
    }

    /** Assigns the ranks, earliest deadline first. */
    private @Nullable Outcome scheduled(long[] firstRank, long[] lastRank, long known) {
        List<Integer> jobs = new ArrayList<>();
        for (int i = 0; i < kinds.length; i++) {
            if (kinds[i] == FIXED) {
                firstRank[i] = ranks[i];
                lastRank[i] = ranks[i];
            }
            if (kinds[i] != READ) {
                jobs.add(i);
            }
        }
        jobs.sort(Comparator.comparingLong(i -> firstRank[i]));
        var ready =
                new PriorityQueue<Integer>(
                        Comparator.<Integer>comparingLong(i -> lastRank[i])
                                .thenComparingInt(i -> returns[i]));
        int[] stage = new int[kinds.length];
        Arrays.fill(stage, NONE);
        int next = 0;
        for (long rank = 1; next < jobs.size() || !ready.isEmpty() || rank <= known; rank++) {
            gauge.check();
            while (next < jobs.size() && firstRank[jobs.get(next)] <= rank) {
                ready.add(jobs.get(next++));
            }
            Integer job = ready.poll();
            if (job == null) {
                return rank <= known ? tooMany(rank) : null;
            }
            if (lastRank[job] < rank) {
                return new Impossible(0, null, new int[0]);
            }
            if (rank > known && part.crashed(job)) {
                // No total includes this change. Crashed changes are scheduled last, so every
                // change that is still unscheduled has crashed too.
                break;
            }
            stage[job] = (int) (2 * rank - 1);
        }
        for (int i = 0; i < kinds.length; i++) {
            if (kinds[i] == READ) {
                stage[i] = (int) (2 * ranks[i]);
            }
        }
        // Verify the resulting order. If it is wrong, another order may still be right, so a search
        // must decide.
        return Stages.inOrder(part, stage) instanceof Fits fits ? fits : null;
    }

    /**
     * Reports that no change can take this rank, although some operations saw at least {@code rank}
     * changes. Blames the first such operation to end, if it saw more changes than had begun.
     */
    private Outcome tooMany(long rank) {
        int first = NONE;
        for (int i = 0; i < kinds.length; i++) {
            if (kinds[i] != FREE
                    && ranks[i] >= rank
                    && (first == NONE || returns[i] < returns[first])) {
                first = i;
            }
        }
        // If two changes returned the same total, a rank can stay empty although enough changes had
        // begun.
        return begun(first) < ranks[first]
                ? impossible(Contradiction.COUNTS_TOO_MANY, first)
                : new Impossible(0, null, new int[0]);
    }

    private long begun(int before) {
        long count = 0;
        for (int i = 0; i < returns[before]; i++) {
            int event = part.events()[i];
            count += (event & 1) == 0 && kinds[event >> 1] != READ ? 1 : 0;
        }
        return count;
    }

    private Outcome impossible(Contradiction reason, int... culprits) {
        return Stages.impossible(part, reason, culprits);
    }
}
