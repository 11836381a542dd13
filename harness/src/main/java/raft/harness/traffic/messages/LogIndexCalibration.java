package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.Map;

/**
 * Confirms that the log indexes in the messages mean what their names say, and learns how they
 * relate. One program counts from 0 and another from 1, and some send a length in place of an
 * index.
 */
final class LogIndexCalibration {
    /** How often a relation must be seen. */
    private static final int SIGHTINGS = 2;

    private final DialectConfidence dialectConfidence;

    /** The newest accepted append with entries to each follower. */
    private final Map<ObservedNode, Rpc> accepted = new HashMap<>();

    private int growthCount;
    private int idleCount;
    private boolean hasIdleAppends;
    private boolean wasAhead;

    /** The index that an entry gives itself, minus its place behind prevLogIndex. */
    private long entryShift = Rpc.NONE;

    /** How much higher a commit index is than the index of the last committed entry. */
    private final long commitShift;

    private boolean knowsCommitIsIndex;
    private String commitField = "";

    private boolean knowsHeartbeatsAreExact;
    private boolean hasPrevTerms;

    /** How much lower a candidate's lastLogIndex may be than the index of its last entry. */
    private long lastIndexSlack = 1;

    LogIndexCalibration(DialectConfidence dialectConfidence, Dialect dialect) {
        this.commitShift = dialect.has(DialectAssumption.Habit.COMMIT_IS_COUNT) ? 1 : 0;
        this.dialectConfidence = dialectConfidence;
    }

    /** The logs are read correctly if an append begins where an accepted one ended. */
    void sawAppend(Rpc append) {
        Rpc before = accepted.get(append.to);
        if (before != null && before.term == append.term && append.prevIndex == before.end()) {
            accepted.remove(append.to);
            if (++growthCount >= SIGHTINGS && before.prevIndex > 0) {
                dialectConfidence.confirm(RulePrerequisite.LEADERS);
                dialectConfidence.confirm(RulePrerequisite.LOGS);
            }
        }
        hasPrevTerms |= append.prevTerm > 0;
        if (hasPrevTerms && append.hasEntries() && append.entryTerms[0] != Rpc.NONE) {
            dialectConfidence.confirm(RulePrerequisite.ENTRY_TERMS);
        }
        // A made-up previous term would be 0 or the leader's own.
        knowsHeartbeatsAreExact |=
                !append.hasEntries() && append.prevTerm > 0 && append.prevTerm < append.term;
        // With an empty log, a count would be one higher than the previous index. Later appends
        // prove nothing, because a leader may commit late.
        knowsCommitIsIndex |=
                append.prevTerm != Rpc.NONE
                        && append.prevTerm <= 0
                        && append.hasEntries()
                        && append.commit == append.prevIndex;
        commitField = append.spellings.getOrDefault(RaftFieldName.LEADER_COMMIT, commitField);
        JsonNode first = append.entries.path(0);
        JsonNode own = first.has("index") ? first.get("index") : first.path("Index");
        if (append.hasEntries() && own.isIntegralNumber()) {
            long shift = own.asLong(0) - append.prevIndex - 1;
            if (entryShift != Rpc.NONE && shift != entryShift) {
                dialectConfidence.doubt(
                        RulePrerequisite.LOGS,
                        "the entries of an append do not always follow prevLogIndex");
            }
            entryShift = shift;
        }
    }

    void sawSuccess(Rpc append) {
        if (append.hasEntries()) {
            accepted.put(append.to, append);
        }
    }

    /** Compares a leader's log with the log that it claimed as a candidate. */
    void sawElected(LeaderTerm leaderTerm, @Nullable Rpc request) {
        if (request == null || request.lastIndex == Rpc.NONE || leaderTerm.highest == Rpc.NONE) {
            return;
        }
        if (request.lastTerm != Rpc.NONE && leaderTerm.leastTermAt(leaderTerm.highest) > 0) {
            dialectConfidence.confirm(RulePrerequisite.CANDIDATES);
        }
        long end = leaderTerm.inheritedEnd();
        // For an empty log, programs send all kinds of numbers.
        if (end == Rpc.NONE || request.life != leaderTerm.first.life) {
            return;
        }
        long shift = request.lastIndex - end;
        if (Math.abs(shift) > 1
                || shift < -lastIndexSlack
                || request.lastTerm < leaderTerm.termAt(end)) {
            if (request.lastTerm != Rpc.NONE || Math.abs(shift) > 1) {
                dialectConfidence.doubt(
                        RulePrerequisite.CANDIDATES,
                        "a request for a vote did not name the end of its sender's log");
            }
        } else if (shift >= 0) {
            lastIndexSlack = 0;
        }
    }

    /** Returns the highest index at which a candidate's log can end. */
    long mostLastIndex(Rpc request) {
        return request.lastIndex + lastIndexSlack;
    }

    /**
     * An idle leader has committed its whole log. That shows what its commit index means.
     *
     * @param append begins at the end of all that the leader has sent
     * @param rightful the highest index that a leader had the right to commit
     */
    void sawCommit(Rpc append, long rightful) {
        hasIdleAppends |= !append.hasEntries();
        long shift = append.commit - append.prevIndex;
        wasAhead |= shift == 1;
        if (hasIdleAppends && append.hasEntries() && wasAhead) {
            return; // A leader with a bug may commit the new entries at once.
        }
        if (shift == 1 && commitShift == 0) {
            dialectConfidence.correct(DialectAssumption.Habit.COMMIT_IS_COUNT);
        }
        boolean isIdle = Math.abs(shift) <= 1 && rightful >= append.prevIndex;
        if (isIdle
                && dialectConfidence.isOn(RulePrerequisite.LOGS)
                && shift >= 0
                && shift <= commitShift
                && ++idleCount >= SIGHTINGS) {
            dialectConfidence.confirm(RulePrerequisite.COMMITS);
        }
    }

    long committedIndex(Rpc append) {
        return append.commit == Rpc.NONE ? Rpc.NONE : append.commit - commitShift;
    }

    boolean knowsCommitIsIndex() {
        return knowsCommitIsIndex;
    }

    String commitField() {
        return commitField;
    }

    void sawRefusal(Rpc append, Rpc answer) {
        knowsHeartbeatsAreExact |= !append.hasEntries() && answer.term == append.term;
    }

    /** Returns whether the previous term in a heartbeat is known to be that of an entry. */
    boolean knowsHeartbeatsAreExact() {
        return knowsHeartbeatsAreExact;
    }
}
