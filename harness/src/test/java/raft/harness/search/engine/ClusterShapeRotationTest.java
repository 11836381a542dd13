package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.ClusterCapabilities;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

final class ClusterShapeRotationTest {
    @Test
    void halfTheClustersChangeMembersIfTheClientCan() {
        ClusterShapeRotation rota = new ClusterShapeRotation(0);
        assertThat(rota.next().changesMembers()).isFalse();
        rota.learnFrom(
                new ClusterCapabilities(
                        List.of("n1", "n2", "n3"), Set.of(FaultKind.values()), 500, true, true));

        List<ClusterShapeRotation.Shape> shapes = Stream.generate(rota::next).limit(20).toList();

        assertThat(shapes)
                .filteredOn(ClusterShapeRotation.Shape::changesMembers)
                .hasSizeBetween(10, 11)
                .map(ClusterShapeRotation.Shape::size)
                .contains(3, 4, 5);
        assertThat(shapes).anyMatch(ClusterShapeRotation.Shape::cutsPower);
    }

    @Test
    void aTinySizeComesAgainOnlyIfItHasWorked() {
        ClusterShapeRotation rota = new ClusterShapeRotation(0);
        List<Integer> sizes = new ArrayList<>();
        for (int seconds = 0; seconds < 300; seconds++) {
            ClusterShapeRotation.Shape tiny = rota.nextTiny(seconds);
            if (tiny != null) {
                sizes.add(tiny.size());
                if (tiny.size() == 2) {
                    rota.worked(tiny);
                }
            }
        }

        assertThat(sizes).containsExactly(2, 1, 2, 2, 2);
        assertThat(new ClusterShapeRotation(3).nextTiny(300)).isNull();
    }

    @Test
    void aTinyClusterWithADearStartTakesThePlaceOfAnotherLessOften() {
        assertThat(new ClusterShapeRotation(0).nextTinyInstead(50, 1)).isNotNull();
        assertThat(new ClusterShapeRotation(0).nextTinyInstead(50, 10)).isNull();
        assertThat(new ClusterShapeRotation(0).nextTinyInstead(200, 10)).isNotNull();
    }
}
