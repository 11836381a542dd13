package raft.node;

import org.jspecify.annotations.Nullable;

import raft.client.Limits;
import raft.core.Effect.RoleName;
import raft.core.LogEnd;
import raft.core.NodeId;

import java.util.List;
import java.util.Locale;

/**
 * A node's status. All values are taken between two steps of the event loop, so they are
 * consistent.
 *
 * @param uptimeMillis time since the process started
 * @param durableIndex last entry of this node's log that is on stable storage
 * @param snapshot the newest snapshot on the disk, or null
 * @param repairTarget null unless this node lost entries that it had acknowledged. In that case,
 *     the position that its log must reach before the node votes again
 * @param space how full the store and the disk are
 * @param members the latest configuration in the log, which is the active one
 * @param committedMembers the newest configuration that is known to be committed
 * @param contactMillis time since a follower last heard from its leader, or since a leader last
 *     heard from a majority; -1 if this node knows no leader
 * @param deadlineMillis time until the election timeout; on a leader, time until the next heartbeat
 * @param stateHash fingerprint of the state machine at {@code appliedIndex}
 */
public record Status(
        String id,
        String clusterId,
        String bootId,
        long uptimeMillis,
        RoleName role,
        long term,
        @Nullable String votedFor,
        @Nullable String leader,
        Standing standing,
        long firstIndex,
        long lastIndex,
        long lastTerm,
        long durableIndex,
        long commitIndex,
        long appliedIndex,
        int keyCount,
        String stateHash,
        @Nullable Snapshot snapshot,
        @Nullable LogEnd repairTarget,
        Space space,
        Members members,
        Members committedMembers,
        long contactMillis,
        long deadlineMillis,
        Queues queues,
        List<Peer> peers,
        List<Count> counters,
        List<ByReason> reasons,
        List<Timing> timings,
        List<Change> transitions) {

    /**
     * This node's place in the cluster, according to the newest committed configuration that it
     * knows.
     */
    public enum Standing {
        VOTER,
        LEARNER,
        /** The node was a member but has been removed. */
        REMOVED,
        /** The node has not been added yet. */
        WAITING
    }

    /** The newest snapshot on the disk, taken at {@code index}. */
    public record Snapshot(long index, long term, long bytes) {}

    /**
     * Space for more data.
     *
     * @param storeBytes memory that keys and values use
     * @param storeBytesMax memory that they may use
     * @param diskFull whether the disk has no space for another log segment or a snapshot
     */
    public record Space(long storeBytes, long storeBytesMax, boolean diskFull) {
        /** Returns what is full, or null if a value of the maximum size still fits. */
        @Nullable String lacking() {
            if (diskFull) {
                return "the disk is full";
            }
            return storeBytes + Limits.VALUE_BYTES_MAX > storeBytesMax ? "the store is full" : null;
        }
    }

    /**
     * A configuration.
     *
     * @param index index of its log entry; 0 for the initial members
     */
    public record Members(long index, boolean committed, List<Member> members) {
        public Members {
            members = List.copyOf(members);
        }
    }

    /** A member: a voter or a learner. */
    public record Member(String id, String address, boolean voter) {}

    /**
     * Lengths of queues.
     *
     * @param events inputs that wait for the event loop
     * @param requests requests that wait for their answer
     * @param writes writes that wait for the disk
     */
    public record Queues(int events, int requests, int writes) {}

    /** Counts of one kind of event, such as a refused vote, with one count for each reason. */
    public record ByReason(String name, String help, List<Count> counts) {
        public ByReason {
            counts = List.copyOf(counts);
        }
    }

    /**
     * Another node.
     *
     * @param connected whether there is a connection to it
     * @param queuedMessages messages that wait to be sent to it
     * @param rttMicros round-trip time of the last ping; -1 if there was none
     * @param progress the follower's replication state; null if this node is not the leader
     */
    public record Peer(
            String id,
            boolean connected,
            int queuedMessages,
            long rttMicros,
            @Nullable Progress progress) {}

    /**
     * Replication state of a follower, as its leader knows it.
     *
     * @param state probe, replicate, snapshot or repair; repair means that the follower lost
     *     entries
     * @param inflight number of unacknowledged messages
     * @param inflightBytes size of the entries in them
     * @param sendMillis time since entries or a piece of a snapshot were last sent; -1 if never
     * @param ackMillis time since the follower's last answer
     * @param lagEntries number of entries after {@code matchIndex}
     * @param lagBytes size of those entries, not counting the ones that were compacted
     */
    public record Progress(
            String state,
            long matchIndex,
            long nextIndex,
            int inflight,
            long inflightBytes,
            long sendMillis,
            long ackMillis,
            long lagEntries,
            long lagBytes) {}

    /**
     * Summary of a histogram. It covers the time since the process started.
     *
     * @param unit unit of p50, p99 and max: nanos, inputs, entries or bytes
     */
    public record Timing(String name, String unit, long count, long p50, long p99, long max) {}

    /** A counter. It is 0 when the process starts. */
    public record Count(String name, long value) {}

    /** A change of role, term or leader. */
    public record Change(
            long utcMillis,
            RoleName from,
            RoleName to,
            long term,
            @Nullable String leader,
            @Nullable String votedFor,
            String reason) {}

    public Status {
        peers = List.copyOf(peers);
        counters = List.copyOf(counters);
        reasons = List.copyOf(reasons);
        timings = List.copyOf(timings);
        transitions = List.copyOf(transitions);
    }

    /**
     * Returns the role's name as it appears in JSON: leader, follower, candidate or pre-candidate.
     */
    static String word(RoleName role) {
        return switch (role) {
            case FOLLOWER -> "follower";
            case PRE_CANDIDATE -> "pre-candidate";
            case CANDIDATE -> "candidate";
            case LEADER -> "leader";
        };
    }

    static @Nullable String name(@Nullable NodeId node) {
        return node == null ? null : node.name();
    }

    private static void write(Json json, String name, Members members) {
        json.beginObject(name).field("index", members.index);
        json.field("committed", members.committed).beginArray("members");
        for (Member member : members.members) {
            json.beginObject().field("id", member.id).field("address", member.address);
            json.field("voter", member.voter).endObject();
        }
        json.endArray().endObject();
    }

    /** Returns the status as one JSON object. */
    String json() {
        Json json = new Json().beginObject();
        json.field("id", id).field("clusterId", clusterId).field("bootId", bootId);
        json.field("uptimeMillis", uptimeMillis);
        // Read the clocks as late as possible, so that they are up to date when the caller gets
        // them.
        json.beginObject("clock").field("utcMillis", System.currentTimeMillis());
        json.field("monotonicNanos", System.nanoTime()).endObject();
        json.field("role", word(role)).field("term", term);
        json.field("votedFor", votedFor).field("leader", leader);
        json.field("standing", standing.name().toLowerCase(Locale.ROOT));
        json.field("firstIndex", firstIndex).field("lastIndex", lastIndex);
        json.field("lastTerm", lastTerm).field("durableIndex", durableIndex);
        json.field("commitIndex", commitIndex).field("appliedIndex", appliedIndex);
        json.field("keyCount", keyCount).field("stateHash", stateHash);
        if (snapshot == null) {
            json.field("snapshot", null);
        } else {
            json.beginObject("snapshot").field("index", snapshot.index);
            json.field("term", snapshot.term).field("bytes", snapshot.bytes).endObject();
        }
        if (repairTarget == null) {
            json.field("repair", null);
        } else {
            json.beginObject("repair").field("index", repairTarget.index());
            json.field("term", repairTarget.term()).endObject();
        }
        json.field("noSpace", space.lacking()).field("storeBytes", space.storeBytes);
        json.field("storeBytesMax", space.storeBytesMax);
        write(json, "configuration", members);
        write(json, "committedConfiguration", committedMembers);
        json.field("leaderContactMillis", contactMillis);
        json.field("deadlineMillis", deadlineMillis);
        json.beginObject("queues").field("events", queues.events);
        json.field("requests", queues.requests).field("writes", queues.writes).endObject();
        json.beginArray("peers");
        for (Peer peer : peers) {
            json.beginObject().field("id", peer.id).field("connected", peer.connected);
            json.field("queuedMessages", peer.queuedMessages);
            json.field("rttMicros", peer.rttMicros);
            Progress progress = peer.progress;
            if (progress != null) {
                json.field("state", progress.state).field("matchIndex", progress.matchIndex);
                json.field("nextIndex", progress.nextIndex).field("inflight", progress.inflight);
                json.field("inflightBytes", progress.inflightBytes);
                json.field("sendMillis", progress.sendMillis);
                json.field("ackMillis", progress.ackMillis);
                json.field("lagEntries", progress.lagEntries).field("lagBytes", progress.lagBytes);
            }
            json.endObject();
        }
        json.endArray().beginObject("counters");
        for (Count count : counters) {
            json.field(count.name, count.value);
        }
        json.endObject();
        for (ByReason reason : reasons) {
            json.beginObject(reason.name);
            for (Count count : reason.counts) {
                json.field(count.name, count.value);
            }
            json.endObject();
        }
        json.beginArray("timings");
        for (Timing timing : timings) {
            json.beginObject().field("name", timing.name).field("unit", timing.unit);
            json.field("count", timing.count).field("p50", timing.p50);
            json.field("p99", timing.p99).field("max", timing.max).endObject();
        }
        json.endArray().beginArray("transitions");
        for (Change change : transitions) {
            json.beginObject().field("time", Log.utc(change.utcMillis));
            json.field("from", word(change.from)).field("to", word(change.to));
            json.field("term", change.term).field("leader", change.leader);
            json.field("votedFor", change.votedFor).field("reason", change.reason).endObject();
        }
        return json.endArray().endObject().toString();
    }
}
