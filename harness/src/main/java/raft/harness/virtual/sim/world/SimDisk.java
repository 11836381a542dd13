package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.Keyed;
import raft.storage.Disk;
import raft.storage.DiskFullException;
import raft.storage.WalFormat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A node's simulated disk. It holds the data that a running process reads (the page cache), and
 * knows which part of it would survive a power loss.
 *
 * <p>An fsync without metadata (fdatasync) takes virtual time. The simulated node calls {@link
 * #syncMark} when the fsync begins, and {@link #completeSync} when it ends. If the power fails in
 * between, any part of the unsynced data may be lost.
 *
 * <p>All other fsyncs complete at once. A power loss may undo the creation, renaming or deletion of
 * any file since the last fsync of the directory.
 */
final class SimDisk implements Disk {
    static final int SECTOR_BYTES = 512;

    /** A method that damages files returns this text if it finds too little data. */
    static final String NO_DAMAGE = "has nothing to damage yet";

    /** Identifies the disk. A real node picks this number at random when its disk is empty. */
    int number = 1;

    /**
     * Content of the file in which the node remembers the IDs of the other nodes' data directories.
     * A power loss does not affect this file.
     */
    @Nullable String peersFile;

    private final TreeMap<String, Content> files = new TreeMap<>();
    private final List<Write> unsynced = new ArrayList<>();

    /** Files created, renamed or deleted since the directory was last synced, oldest first. */
    private final List<Rename> directoryChanges = new ArrayList<>();

    /** Number of active faults that make the disk full. */
    int fullCount;

    /** Number of active faults that make every write fail. */
    int errorCount;

    /** Whether the next sync fails. The one after it succeeds, as on Linux after a write error. */
    boolean nextSyncFails;

    /** Whether {@link #nextSyncFails} made a sync fail since the process started. */
    private boolean syncFailed;

    private boolean lostMarkedWrite;
    private boolean isMarkLate;

    int renamedCount;

    /** Number of renamed files that replaced an existing file. */
    int replacedCount;

    /** Number of writes since the run began, synced or not. */
    private long writeCount;

    /** Every power loss begins a new page cache. */
    private long cacheId = 1;

    private static final class Content {
        /** Use {@link #writable} to change these bytes. */
        byte[] bytes = new byte[0];

        /** Whether a reader or another disk uses the same array (copy on write). */
        boolean shared;

        int usedBytes;

        /**
         * Start positions of the writes whose data is still in the file. A write at position 0 is
         * not listed.
         */
        final ArrayList<Integer> starts = new ArrayList<>();

        byte[] writable() {
            if (shared) {
                bytes = bytes.clone();
                shared = false;
            }
            return bytes;
        }

        /** Notes that data from this position on is lost, at least in part. */
        void endsAt(int position) {
            usedBytes = Math.min(usedBytes, position);
            while (!starts.isEmpty() && starts.getLast() >= position) {
                starts.removeLast();
            }
        }

        /**
         * Whether an fsync without metadata was requested for this file. Only then does {@link
         * #completeSync} make the file's writes durable.
         */
        boolean syncAsked;

        /** The number of the first write after that request. */
        long firstUnaskedWrite;

        /**
         * The writes that no fsync has asked for, and that are older than all in {@link #unsynced}.
         * The log's mark has such writes.
         */
        final List<Write> cached = new ArrayList<>();
    }

    /** An unsynced write, which a power loss may undo. */
    private record Write(long number, Content file, int position, byte[] before) {
        int sizeBytes() {
            return before.length;
        }

        void restore() {
            System.arraycopy(before, 0, file.writable(), position, before.length);
            file.endsAt(position);
        }
    }

    /** A name and the file that had it before a change. The file is null if the name was unused. */
    private record Named(String name, @Nullable Content before) {}

    /** An unsynced, atomic change of one or two names, which a power loss may undo. */
    private record Rename(List<Named> names) {}

    /**
     * Returns a mark for all writes so far. {@link #completeSync} makes them durable if an fsync of
     * their file has begun.
     */
    long syncMark() {
        return writeCount;
    }

    /**
     * Returns whether a power loss may have undone writes of the log's mark since the last start.
     */
    boolean isMarkLate() {
        return isMarkLate;
    }

    void markRenewed() {
        isMarkLate = false;
    }

    /** Returns whether a failed sync of this process has also dropped a write of the mark. */
    boolean hasLostMarkedWrite() {
        return syncFailed && lostMarkedWrite;
    }

    /** Begins a new page cache. The kernel may have written the old one on its own. */
    private void dropCache(boolean wasWritten) {
        cacheId++;
        for (Content file : files.values()) {
            if (!wasWritten && !file.cached.isEmpty()) {
                file.cached.reversed().forEach(Write::restore);
                isMarkLate = true;
            }
            file.cached.clear();
        }
    }

    void completeSync(long mark) {
        for (Write write : unsynced) {
            if (write.number < mark
                    && write.file.syncAsked
                    && write.number >= write.file.firstUnaskedWrite) {
                write.file.cached.add(write);
            }
        }
        unsynced.removeIf(write -> write.number < mark && write.file.syncAsked);
    }

    /** Forgets all unfinished syncs, because the process has ended. */
    void forgetSyncs() {
        syncFailed = false;
        unsynced.forEach(write -> write.file.syncAsked = false);
    }

    /**
     * Returns the name of a file that has unsynced data, or null. Ignores temporary files and
     * copies of damaged files.
     */
    @Nullable String unsyncedFile() {
        for (Write write : unsynced) {
            for (Map.Entry<String, Content> file : files.entrySet()) {
                if (file.getValue() == write.file && isInUse(file.getKey())) {
                    return file.getKey();
                }
            }
        }
        return null;
    }

    /** Returns false for temporary files and copies of damaged files. */
    static boolean isInUse(String name) {
        return !name.endsWith(".tmp") && !name.startsWith("damaged-");
    }

    private void nameChanges(String... names) {
        List<Named> before = new ArrayList<>();
        for (String name : names) {
            before.add(new Named(name, files.get(name)));
        }
        directoryChanges.add(new Rename(before));
    }

    /** Undoes all unsynced directory changes except the first {@code keptCount}. */
    private void undoNames(int keptCount) {
        for (int i = directoryChanges.size() - 1; i >= keptCount; i--) {
            undo(directoryChanges.get(i));
        }
        directoryChanges.clear();
    }

    /**
     * Undoes a random subset of the unsynced directory changes. They may reach the disk in any
     * order, except that changes to one file name stay in order.
     */
    private void undoAnyNames(long key) {
        Set<String> settled = new TreeSet<>();
        for (int i = directoryChanges.size() - 1; i >= 0; i--) {
            Rename change = directoryChanges.get(i);
            boolean reached =
                    (Keyed.part(key, i) & 1) == 0
                            || change.names.stream().anyMatch(one -> settled.contains(one.name));
            if (reached) {
                change.names.forEach(one -> settled.add(one.name));
            } else {
                undo(change);
            }
        }
        directoryChanges.clear();
    }

    private void undo(Rename change) {
        for (Named named : change.names) {
            if (named.before == null) {
                files.remove(named.name);
            } else {
                files.put(named.name, named.before);
            }
        }
    }

    /** Returns a copy, including the unsynced data. It is valid only until this disk changes. */
    SimDisk copy() {
        SimDisk copy = new SimDisk();
        Map<Content, Content> copies =
                new HashMap<>(); // Never iterated, so its order does not matter.
        files.forEach((name, content) -> copy.files.put(name, copyOf(content, copies)));
        for (Write write : unsynced) {
            Content file = copyOf(write.file, copies);
            copy.unsynced.add(new Write(write.number, file, write.position, write.before));
        }
        for (Rename change : directoryChanges) {
            List<Named> names = new ArrayList<>();
            for (Named named : change.names) {
                names.add(
                        named.before == null
                                ? named
                                : new Named(named.name, copyOf(named.before, copies)));
            }
            copy.directoryChanges.add(new Rename(names));
        }
        copy.writeCount = writeCount;
        copy.cacheId = cacheId;
        copy.isMarkLate = isMarkLate;
        return copy;
    }

    private static Content copyOf(Content content, Map<Content, Content> copies) {
        return copies.computeIfAbsent(
                content,
                one -> {
                    Content copy = new Content();
                    copy.bytes = one.bytes;
                    copy.shared = true;
                    copy.usedBytes = one.usedBytes;
                    copy.starts.addAll(one.starts);
                    copy.syncAsked = one.syncAsked;
                    return copy;
                });
    }

    /** Replaces the disk by an empty one. */
    void wipe() {
        number++;
        peersFile = null;
        files.clear();
        unsynced.clear();
        directoryChanges.clear();
    }

    /** Ends all faults of the disk. */
    void works() {
        fullCount = 0;
        errorCount = 0;
        nextSyncFails = false;
    }

    boolean isFaulty() {
        return fullCount > 0 || errorCount > 0 || syncFailed;
    }

    private void checkWritable(boolean grows) throws IOException {
        if (errorCount > 0) {
            throw new IOException("Input/output error");
        }
        if (fullCount > 0 && grows) {
            throw new DiskFullException("No space left on device");
        }
    }

    /**
     * Drops a file's unsynced data after a failed fsync, as Linux may do.
     *
     * <p>A simulated process writes its mark when the log's fsync begins, but a real one when it
     * has succeeded. So a mark that speaks of the lost data goes too.
     */
    private void loseUnsynced(Content file) {
        List<Content> marks =
                list().stream()
                        .filter(name -> name.startsWith("mark"))
                        .map(this::existing)
                        .toList();
        boolean isMark = marks.contains(file);
        List<Write> lost =
                unsynced.stream()
                        .dropWhile(write -> write.file != file)
                        .filter(write ->
                                write.file == file || (!isMark && marks.contains(write.file)))
                        .toList();
        lost.reversed().forEach(Write::restore);
        lostMarkedWrite = lost.stream().anyMatch(write -> write.file != file);
        unsynced.removeAll(lost);
    }

    /**
     * The effect of a power loss.
     *
     * @param writeCount number of lost writes
     * @param torn whether a part of one lost write survived
     */
    record Loss(int writeCount, boolean torn) {}

    /**
     * Simulates a power loss. A random prefix of the unsynced writes survives, plus random sectors
     * of the next write.
     */
    Loss losePower(long key) {
        int kept = unsynced.isEmpty() ? 0 : Keyed.below(key, unsynced.size() + 1);
        for (int i = unsynced.size() - 1; i > kept; i--) {
            unsynced.get(i).restore();
        }
        Loss loss =
                new Loss(
                        unsynced.size() - kept,
                        kept < unsynced.size() && tear(unsynced.get(kept), Keyed.part(key, 1)));
        unsynced.clear();
        isMarkLate |= loss.writeCount > 0;
        dropCache(Keyed.below(Keyed.part(key, 4), 4) == 0);
        if ((Keyed.part(key, 3) & 1) == 0) {
            undoNames(Keyed.below(Keyed.part(key, 2), directoryChanges.size() + 1));
        } else {
            undoAnyNames(Keyed.part(key, 2));
        }
        return loss;
    }

    /**
     * Simulates a power loss after which a given share of the unsynced bytes survives, oldest
     * first.
     *
     * @param keptPercent 0 to 99
     */
    Loss losePowerKeeping(int keptPercent) {
        long bytes = 0;
        for (Write write : unsynced) {
            bytes += write.sizeBytes();
        }
        long kept = bytes * keptPercent / 100;
        int lostCount = 0;
        boolean torn = false;
        long before = bytes;
        for (int i = unsynced.size() - 1; i >= 0; i--) {
            Write write = unsynced.get(i);
            before -= write.sizeBytes();
            if (before + write.sizeBytes() <= kept) {
                break;
            }
            int from = (int) Math.max(0, kept - before);
            System.arraycopy(
                    write.before,
                    from,
                    write.file.writable(),
                    write.position + from,
                    write.sizeBytes() - from);
            write.file.endsAt(write.position);
            lostCount++;
            torn |= from > 0;
        }
        unsynced.clear();
        isMarkLate |= lostCount > 0;
        dropCache(false);
        undoNames(directoryChanges.size() * keptPercent / 100);
        return new Loss(lostCount, torn);
    }

    /**
     * Gives a file other bytes. A power loss does not undo that.
     *
     * @param bytes null deletes the file
     */
    void damage(String name, byte @Nullable [] bytes) {
        files.remove(name);
        if (bytes != null) {
            Content content = new Content();
            content.bytes = bytes;
            files.put(name, content);
        }
        syncDirectory();
    }

    /** Deletes all segments of the log. A power loss does not bring them back. */
    String deleteLog() {
        List<String> segments = list().stream().filter(WalFormat::isSegmentName).toList();
        segments.forEach(files::remove);
        syncDirectory();
        return "has lost its log of " + segments.size() + " files";
    }

    /** Flips one bit near the end of the last record. */
    String flipLastRecord(long key) {
        String name = segmentWithRecords();
        if (name.isEmpty()) {
            return NO_DAMAGE;
        }
        // Every record is at least 40 bytes long, so the last 24 bytes belong to the last record.
        int offset = dataEnd(existing(name).bytes) - 1 - Keyed.below(key, 24);
        return flip(name, offset, Keyed.part(key, 1)) + ", in the last record";
    }

    /** Overwrites the last bytes of the newest segment's records with zeros. */
    String zeroLogEnd(int bytes) {
        String name = segmentWithRecords();
        if (name.isEmpty()) {
            return NO_DAMAGE;
        }
        Content content = existing(name);
        int end = dataEnd(content.bytes);
        int from = Math.max(WalFormat.SEGMENT_HEADER_BYTES, end - bytes);
        Arrays.fill(content.writable(), from, end, (byte) 0);
        content.endsAt(from);
        if (!content.starts.isEmpty()) {
            content.starts.removeLast(); // This write is damaged now.
        }
        return "has zeros instead of the last " + (end - from) + " bytes of " + name;
    }

    /** Returns the newest segment with a record, or "". */
    private String segmentWithRecords() {
        return list().reversed().stream()
                .filter(WalFormat::isSegmentName)
                .filter(name -> dataEnd(existing(name).bytes) > WalFormat.SEGMENT_HEADER_BYTES)
                .findFirst()
                .orElse("");
    }

    /** Returns the position after the last byte that is not zero. */
    static int dataEnd(byte[] bytes) {
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /**
     * Undoes a write, but keeps some of its sectors: the first few, or a random selection. Returns
     * whether the write is now torn: some sectors are written and others are not.
     */
    private static boolean tear(Write write, long key) {
        byte[] after =
                Arrays.copyOfRange(
                        write.file.bytes, write.position, write.position + write.sizeBytes());
        write.restore();
        int first = write.position / SECTOR_BYTES;
        int last = (write.position + write.sizeBytes() - 1) / SECTOR_BYTES;
        boolean inOrder = (key & 1) == 0;
        int cutAt = first + Keyed.below(Keyed.part(key, 1), last - first + 2);
        int writtenCount = 0;
        for (int sector = first; sector <= last; sector++) {
            boolean written = inOrder ? sector < cutAt : (Keyed.part(key, sector) & 1) == 0;
            if (written) {
                writtenCount++;
                int from = Math.max(write.position, sector * SECTOR_BYTES);
                int to = Math.min(write.position + write.sizeBytes(), (sector + 1) * SECTOR_BYTES);
                System.arraycopy(
                        after, from - write.position, write.file.writable(), from, to - from);
            }
        }
        return writtenCount > 0 && writtenCount <= last - first;
    }

    /**
     * Flips a bit in the first half of a random file's data. The file's newest write stays intact,
     * so that valid records follow the damage.
     */
    String flipOldBit(long key) {
        List<String> candidates = new ArrayList<>();
        files.forEach((name, content) -> {
            if (content.usedBytes >= 8 * SECTOR_BYTES && !content.starts.isEmpty()) {
                candidates.add(name);
            }
        });
        if (candidates.isEmpty()) {
            return NO_DAMAGE;
        }
        String name = candidates.get(Keyed.below(key, candidates.size()));
        Content content = existing(name);
        int bound = Math.min(content.usedBytes / 2, content.starts.getLast());
        return flip(name, Keyed.below(Keyed.part(key, 1), bound), Keyed.part(key, 2));
    }

    private String flip(String name, int offset, long key) {
        existing(name).writable()[offset] ^= (byte) (1 << Keyed.below(key, 8));
        return "has a flipped bit at byte " + offset + " of " + name;
    }

    // ---- Disk ----

    @Override
    public List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public long cacheId() {
        return cacheId;
    }

    @Override
    public long usableBytes() {
        return fullCount > 0 ? 0 : Long.MAX_VALUE;
    }

    @Override
    public ByteBuffer read(String name) {
        Content content = existing(name);
        content.shared = true;
        return ByteBuffer.wrap(content.bytes);
    }

    @Override
    public ByteBuffer read(String name, long positionBytes, int sizeBytes) throws IOException {
        if (!files.containsKey(name)) {
            throw new NoSuchFileException(name);
        }
        byte[] whole = existing(name).bytes;
        int from = (int) Math.min(positionBytes, whole.length);
        int to = from + Math.min(sizeBytes, whole.length - from);
        return ByteBuffer.wrap(Arrays.copyOfRange(whole, from, to));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        checkWritable(true);
        nameChanges(name);
        Content content = new Content();
        files.put(name, content);
        return new OpenFile(content);
    }

    @Override
    public DiskFile open(String name) throws FileNotFoundException {
        Content content = files.get(name);
        if (content == null) {
            throw new FileNotFoundException(name);
        }
        return new OpenFile(content);
    }

    @Override
    public void rename(String from, String to) {
        Content content = existing(from);
        nameChanges(from, to);
        files.remove(from);
        renamedCount++;
        if (files.put(to, content) != null) {
            replacedCount++;
        }
    }

    @Override
    public void delete(String name) {
        nameChanges(name);
        files.remove(name);
    }

    @Override
    public void syncDirectory() {
        directoryChanges.clear();
        // Deleted files cannot come back now, so their unsynced writes do not matter.
        unsynced.removeIf(write -> !files.containsValue(write.file));
    }

    private Content existing(String name) {
        Content content = files.get(name);
        if (content == null) {
            throw new IllegalStateException("no file " + name);
        }
        return content;
    }

    private final class OpenFile implements DiskFile {
        private final Content content;

        private OpenFile(Content content) {
            this.content = content;
        }

        @Override
        public void write(long positionBytes, ByteBuffer bytes) throws IOException {
            int position = Math.toIntExact(positionBytes);
            int end = position + bytes.remaining();
            checkWritable(end > content.bytes.length);
            if (content.bytes.length < end) {
                content.bytes = Arrays.copyOf(content.bytes, end);
                content.shared = false;
            }
            byte[] before = Arrays.copyOfRange(content.bytes, position, end);
            bytes.get(content.writable(), position, end - position);
            if (end < content.bytes.length || position > 0) {
                int used = usedEnd(position, end);
                if (used > 0 && position > 0) {
                    content.endsAt(position);
                    content.starts.add(position);
                }
                content.usedBytes = Math.max(content.usedBytes, used);
            }
            unsynced.add(new Write(writeCount++, content, position, before));
        }

        /** Returns the end of the written data, or 0 if the write only preallocates space. */
        private int usedEnd(int position, int end) {
            return end > position && content.bytes[position] == 0 && content.bytes[end - 1] == 0
                    ? 0
                    : end;
        }

        @Override
        public void sync(boolean withMetadata) throws IOException {
            checkWritable(false);
            if (nextSyncFails) {
                nextSyncFails = false;
                syncFailed = true;
                loseUnsynced(content);
                throw new IOException("Input/output error");
            }
            content.cached.clear();
            content.firstUnaskedWrite = writeCount;
            if (withMetadata) {
                unsynced.removeIf(write -> write.file == content);
            } else {
                content.syncAsked = true;
            }
        }

        @Override
        public void close() {}
    }
}
