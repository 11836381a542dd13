package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.storage.Disk.DiskFile;
import raft.storage.Mark.Promised;
import raft.storage.SnapshotFormat.Loaded;
import raft.storage.WalFormat.Before;
import raft.storage.WalFormat.SegmentHeader;
import raft.storage.WalRecovery.Sealed;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * The write-ahead log. It stores the hard state (term and vote), entries and truncations in one
 * append-only stream, so they keep their order, and one fsync covers them all.
 *
 * <p>{@link #append} collects a batch, {@link #sync} makes it durable with one write and one fsync.
 * After a {@link DiskFailedException}, the owner must halt the process and must not retry. After a
 * {@link DiskFullException}, the owner repeats the call until there is space.
 *
 * <p>The log consists of segments. Each segment is filled with zeros and synced before it is used,
 * so a later fsync does not have to write metadata. A batch never spans two segments. The next
 * segment (the spare) is prepared while most of the current one is still free. So the node notices
 * a full disk while the log still has room.
 *
 * <p>{@link #dropUnneeded} deletes segments whose entries a snapshot covers, oldest first. Recovery
 * does not need them, because each segment's header summarises all earlier records.
 *
 * <p>Used by one thread, which must never be interrupted. Only {@link #prepareSpare} and {@link
 * #syncMark} may be called by another thread. See {@link WalFormat} for the layout and {@link
 * WalRecovery} for the recovery at start.
 */
public final class Wal implements Closeable {
    public static final int DEFAULT_SEGMENT_BYTES = 16 << 20;

    private static final int HARD_STATE_PAYLOAD_BYTES_MAX = 64;
    private static final String NEW_SEGMENT = "new-segment.tmp";
    private static final String SPARE_SEGMENT = "spare-segment.tmp";

    /**
     * Damaged files get this prefix. A later {@link #open} deletes them once the log is intact
     * again.
     */
    private static final String ASIDE = "damaged-";

    private static final int BUFFER_BYTES_INITIAL = 4 << 10;
    private static final int BUFFER_BYTES_KEPT = 4 << 20;
    private static final int ZEROS_BYTES = 256 << 10;

    /** Disk space that must stay free for small files after a spare segment is created. */
    private static final long OTHER_FILES_BYTES = 1 << 20;

    private final Disk disk;
    private final int segmentBytes;
    private final LongSupplier salts;
    private final AtomicReference<@Nullable DiskFile> spare = new AtomicReference<>();
    private final Mark mark;

    private ByteBuffer batch = ByteBuffer.allocateDirect(BUFFER_BYTES_INITIAL);
    private int batchRecordCount;

    /**
     * Whether the batch's checksums were computed for the current segment. If so, part of the batch
     * may already be in that segment.
     */
    private boolean batchSealed;

    private long nextSequence;
    private DiskFile segment;
    private SegmentHeader header;
    private int offsetBytes;
    private boolean failed;

    /** Segments before the current one, oldest first. */
    private final ArrayDeque<Sealed> sealed = new ArrayDeque<>();

    /** Greatest index of any entry in the current segment. */
    private long segmentLastIndex;

    /** Summary of all appended records. {@link #synced} summarises only the durable ones. */
    private Before appended;

    private Before synced;

    /** Greatest index of any entry in the batch. */
    private long batchLastIndex;

    /**
     * Term and index of the most up-to-date entry (Raft paper, §5.4.1) appended since the log was
     * opened, even if it is not synced yet. A truncation does not lower it.
     */
    private LogEnd end = LogEnd.EMPTY;

    /**
     * A log that is ready for writing, and what was recovered from it.
     *
     * @param state the state machine's state in the snapshot; null if there is no snapshot
     */
    public record Opened(
            Wal wal, SnapshotStore snapshots, Recovered recovered, @Nullable SavedState state) {}

    /**
     * Recovers the log on {@code disk}, or starts a new one. Removes unfinished segments and wipes
     * a torn tail.
     *
     * <p>If the log or the snapshot is damaged, the log continues with the intact part. {@link
     * Recovered#lostEntries} then says whether the node may have acknowledged entries that are now
     * missing. The damaged files are renamed, and deleted only when nothing is missing any more.
     *
     * @param segmentBytes size of new segments; a multiple of 8, at least 4096
     * @param salts generates a salt for each segment's checksums; salts must never repeat, even
     *     across restarts
     * @throws CorruptLogException if the log or the snapshot is damaged, and no intact {@link Mark}
     *     says how far the log was durable; the node must not start
     * @throws DiskFailedException if writing failed
     */
    public static Opened open(Disk disk, int segmentBytes, LongSupplier salts) throws IOException {
        if (segmentBytes < 4096 || segmentBytes % 8 != 0) {
            throw new IllegalArgumentException("invalid segment size: " + segmentBytes);
        }
        Found found = Found.in(disk);
        WalRecovery.Tail tail = found.tail;
        Recovered recovered = found.recovered;
        try {
            // If the process was killed, the latest renames may not be durable yet.
            disk.syncDirectory();
            if (tail != null) {
                syncLastBatch(disk, tail);
            }
            // Write the mark before anything is removed. If the node crashes during the following
            // steps, it then still knows its vote and what it had acknowledged.
            Mark mark = Mark.open(disk, recovered);
            if (found.isDamaged() && tail != null) {
                copyAside(disk, tail.file());
            } else if (recovered.lostEntries()) {
                // Shows the repair even if both files of the mark are lost.
                disk.create(ASIDE + "log").close();
            }
            for (String unusable : found.recovery.unusable().reversed()) {
                disk.rename(unusable, ASIDE + unusable);
            }
            found.snapshots.clean(recovered.snapshot(), ASIDE);
            for (String name : disk.list()) {
                if (name.equals(NEW_SEGMENT)
                        || name.equals(SPARE_SEGMENT)
                        || (!found.isDamaged() && name.startsWith(ASIDE))) {
                    disk.delete(name);
                }
            }
            disk.syncDirectory();
            Wal wal =
                    tail == null
                            ? new Wal(disk, segmentBytes, salts, mark)
                            : new Wal(disk, segmentBytes, salts, mark, tail, found.recovery);
            wal.catchUpWith(recovered);
            return new Opened(wal, found.snapshots, recovered, found.state);
        } catch (DiskFailedException e) {
            throw e;
        } catch (IOException e) {
            throw new DiskFailedException("cannot prepare the log for writing", e);
        }
    }

    /**
     * Returns what {@link #open} would recover, without changing anything.
     *
     * @throws CorruptLogException like {@link #open}
     */
    public static Recovered read(Disk disk) throws IOException {
        return Found.in(disk).recovered;
    }

    /**
     * What is on the disk.
     *
     * @param tail null if there is no usable segment
     * @param damage the first damage that a crash cannot explain, or null
     */
    private record Found(
            SnapshotStore snapshots,
            @Nullable SavedState state,
            WalRecovery recovery,
            WalRecovery.@Nullable Tail tail,
            @Nullable CorruptLogException damage,
            Recovered recovered) {
        static Found in(Disk disk) throws IOException {
            SnapshotStore snapshots = new SnapshotStore(disk);
            Loaded loaded = snapshots.newest();
            Snapshot snapshot = loaded == null ? null : loaded.snapshot();
            List<String> names = disk.list().stream().filter(WalFormat::isSegmentName).toList();
            Mark.Reading mark = Mark.read(disk);
            Promised marked = mark.promised();
            WalRecovery recovery = new WalRecovery(mark);
            for (String name : names) {
                recovery.segment(name, disk.read(name), name.equals(names.getLast()));
            }
            WalRecovery.Tail tail = recovery.tail(snapshot);
            CorruptLogException damage =
                    snapshots.damage() != null ? snapshots.damage() : recovery.damage();
            if (!mark.isReadable() && damage != null) {
                throw damage;
            }
            if (!mark.isReadable() && tail != null && tail.garbage()) {
                throw new CorruptLogException(
                        tail.file(),
                        tail.offsetBytes(),
                        "end of the log",
                        "damaged, and the file '" + Mark.FILE + "' is damaged or missing too");
            }
            if (marked != null && damage == null && recovery.accountsForMark(snapshot)) {
                marked = new Promised(marked.hardState(), LogEnd.EMPTY);
            }
            Promised promised = recovery.promised().max(marked == null ? Promised.NOTHING : marked);
            // A log that reaches the mark shows its own end, even if the mark is late.
            boolean knowsLoss = mark.isExact() || recovery.reachesMark();
            Recovered recovered = recovery.recovered(snapshot, promised, knowsLoss);
            // A log of an early version has no mark, but then it was never in repair.
            boolean hadMark =
                    mark.exists() || disk.list().stream().anyMatch(name -> name.startsWith(ASIDE));
            if (hadMark
                    && !mark.isReadable()
                    && (marked == null || recovered.lostEntries() || tail == null)) {
                throw new CorruptLogException(
                        Mark.FILE, 0, "mark", "damaged or missing, and the log may be incomplete");
            }
            return new Found(
                    snapshots,
                    loaded == null ? null : loaded.state(),
                    recovery,
                    tail,
                    damage,
                    recovered);
        }

        boolean isDamaged() {
            return damage != null || recovered.lostEntries();
        }
    }

    /**
     * If the last process ended between write and fsync, the last batch may be only in the page
     * cache. Raft and the mark treat recovered records as durable, so this comes first.
     */
    private static void syncLastBatch(Disk disk, WalRecovery.Tail tail) throws IOException {
        try (DiskFile last = disk.open(tail.file())) {
            // After a failed fsync, the kernel treats the batch's pages as clean, and another
            // fsync alone would do nothing.
            ByteBuffer batch = tail.lastBatch();
            last.write(tail.offsetBytes() - batch.remaining(), batch);
            last.sync(true);
        }
    }

    private static void copyAside(Disk disk, String name) throws IOException {
        try (DiskFile copy = disk.create(ASIDE + name)) {
            copy.write(0, disk.read(name));
            copy.sync(true);
        }
    }

    private Wal(Disk disk, int segmentBytes, LongSupplier salts, Mark mark) throws IOException {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.salts = salts;
        this.mark = mark;
        this.nextSequence = 1;
        this.appended = Before.NOTHING;
        this.synced = appended;
        this.header = new SegmentHeader(1, drawSalt(salts), segmentBytes, synced);
        this.segment = createSegment(header);
        this.offsetBytes = WalFormat.SEGMENT_HEADER_BYTES;
    }

    private Wal(
            Disk disk,
            int segmentBytes,
            LongSupplier salts,
            Mark mark,
            WalRecovery.Tail tail,
            WalRecovery recovery)
            throws IOException {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.salts = salts;
        this.mark = mark;
        this.nextSequence = tail.nextSequence();
        this.header = tail.header();
        this.segment = disk.open(tail.file());
        this.offsetBytes = tail.offsetBytes();
        this.sealed.addAll(recovery.segments());
        this.segmentLastIndex = sealed.removeLast().lastIndex();
        this.appended = recovery.sum();
        this.synced = appended;
        if (tail.garbage()) {
            // The zeros must be durable before the first new record. New records reuse the old
            // sequence numbers, so an old record right after a new one could look valid.
            writeZeros(segment, tail.offsetBytes(), header.sizeBytes());
            segment.sync(true);
        }
    }

    /** Adds to the log what was found only in the snapshot or in the mark. */
    private void catchUpWith(Recovered recovered) throws IOException {
        if (!recovered.hardState().equals(synced.hardState())) {
            append(List.of(recovered.hardState()));
        }
        if (recovered.baseIndex() != synced.baseIndex()) {
            append(
                    List.of(
                            new LogWrite.StartAfter(
                                    recovered.baseIndex(), recovered.baseTerm(), false)));
        }
        sync();
        mark.sync();
    }

    /**
     * Returns a salt that is never 0. Payloads are stored XORed with the salt, and 0 would leave
     * them unchanged.
     */
    private static long drawSalt(LongSupplier salts) {
        return salts.getAsLong() | 1;
    }

    /**
     * Adds records to the batch; nothing is written yet.
     *
     * @throws IllegalStateException if the last {@link #sync} found the disk full and was not
     *     repeated
     */
    public void append(List<LogWrite> writes) {
        if (batchSealed) {
            throw new IllegalStateException("cannot append until the last sync has succeeded");
        }
        for (LogWrite write : writes) {
            switch (write) {
                case LogWrite.HardState state -> {
                    reserve(WalFormat.recordBytes(HARD_STATE_PAYLOAD_BYTES_MAX));
                    WalFormat.putHardState(batch, state, nextSequence++, batchRecordCount++);
                    appended = appended.with(state);
                }
                case LogWrite.Append append -> {
                    for (Entry entry : append.entries()) {
                        reserve(WalFormat.recordBytes(entry.payload().sizeBytes()));
                        WalFormat.putEntry(batch, entry, nextSequence++, batchRecordCount++);
                        batchLastIndex = Math.max(batchLastIndex, entry.index());
                    }
                    if (!append.entries().isEmpty()) {
                        Entry last = append.entries().getLast();
                        appended = appended.withLast(last.index());
                        end = end.max(new LogEnd(last.term(), last.index()));
                    }
                }
                case LogWrite.Truncate truncate -> {
                    reserve(WalFormat.recordBytes(0));
                    long from = truncate.fromIndex();
                    WalFormat.putTruncate(batch, from, nextSequence++, batchRecordCount++);
                    appended = appended.withLast(from - 1);
                }
                case LogWrite.StartAfter start -> {
                    reserve(WalFormat.recordBytes(0));
                    WalFormat.putStart(batch, start, nextSequence++, batchRecordCount++);
                    appended = appended.with(start);
                    end = end.max(new LogEnd(start.term(), start.index()));
                }
            }
        }
    }

    /**
     * Makes everything appended so far durable. Returns the number of bytes written, 0 if there was
     * nothing to do.
     *
     * @throws DiskFullException if there is no space; the batch is kept, so call again later
     * @throws DiskFailedException if writing failed; the process must halt
     */
    public int sync() throws DiskFailedException, DiskFullException {
        if (failed) {
            throw new IllegalStateException("the log is used after its disk failed");
        }
        if (batchRecordCount == 0) {
            return 0;
        }
        try {
            sealBatch();
            int batchBytes = batch.limit();
            segment.write(offsetBytes, batch.rewind());
            segment.sync(false);
            mark.logIsDurable(appended.hardState(), end);
            offsetBytes += batchBytes;
            batchRecordCount = 0;
            batchSealed = false;
            synced = appended;
            segmentLastIndex = Math.max(segmentLastIndex, batchLastIndex);
            batchLastIndex = 0;
            batch =
                    batch.capacity() > BUFFER_BYTES_KEPT
                            ? ByteBuffer.allocateDirect(BUFFER_BYTES_INITIAL)
                            : batch.clear();
            return batchBytes;
        } catch (DiskFullException e) {
            // The next call writes the whole batch again, so its fsync covers all of it.
            throw e;
        } catch (IOException e) {
            failed = true;
            throw new DiskFailedException("cannot write the log", e);
        }
    }

    /**
     * Chooses the segment for the batch, and computes the batch's checksums with that segment's
     * salt. Does nothing if the batch is already sealed.
     */
    private void sealBatch() throws IOException {
        if (batchSealed) {
            return;
        }
        int batchBytes = batch.position();
        if (batchBytes > header.sizeBytes() - offsetBytes) {
            roll(batchBytes);
        }
        WalFormat.seal(batch.flip(), header.salt());
        batchSealed = true;
    }

    /**
     * Deletes the segments that contain only entries covered by a snapshot.
     *
     * @return the number of deleted segments
     * @throws DiskFailedException if deleting failed; the process must halt
     */
    public int dropUnneeded() throws DiskFailedException {
        int droppedCount = 0;
        try {
            // Delete only from the front, so that the rest remains one stream.
            while (!sealed.isEmpty() && sealed.peekFirst().lastIndex() <= synced.baseIndex()) {
                disk.delete(sealed.removeFirst().file());
                // Sync each deletion: after a crash, an older segment must not reappear without
                // those after it.
                disk.syncDirectory();
                droppedCount++;
            }
        } catch (IOException e) {
            failed = true;
            throw new DiskFailedException("cannot remove a segment", e);
        }
        return droppedCount;
    }

    /** Returns the number of bytes that were appended but not synced. */
    public int pendingBytes() {
        return batchRecordCount == 0 ? 0 : batch.position();
    }

    /**
     * Returns whether it is time to call {@link #prepareSpare}: there is no spare, and an eighth of
     * the current segment is used. If the disk turns out to be full, the other seven eighths remain
     * for terms, votes, and commands that delete keys. Only the writing thread may call this.
     */
    public boolean spareWanted() {
        return offsetBytes > header.sizeBytes() / 8 && spare.get() == null;
    }

    /**
     * Preallocates the next segment, so that {@link #sync} does not have to wait for megabytes of
     * zeros. A thread other than the writing thread may call this, but calls must not overlap.
     *
     * @throws DiskFullException if there is no space for a segment: the node should accept no more
     *     data
     */
    public void prepareSpare() throws DiskFailedException, DiskFullException {
        try {
            if (spare.get() == null) {
                if (disk.usableBytes() < segmentBytes + OTHER_FILES_BYTES) {
                    throw new DiskFullException("no space for another segment of the log");
                }
                spare.set(preallocate(SPARE_SEGMENT, segmentBytes));
            }
        } catch (DiskFullException e) {
            throw e;
        } catch (IOException e) {
            throw new DiskFailedException("cannot preallocate a segment", e);
        }
    }

    /**
     * Makes the {@link Mark} durable. {@link #sync} leaves it in the page cache unless the term or
     * the vote changed. A second thread may call this.
     */
    public void syncMark() throws DiskFailedException {
        try {
            mark.sync();
        } catch (IOException e) {
            throw new DiskFailedException("cannot sync the file " + Mark.FILE, e);
        }
    }

    /** Closes the files. Records that were not synced are lost. */
    @Override
    public void close() throws IOException {
        segment.close();
        mark.close();
        DiskFile unused = spare.getAndSet(null);
        if (unused != null) {
            unused.close();
        }
    }

    private void reserve(int moreBytes) {
        if (batch.remaining() < moreBytes) {
            int neededBytes = Math.addExact(batch.position(), moreBytes);
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(neededBytes, neededBytes * 2));
            batch = larger.put(batch.flip());
        }
    }

    /**
     * Starts a new segment. The old one is already durable, because every {@link #sync} ends with
     * an fsync.
     */
    private void roll(int batchBytes) throws IOException {
        int neededBytes = Math.addExact(WalFormat.SEGMENT_HEADER_BYTES, batchBytes);
        long first = nextSequence - batchRecordCount;
        SegmentHeader next =
                new SegmentHeader(
                        first, drawSalt(salts), Math.max(segmentBytes, neededBytes), synced);
        // Create the segment first: if the disk is full, nothing has changed yet.
        DiskFile nextSegment = createSegment(next);
        segment.close();
        if (first > header.firstSequence()) {
            sealed.addLast(
                    new Sealed(WalFormat.segmentName(header.firstSequence()), segmentLastIndex));
        }
        // Otherwise the old segment was empty, and the new one has replaced it under the same name.
        // If that name were added to 'sealed', dropUnneeded would delete the new segment.
        segmentLastIndex = 0;
        header = next;
        segment = nextSegment;
        offsetBytes = WalFormat.SEGMENT_HEADER_BYTES;
    }

    private DiskFile createSegment(SegmentHeader newHeader) throws IOException {
        DiskFile prepared = newHeader.sizeBytes() == segmentBytes ? spare.get() : null;
        String temporary = prepared == null ? NEW_SEGMENT : SPARE_SEGMENT;
        DiskFile file = prepared == null ? preallocate(temporary, newHeader.sizeBytes()) : prepared;
        file.write(0, WalFormat.encodeHeader(newHeader));
        file.sync(true);
        disk.rename(temporary, WalFormat.segmentName(newHeader.firstSequence()));
        disk.syncDirectory();
        if (prepared != null) {
            // Clear this only after the rename, because the next spare uses the same temporary
            // name.
            spare.set(null);
        }
        return file;
    }

    private DiskFile preallocate(String name, long sizeBytes) throws IOException {
        DiskFile file = disk.create(name);
        try {
            writeZeros(file, 0, sizeBytes);
            file.sync(true);
            return file;
        } catch (DiskFullException e) {
            // Free the space, because other files may need it.
            file.close();
            disk.delete(name);
            throw e;
        }
    }

    private static void writeZeros(DiskFile file, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(Math.clamp(to - from, 0, ZEROS_BYTES));
        for (long at = from; at < to; at += zeros.limit()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
            file.write(at, zeros);
        }
    }
}
