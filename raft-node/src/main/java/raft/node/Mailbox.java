package raft.node;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A queue with many sending threads and one receiving thread. The receiver takes all waiting items
 * at once. So a slow receiver gets larger batches instead of more wake-ups.
 */
final class Mailbox<T> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition filled = lock.newCondition();
    private final Condition drained = lock.newCondition();
    private final int itemCountMax;
    private final long itemBytesMax;
    private List<T> items = new ArrayList<>();
    private long itemBytes;
    private boolean waiting;
    private boolean closed;

    /** Creates a mailbox without limits. */
    Mailbox() {
        this(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /**
     * Creates a mailbox with limits, which only {@link #putPatiently} respects.
     *
     * @param itemCountMax number of items at which the mailbox is full
     * @param itemBytesMax total size of the items at which the mailbox is full
     */
    Mailbox(int itemCountMax, long itemBytesMax) {
        this.itemCountMax = itemCountMax;
        this.itemBytesMax = itemBytesMax;
    }

    /**
     * Adds an item without waiting, even if the mailbox is full. Does nothing if the mailbox is
     * closed.
     */
    void put(T item) {
        putAll(List.of(item));
    }

    /**
     * Adds items without waiting, even if the mailbox is full. Does nothing if the mailbox is
     * closed.
     */
    void putAll(Collection<? extends T> more) {
        lock.lock();
        try {
            add(more);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds items, and waits first while the mailbox is full. This slows down a peer that sends too
     * fast.
     *
     * @param moreBytes total size of the items
     */
    void putPatiently(Collection<? extends T> more, long moreBytes) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while ((items.size() >= itemCountMax || itemBytes >= itemBytesMax) && !closed) {
                drained.await();
            }
            itemBytes += moreBytes;
            add(more);
        } finally {
            lock.unlock();
        }
    }

    private void add(Collection<? extends T> more) {
        if (closed || more.isEmpty()) {
            return;
        }
        items.addAll(more);
        if (waiting) {
            filled.signal();
        }
    }

    /**
     * Waits at most {@code timeoutNanos} for items and takes them all. Returns an empty list after
     * a timeout, or if the mailbox is closed and empty.
     */
    List<T> take(long timeoutNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = timeoutNanos;
            waiting = true;
            while (items.isEmpty() && left > 0 && !closed) {
                left = filled.awaitNanos(left);
            }
            waiting = false;
            if (items.isEmpty()) {
                return List.of();
            }
            List<T> taken = items;
            items = new ArrayList<>(Math.min(taken.size(), 1024));
            itemBytes = 0;
            drained.signalAll();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Closes the mailbox for new items. The receiver can still take the remaining ones.
     *
     * @param discard whether to drop the remaining items too
     */
    void close(boolean discard) {
        lock.lock();
        try {
            closed = true;
            if (discard) {
                items = new ArrayList<>();
            }
            filled.signalAll();
            drained.signalAll();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    int itemCount() {
        lock.lock();
        try {
            return items.size();
        } finally {
            lock.unlock();
        }
    }
}
