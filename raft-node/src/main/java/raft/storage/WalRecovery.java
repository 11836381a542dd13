package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.LogWrite.HardState;
import raft.core.Recovered;
import raft.core.Snapshot;
import raft.storage.Mark.Promised;
import raft.storage.WalFormat.SegmentHeader;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the segments of a log in order and decides what survived. Does no I/O.
 *
 * <p>The log ends before the first unreadable record. If that record is in the last segment and
 * lacks some of its bytes ({@link BrokenRecord}), a crash may have interrupted its write. Damage
 * that leaves zeros looks the same. Only the {@link Mark}, a file that says how far the log was
 * durable, can reveal such damage. If a crash cannot explain the unreadable record, durable bytes
 * are damaged ({@link #damage}). The records after the damage cannot be replayed. They are only
 * searched for votes and entries ({@link #promised}), because other nodes may rely on those.
 *
 * <p>Even if valid records follow the unreadable one, a crash can explain it if they are in the
 * same batch. The records of a batch are written together, and their sectors reach the disk in any
 * order. So after a power loss, a record may be missing while a later one exists. Segments are
 * preallocated with zeros, so a sector that was never written contains only zeros. Recovery uses
 * this to tell a missing sector from a damaged one.
 */
final class WalRecovery {

    /** Contiguous entries, starting after {@code heldFrom}. */
    private final List<Entry> entries = new ArrayList<>();

    /** The log starts after this index, according to the records read so far. */
    private long baseIndex;

    private long baseTerm;

    /**
     * The available entries start after this index. If older segments were deleted, it can be
     * greater than {@link #baseIndex} at first. A later {@link LogWrite.StartAfter} record then
     * moves the base index forward.
     */
    private long heldFrom;

    private HardState hardState = HardState.INITIAL;
    private long nextSequence = 1;
    private final List<Sealed> segments = new ArrayList<>();
    private long segmentLastIndex;
    private @Nullable Tail tail;
    private String file = "";
    private @Nullable CorruptLogException damage;
    private final List<String> unusable = new ArrayList<>();
    private Promised promised = Promised.NOTHING;

    /** The entry that the {@link Mark} names. */
    private final LogEnd marked;

    private final boolean isMarkFinal;
    private final LostRecords lost;

    private boolean markedWasRead;

    /**
     * Where the log continues.
     *
     * @param file name of the last segment
     * @param header its header
     * @param offsetBytes where its next record goes
     * @param nextSequence that record's sequence number
     * @param lastBatch the records that were written last, which end at {@code offsetBytes}
     * @param garbage whether anything but zeros follows. These bytes must be wiped before writing,
     *     or a later recovery could read old records as the continuation of new ones
     */
    record Tail(
            String file,
            SegmentHeader header,
            int offsetBytes,
            long nextSequence,
            ByteBuffer lastBatch,
            boolean garbage) {}

    /**
     * A segment on the disk.
     *
     * @param lastIndex greatest index of any entry in it, 0 if it has none
     */
    record Sealed(String file, long lastIndex) {}

    WalRecovery(Mark.Reading mark) {
        this.marked = mark.known().end();
        this.isMarkFinal = mark.isFinal();
        this.lost = new LostRecords(mark);
    }

    /**
     * Reads the next segment. The caller must pass the segments in the order of their names.
     *
     * @param last whether no other segment follows
     */
    void segment(String name, ByteBuffer bytes, boolean last) {
        file = name;
        try {
            if (damage == null) {
                SegmentHeader header = checkedHeader(bytes);
                // Nothing is ever written beyond the size in the header.
                read(
                        header,
                        bytes.slice(0, (int) Math.min(bytes.limit(), header.sizeBytes())),
                        last);
                return;
            }
        } catch (CorruptLogException e) {
            damage = e;
            lost.follow(hardState, lastEnd());
        }
        unusable.add(name);
        lost.readSegment(bytes);
    }

    private void read(SegmentHeader header, ByteBuffer bytes, boolean last) {
        segmentLastIndex = 0;
        int offset = WalFormat.SEGMENT_HEADER_BYTES;
        int batchOffset = offset;
        ByteBuffer completed = ByteBuffer.allocate(0);
        try {
            int sizeBytes;
            while ((sizeBytes = WalFormat.validRecordBytes(bytes, offset, header.salt())) >= 0) {
                long sequence = WalFormat.sequence(bytes, offset);
                if (sequence != nextSequence) {
                    throw corrupt(offset, "has the wrong sequence number " + sequence);
                }
                replay(bytes, offset, header.salt());
                if (WalFormat.batchFirstSequence(bytes, offset) == sequence) {
                    batchOffset = offset;
                }
                nextSequence++;
                offset += sizeBytes;
            }
            if (WalFormat.dataEnd(bytes) > offset) {
                checkTornByCrash(bytes, offset, header.salt(), last);
                BrokenRecord broken = new BrokenRecord(bytes, offset, header.salt());
                ByteBuffer whole = broken.completed();
                if (whole != null && isNextAndUnmarked(whole)) {
                    replay(whole, 0, header.salt());
                    nextSequence++;
                    completed = whole;
                } else if (broken.isDamaged() && !isMarkFinal) {
                    throw corrupt(offset, "damaged, and not by a crash: it was written completely");
                }
            }
            if (header.sizeBytes() != bytes.limit()) {
                throw corrupt(
                        offset,
                        "the file has "
                                + bytes.limit()
                                + " bytes instead of "
                                + header.sizeBytes());
            }
        } catch (CorruptLogException e) {
            damage = e;
            lost.follow(hardState, lastEnd());
            lost.read(bytes, offset, header.salt());
        }
        int end = offset + completed.limit();
        ByteBuffer lastBatch =
                ByteBuffer.allocate(end - batchOffset)
                        .put(bytes.slice(batchOffset, offset - batchOffset))
                        .put(completed)
                        .flip();
        boolean garbage = damage != null || WalFormat.dataEnd(bytes) > end;
        tail = new Tail(file, header, end, nextSequence, lastBatch, garbage);
        segments.add(new Sealed(file, segmentLastIndex));
    }

    /** The entry that the mark names was durable, so it is not torn. */
    private boolean isNextAndUnmarked(ByteBuffer record) {
        return WalFormat.sequence(record, 0) == nextSequence
                && !WalFormat.end(record, 0).equals(marked);
    }

    /** Returns the first damage that a crash cannot explain, or null. */
    @Nullable CorruptLogException damage() {
        return damage;
    }

    /**
     * Returns what this node had promised, as far as the damaged part of the log still shows it.
     */
    Promised promised() {
        return promised.max(lost.promised());
    }

    /**
     * Returns whether the entry that the mark names was read, or lies within the snapshot. If so,
     * and the log is undamaged, no commit can depend on a lost entry.
     *
     * <p>The log may still be less up-to-date than the mark, because a leader can replace the
     * marked entry with entries of an earlier term (Figure 8). Those entries do not move the mark.
     * That is safe: the leader commits them only together with an entry of its own term, and that
     * entry moves the mark.
     */
    boolean accountsForMark(@Nullable Snapshot snapshot) {
        return markedWasRead || (snapshot != null && snapshot.index() >= marked.index());
    }

    /** Returns whether a record that is still readable reaches as far as the mark. */
    boolean reachesMark() {
        return promised().end().max(lastEnd()).compareTo(marked) >= 0;
    }

    /** Returns the segments that cannot be used because of the damage, in order. */
    List<String> unusable() {
        return List.copyOf(unusable);
    }

    /**
     * Checks that no entries are missing between {@code snapshot} and the log. If some are, all
     * segments become unusable.
     *
     * @return where writing continues; null if there is no usable segment
     */
    @Nullable Tail tail(@Nullable Snapshot snapshot) {
        CorruptLogException gap = gap(snapshot);
        if (gap != null) {
            damage = damage == null ? gap : damage;
            promised = promised.max(new Promised(hardState, lastEnd()));
            unusable.addAll(0, segments.stream().map(Sealed::file).toList());
            segments.clear();
            tail = null;
        }
        return tail;
    }

    /** Returns what is missing between the snapshot and the log, or null if they fit together. */
    private @Nullable CorruptLogException gap(@Nullable Snapshot snapshot) {
        long snapshotIndex = snapshot == null ? 0 : snapshot.index();
        if (tail == null) {
            return snapshot == null
                    ? null
                    : new CorruptLogException(
                            SnapshotFormat.fileName(snapshotIndex),
                            0,
                            "snapshot",
                            "the log is missing");
        }
        String first = segments.getFirst().file;
        if (heldFrom != baseIndex) {
            return new CorruptLogException(
                    first,
                    0,
                    "segment header",
                    "entries "
                            + (baseIndex + 1)
                            + " to "
                            + heldFrom
                            + " are missing, and so are the segments before this one");
        }
        if (snapshotIndex < baseIndex) {
            return new CorruptLogException(
                    first,
                    0,
                    "log",
                    "begins after index "
                            + baseIndex
                            + ", but "
                            + (snapshot == null
                                    ? "there is no snapshot"
                                    : "the newest snapshot ends at index " + snapshotIndex));
        }
        return null;
    }

    private LogEnd lastEnd() {
        return entries.isEmpty()
                ? new LogEnd(baseTerm, baseIndex)
                : new LogEnd(entries.getLast().term(), entries.getLast().index());
    }

    /**
     * Combines the usable segments with the snapshot. Pass the same snapshot as to {@link #tail}.
     *
     * @param known the newest term, vote and log end that this node may have promised
     * @param knowsLoss see {@link Recovered#knowsLoss}
     */
    Recovered recovered(@Nullable Snapshot snapshot, Promised known, boolean knowsLoss) {
        HardState newest = known.max(new Promised(hardState, LogEnd.EMPTY)).hardState();
        if (tail != null && (snapshot == null || holds(snapshot))) {
            return new Recovered(
                    newest, snapshot, baseIndex, baseTerm, entries, known.end(), knowsLoss);
        }
        // The log is missing, ends before the snapshot or contradicts it. Use the snapshot alone.
        long index = snapshot == null ? 0 : snapshot.index();
        long term = snapshot == null ? 0 : snapshot.term();
        return new Recovered(newest, snapshot, index, term, List.of(), known.end(), knowsLoss);
    }

    private boolean holds(Snapshot snapshot) {
        long index = snapshot.index();
        long term =
                index == baseIndex
                        ? baseTerm
                        : index <= lastIndex()
                                ? entries.get((int) (index - heldFrom - 1)).term()
                                : -1;
        return term == snapshot.term();
    }

    /** Returns a summary of all records. */
    WalFormat.Before sum() {
        return new WalFormat.Before(hardState, baseIndex, baseTerm, lastIndex());
    }

    /** Returns all usable segments, in order. */
    List<Sealed> segments() {
        return List.copyOf(segments);
    }

    private long lastIndex() {
        return heldFrom + entries.size();
    }

    private SegmentHeader checkedHeader(ByteBuffer bytes) throws CorruptLogException {
        SegmentHeader header = WalFormat.decodeHeader(bytes);
        if (header == null) {
            // A segment gets its name only after its header is durable, so a crash cannot explain
            // this.
            throw new CorruptLogException(
                    file, 0, "segment header", "damaged or in an unknown format");
        }
        if (!file.equals(WalFormat.segmentName(header.firstSequence()))) {
            throw new CorruptLogException(
                    file,
                    0,
                    "segment header",
                    "sequence number " + header.firstSequence() + " does not match the file name");
        }
        if (tail == null) {
            beginWith(header);
        } else {
            checkContinues(header);
        }
        if (header.firstSequence() != nextSequence) {
            throw new CorruptLogException(
                    file,
                    0,
                    "segment header",
                    "the segment before it ends at record "
                            + (nextSequence - 1)
                            + "; records up to "
                            + (header.firstSequence() - 1)
                            + " are missing");
        }
        return header;
    }

    /**
     * Starts with the oldest segment that exists. {@link #gap} later checks whether a snapshot
     * covers the segments before it.
     */
    private void beginWith(SegmentHeader header) {
        WalFormat.Before before = header.before();
        nextSequence = header.firstSequence();
        hardState = before.hardState();
        baseIndex = before.baseIndex();
        baseTerm = before.baseTerm();
        heldFrom = before.lastIndex();
    }

    /** Checks that the header's summary matches the records read so far. */
    private void checkContinues(SegmentHeader header) throws CorruptLogException {
        WalFormat.Before read = sum();
        if (header.firstSequence() == nextSequence && !header.before().equals(read)) {
            throw new CorruptLogException(
                    file,
                    0,
                    "segment header",
                    "expects " + header.before() + ", but earlier segments give " + read);
        }
    }

    private void replay(ByteBuffer bytes, int offset, long salt) throws CorruptLogException {
        try {
            switch (WalFormat.type(bytes, offset)) {
                case WalFormat.HARD_STATE ->
                        replayHardState(WalFormat.hardState(bytes, offset, salt));
                case WalFormat.ENTRY -> replayEntry(WalFormat.entry(bytes, offset, salt));
                case WalFormat.TRUNCATE -> replayTruncate(WalFormat.index(bytes, offset));
                case WalFormat.START -> replayStart(WalFormat.start(bytes, offset));
                default -> throw new IllegalArgumentException("unknown type");
            }
        } catch (IllegalArgumentException e) {
            throw corrupt(offset, "impossible content: " + e.getMessage());
        }
    }

    private void replayHardState(HardState next) {
        if (next.term() < hardState.term()) {
            throw new IllegalArgumentException(
                    "term falls from " + hardState.term() + " to " + next.term());
        }
        hardState = next;
    }

    private void replayEntry(Entry entry) {
        if (entry.index() != lastIndex() + 1) {
            throw new IllegalArgumentException(
                    "entry " + entry.index() + " after entry " + lastIndex());
        }
        long lastTerm = entries.isEmpty() ? baseTerm : entries.getLast().term();
        if (entry.term() < lastTerm) {
            throw new IllegalArgumentException(
                    "term falls from " + lastTerm + " to " + entry.term());
        }
        entries.add(entry);
        markedWasRead |= entry.index() == marked.index() && entry.term() == marked.term();
        segmentLastIndex = Math.max(segmentLastIndex, entry.index());
    }

    private void replayTruncate(long fromIndex) {
        if (fromIndex <= baseIndex || fromIndex > lastIndex()) {
            throw new IllegalArgumentException(
                    "truncation from "
                            + fromIndex
                            + ", but the log goes from "
                            + (baseIndex + 1)
                            + " to "
                            + lastIndex());
        }
        if (fromIndex <= heldFrom) {
            entries.clear();
            heldFrom = fromIndex - 1;
        } else {
            entries.subList((int) (fromIndex - heldFrom - 1), entries.size()).clear();
        }
    }

    private void replayStart(LogWrite.StartAfter start) {
        long index = start.index();
        if (index < baseIndex || (start.keepsSuffix() && index > lastIndex())) {
            throw new IllegalArgumentException(
                    "the new start of the log is after index "
                            + index
                            + ", but the log goes from "
                            + (baseIndex + 1)
                            + " to "
                            + lastIndex());
        }
        if (!start.keepsSuffix()) {
            entries.clear();
            heldFrom = index;
        } else if (index > heldFrom) {
            Entry last = entries.get((int) (index - heldFrom - 1));
            if (last.term() != start.term()) {
                throw new IllegalArgumentException(
                        "the new start of the log is after entry "
                                + index
                                + " of term "
                                + start.term()
                                + ", but that entry has term "
                                + last.term());
            }
            entries.subList(0, (int) (index - heldFrom)).clear();
            heldFrom = index;
        }
        baseIndex = index;
        baseTerm = start.term();
    }

    /** Throws unless a crash explains the unreadable record at offset {@code bad}. */
    private void checkTornByCrash(ByteBuffer bytes, int bad, long salt, boolean last)
            throws CorruptLogException {
        if (!last) {
            throw corrupt(bad, "damaged, and not by a crash: a later segment exists");
        }
        for (int at = bad + 8; at <= bytes.limit() - WalFormat.RECORD_HEADER_BYTES; ) {
            int sizeBytes = WalFormat.validRecordBytes(bytes, at, salt);
            if (sizeBytes < 0) {
                at += 8;
                continue;
            }
            if (WalFormat.batchFirstSequence(bytes, at) > nextSequence
                    || !BrokenRecord.lacksSector(bytes, bad, at)) {
                throw corrupt(
                        bad,
                        "damaged, and not by a crash: valid record "
                                + WalFormat.sequence(bytes, at)
                                + " follows at offset "
                                + at);
            }
            at += sizeBytes;
        }
    }

    private CorruptLogException corrupt(int offset, String reason) {
        return new CorruptLogException(file, offset, "record " + nextSequence, reason);
    }
}
