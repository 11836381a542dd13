package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.core.LogEnd;
import raft.core.LogWrite.HardState;
import raft.core.NodeId;
import raft.storage.Disk.DiskFile;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A small file beside the log that says how far the log was durable. It holds the term and index of
 * the last durable entry, and a second copy of the node's term and vote.
 *
 * <p>A broken entry at the end of the log has two possible causes: a crash interrupted its write,
 * or the entry was acknowledged and damaged later. The mark tells these cases apart: entries up to
 * the mark were durable and may have been acknowledged, so a broken one counts as lost data. Later
 * entries are treated as never acknowledged.
 *
 * <p>The mark is written after each sync of the log, so it never claims too much. If the term or
 * the vote has changed, the mark is synced at once. Otherwise it stays in the page cache, because a
 * second sync for each write would halve the throughput. A background thread calls {@link #sync} up
 * to ten times a second. A power loss can undo the updates since the last such call. A process
 * crash cannot.
 *
 * <p>The file has two slots, which are written in turn. Each lies within one sector, so a torn
 * write leaves the other slot intact. The fields of a slot, with their byte offsets:
 *
 * <pre>
 *   0  8 bytes  magic "RAFTMARK"
 *   8  long     sequence number; the slot with the higher number is newer
 *  24  long     term of the last entry
 *  32  long     index of the last entry
 *  40  long     the node's term
 *  48  byte     length of the vote
 *  49  ASCII    the vote (a node ID)
 * 508  int      CRC32C of all preceding bytes
 * </pre>
 */
final class Mark implements Closeable {
    static final String FILE = "mark";

    private static final String NEW_FILE = "new-mark.tmp";
    private static final int SLOT_BYTES = 512;
    private static final int CHECKSUM_AT = SLOT_BYTES - Integer.BYTES;
    private static final int VOTE_BYTES_MAX = 255;
    private static final long MAGIC = 0x524146544D41524BL;

    /**
     * The term, vote and log entries that a node has made durable. Other nodes may rely on them.
     *
     * @param end the last entry that was durable
     */
    record Promised(HardState hardState, LogEnd end) {
        static final Promised NOTHING = new Promised(HardState.INITIAL, LogEnd.EMPTY);

        Promised max(Promised other) {
            return new Promised(newer(hardState, other.hardState), end.max(other.end));
        }

        /** Returns the newer of two states. Within a term, the state with a vote is newer. */
        private static HardState newer(HardState one, HardState other) {
            boolean otherIsNewer =
                    other.term() > one.term()
                            || (other.term() == one.term() && one.votedFor() == null);
            return otherIsNewer ? other : one;
        }
    }

    private final DiskFile file;
    private final ByteBuffer slot = ByteBuffer.allocateDirect(SLOT_BYTES);
    private Promised promised;
    private long number;
    private volatile boolean dirty;

    private Mark(DiskFile file, Promised promised, long number) {
        this.file = file;
        this.promised = promised;
        this.number = number;
    }

    /** Reads the mark. Returns null if it is missing or damaged. */
    static @Nullable Promised read(Disk disk) throws IOException {
        Slot newest = newest(disk);
        return newest == null ? null : newest.promised;
    }

    /** Opens the mark for writing, or creates it, and makes {@code promised} durable in it. */
    static Mark open(Disk disk, Promised promised) throws IOException {
        Slot newest = newest(disk);
        if (newest == null) {
            try (DiskFile file = disk.create(NEW_FILE)) {
                file.write(0, ByteBuffer.allocate(2 * SLOT_BYTES));
                file.sync(true);
            }
            disk.rename(NEW_FILE, FILE);
            disk.syncDirectory();
        }
        Mark mark = new Mark(disk.open(FILE), promised, newest == null ? 0 : newest.number);
        mark.write();
        mark.sync();
        return mark;
    }

    private record Slot(long number, Promised promised) {}

    private static @Nullable Slot newest(Disk disk) throws IOException {
        if (!disk.list().contains(FILE)) {
            return null;
        }
        ByteBuffer bytes = disk.read(FILE);
        Slot newest = null;
        for (int at = 0; at + SLOT_BYTES <= bytes.limit(); at += SLOT_BYTES) {
            Slot slot = decode(bytes.slice(at, SLOT_BYTES));
            if (slot != null && (newest == null || slot.number > newest.number)) {
                newest = slot;
            }
        }
        return newest;
    }

    private static @Nullable Slot decode(ByteBuffer slot) {
        if (slot.getLong(0) != MAGIC || slot.getInt(CHECKSUM_AT) != checksum(slot)) {
            return null;
        }
        byte[] vote = new byte[Byte.toUnsignedInt(slot.get(48))];
        slot.get(49, vote);
        NodeId votedFor =
                vote.length == 0 ? null : new NodeId(new String(vote, StandardCharsets.US_ASCII));
        return new Slot(
                slot.getLong(8),
                new Promised(
                        new HardState(slot.getLong(40), votedFor),
                        new LogEnd(slot.getLong(24), slot.getLong(32))));
    }

    private static int checksum(ByteBuffer slot) {
        CRC32C crc = new CRC32C();
        crc.update(slot.slice(0, CHECKSUM_AT));
        return (int) crc.getValue();
    }

    /**
     * Records what the log has just made durable. Syncs the mark at once if the term or the vote
     * has changed.
     */
    void logIsDurable(HardState hardState, LogEnd end) throws IOException {
        boolean decided = !hardState.equals(promised.hardState);
        promised = new Promised(hardState, promised.end.max(end));
        write();
        if (decided) {
            // Sync the file directly: sync() could return while the background thread's fsync is
            // still in progress.
            dirty = false;
            file.sync(false);
        }
    }

    private void write() throws IOException {
        number++;
        NodeId votedFor = promised.hardState.votedFor();
        byte[] vote =
                votedFor == null
                        ? new byte[0]
                        : votedFor.name().getBytes(StandardCharsets.US_ASCII);
        if (vote.length > VOTE_BYTES_MAX) {
            throw new IllegalArgumentException("node id is too long: " + votedFor);
        }
        slot.clear();
        slot.putLong(0, MAGIC).putLong(8, number);
        slot.putLong(24, promised.end.term()).putLong(32, promised.end.index());
        slot.putLong(40, promised.hardState.term()).put(48, (byte) vote.length).put(49, vote);
        slot.putInt(CHECKSUM_AT, checksum(slot));
        file.write(number % 2 * SLOT_BYTES, slot);
        dirty = true;
    }

    /** Makes the latest write durable. The background thread may call this too. */
    void sync() throws IOException {
        if (dirty) {
            dirty = false;
            file.sync(false);
        }
    }

    @Override
    public void close() throws IOException {
        sync();
        file.close();
    }
}
