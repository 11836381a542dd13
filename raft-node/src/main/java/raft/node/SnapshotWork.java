package raft.node;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.core.Effect;
import raft.core.Event;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Snapshot;
import raft.kv.KeyValueStore;
import raft.kv.UnreadableSnapshotException;
import raft.storage.DiskFailedException;
import raft.storage.DiskFullException;
import raft.storage.SavedState;
import raft.storage.SnapshotFormat;
import raft.storage.SnapshotStore;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads and writes snapshot files; each call blocks until it is done. In a real node, {@link
 * SnapshotThread} calls this class. In a simulation, the simulator calls it in virtual time.
 */
public final class SnapshotWork {
    private final SnapshotStore store;
    private final Consumer<Input> inbox;
    private final BiConsumer<NodeId, Message> send;
    private final Counters counters;
    private final Log log;

    /** Creates an instance whose counters are never read. */
    public SnapshotWork(
            SnapshotStore store, Consumer<Input> inbox, BiConsumer<NodeId, Message> send, Log log) {
        this(store, inbox, send, new Counters(), log);
    }

    /**
     * @param inbox passes each result to {@link NodeCore}
     * @param send sends a message to a peer; must not wait
     */
    SnapshotWork(
            SnapshotStore store,
            Consumer<Input> inbox,
            BiConsumer<NodeId, Message> send,
            Counters counters,
            Log log) {
        this.store = store;
        this.inbox = inbox;
        this.send = send;
        this.counters = counters;
        this.log = log;
    }

    /** Saves the state machine's state as a snapshot. */
    public void save(Effect.CaptureState capture, SnapshotStore.State state)
            throws DiskFailedException {
        Event ended;
        try {
            ended =
                    new Event.SnapshotSaved(
                            store.save(
                                    capture.index(),
                                    capture.term(),
                                    capture.configurationIndex(),
                                    capture.configuration(),
                                    state));
            counters.snapshotsTaken.incrementAndGet();
        } catch (DiskFullException e) {
            ended = new Event.SnapshotFailed();
        }
        inbox.accept(new Input.Core(ended));
    }

    public void delete(long index) throws DiskFailedException {
        store.delete(index);
    }

    /** Sends a piece of a snapshot to a follower. */
    public void send(Effect.SendChunk chunk) {
        Snapshot snapshot = chunk.snapshot();
        try {
            Bytes data = store.read(snapshot, chunk.offsetBytes(), chunk.bytesMax());
            send.accept(
                    chunk.to(),
                    new Message.InstallSnapshot(
                            chunk.term(),
                            snapshot.index(),
                            snapshot.term(),
                            snapshot.sizeBytes(),
                            chunk.offsetBytes(),
                            data));
        } catch (IOException e) {
            // The snapshot may have been deleted because this node stopped leading. Then the piece
            // is not needed. Any other error appears again when the leader sends the piece again.
            log.warn("cannot read the snapshot of index " + snapshot.index() + ": " + e);
        }
    }

    /** Keeps a piece of a snapshot from the leader. The last one completes the snapshot. */
    public void keep(Effect.KeepChunk chunk) throws DiskFailedException {
        SnapshotFormat.Loaded loaded;
        try {
            store.keep(chunk.offsetBytes(), chunk.data());
            if (!chunk.last()) {
                return;
            }
            loaded = store.complete(chunk.index(), chunk.term());
        } catch (DiskFullException e) {
            spoilt(chunk, "does not fit on the disk");
            return;
        }
        KeyValueStore state = loaded == null ? null : restored(loaded.state());
        if (loaded == null || state == null) {
            spoilt(chunk, "arrived damaged or has an unknown format");
            return;
        }
        store.install(loaded.snapshot());
        counters.snapshotsInstalled.incrementAndGet();
        inbox.accept(new Input.SnapshotLoaded(loaded.snapshot(), state));
    }

    /** Reports an unusable snapshot, so that the leader sends it again. */
    private void spoilt(Effect.KeepChunk chunk, String why) {
        log.warn("the snapshot of index " + chunk.index() + " " + why);
        inbox.accept(new Input.Core(new Event.SnapshotSpoilt(chunk.index(), chunk.term())));
    }

    /**
     * Restores a state machine from a snapshot. The snapshot thread does this work, so that the
     * event loop does not have to wait.
     *
     * @return null if this version of the node cannot read the leader's snapshot
     */
    private static @Nullable KeyValueStore restored(SavedState saved) throws DiskFailedException {
        KeyValueStore state = new KeyValueStore();
        try (InputStream bytes = saved.open()) {
            state.restore(bytes, saved.sizeBytes());
        } catch (UnreadableSnapshotException e) {
            return null;
        } catch (IOException e) {
            throw new DiskFailedException("cannot read a snapshot", e);
        }
        return state;
    }
}
