package raft.harness.faults;

import java.util.List;
import java.util.Locale;

/**
 * A situation in which a Raft is likely to go wrong. A run that reached few of them proves little.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
public enum CoverageGoal {
    NEW_LEADER("new leader", Need.LEADER),
    LEADS_AGAIN("re-election", Need.LEADER),
    BRIEF_LEADER("brief leader", Need.LEADER),
    TWO_LEADERS("two leaders", Need.MESSAGES),
    FAILED_ELECTION("failed election", Need.MESSAGES),
    STALE_CANDIDATE("stale candidate", Need.LOGS),
    LONGER_OLD_LOG("longer but older log", Need.LOGS),
    OVERWRITTEN("overwritten entries", Need.LOGS),
    LONG_BACKLOG("long backlog", Need.LOGS),
    OLD_MESSAGE("late message", Need.MESSAGES),
    OLD_VOTE("late vote", Need.MESSAGES),
    OLD_ACKNOWLEDGEMENT("late acknowledgement", Need.MESSAGES),
    DUPLICATE("duplicate", Need.PROGRAM),
    BARE_MAJORITY("bare majority", Need.MESSAGES),
    RESTART("restart", Need.RESTARTS),
    MAJORITY_RESTART("majority restart", Need.RESTARTS),
    SECOND_CANDIDATE("restarted voter", Need.RESTARTS, Need.MESSAGES),
    POWER_LOSS("power loss", Need.RESTARTS, Need.POWER),
    KILLED_WHILE_SAVING("kill while saving", Need.VIRTUAL_TIME, Need.RESTARTS),
    UNSYNCED_LOST("lost unsynced data", Need.VIRTUAL_TIME, Need.RESTARTS, Need.SYNCS),
    SNAPSHOT("snapshot", Need.MESSAGES, Need.SNAPSHOTS),
    LEADS_AFTER_SNAPSHOT("leader from snapshot", Need.MESSAGES, Need.SNAPSHOTS),
    READ_AT_OLD_LEADER("read at old leader", Need.MESSAGES),
    READ_AT_NEW_LEADER("read at new leader", Need.MESSAGES),
    REPEATED_WRITE("repeated write", Need.PROGRAM, Need.RETRIES),
    MEMBER_REMOVED("removed member", Need.MEMBERS);

    /** What the lab must see or do, or the nodes must have, before a goal can be counted. */
    public enum Need {
        LEADER,
        MESSAGES,
        LOGS,
        PROGRAM,
        VIRTUAL_TIME,
        RESTARTS,
        POWER,
        MEMBERS,
        SNAPSHOTS,
        SYNCS,
        RETRIES
    }

    private final String words;
    private final List<Need> needs;

    CoverageGoal(String words, Need... needs) {
        this.words = words;
        this.needs = List.of(needs);
    }

    /** Its name in docs/faults.md, which defines it. */
    public String words() {
        return words;
    }

    public List<Need> needs() {
        return needs;
    }

    /** The name in files. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
