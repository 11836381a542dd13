package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.Outcome.GaveUp;
import raft.checker.Outcome.Impossible;
import raft.checker.collect.IntList;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Checks one register. It first tries {@link Rejections} and {@link UniqueValues}, which need no
 * search. Then it runs a beam search, which keeps only a limited number of configurations. If even
 * wide beams cannot decide, it searches exhaustively. {@link RegisterSearch} defines the terms
 * "configuration", "crashed", "hidden" and "relaxed".
 */
final class RegisterCheck {
    /**
     * The algorithms to use; the tests compare them.
     *
     * @param sweepEvery number of completions between two sweeps. A sweep drops the crashed
     *     operations that the search can no longer use
     */
    record Ways(
            boolean rejections, boolean unique, boolean beams, boolean relaxed, int sweepEvery) {
        static final Ways ALL = new Ways(true, true, true, true, 256);
    }

    private static final int BASE_WIDTH = 48;
    private static final int SNAPSHOT_EVENTS = 128;
    private static final int SNAPSHOTS_KEPT = 64;
    private static final int GROWTH = 8;
    private static final int WIDEST_BEAM = 1 << 16;

    private final RegisterPart part;
    private final Meter.Gauge gauge;
    private final boolean traced;
    private final Ways ways;
    private final int baseWidth;
    private @Nullable GaveUp furthest;

    RegisterCheck(RegisterPart part, Meter.Gauge gauge, boolean traced, Ways ways, int baseWidth) {
        this.part = part;
        this.gauge = gauge;
        this.traced = traced;
        this.ways = ways;
        this.baseWidth = baseWidth > 0 ? baseWidth : BASE_WIDTH;
    }

    /** Returns an outcome, or null if only a search can decide. */
    @Nullable Outcome withoutSearch() {
        if (ways.rejections()) {
            Outcome rejected = Rejections.of(part);
            if (rejected != null) {
                return rejected;
            }
        }
        if (ways.unique()) {
            Outcome outcome = UniqueValues.judge(part, gauge);
            if (outcome instanceof Impossible) {
                return outcome;
            }
            // Verify the order before accepting it.
            if (outcome instanceof Fits(int[] order) && order != null && replays(order)) {
                return outcome;
            }
        }
        return null;
    }

    /**
     * Decides by search alone: first with beams, then exhaustively. Before the exhaustive search, a
     * relaxed search may prove a violation faster; see {@link RegisterSearch}.
     */
    Outcome search() {
        var future = RegisterSearch.Future.of(part);
        if (ways.beams()) {
            Outcome outcome = beams(future);
            if (outcome != null) {
                return outcome;
            }
        }
        if (ways.relaxed() && crashedAny()) {
            Outcome outcome = whole(search(future, 0, true, false));
            if (outcome instanceof Impossible || outcome instanceof GaveUp) {
                return furthestOf(outcome);
            }
        }
        return furthestOf(whole(search(future, 0, false, traced)));
    }

    /** Searches once with a beam of the base width. If it gets stuck, that proves nothing. */
    Outcome beam() {
        return whole(search(RegisterSearch.Future.of(part), baseWidth, false, traced));
    }

    private RegisterSearch search(
            RegisterSearch.Future future, int width, boolean relaxed, boolean withTrace) {
        return new RegisterSearch(
                part, future, gauge, width, relaxed, withTrace, ways.sweepEvery());
    }

    private boolean crashedAny() {
        for (int i = 0; i < part.operationCount(); i++) {
            if (part.crashed(i)) {
                return true;
            }
        }
        return false;
    }

    private Outcome whole(RegisterSearch search) {
        while (search.at() < part.part().events().length) {
            search.forget(List.of());
            switch (search.advance()) {
                case GOES_ON -> {}
                case STUCK -> {
                    return new Impossible(search.at(), null, new int[0]);
                }
                case SPENT -> {
                    return gaveUp(search);
                }
            }
        }
        return fits(search);
    }

    /**
     * Searches with a narrow beam. If it gets stuck, the search goes back and tries the last events
     * again, each time with a wider beam and from further back. If one configuration reaches the
     * end, the history is valid, even if the beam dropped others. Returns null if widening does not
     * help.
     */
    private @Nullable Outcome beams(RegisterSearch.Future future) {
        var search = search(future, baseWidth, false, traced);
        search.restore(search.snapshot(), false);
        Deque<RegisterSearch.Snapshot> snapshots = new ArrayDeque<>();
        int eventCount = part.part().events().length;
        int width = baseWidth;
        int attempt = 0;
        int stuckAt = -1;
        while (search.at() < eventCount) {
            int at = search.at();
            if (at % SNAPSHOT_EVENTS == 0
                    && (snapshots.isEmpty() || snapshots.getLast().at() < at)) {
                if (snapshots.size() == SNAPSHOTS_KEPT) {
                    thin(snapshots);
                }
                snapshots.addLast(search.snapshot());
            }
            search.forget(snapshots);
            if (width > baseWidth && at > stuckAt + SNAPSHOT_EVENTS) {
                width = baseWidth;
                search.width(width);
                search.restore(search.snapshot(), false);
                attempt = 0;
            }
            switch (search.advance()) {
                case GOES_ON -> {}
                case SPENT -> {
                    return gaveUp(search);
                }
                case STUCK -> {
                    if (!search.dropped()) {
                        return new Impossible(at, null, new int[0]);
                    }
                    stuckAt = Math.max(stuckAt, at);
                    attempt++;
                    width = (int) Math.min(WIDEST_BEAM, (long) width * GROWTH);
                    if (attempt > 6) {
                        note(search);
                        return null;
                    }
                    int back = SNAPSHOT_EVENTS << attempt;
                    while (snapshots.size() > 1 && snapshots.getLast().at() > at - back) {
                        snapshots.removeLast();
                    }
                    search.restore(snapshots.getLast(), attempt > 1);
                    search.width(width);
                }
            }
        }
        return fits(search);
    }

    /** Keeps the first snapshot, the latest half, and every second one of the rest. */
    private static void thin(Deque<RegisterSearch.Snapshot> snapshots) {
        List<RegisterSearch.Snapshot> all = List.copyOf(snapshots);
        snapshots.clear();
        for (int i = 0; i < all.size(); i++) {
            if (i == 0 || i >= all.size() / 2 || i % 2 == 0) {
                snapshots.addLast(all.get(i));
            }
        }
    }

    private GaveUp gaveUp(RegisterSearch search) {
        note(search);
        return furthest == null
                ? new GaveUp(search.at(), search.openCount(), search.frontierCount())
                : furthest;
    }

    private void note(RegisterSearch search) {
        if (furthest == null || search.at() > furthest.atEvent()) {
            furthest = new GaveUp(search.at(), search.openCount(), search.frontierCount());
        }
    }

    private Outcome furthestOf(Outcome outcome) {
        return outcome instanceof GaveUp && furthest != null ? furthest : outcome;
    }

    private Outcome fits(RegisterSearch search) {
        int[] order = search.order();
        if (order == null) {
            return new Fits(null);
        }
        return new Fits(withHidden(order));
    }

    /**
     * Moves each hidden write back to the nearest place where no operation sees it: directly before
     * another write, or where the register already has its value. A negative entry ~n of {@code
     * order} is the hidden write n; see {@link RegisterSearch}.
     *
     * <p>The new order respects real time. The search hides only pending writes. So all operations
     * that ended before a write began come before the place where the search hid that write. This
     * method picks the same place or a later one.
     */
    private int[] withHidden(int[] order) {
        var result = new IntList(order.length);
        var valueAfter = new IntList(order.length);
        for (int entry : order) {
            int operation = entry < 0 ? ~entry : entry;
            int place = result.length();
            if (entry < 0) {
                while (!hides(result, valueAfter, place, part.first()[operation])) {
                    place--;
                }
            }
            int before = place == 0 ? 0 : valueAfter.at(place - 1);
            int produced = part.produced(operation);
            result.insert(place, operation);
            valueAfter.insert(place, produced >= 0 ? produced : before);
        }
        return result.toArray();
    }

    private boolean hides(IntList order, IntList valueAfter, int place, int value) {
        int current = place == 0 ? 0 : valueAfter.at(place - 1);
        return current == value
                || (place < order.length() && part.kinds()[order.at(place)] == RegisterPart.WRITE);
    }

    /** Returns whether an order explains every answer and respects real time. */
    boolean replays(int[] order) {
        return replays(part, order);
    }

    static boolean replays(RegisterPart part, int[] order) {
        int value = 0;
        int latestCall = -1;
        boolean[] seen = new boolean[part.operationCount()];
        for (int operation : order) {
            if (seen[operation] || part.returns()[operation] < latestCall) {
                return false;
            }
            seen[operation] = true;
            latestCall = Math.max(latestCall, part.calls()[operation]);
            boolean matches = part.first()[operation] == value;
            if (part.kinds()[operation] == RegisterPart.REFUSED
                    ? matches
                    : part.needed(operation) >= 0 && !matches) {
                return false;
            }
            int produced = part.produced(operation);
            value = produced >= 0 ? produced : value;
        }
        for (int i = 0; i < seen.length; i++) {
            if (!seen[i] && !part.crashed(i)) {
                return false;
            }
        }
        return true;
    }
}
