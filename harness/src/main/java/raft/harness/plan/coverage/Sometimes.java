package raft.harness.plan.coverage;

/**
 * Rare situations in which certain bugs would show.
 *
 * <p>A single run does not have to reach them all, but all nightly runs together must. Otherwise,
 * those runs prove little.
 */
public enum Sometimes {
    ELECTION_WITHOUT_WINNER("a candidate's election timed out"),
    VOTE_REFUSED_TO_STALE_LOG("a candidate with a stale log was refused"),
    VOTE_REPLY_OF_EARLIER_TERM("a candidate received a vote from an earlier term"),
    TWO_LEADERS("two nodes led at once, in different terms"),
    LEADER_STEPPED_DOWN_ALONE("a leader without a quorum stepped down by itself"),
    LEADER_DEPOSED_WHILE_CLIENTS_WAIT("a leader was deposed while clients waited for it"),
    ACCEPTED_OF_EARLIER_TERM("a leader received an acknowledgement from an earlier term"),
    REJECTED_OF_EARLIER_TERM("a leader received a rejection from an earlier term"),
    HEARTBEAT_REPLY_OF_EARLIER_TERM("a leader received a heartbeat reply from an earlier term"),
    APPEND_OF_EARLIER_TERM("a node received entries from a deposed leader"),
    APPEND_OVERTAKEN("entries from one leader arrived out of order"),
    SUFFIX_TRUNCATED("a follower removed entries that conflicted with its leader's log"),
    LONG_SUFFIX_TRUNCATED("a node truncated ten entries or more at once"),
    EARLIER_TERM_COMMITTED("a leader committed an entry from an earlier term (Figure 8)"),
    ENTRIES_IN_FLIGHT_AT_ONCE("several messages with entries were in flight to one follower"),
    FSYNC_OUTLIVED_TERM("a node's term changed during an fsync"),
    COMMIT_BEFORE_OWN_FSYNC("a leader committed before its own disk had the entry"),
    READ_BEFORE_OWN_COMMIT("a new leader received a read before its first commit"),
    POWER_LOST_UNSYNCED("a power loss destroyed unsynced writes"),
    WRITE_TORN("a power loss left part of a write"),
    LOG_REPAIRED("a node that had lost acknowledged entries was repaired by the others"),
    DISK_FULL("a node could not write because its disk was full"),
    ALL_DOWN("all nodes were down at once"),
    MESSAGE_FOR_A_LATER_LIFE("a message arrived after its receiver had restarted"),
    CLOCKS_APART("one node's clock ran at least 1 % faster than another's"),
    SNAPSHOT_INSTALLED("a node installed a snapshot from its leader"),
    SNAPSHOT_AGAINST_LOG("a node received a snapshot that conflicts with its log"),
    SNAPSHOT_TRANSFER_BROKEN_OFF("a leader was deposed while it sent a snapshot"),
    RECOVERED_FROM_SNAPSHOT("a node restarted from a snapshot and the entries after it"),
    SESSION_CAME_WITH_SNAPSHOT("a node received sessions in a snapshot"),
    VOTER_ADDED("a voter was added"),
    VOTER_REMOVED("a voter was removed"),
    LEADER_REMOVED("the leader was removed"),
    DISK_LOST_BEFORE_REMOVAL("a member lost its disk, and was removed because of that"),
    NODE_REPLACED("a node was removed, lost all its data, and joined again"),
    CONFIGURATION_CUT_OFF("a node removed a membership change from its log"),
    READ_BY_LEASE("a leader used its lease to serve a read"),
    READ_BY_FOLLOWER("a follower served a read"),
    LEASE_OUTLIVED_CONTACT(
            "a leader served a lease read although no majority had answered for half an election"
                    + " timeout"),
    WRITE_REPEATED_IN_SESSION("a client retried a write within a session"),
    REQUEST_LATE("a request arrived after its client had given up"),
    SNAPSHOT_OVERTAKEN("a received snapshot was outdated before the node could install it"),
    SNAPSHOT_TAKEN_AND_RECEIVED("a node took one snapshot and received another of the same index"),
    SEGMENT_REPLACED("a new log segment replaced an empty one"),
    READ_TAKEN_BEFORE_OLDER_NEWS(
            "after a pause, a leader handled a read before it saw the new term"),
    TAKEOVER_ASKED_LATE(
            "a TimeoutNow arrived after the leader had cancelled the leadership transfer"),
    LEADERSHIP_HANDED_OVER("leadership was handed over"),
    DAMAGE_REFUSED("a node would have refused to start with two damaged files"),
    MAJORITY_DAMAGED("a majority of the voters had damaged logs"),
    VOTE_DURING_REPAIR("a node voted while it was being repaired"),
    RESTART_DURING_CHANGE("a node restarted with damaged files during a membership change"),
    DAMAGE_AFTER_DROPPED_CHANGE(
            "a log was damaged while another node used members that this log had dropped"),
    DISK_LOST_AFTER_DROPPED_CHANGE(
            "a disk was lost while another node used members that this disk had dropped"),
    REMOVAL_BESIDE_LOST_DISK("a voter had to stay because another one had lost its disk"),
    DISK_LOST_DURING_REPAIR("a member lost its disk while it was being repaired"),
    DISK_LOST_TWICE("a member lost a second disk before it was removed"),
    DAMAGE_BEYOND_MARK("a node found damage after a power loss had undone its mark"),
    SYNC_FAILED_AT_START("a failed sync at a start lost the last writes of a killed process"),

    MESSAGE_HELD_FOR_OLD_DISK("a node got another disk while its message was held"),
    APPLIED_WITHOUT_MEMBERS("a new node applied entries before it knew the committed members"),
    SLOW_REPAIR("a repair took longer than a recovery may, but never stood still"),
    PROGRESS_WITHOUT_MINORITY("the cluster committed while a minority stayed away"),
    PROMOTION_DISPUTED("a minority stayed down while a learner was a voter in another log");

    private final String words;

    Sometimes(String words) {
        this.words = words;
    }

    /** Returns false for a situation that a large search may miss. A saved scenario reaches it. */
    public boolean isExpected() {
        return this != DISK_LOST_AFTER_DROPPED_CHANGE
                && this != SYNC_FAILED_AT_START
                && this != SLOW_REPAIR;
    }

    /** Returns the situation as a statement. */
    public String words() {
        return words;
    }
}
