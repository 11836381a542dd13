package raft.harness.traffic.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Tests what faults do to the packets that the lab carries. */
final class TransitTest {
    private static final long SECOND = 1_000_000_000;
    private static final Link OUT = new Link("n1", "n2");
    private static final Link BACK = new Link("n2", "n1");

    private final Transit transit = new Transit(new SplittableRandom(1));
    private final List<Integer> arrived = new ArrayList<>();

    private ActiveFault inject(long id, FaultAction action) {
        ActiveFault fault = new ActiveFault(id, "", action);
        transit.inject(fault, 0);
        return fault;
    }

    private void send(int number, Link link, boolean isTcp, long nanos) {
        Transit.Flow flow = isTcp ? new Transit.Flow(link, 1, 2) : null;
        transit.send(
                new Transit.Parcel(
                        link, flow, "", 100, isLost -> arrived.add(isLost ? -number : number)),
                nanos);
    }

    private void heal(ActiveFault fault) {
        var _ = transit.heal(fault, SECOND);
        var _ = transit.deliverDue(100 * SECOND);
    }

    @Test
    void aCutLosesDatagramsAndDelaysSegments() {
        ActiveFault cut = inject(1, new FaultAction.Cut(List.of(OUT)));
        send(1, OUT, false, 0);
        send(2, OUT, true, 0);
        send(3, BACK, false, 0);
        assertThat(arrived).containsExactly(3);

        heal(cut);

        assertThat(arrived).containsExactly(3, 2);
    }

    @Test
    void aSegmentWaitsForAllCutsOfItsLink() {
        ActiveFault first = inject(1, new FaultAction.Cut(List.of(OUT)));
        send(1, OUT, true, 0);
        ActiveFault second = inject(2, new FaultAction.Cut(List.of(OUT, BACK)));

        heal(first);
        assertThat(arrived).isEmpty();
        heal(second);
        assertThat(arrived).containsExactly(1);
    }

    @Test
    void aConnectionKeepsItsOrderAndLosesAndRepeatsNothing() {
        var _ = inject(1, new FaultAction.PacketDelay(List.of(OUT), 50, 50));
        var _ = inject(2, new FaultAction.PacketLoss(List.of(OUT), 40));
        var _ = inject(3, new FaultAction.PacketDuplication(List.of(OUT), 50));
        for (int number = 0; number < 100; number++) {
            send(number, OUT, true, number);
        }

        var _ = transit.deliverDue(100 * SECOND);

        assertThat(arrived).hasSize(100).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void laterDatagramsOvertakeThoseThatAreLate() {
        ActiveFault late = inject(1, new FaultAction.PacketHold(List.of(OUT), 0, 100));
        send(1, OUT, false, 0);
        send(2, OUT, false, SECOND / 2);

        heal(late);

        assertThat(arrived).containsExactly(2, 1);
    }

    @Test
    void aResettingPartitionLosesOnlyWhatItHasHeld() {
        var cut =
                new ActiveFault(
                        1, FaultKind.PARTITION_RESET.label(), new FaultAction.Cut(List.of(OUT)));
        transit.inject(cut, 0);
        send(1, OUT, true, 0);
        send(2, BACK, true, 0);
        heal(cut);
        send(3, OUT, true, 200 * SECOND);
        assertThat(arrived).containsExactly(2, -1, 3);
    }
}
