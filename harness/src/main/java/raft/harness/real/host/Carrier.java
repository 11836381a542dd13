package raft.harness.real.host;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;

import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Carries all packets between the nodes, and so applies the faults of links without a firewall. */
public interface Carrier {
    static boolean applies(FaultAction action) {
        return action instanceof FaultAction.Cut
                || action instanceof FaultAction.Flap
                || action instanceof FaultAction.Packets;
    }

    /** Injects or heals a fault at once. */
    FaultOutcome change(ActiveFault fault, boolean injects);

    /** Also ends {@link #await}. */
    void healAll();

    /** See {@link Cluster#await}. The packets then wait for {@link #goOn}. */
    void await(Set<Cue> cues, Consumer<Completion> run);

    /**
     * @param isAnswered whether the run has taken all that it was told
     */
    void goOn(BooleanSupplier isAnswered);

    /** Returns why no packets are carried any more, or "". */
    String problem();
}
