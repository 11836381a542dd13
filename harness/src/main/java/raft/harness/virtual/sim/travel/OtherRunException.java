package raft.harness.virtual.sim.travel;

import raft.harness.virtual.sim.Divergence;

/** A replay has left the run that it should repeat. The message is one sentence for the user. */
public final class OtherRunException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    OtherRunException(long event) {
        super(Divergence.ofSameCode(event));
    }
}
