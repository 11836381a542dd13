package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.core.Configuration;
import raft.core.Snapshot;
import raft.storage.Disk.DiskFile;
import raft.storage.SnapshotFormat.Loaded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Writes, reads and deletes snapshot files (Raft paper §7). A file gets its final name only when
 * all of it is durable. So if a file with a snapshot's name cannot be read, it was damaged later.
 *
 * <p>Used by one thread, which must never be interrupted.
 */
public final class SnapshotStore {
    private static final String NEW_SNAPSHOT = "new-snapshot.tmp";
    private static final String INCOMING_SNAPSHOT = "incoming-snapshot.tmp";

    private final Disk disk;
    private final List<String> damaged = new ArrayList<>();
    private @Nullable DiskFile incoming;

    public SnapshotStore(Disk disk) {
        this.disk = disk;
    }

    /** Returns the newest undamaged snapshot, or null if there is none. Changes no files. */
    @Nullable Loaded newest() throws IOException {
        for (String name : names().reversed()) {
            Loaded loaded = load(name);
            if (loaded != null && name.equals(SnapshotFormat.fileName(loaded.snapshot().index()))) {
                return loaded;
            }
            damaged.add(name);
        }
        return null;
    }

    private List<String> names() throws IOException {
        return disk.list().stream().filter(SnapshotFormat::isFileName).toList();
    }

    /** Returns why {@link #newest} skipped the newest file, or null if it did not. */
    @Nullable CorruptLogException damage() {
        return damaged.isEmpty()
                ? null
                : new CorruptLogException(damaged.getFirst(), 0, "snapshot", "damaged");
    }

    /**
     * Deletes unfinished files and outdated snapshots, so that only {@code kept} remains in use.
     * Snapshots that {@link #newest} found damaged are renamed instead.
     *
     * @param aside prefix for the new names of the damaged snapshots
     */
    void clean(@Nullable Snapshot kept, String aside) throws IOException {
        disk.delete(NEW_SNAPSHOT);
        disk.delete(INCOMING_SNAPSHOT);
        for (String name : names()) {
            if (damaged.contains(name)) {
                disk.rename(name, aside + name);
            } else if (kept == null || !name.equals(SnapshotFormat.fileName(kept.index()))) {
                disk.delete(name);
            }
        }
    }

    /**
     * Reads and checks a file piece by piece, so that it is never in memory as a whole. Returns
     * null if it is not a complete, undamaged snapshot.
     */
    private @Nullable Loaded load(String file) throws IOException {
        ByteBuffer head = disk.read(file, 0, SnapshotFormat.HEADER_BYTES);
        if (!SnapshotFormat.isHead(head)) {
            return null;
        }
        // Verify the checksum before using any length from the file.
        CRC32C crc = SnapshotFormat.checksumOf(head);
        long sizeBytes = head.limit();
        ByteBuffer piece = disk.read(file, sizeBytes, SavedState.PIECE_BYTES);
        while (piece.hasRemaining()) {
            sizeBytes += piece.remaining();
            crc.update(piece);
            piece = disk.read(file, sizeBytes, SavedState.PIECE_BYTES);
        }
        if (!SnapshotFormat.isWhole(head, sizeBytes, crc)) {
            return null;
        }
        int configurationBytes = SnapshotFormat.configurationBytes(head);
        Snapshot snapshot =
                SnapshotFormat.decode(
                        head, disk.read(file, SnapshotFormat.HEADER_BYTES, configurationBytes));
        long stateAt = SnapshotFormat.HEADER_BYTES + (long) configurationBytes;
        return snapshot == null
                ? null
                : new Loaded(snapshot, new SavedState(disk, file, stateAt, sizeBytes));
    }

    /** The state machine's state, which can be written without a full copy in memory. */
    @FunctionalInterface
    public interface State {
        /**
         * Passes the state to {@code sink} in pieces. Every call must produce the same pieces.
         *
         * @param sink must not keep a piece, because its buffer may be reused
         */
        void writeTo(Consumer<ByteBuffer> sink);
    }

    /**
     * Writes a snapshot and makes it durable.
     *
     * @throws DiskFullException if there is no space for it; the unfinished file is deleted
     * @throws DiskFailedException if writing failed; the process must halt
     */
    public Snapshot save(
            long index, long term, long configurationIndex, Configuration members, State state)
            throws DiskFailedException, DiskFullException {
        // Serialize the state twice: first only to count its bytes for the header, then to write
        // the file. Keeping a copy would double the memory needed.
        long[] stateBytes = {0};
        state.writeTo(piece -> stateBytes[0] += piece.remaining());
        ByteBuffer head =
                SnapshotFormat.encodeHead(index, term, configurationIndex, members, stateBytes[0]);
        int headBytes = head.limit();
        if (disk.usableBytes() < headBytes + stateBytes[0]) {
            throw new DiskFullException("no space for a snapshot");
        }
        CRC32C crc = SnapshotFormat.checksumOf(head);
        try (DiskFile file = disk.create(NEW_SNAPSHOT)) {
            long[] atBytes = {headBytes};
            state.writeTo(piece -> {
                crc.update(piece.duplicate());
                int pieceBytes = piece.remaining();
                write(file, atBytes[0], piece);
                atBytes[0] += pieceBytes;
            });
            SnapshotFormat.setChecksum(head, crc);
            file.write(0, head);
            file.sync(true);
        } catch (UncheckedIOException e) {
            throw unwritten(NEW_SNAPSHOT, Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw unwritten(NEW_SNAPSHOT, e);
        }
        publish(NEW_SNAPSHOT, index);
        return new Snapshot(index, term, headBytes + stateBytes[0], configurationIndex, members);
    }

    /**
     * Returns the exception for a failed write. If the disk is full, deletes the unfinished file to
     * free its space.
     *
     * @throws DiskFullException if the disk is full
     */
    private DiskFailedException unwritten(String file, IOException cause) throws DiskFullException {
        if (cause instanceof DiskFullException full) {
            try {
                disk.delete(file);
            } catch (IOException e) {
                return new DiskFailedException("cannot remove an unfinished snapshot", e);
            }
            throw full;
        }
        return new DiskFailedException("cannot write a snapshot", cause);
    }

    private static void write(DiskFile file, long atBytes, ByteBuffer piece) {
        try {
            file.write(atBytes, piece);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Reads a piece of a snapshot file, to send it to a follower.
     *
     * @return {@code bytesMax} bytes, or fewer at the end
     * @throws IOException if the file cannot be read; it may have been deleted
     */
    public Bytes read(Snapshot snapshot, long offsetBytes, int bytesMax) throws IOException {
        ByteBuffer bytes =
                disk.read(SnapshotFormat.fileName(snapshot.index()), offsetBytes, bytesMax);
        byte[] piece = new byte[bytes.remaining()];
        bytes.get(piece);
        return Bytes.wrap(piece);
    }

    /**
     * Stores a piece of an incoming snapshot. The piece at offset 0 starts a new snapshot.
     *
     * @throws DiskFullException if there is no space for the piece; the whole incoming snapshot is
     *     then deleted
     */
    public void keep(long offsetBytes, Bytes data) throws DiskFailedException, DiskFullException {
        try {
            DiskFile file = incoming;
            if (offsetBytes == 0 || file == null) {
                if (file != null) {
                    file.close();
                }
                file = disk.create(INCOMING_SNAPSHOT);
                incoming = file;
            }
            file.write(offsetBytes, ByteBuffer.wrap(data.unsafeArray()));
        } catch (IOException e) {
            closeIncoming();
            throw unwritten(INCOMING_SNAPSHOT, e);
        }
    }

    /**
     * Makes the received snapshot durable and checks it. Its state can be read until {@link
     * #install} gives the file its final name.
     *
     * @return null if the snapshot is damaged or not the expected one; it is then deleted
     * @throws DiskFullException if there is no space for it; it is then deleted
     */
    public @Nullable Loaded complete(long index, long term)
            throws DiskFailedException, DiskFullException {
        try {
            DiskFile file = incoming;
            if (file != null) {
                file.sync(true);
                file.close();
                incoming = null;
            }
            Loaded loaded = load(INCOMING_SNAPSHOT);
            if (loaded == null || !loaded.snapshot().isOf(index, term)) {
                disk.delete(INCOMING_SNAPSHOT);
                return null;
            }
            return loaded;
        } catch (IOException e) {
            closeIncoming();
            throw unwritten(INCOMING_SNAPSHOT, e);
        }
    }

    private void closeIncoming() throws DiskFailedException {
        DiskFile file = incoming;
        incoming = null;
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                throw new DiskFailedException("cannot close a snapshot", e);
            }
        }
    }

    /**
     * Renames the received snapshot to its final name, so that a restart uses it. Call {@link
     * #complete} first.
     */
    public void install(Snapshot snapshot) throws DiskFailedException {
        publish(INCOMING_SNAPSHOT, snapshot.index());
    }

    private void publish(String temporary, long index) throws DiskFailedException {
        try {
            String name = SnapshotFormat.fileName(index);
            if (disk.list().contains(name)) {
                // The existing file holds the same state, and a follower may be receiving it.
                disk.delete(temporary);
            } else {
                disk.rename(temporary, name);
            }
            disk.syncDirectory();
        } catch (IOException e) {
            throw new DiskFailedException("cannot rename a snapshot file", e);
        }
    }

    /**
     * Deletes a snapshot that is no longer needed. The deletion is not synced, so a crash may undo
     * it.
     */
    public void delete(long index) throws DiskFailedException {
        try {
            disk.delete(SnapshotFormat.fileName(index));
        } catch (IOException e) {
            throw new DiskFailedException("cannot remove a snapshot", e);
        }
    }
}
