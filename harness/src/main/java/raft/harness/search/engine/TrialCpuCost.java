package raft.harness.search.engine;

import raft.harness.search.RunHandle;

/**
 * The processor time that a trial run needs for each second on its nodes' clocks. Unlike the run's
 * duration, it hardly depends on the machine's load. Starts and restarts are left out, because they
 * cost as much in real time.
 */
final class TrialCpuCost {
    /**
     * Real time must be this many times as cheap to be worth the loss of exact replays. A search
     * gains less than that, because its starts cost as much in both.
     */
    private static final double GAIN_MIN = 10;

    /** A cheaper trial is mostly warm-up, so it shows nothing. */
    private static final double TELLING_SECONDS = 30;

    /** In real time, a cluster may have to wait for its clocks. */
    private static final double REAL_RATE_MIN = 1;

    private static final double HANG_SECONDS = 600;

    private RunHandle.Position last = RunHandle.Position.START;
    private double totalSeconds;

    /** The processor time since the run last moved on. */
    private double pendingSeconds;

    private double playSeconds;
    private double nodeSeconds;

    /** Takes the processor time since the last call, and where the run is now. */
    void add(double seconds, RunHandle.Position now) {
        totalSeconds += seconds;
        pendingSeconds += seconds;
        if (now.equals(last)) {
            return;
        }
        if (!last.startsNode() && !now.startsNode()) {
            playSeconds += pendingSeconds;
            nodeSeconds += (now.nanos() - last.nanos()) / 1e9;
        }
        pendingSeconds = 0;
        last = now;
    }

    /** Returns the processor seconds for each second of the nodes. */
    double rate() {
        return nodeSeconds == 0 ? 0 : playSeconds / nodeSeconds;
    }

    /** Returns whether real time could do far more than this trial in virtual time. */
    boolean isVeryHigh() {
        return playSeconds > TELLING_SECONDS && rate() > GAIN_MIN * REAL_RATE_MIN;
    }

    boolean isFarAbove(TrialCpuCost real) {
        return real.nodeSeconds > 0 && rate() > GAIN_MIN * Math.max(REAL_RATE_MIN, real.rate());
    }

    /** Returns whether the run has used so much, with its starts, that it may never end. */
    boolean seemsEndless() {
        return totalSeconds > HANG_SECONDS;
    }

    double playSeconds() {
        return playSeconds;
    }

    double totalSeconds() {
        return totalSeconds;
    }
}
