package raft.checker;

import raft.checker.txn.Limits;

/** Gives a budget to the checkers of other packages. */
record MeteredLimits(Meter.Gauge gauge) implements Limits {
    @Override
    public void step() {
        gauge.check();
    }

    @Override
    public void holds(long bytes) {
        if (!gauge.holds(bytes)) {
            throw new Meter.Spent();
        }
    }
}
