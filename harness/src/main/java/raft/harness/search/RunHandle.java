package raft.harness.search;

import raft.harness.run.Interruptible;

/** Lets the search watch and end a run on another thread. */
public final class RunHandle {
    /**
     * How far a run has come.
     *
     * @param nanos on the nodes' clocks
     * @param startsNode whether it waits for the start or restart of a node
     */
    record Position(long nanos, boolean startsNode) {
        static final Position START = new Position(0, true);
    }

    final Interruptible starting = new Interruptible();
    private volatile boolean isFinishing;
    private volatile boolean isAborted;
    private volatile boolean hasEndedAtLoop;
    private volatile int speed;
    private volatile long leaderChanges;
    private volatile Position position = Position.START;

    /** Asks for the final reads. A cluster that is still starting ends at once. */
    void finish() {
        isFinishing = true;
        starting.interrupt();
    }

    /** Ends the run now. What it has recorded is still judged. */
    void abort() {
        isAborted = true;
        finish();
    }

    boolean isFinishing() {
        return isFinishing;
    }

    boolean isAborted() {
        return isAborted;
    }

    /** Returns whether the cluster is not ready for episodes yet. */
    boolean isStarting() {
        return speed == 0;
    }

    /** Returns whether its stall was only assumed; see {@link Playback#endsAtLoop}. */
    boolean hasEndedAtLoop() {
        return hasEndedAtLoop;
    }

    void setEndedAtLoop(boolean has) {
        hasEndedAtLoop = has;
    }

    int speed() {
        return speed;
    }

    void setSpeed(int now) {
        speed = now;
    }

    Position position() {
        return position;
    }

    void setPosition(Position now) {
        position = now;
    }

    long leaderChanges() {
        return leaderChanges;
    }

    void setLeaderChanges(long count) {
        leaderChanges = count;
    }
}
