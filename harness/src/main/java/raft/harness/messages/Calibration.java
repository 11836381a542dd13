package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.Map;

/**
 * Confirms that the indexes in the messages mean what their names say, and learns how they relate.
 * One program counts from 0 and another from 1, and some send a length in place of an index.
 */
final class Calibration {
    /** How often a relation must be seen. */
    private static final int SIGHTINGS = 2;

    private final Reading reading;

    /** The newest accepted append with entries to each follower. */
    private final Map<ObservedNode, Said> accepted = new HashMap<>();

    private int growthCount;
    private int idleCount;
    private boolean hasIdleAppends;
    private boolean wasAhead;

    /** The index that an entry gives itself, minus its place behind prevLogIndex. */
    private long entryShift = Said.NONE;

    /** How much higher a commit index is than the index of the last committed entry. */
    private long commitShift;

    /** How much lower a candidate's lastLogIndex may be than the index of its last entry. */
    private long lastIndexSlack = 1;

    Calibration(Reading reading) {
        this.reading = reading;
    }

    /** The logs are read correctly if an append begins where an accepted one ended. */
    void sawAppend(Said append) {
        Said before = accepted.get(append.to);
        if (before != null && before.term == append.term && append.prevIndex == before.end()) {
            accepted.remove(append.to);
            if (++growthCount >= SIGHTINGS && before.prevIndex > 0) {
                reading.confirm(Aspect.LEADERS);
                reading.confirm(Aspect.LOGS);
            }
        }
        JsonNode first = append.entries.path(0);
        JsonNode own = first.has("index") ? first.get("index") : first.path("Index");
        if (append.hasEntries() && own.isIntegralNumber()) {
            long shift = own.asLong(0) - append.prevIndex - 1;
            if (entryShift != Said.NONE && shift != entryShift) {
                reading.doubt(
                        Aspect.LOGS, "the entries of an append do not always follow prevLogIndex");
            }
            entryShift = shift;
        }
    }

    void sawSuccess(Said append) {
        if (append.hasEntries()) {
            accepted.put(append.to, append);
        }
    }

    /** Compares a leader's log with the log that it claimed as a candidate. */
    void sawElected(Reign reign, @Nullable Said request) {
        if (request == null || request.lastIndex == Said.NONE || reign.highest == Said.NONE) {
            return;
        }
        if (request.lastTerm != Said.NONE && reign.leastTermAt(reign.highest) > 0) {
            reading.confirm(Aspect.CANDIDATES);
        }
        long end = reign.inheritedEnd();
        // For an empty log, programs send all kinds of numbers.
        if (end == Said.NONE || request.life != reign.first.life) {
            return;
        }
        long shift = request.lastIndex - end;
        if (Math.abs(shift) > 1
                || shift < -lastIndexSlack
                || request.lastTerm < reign.termAt(end)) {
            if (request.lastTerm != Said.NONE || Math.abs(shift) > 1) {
                reading.doubt(
                        Aspect.CANDIDATES,
                        "a request for a vote did not name the end of its sender's log");
            }
        } else if (shift >= 0) {
            lastIndexSlack = 0;
        }
    }

    /** Returns the highest index at which a candidate's log can end. */
    long mostLastIndex(Said request) {
        return request.lastIndex + lastIndexSlack;
    }

    /**
     * An idle leader has committed its whole log. That shows what its commit index means.
     *
     * @param append begins at the end of all that the leader has sent
     * @param rightful the highest index that a leader had the right to commit
     */
    void sawCommit(Said append, long rightful) {
        hasIdleAppends |= !append.hasEntries();
        long shift = append.commit - append.prevIndex;
        wasAhead |= shift == 1;
        if (hasIdleAppends && append.hasEntries() && wasAhead) {
            return; // A leader with a bug may commit the new entries at once.
        }
        if (shift == 1 && commitShift == 0) {
            commitShift = 1;
            if (reading.isOn(Aspect.COMMITS)) {
                reading.doubt(Aspect.EXACT_COMMITS, "the commit index may be a count of entries");
            }
        }
        boolean isIdle = Math.abs(shift) <= 1 && rightful >= append.prevIndex;
        if (isIdle
                && reading.isOn(Aspect.LOGS)
                && shift == commitShift
                && ++idleCount >= SIGHTINGS) {
            reading.confirm(Aspect.COMMITS);
        }
    }

    long committedIndex(Said append) {
        return append.commit - commitShift;
    }
}
