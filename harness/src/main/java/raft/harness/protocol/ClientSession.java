package raft.harness.protocol;

/**
 * The session of one client process with the store. The process runs one operation at a time. So in
 * each request, {@code lowestOpen} (the lowest sequence number that the client still waits for)
 * equals the request's own sequence number.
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
