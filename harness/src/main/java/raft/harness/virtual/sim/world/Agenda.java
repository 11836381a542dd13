package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The future events of a simulation, as a binary heap; the earliest comes first. */
final class Agenda {
    private @Nullable Happening[] heap = new Happening[256];
    private int size;

    boolean isEmpty() {
        return size == 0;
    }

    /** Returns the time of the next event, or Long.MAX_VALUE if there is none. */
    long nextNanos() {
        Happening first = heap[0];
        return size == 0 || first == null ? Long.MAX_VALUE : first.timeNanos();
    }

    /** Returns the next event, or null if there is none. */
    @Nullable Happening first() {
        return size == 0 ? null : heap[0];
    }

    void add(Happening happening) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, size * 2);
        }
        int at = size++;
        while (at > 0) {
            int parent = (at - 1) >>> 1;
            Happening above = at(parent);
            if (!happening.before(above)) {
                break;
            }
            heap[at] = above;
            at = parent;
        }
        heap[at] = happening;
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

    private void sink(Happening happening) {
        int at = 0;
        while (true) {
            int child = 2 * at + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && at(child + 1).before(at(child))) {
                child++;
            }
            if (!at(child).before(happening)) {
                break;
            }
            heap[at] = heap[child];
            at = child;
        }
        heap[at] = happening;
    }

    private Happening at(int place) {
        Happening happening = heap[place];
        if (happening == null) {
            throw new IllegalStateException("the heap has no event at index " + place);
        }
        return happening;
    }
}
