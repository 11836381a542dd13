package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.core.LogEnd;
import raft.core.LogWrite.HardState;
import raft.core.NodeId;
import raft.core.Recovered;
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
 * the mark were durable and may have been acknowledged, so a broken one counts as lost data. For
 * later entries, {@link BrokenRecord} decides.
 *
 * <p>The mark is written after each sync of the log, so it never claims too much. If the term or
 * the vote has changed, the mark is synced at once. Otherwise it stays in the page cache, because a
 * second sync for each write would halve the throughput. A background thread calls {@link #sync} up
 * to ten times a second. A power loss can undo the updates since the last such call. A process
 * crash cannot.
 *
 * <p>So a mark may claim too little. To tell when, it names the page cache that it was written to
 * ({@link Disk#cacheId}). A mark is exact if that cache still exists, or if the node acknowledged
 * nothing after the last sync: it stopped cleanly, or it was being repaired.
 *
 * <p>A second file, {@value #COPY}, gets the same writes. It shows whether the log is complete if
 * the first file is damaged too.
 *
 * <p>Each file has two slots, which are written in turn. Each lies within one sector, so a torn
 * write leaves the other slot intact. The fields of a slot, with their byte offsets:
 *
 * <pre>
 *   0  8 bytes  magic "RAFTMARK"
 *   8  long     sequence number; the slot with the higher number is newer
 *  16  long     the page cache; -1 if the mark is exact in any case, 0 if it may never be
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
    static final String COPY = "mark-copy";

    private static final String NEW_FILE = "new-mark.tmp";
    private static final int SLOT_BYTES = 512;
    private static final int CHECKSUM_AT = SLOT_BYTES - Integer.BYTES;
    private static final int VOTE_BYTES_MAX = 255;
    private static final long MAGIC = 0x524146544D41524BL;
    private static final long ALWAYS_EXACT = -1;
    private static final long NEVER_EXACT = Disk.UNKNOWN_CACHE;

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

    /**
     * What the two files say together.
     *
     * @param exists whether any of the files exists
     * @param isReadable whether {@value #FILE} has an intact slot
     * @param promised null if neither file has an intact slot
     * @param isExact whether the node has acknowledged nothing beyond {@code promised}
     * @param isFinal whether it is exact because the node stopped cleanly or was being repaired
     */
    record Reading(
            boolean exists,
            boolean isReadable,
            @Nullable Promised promised,
            boolean isExact,
            boolean isFinal) {
        Promised known() {
            return promised == null ? Promised.NOTHING : promised;
        }
    }

    private record Slot(long number, long cacheId, Promised promised) {}

    private final DiskFile file;
    private final DiskFile copy;
    private final long diskCacheId;
    private final ByteBuffer slot = ByteBuffer.allocateDirect(SLOT_BYTES);
    private Promised promised;
    private long number;
    private long cacheId;

    /** Whether the log has not yet reached the entry that the mark names. */
    private boolean repairing;

    private volatile boolean dirty;

    private Mark(Disk disk, Slot first, boolean repairing) throws IOException {
        this.diskCacheId = disk.cacheId();
        this.promised = first.promised;
        this.number = first.number;
        this.cacheId = first.cacheId;
        this.repairing = repairing;
        encode();
        this.file = openWithSlot(disk, FILE);
        this.copy = openWithSlot(disk, COPY);
        if (repairing) {
            // The other slot may be late, and the log will no longer show what it has lost.
            write();
        }
    }

    static Reading read(Disk disk) throws IOException {
        Slot first = newest(disk, FILE);
        Slot second = newest(disk, COPY);
        Slot newest = newer(first, second);
        boolean exists = disk.list().contains(FILE) || disk.list().contains(COPY);
        if (newest == null) {
            return new Reading(exists, false, null, false, false);
        }
        return new Reading(
                exists,
                first != null,
                newest.promised,
                newest.cacheId == ALWAYS_EXACT
                        || (newest.cacheId != NEVER_EXACT && newest.cacheId == disk.cacheId()),
                newest.cacheId == ALWAYS_EXACT);
    }

    /** Opens the mark for writing, or creates it, and makes durable in it what was recovered. */
    static Mark open(Disk disk, Recovered recovered) throws IOException {
        Slot newest = newer(newest(disk, FILE), newest(disk, COPY));
        long cacheId =
                !recovered.lostEntries()
                        ? disk.cacheId()
                        : recovered.knowsLoss() ? ALWAYS_EXACT : NEVER_EXACT;
        Promised promised = new Promised(recovered.hardState(), recovered.acknowledged());
        return new Mark(
                disk,
                new Slot(newest == null ? 1 : newest.number + 1, cacheId, promised),
                recovered.lostEntries());
    }

    /** A missing or damaged file is replaced in one step, so a crash never leaves it unreadable. */
    private DiskFile openWithSlot(Disk disk, String name) throws IOException {
        if (newest(disk, name) == null || disk.read(name).limit() != 2 * SLOT_BYTES) {
            try (DiskFile fresh = disk.create(NEW_FILE)) {
                fresh.write(0, ByteBuffer.allocate(2 * SLOT_BYTES));
                put(fresh);
                fresh.sync(true);
            }
            disk.rename(NEW_FILE, name);
            disk.syncDirectory();
            return disk.open(name);
        }
        DiskFile opened = disk.open(name);
        put(opened);
        opened.sync(false);
        return opened;
    }

    private static @Nullable Slot newest(Disk disk, String name) throws IOException {
        if (!disk.list().contains(name)) {
            return null;
        }
        ByteBuffer bytes = disk.read(name);
        Slot newest = null;
        for (int at = 0; at + SLOT_BYTES <= bytes.limit(); at += SLOT_BYTES) {
            newest = newer(newest, decode(bytes.slice(at, SLOT_BYTES)));
        }
        return newest;
    }

    private static @Nullable Slot newer(@Nullable Slot one, @Nullable Slot other) {
        return one == null || (other != null && other.number > one.number) ? other : one;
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
                slot.getLong(16),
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
     * has changed, or if a repair ends.
     */
    void logIsDurable(HardState hardState, LogEnd end) throws IOException {
        boolean decided = !hardState.equals(promised.hardState);
        boolean repaired = repairing && end.compareTo(promised.end) >= 0;
        if (repaired) {
            repairing = false;
            cacheId = diskCacheId;
        }
        promised = new Promised(hardState, promised.end.max(end));
        write();
        if (decided || repaired) {
            // Sync the file directly: sync() could return while the background thread's fsync is
            // still in progress.
            file.sync(false);
        }
    }

    private void write() throws IOException {
        number++;
        encode();
        put(file);
        put(copy);
        dirty = true;
    }

    private void put(DiskFile target) throws IOException {
        target.write(number % 2 * SLOT_BYTES, slot.clear());
    }

    private void encode() {
        NodeId votedFor = promised.hardState.votedFor();
        byte[] vote =
                votedFor == null
                        ? new byte[0]
                        : votedFor.name().getBytes(StandardCharsets.US_ASCII);
        if (vote.length > VOTE_BYTES_MAX) {
            throw new IllegalArgumentException("node id is too long: " + votedFor);
        }
        slot.clear();
        slot.putLong(0, MAGIC).putLong(8, number).putLong(16, cacheId);
        slot.putLong(24, promised.end.term()).putLong(32, promised.end.index());
        slot.putLong(40, promised.hardState.term()).put(48, (byte) vote.length).put(49, vote);
        slot.putInt(CHECKSUM_AT, checksum(slot));
    }

    /** Makes the latest write durable. The background thread may call this too. */
    void sync() throws IOException {
        if (dirty) {
            dirty = false;
            file.sync(false);
            copy.sync(false);
        }
    }

    /** The caller must acknowledge nothing after this. */
    @Override
    public void close() throws IOException {
        try (file;
                copy) {
            if (!repairing && cacheId != ALWAYS_EXACT) {
                cacheId = ALWAYS_EXACT;
                write();
            }
            sync();
        } catch (DiskFullException e) {
            // The mark then counts as exact only until the machine restarts.
        }
    }
}
