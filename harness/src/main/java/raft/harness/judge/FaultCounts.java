package raft.harness.judge;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multisets;

import raft.harness.faults.Cue;

/**
 * What has become of the faults of a run so far.
 *
 * @param asked how many have come due
 * @param skipped how many of those the cluster could not inject
 * @param triggers the messages that came while a fault waited for them
 */
public record FaultCounts(int asked, int skipped, ImmutableMultiset<Cue> triggers) {

    public static final FaultCounts NONE = new FaultCounts(0, 0, ImmutableMultiset.of());

    /** Returns what has happened since an earlier count of the same run. */
    public FaultCounts since(FaultCounts earlier) {
        return new FaultCounts(
                asked - earlier.asked,
                skipped - earlier.skipped,
                ImmutableMultiset.copyOf(Multisets.difference(triggers, earlier.triggers)));
    }
}
