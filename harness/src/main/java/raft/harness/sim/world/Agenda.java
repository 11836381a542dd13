package raft.harness.sim.world;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The future events of a simulation, as a binary heap; the earliest comes first. */
final class Agenda {
    private @Nullable Happening[] heap = new Happening[256];

    /** The time of each event in the heap. Comparing these is faster than reading the events. */
    private long[] times = new long[heap.length];

    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the time of the next event, or Long.MAX_VALUE if there is none. */
    long nextNanos() {
        return size == 0 ? Long.MAX_VALUE : times[0];
    }

    /** Returns the next event, or null if there is none. */
    @Nullable Happening first() {
        return size == 0 ? null : heap[0];
    }

    void add(Happening happening) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
            times = Arrays.copyOf(times, size * 2);
        }
        rise(happening, size++);
    }

    /** Removes and returns the next event. There must be one. */
    Happening remove() {
        Happening first = at(0);
        Happening last = at(--size);
        heap[size] = null;
        if (size > 0) {
            sink(last);
        }
        return first;
    }

    /** Returns all events, in no particular order. */
    List<Happening> all() {
        List<Happening> all = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            all.add(at(i));
        }
        return all;
    }

    /**
     * Removes and returns the event with this sequence number, or returns null if there is none.
     */
    @Nullable Happening remove(long sequence) {
        for (Happening happening : all()) {
            if (happening.sequence() == sequence) {
                List<Happening> others = all();
                others.remove(happening);
                Arrays.fill(heap, null);
                size = 0;
                others.forEach(this::add);
                return happening;
            }
        }
        return null;
    }

    /**
     * Fills the empty first place. The event came from the end of the heap, so it usually belongs
     * near the bottom. That is why the gap first moves all the way down.
     */
    private void sink(Happening happening) {
        int gap = 0;
        for (int child = 1; child < size; child = 2 * gap + 1) {
            if (child + 1 < size && isBefore(child + 1, child)) {
                child++;
            }
            move(child, gap);
            gap = child;
        }
        rise(happening, gap);
    }

    /** Puts the event into the gap, or above it. */
    private void rise(Happening happening, int gap) {
        while (gap > 0 && happening.before(at((gap - 1) / 2))) {
            move((gap - 1) / 2, gap);
            gap = (gap - 1) / 2;
        }
        heap[gap] = happening;
        times[gap] = happening.timeNanos();
    }

    private void move(int from, int to) {
        heap[to] = heap[from];
        times[to] = times[from];
    }

    private boolean isBefore(int one, int other) {
        return times[one] == times[other] ? at(one).before(at(other)) : times[one] < times[other];
    }

    private Happening at(int place) {
        Happening happening = heap[place];
        if (happening == null) {
            throw new IllegalStateException("the heap has no event at index " + place);
        }
        return happening;
    }
}
