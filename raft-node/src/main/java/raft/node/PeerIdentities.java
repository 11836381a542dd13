package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Message;
import raft.core.NodeId;
import raft.storage.DataDirectory;

import java.io.IOException;
import java.util.HexFormat;
import java.util.TreeMap;

/**
 * Remembers permanently which data directory each other node has. If a node returns with a
 * different one, it has forgotten its vote and lost the entries that it acknowledged. Other nodes
 * rely on that vote and those entries. So the node's promises (votes and acknowledgements) are
 * rejected until it has been removed from the cluster and added again.
 *
 * <p>The log shows whether a node was added again: a configuration contains the index of the entry
 * that added each member. This class stores that index with the directory. If a configuration has a
 * higher index for the member, the member was removed and added again, and its old promises no
 * longer count. This works even if this node was down during the change, or learned of it from a
 * snapshot.
 *
 * <p>A node that lags behind may not have that configuration, and without a leader it never gets
 * it. So a rejected member can also say itself at which index it was added ({@link #addedAgain}).
 *
 * <p>Thread-safe. The event loop only calls {@link #configured} and {@link #committed}, which never
 * wait for the disk.
 */
public final class PeerIdentities {
    static final String FILE = "peers";
    private static final long NO_MEMBER = -1;

    private final Keeper keeper;
    private final TreeMap<NodeId, Known> known = new TreeMap<>();
    private volatile Configuration latest = Configuration.NONE;
    private volatile Configuration committed = Configuration.NONE;

    /**
     * A node's data directory.
     *
     * @param addedIndex the member's {@code addedIndex} at the time when the directory was
     *     remembered
     */
    private record Known(long dataId, long addedIndex) {}

    /** Keeps a text permanently. */
    @FunctionalInterface
    public interface Keeper {
        /** Blocks until the text is durable. */
        void keep(String text) throws IOException;
    }

    /** Keeps everything in the file {@value #FILE} of the data directory. */
    PeerIdentities(DataDirectory data) throws IOException {
        this(data.text(FILE), text -> data.putText(FILE, text));
    }

    /**
     * @param kept what {@code keeper} received last, or null if it never received anything
     */
    public PeerIdentities(@Nullable String kept, Keeper keeper) {
        this.keeper = keeper;
        if (kept != null) {
            for (String line : kept.lines().toList()) {
                String[] words = line.split(" ", -1);
                long dataId = HexFormat.fromHexDigitsToLong(words[1]);
                // Older versions did not write addedIndex, here or in the log. Use 0, as for
                // initial members.
                long addedIndex = words.length > 2 ? Long.parseLong(words[2]) : 0;
                known.put(new NodeId(words[0]), new Known(dataId, addedIndex));
            }
        }
    }

    /**
     * Returns one sentence that says why the node's promises must be rejected, or null if they
     * count. Remembers the data directory of a new node. A membership change can change the result,
     * so call this method for every message.
     */
    public synchronized @Nullable String objection(NodeId id, long dataId) throws IOException {
        Known before = known.get(id);
        if (before == null || before.addedIndex < addedIndex(id)) {
            accept(id, dataId);
            return null;
        }
        return before.dataId == dataId || addedIndex(id) == NO_MEMBER
                ? null
                : "node "
                        + id
                        + " has a new data directory, so it may have lost its votes and entries:"
                        + " remove it from the cluster, then add it again";
    }

    /**
     * Returns whether a message may go to a peer whose promises are rejected. That peer can still
     * be the leader, so a follower's replies may go to it. Other messages may not, because the peer
     * could take them for protocol violations: for example, a heartbeat could name a commit index
     * beyond the end of its log.
     */
    public static boolean mayGoToAnyone(Message message) {
        return message instanceof Message.AppendAccepted
                || message instanceof Message.AppendRejected
                || message instanceof Message.HeartbeatReply
                || message instanceof Message.SnapshotReply
                || message instanceof Message.RepairNeeded;
    }

    /**
     * Accepts a member's new data directory if the member's own log shows that it was added again.
     * That proves that its removal is committed, and that it holds the log up to there. A node that
     * only lost its disk has no such entry.
     *
     * @param index of the entry that added the member, according to the member
     */
    public synchronized void addedAgain(NodeId id, long dataId, long index) throws IOException {
        Known before = known.get(id);
        if (before != null && before.addedIndex < index) {
            known.put(id, new Known(dataId, index));
            save();
        }
    }

    /** Remembers a member's current data directory, even if it had another one before. */
    synchronized void accept(NodeId id, long dataId) throws IOException {
        Known now = new Known(dataId, addedIndex(id));
        if (now.addedIndex != NO_MEMBER && !now.equals(known.put(id, now))) {
            save();
        }
    }

    /**
     * Returns the index of the entry that added the member, or -1. An uncommitted removal is
     * ignored, because it may be undone. An addition counts at once, because a node can be added
     * again only after its removal is committed (thesis §4.1).
     */
    public long addedIndex(NodeId id) {
        Configuration.Member member = latest.member(id);
        if (member == null) {
            member = committed.member(id);
        }
        return member == null ? NO_MEMBER : member.addedIndex();
    }

    /** Sets the latest members. This change may still be undone. */
    void configured(Configuration members) {
        latest = members;
    }

    /** Sets the newest committed members. */
    void committed(Configuration members) {
        committed = members;
    }

    /**
     * Forgets all data directories, so that every peer counts as new. Call this only while the node
     * that owns {@code data} is stopped.
     */
    static void forgetAll(DataDirectory data) throws IOException {
        data.putText(FILE, "");
    }

    private void save() throws IOException {
        known.keySet().removeIf(id -> addedIndex(id) == NO_MEMBER);
        StringBuilder text = new StringBuilder();
        known.forEach((id, now) ->
                text.append(id)
                        .append(' ')
                        .append(HexFormat.of().toHexDigits(now.dataId))
                        .append(' ')
                        .append(now.addedIndex)
                        .append('\n'));
        keeper.keep(text.toString());
    }
}
