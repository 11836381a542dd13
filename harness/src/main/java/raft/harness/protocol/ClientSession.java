package raft.harness.protocol;

/**
 * The session of one client process with the store. The process runs one operation at a time, so it
 * never waits for an earlier answer. A request's {@code lowestOpen} is therefore always its own
 * sequence number.
 */
public final class ClientSession {
    private long id;
    private long lastSequence;

    boolean isOpen() {
        return id != 0;
    }

    long id() {
        return id;
    }

    void opened(long newId) {
        id = newId;
        lastSequence = 0;
    }

    void lost() {
        id = 0;
    }

    long nextSequence() {
        return ++lastSequence;
    }
}
