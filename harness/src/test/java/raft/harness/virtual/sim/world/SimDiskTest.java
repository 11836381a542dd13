package raft.harness.virtual.sim.world;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.plan.Keyed;
import raft.storage.Disk.DiskFile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

final class SimDiskTest {
    private static final int SECTOR = SimDisk.SECTOR_BYTES;

    private final SimDisk disk = new SimDisk();
    private final DiskFile file;

    /** Creates a file with two durable sectors of ones. */
    SimDiskTest() throws IOException {
        file = disk.create("log");
        file.write(0, twoSectorsOf(1));
        file.sync(true);
        disk.syncDirectory();
    }

    private static ByteBuffer twoSectorsOf(int value) {
        byte[] bytes = new byte[2 * SECTOR];
        Arrays.fill(bytes, (byte) value);
        return ByteBuffer.wrap(bytes);
    }

    @Test
    void aWriteDoesNotChangeWhatWasReadBefore() throws IOException {
        ByteBuffer read = disk.read("log");
        file.write(0, twoSectorsOf(2));
        assertThat(read).isEqualTo(twoSectorsOf(1));
    }

    @Test
    void aWriteToACopyDoesNotChangeTheOriginal() throws IOException {
        disk.copy().open("log").write(0, twoSectorsOf(2));
        assertThat(disk.read("log")).isEqualTo(twoSectorsOf(1));
    }

    @Test
    void aPowerLossOfACopyKeepsAnySectorsOfAnUnsyncedWrite() throws IOException {
        file.write(0, twoSectorsOf(2));
        Set<String> outcomes = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            SimDisk copy = disk.copy();
            copy.losePower(Keyed.mix(i));
            ByteBuffer left = copy.read("log");
            outcomes.add(left.get(0) + " " + left.get(SECTOR));
        }
        assertThat(outcomes).containsExactlyInAnyOrder("1 1", "2 1", "1 2", "2 2");
        assertThat(disk.read("log")).isEqualTo(twoSectorsOf(2));
    }
}
