package raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Knows which writes are on the disk, and holds back messages that depend on unfinished writes.
 *
 * <p>Votes, vote requests and acknowledgements are promises. They are sent only once the promise
 * would survive a crash (§5.1, thesis §3.8). Each batch of writes gets a sequence number, called a
 * ticket. Batches reach the disk in order, so if one batch is durable, all earlier batches are too.
 */
final class Durability {
    private final RaftLog log;
    private final List<LogWrite> writes = new ArrayList<>();
    private final ArrayDeque<Issued> outstanding = new ArrayDeque<>();
    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private long issuedTicket;
    private long persistedTicket;
    private long hardStateTicket;
    private long logTicket;
    private long durableIndex;
    private long silentSinceNanos;

    Durability(RaftLog log) {
        this.log = log;
        this.durableIndex = log.lastIndex();
    }

    void writeHardState(LogWrite.HardState hardState) {
        writes.add(hardState);
        hardStateTicket = issuedTicket + 1;
    }

    void writeEntries(List<Entry> entries) {
        writes.add(new LogWrite.Append(entries));
        logTicket = issuedTicket + 1;
    }

    void writeTruncation(long fromIndex) {
        writes.add(new LogWrite.Truncate(fromIndex));
        logTicket = issuedTicket + 1;
        durableIndex = Math.min(durableIndex, fromIndex - 1);
        for (Issued issued : outstanding) {
            issued.keptIndex = Math.min(issued.keptIndex, fromIndex - 1);
        }
    }

    /**
     * Queues a write that makes the log begin after {@code index}. A durable snapshot must cover
     * the entries up to that index.
     *
     * @param keepsSuffix whether the later entries stay; false if the log does not hold the
     *     snapshot's last entry (§7)
     */
    void writeStart(long index, long term, boolean keepsSuffix) {
        writes.add(new LogWrite.StartAfter(index, term, keepsSuffix));
        logTicket = issuedTicket + 1;
        durableIndex = keepsSuffix ? Math.max(durableIndex, index) : index;
        if (!keepsSuffix) {
            outstanding.forEach(issued -> issued.keptIndex = index);
        }
    }

    /** Sends {@code message} when the current term and vote are durable. */
    void sendAfterHardState(NodeId to, Message message) {
        held.addLast(new Held(hardStateTicket, to, message));
    }

    /** Sends {@code message} when the current term, vote and log are durable. */
    void sendAfterLog(NodeId to, Message message) {
        held.addLast(new Held(Math.max(hardStateTicket, logTicket), to, message));
    }

    /** Turns the writes collected since the last call into one effect. */
    void issue(long nowNanos, List<Effect> effects) {
        if (writes.isEmpty()) {
            return;
        }
        if (outstanding.isEmpty()) {
            silentSinceNanos = nowNanos;
        }
        issuedTicket++;
        outstanding.addLast(new Issued(issuedTicket, log.lastIndex()));
        effects.add(new Effect.Persist(issuedTicket, writes));
        writes.clear();
    }

    /**
     * Notes that everything up to {@code ticket} is durable.
     *
     * <p>The entries that the log held when this ticket was issued are now durable, except those
     * that were truncated since. A queued truncation will remove those from the disk. If such an
     * entry was appended again, it becomes durable only with that later write.
     */
    void persisted(long ticket, long nowNanos) {
        silentSinceNanos = nowNanos;
        if (ticket > issuedTicket) {
            throw new IllegalStateException(
                    "durability: ticket "
                            + ticket
                            + " was never issued; the last was "
                            + issuedTicket);
        }
        persistedTicket = Math.max(persistedTicket, ticket);
        while (!outstanding.isEmpty() && outstanding.peekFirst().ticket <= persistedTicket) {
            Issued issued = outstanding.removeFirst();
            durableIndex = Math.max(durableIndex, issued.keptIndex);
        }
    }

    /**
     * Sends the messages whose promise is durable. Messages of an earlier term are obsolete and are
     * dropped.
     */
    void release(long currentTerm, List<Effect> effects) {
        for (var waiting = held.iterator(); waiting.hasNext(); ) {
            Held next = waiting.next();
            if (next.ticket <= persistedTicket) {
                waiting.remove();
                if (next.message.term() == currentTerm) {
                    checkIsDurable(next.message);
                    effects.add(new Effect.Send(next.to, next.message));
                }
            }
        }
    }

    /** Checks that an acknowledgement covers only durable entries. */
    private void checkIsDurable(Message message) {
        if (message instanceof Message.AppendAccepted(long ignored, long index)
                && index > durableIndex) {
            throw new IllegalStateException(
                    "durability: about to acknowledge index "
                            + index
                            + ", but only "
                            + durableIndex
                            + " is durable");
        }
    }

    /**
     * Returns how long writes have waited without any answer from the disk; 0 if no write waits.
     */
    long silentNanos(long nowNanos) {
        return outstanding.isEmpty() ? 0 : nowNanos - silentSinceNanos;
    }

    boolean isHardStateDurable() {
        return hardStateTicket <= persistedTicket;
    }

    /** Returns the last index up to which the log is on this node's disk. */
    long durableIndex() {
        return durableIndex;
    }

    private static final class Issued {
        final long ticket;

        /** Last index of the log when the write was issued, lowered by every later truncation. */
        long keptIndex;

        Issued(long ticket, long lastIndex) {
            this.ticket = ticket;
            this.keptIndex = lastIndex;
        }
    }

    private record Held(long ticket, NodeId to, Message message) {}
}
