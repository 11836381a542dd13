package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

final class UnpackedImagesTest {
    private static List<UnpackedImages.Cached> newestFirst(int count, long bytes) {
        return IntStream.range(0, count)
                .mapToObj(age -> new UnpackedImages.Cached("age" + age, bytes, -age))
                .toList();
    }

    @Test
    void theOldestGiveWayToTheBoundOnTheirNumber() {
        assertThat(UnpackedImages.surplus(newestFirst(12, 1), Set.of())).isEmpty();
        assertThat(UnpackedImages.surplus(newestFirst(14, 1), Set.of()))
                .containsExactly("age13", "age12");
    }

    @Test
    void theImagesOfThisRunStayHoweverLargeTheyAre() {
        assertThat(UnpackedImages.surplus(newestFirst(4, 3L << 30), Set.of("age0", "age3")))
                .containsExactly("age2", "age1");
    }
}
