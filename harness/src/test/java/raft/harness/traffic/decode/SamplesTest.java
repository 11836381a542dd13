package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.traffic.decode.Connection.Side;

import java.util.Random;
import java.util.function.UnaryOperator;

/** Reads recordings of real programs, as they are and with damage. */
final class SamplesTest {
    @ParameterizedTest
    @MethodSource("raft.harness.traffic.decode.Sample#all")
    void givesTheSentValuesHoweverTheBytesAreSplit(Sample sample) {
        for (int seed = 0; seed < 10; seed++) {
            Wire wire = sample.play(Sample.DECODERS, seed, bytes -> bytes);
            assertThat(wire.problems).isEmpty();
            for (Side side : Side.values()) {
                assertThat(wire.rows(side))
                        .containsExactlyElementsOf(sample.recording().path(side.name()));
            }
            assertThat(wire.close().problems).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("raft.harness.traffic.decode.Sample#all")
    @Tag("slow")
    void damagedBytesGiveTheSameMessagesHoweverTheyAreSplit(Sample sample) {
        for (int seed = 1; seed <= 100; seed++) {
            Wire whole = sample.play(Sample.DECODERS, 0, damage(seed)).close();
            Wire split = sample.play(Sample.DECODERS, seed, damage(seed)).close();
            for (Side side : Side.values()) {
                assertThat(split.texts(side)).as("seed %d", seed).isEqualTo(whole.texts(side));
            }
            assertThat(split.problems)
                    .as("seed %d", seed)
                    .hasSameSizeAs(whole.problems)
                    .noneMatch(why -> why.contains("the lab failed"));
        }
    }

    static UnaryOperator<byte[]> damage(long seed) {
        Random random = new Random(seed * 0x9e3779b97f4a7c15L);
        return bytes -> {
            StringBuilder text = new StringBuilder(Wire.latin(bytes));
            for (int i = random.nextInt(3); i > 0 && !text.isEmpty(); i--) {
                int at = random.nextInt(1 + random.nextInt(text.length()));
                switch (random.nextInt(4)) {
                    case 0 -> text.deleteCharAt(at);
                    case 1 -> text.insert(at, text.substring(random.nextInt(text.length())));
                    default -> text.setCharAt(at, (char) random.nextInt(256));
                }
            }
            return Wire.bytes(text.toString());
        };
    }
}
