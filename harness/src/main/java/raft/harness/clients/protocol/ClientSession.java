package raft.harness.clients.protocol;

/**
 * One client's session with the store. The client runs one operation at a time. So the lowest
 * sequence number that it still waits for ({@code Request.InSession.lowestOpen}) is always that of
 * its current request.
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
