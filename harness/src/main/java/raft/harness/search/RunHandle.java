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
    public record Position(long nanos, boolean startsNode) {
        public static final Position START = new Position(0, true);
    }

    public final Interruptible starting = new Interruptible();
    private volatile boolean isFinishing;
    private volatile boolean isAborted;
    private volatile boolean hasEndedAtLoop;
    private volatile boolean showsViolation;
    private volatile int speed;
    private volatile long leaderChanges;
    private volatile Position position = Position.START;

    /** Asks for the final reads. A cluster that is still starting ends at once. */
    public void finish() {
        isFinishing = true;
        starting.interrupt();
    }

    /** Ends the run now. What it has recorded is still judged. */
    public void abort() {
        isAborted = true;
        finish();
    }

    public boolean isFinishing() {
        return isFinishing;
    }

    public boolean isAborted() {
        return isAborted;
    }

    /** Returns whether the cluster is not ready for episodes yet. */
    public boolean isStarting() {
        return speed == 0;
    }

    /**
     * Returns whether its stall was only assumed; see {@link
     * EpisodeScript.End#AT_VIOLATION_OR_LOOP}.
     */
    public boolean hasEndedAtLoop() {
        return hasEndedAtLoop;
    }

    public void setEndedAtLoop(boolean has) {
        hasEndedAtLoop = has;
    }

    /** Returns whether it has had a wrong answer or a broken rule. Only its result is sure. */
    public boolean showsViolation() {
        return showsViolation;
    }

    public void sawViolation() {
        showsViolation = true;
    }

    public int speed() {
        return speed;
    }

    public void setSpeed(int now) {
        speed = now;
    }

    public Position position() {
        return position;
    }

    public void setPosition(Position now) {
        position = now;
    }

    public long leaderChanges() {
        return leaderChanges;
    }

    public void setLeaderChanges(long count) {
        leaderChanges = count;
    }
}
