package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static raft.storage.WalSamples.append;
import static raft.storage.WalSamples.entry;
import static raft.storage.WalSamples.hardState;
import static raft.storage.WalSamples.meaning;
import static raft.storage.WalSamples.open;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.core.LogWrite;
import raft.core.Recovered;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class WalTest {
    private final MemoryDisk disk = new MemoryDisk();

    @Test
    void anEmptyDiskHoldsAnEmptyLog() throws Exception {
        assertThat(open(disk).recovered()).isEqualTo(Recovered.EMPTY);
        assertThat(open(disk).recovered()).isEqualTo(Recovered.EMPTY);
    }

    @Test
    void whatWasSyncedIsRecovered() throws Exception {
        List<LogWrite> first = List.of(hardState(1, "n1"), append(entry(1, 1, 0), entry(2, 1, 17)));
        List<LogWrite> second =
                List.of(
                        new LogWrite.HardState(2, null),
                        new LogWrite.Truncate(2),
                        append(entry(2, 2, 300)));
        Wal wal = open(disk).wal();
        wal.append(first);
        wal.sync();
        wal.close();

        Wal.Opened reopened = open(disk);
        assertThat(reopened.recovered()).isEqualTo(meaning(first));
        reopened.wal().append(second);
        reopened.wal().sync();

        List<LogWrite> all = new ArrayList<>(first);
        all.addAll(second);
        assertThat(open(disk).recovered()).isEqualTo(meaning(all));
    }

    /** Figure 8: the leader of term 4 replaces an entry of term 3 by one of term 2. */
    @Test
    void entryThatALeaderReplacedByAnOlderOneIsNotLost() throws Exception {
        Wal wal = open(disk).wal();
        wal.append(List.of(hardState(3, "n2"), append(entry(1, 1, 0), entry(2, 3, 0))));
        wal.sync();
        wal.append(List.of(hardState(4, "n1"), new LogWrite.Truncate(2), append(entry(2, 2, 0))));
        wal.sync();

        assertThat(open(disk).recovered().lostEntries()).isFalse();
    }

    @Test
    void whatWasNotSyncedIsNotWritten() throws Exception {
        Wal wal = open(disk).wal();
        disk.operations.clear();
        wal.append(List.of(hardState(1, "n1")));
        assertThat(disk.operations).isEmpty();
        assertThat(wal.pendingBytes()).isEqualTo(48);
    }

    @Test
    void oneBatchIsOneWriteAndOneSyncAndTheMarkFollows() throws Exception {
        Wal wal = open(disk).wal();
        disk.operations.clear();
        wal.append(List.of(append(entry(1, 1, 10), entry(2, 1, 10))));
        wal.append(List.of(append(entry(3, 1, 10))));
        assertThat(wal.sync()).isEqualTo(3 * 56);
        assertThat(wal.sync()).isZero();
        String name = WalFormat.segmentName(1);
        assertThat(disk.operations)
                .containsExactly("write " + name, "sync " + name, "write mark", "write mark-copy");
        disk.operations.clear();
        wal.syncMark();
        wal.syncMark();
        assertThat(disk.operations).containsExactly("sync mark", "sync mark-copy");
    }

    @Test
    void aNewTermOrVoteIsSyncedInBothLogAndMark() throws Exception {
        Wal wal = open(disk).wal();
        disk.operations.clear();
        wal.append(List.of(hardState(1, "n1")));
        wal.sync();
        String name = WalFormat.segmentName(1);
        assertThat(disk.operations)
                .containsExactly(
                        "write " + name,
                        "sync " + name,
                        "write mark",
                        "write mark-copy",
                        "sync mark");
    }

    @Test
    void aNewSegmentIsDurableBeforeItIsNamedAndNamedBeforeItIsUsed() throws Exception {
        open(disk);
        String name = WalFormat.segmentName(1);
        assertThat(disk.operations)
                .containsSubsequence(
                        "create new-segment.tmp",
                        "write new-segment.tmp",
                        "sync with size new-segment.tmp",
                        "write new-segment.tmp",
                        "sync with size new-segment.tmp",
                        "rename new-segment.tmp " + name,
                        "sync directory");
        assertThat(disk.files.get(name)).hasSize(WalSamples.SEGMENT_BYTES);
    }

    @Test
    void segmentsRollOverAndKeepTheirOrder() throws Exception {
        List<LogWrite> all = writeManySegments();
        assertThat(disk.files).hasSizeGreaterThan(5);
        assertThat(open(disk).recovered()).isEqualTo(meaning(all));
    }

    @Test
    void aBatchLargerThanASegmentGetsALargeSegment() throws Exception {
        List<LogWrite> large = List.of(append(entry(1, 1, 10_000), entry(2, 1, 10_000)));
        Wal wal = open(disk).wal();
        wal.append(List.of(hardState(1, "n1")));
        wal.sync();
        wal.append(large);
        wal.sync();
        wal.append(List.of(append(entry(3, 1, 5))));
        wal.sync();
        assertThat(open(disk).recovered().entries()).hasSize(3);
    }

    @Test
    void aSegmentThatReplacesAnEmptyOneOutlivesIt() throws Exception {
        Wal wal = open(disk).wal();
        // The batch is too large for the first segment, which is still empty. So both segments
        // begin with record 1.
        List<LogWrite> large = List.of(append(entry(1, 1, 3_000), entry(2, 1, 3_000)));
        wal.append(large);
        wal.sync();
        assertThat(wal.dropUnneeded()).isZero();
        assertThat(open(disk).recovered()).isEqualTo(meaning(large));
    }

    @Test
    void aPreparedSegmentIsUsed() throws Exception {
        Wal wal = open(disk).wal();
        assertThat(wal.spareWanted()).isFalse();
        wal.append(List.of(append(entry(1, 1, 3000))));
        wal.sync();
        assertThat(wal.spareWanted()).isTrue();
        wal.prepareSpare();
        assertThat(wal.spareWanted()).isFalse();
        disk.operations.clear();
        wal.append(List.of(append(entry(2, 1, 3000))));
        wal.sync();
        assertThat(disk.operations).doesNotContain("create new-segment.tmp");
        assertThat(open(disk).recovered().entries()).hasSize(2);
    }

    /** Another thread may prepare a second spare segment while the first one is being renamed. */
    @Test
    void preparingASpareDoesNotHarmTheOneThatIsBeingRenamed() throws Exception {
        Wal wal = open(disk).wal();
        wal.append(List.of(append(entry(1, 1, 3000))));
        wal.sync();
        wal.prepareSpare();
        disk.beforeRename =
                () -> {
                    try {
                        wal.prepareSpare();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        for (int index = 2; index <= 3; index++) {
            wal.append(List.of(append(entry(index, 1, 900))));
            wal.sync();
        }
        assertThat(open(disk).recovered().entries()).hasSize(3);
    }

    @Test
    void aLogThatFindsTheDiskFullContinuesWhenThereIsSpace() throws Exception {
        Wal wal = open(disk).wal();
        List<LogWrite> writes = List.of(append(entry(1, 1, 3000)), append(entry(2, 1, 3000)));
        wal.append(writes.subList(0, 1));
        wal.sync();
        disk.sizeBytesMax = 2 * WalSamples.SEGMENT_BYTES - 1;
        assertThatThrownBy(wal::prepareSpare).isInstanceOf(DiskFullException.class);
        wal.append(writes.subList(1, 2));
        assertThatThrownBy(wal::sync).isInstanceOf(DiskFullException.class);
        assertThatThrownBy(wal::sync).isInstanceOf(DiskFullException.class);
        assertThat(disk.files.keySet())
                .containsExactly(Mark.FILE, Mark.COPY, WalFormat.segmentName(1));
        assertThat(open(disk.copy()).recovered()).isEqualTo(meaning(writes.subList(0, 1)));
        disk.sizeBytesMax = Long.MAX_VALUE;
        wal.sync();
        assertThat(open(disk).recovered()).isEqualTo(meaning(writes));
    }

    @Test
    void aBatchForWhichThereWasNoSpaceIsWrittenAgainAsAWhole() throws Exception {
        Wal wal = open(disk).wal();
        List<LogWrite> writes = List.of(hardState(1, "n1"), append(entry(1, 1, 100)));
        wal.append(writes);
        disk.noSpaceAtAll = true;
        assertThatThrownBy(wal::sync).isInstanceOf(DiskFullException.class);
        assertThatThrownBy(() -> wal.append(writes)).isInstanceOf(IllegalStateException.class);
        disk.noSpaceAtAll = false;
        assertThat(wal.sync()).isPositive();
        assertThat(open(disk).recovered()).isEqualTo(meaning(writes));
    }

    /**
     * In Java, only the exception's message shows that a disk is full. That text depends on the
     * operating system.
     */
    @Test
    void aRealDiskSaysThatItIsFull() throws Exception {
        Path devices = Path.of("/dev");
        assumeTrue(Files.exists(devices.resolve("full")), "no /dev/full");
        try (Disk.DiskFile full = new DirectoryDisk(devices).open("full")) {
            assertThatThrownBy(() -> full.write(0, ByteBuffer.allocate(1)))
                    .isInstanceOf(DiskFullException.class);
        }
    }

    @Test
    void unfinishedSegmentsAreRemoved() throws Exception {
        disk.create("spare-segment.tmp");
        disk.create("new-segment.tmp");
        open(disk);
        assertThat(disk.files.keySet())
                .containsExactly(Mark.FILE, Mark.COPY, WalFormat.segmentName(1));
    }

    @Test
    void afterAFailedSyncNothingIsTriedAgain() throws Exception {
        Wal wal = open(disk).wal();
        wal.append(List.of(hardState(1, "n1")));
        disk.failSyncs = true;
        assertThatThrownBy(wal::sync)
                .isInstanceOf(DiskFailedException.class)
                .hasMessageContaining("input/output error");
        disk.failSyncs = false;
        disk.operations.clear();
        assertThatThrownBy(wal::sync).isInstanceOf(IllegalStateException.class);
        assertThat(disk.operations).isEmpty();
    }

    @Test
    void afterAFailedWriteNothingIsTriedAgain() throws Exception {
        Wal wal = open(disk).wal();
        wal.append(List.of(hardState(1, "n1")));
        disk.failWrites = true;
        assertThatThrownBy(wal::sync).isInstanceOf(DiskFailedException.class);
        disk.failWrites = false;
        assertThatThrownBy(wal::sync).isInstanceOf(IllegalStateException.class);
    }

    /**
     * After a failed fsync, the kernel treats the pages as clean, so another fsync does nothing. A
     * restarted node must therefore write its last batch again.
     */
    @Test
    void theLastBatchIsWrittenAndSyncedAgainBeforeItIsBuiltOn() throws Exception {
        Wal wal = open(disk).wal();
        wal.append(List.of(hardState(1, "n1"), append(entry(1, 1, 10))));
        wal.sync();
        wal.append(List.of(append(entry(2, 1, 10), entry(3, 1, 10))));
        wal.sync();
        wal.close();
        disk.operations.clear();
        disk.writtenBytes = 0;
        open(disk).wal().close();
        String name = WalFormat.segmentName(1);
        assertThat(disk.operations).containsSubsequence("write " + name, "sync with size " + name);
        assertThat(disk.writtenBytes)
                .as("both marks at start and end, and the last batch")
                .isEqualTo(4 * 512 + 2 * 56);
    }

    @Test
    void realFilesHoldTheSame(@TempDir Path folder) throws Exception {
        List<LogWrite> writes = List.of(hardState(7, "n2"), append(entry(1, 7, 5000)));
        try (DataDirectory data = DataDirectory.open(folder, "lab", "n1")) {
            Wal wal = Wal.open(data.disk(), 8192, () -> 5).wal();
            wal.append(writes);
            wal.sync();
            wal.prepareSpare();
            wal.append(List.of(append(entry(2, 7, 6000))));
            wal.sync();
            wal.close();
        }
        try (DataDirectory data = DataDirectory.open(folder, "lab", "n1")) {
            Wal.Opened opened = Wal.open(data.disk(), 8192, () -> 6);
            assertThat(opened.recovered().entries())
                    .containsExactly(entry(1, 7, 5000), entry(2, 7, 6000));
            opened.wal().close();
        }
    }

    @Test
    void aDataDirectoryIsLockedAndBelongsToOneNode(@TempDir Path folder) throws Exception {
        try (DataDirectory data = DataDirectory.open(folder, "lab", "n1")) {
            assertThat(data.disk().list()).containsExactly("checksums", "identity", "lock");
            assertThatThrownBy(() -> DataDirectory.open(folder, "lab", "n1"))
                    .hasMessageContaining("is already open in this process");
        }
        assertThatThrownBy(() -> DataDirectory.open(folder, "lab", "n2"))
                .hasMessageEndingWith(
                        "belongs to cluster lab, node n1, not to cluster lab, node n2");
    }

    private List<LogWrite> writeManySegments() throws Exception {
        List<LogWrite> all = new ArrayList<>();
        Wal wal = open(disk).wal();
        for (int index = 1; index <= 40; index++) {
            List<LogWrite> batch =
                    List.of(hardState(index, "n1"), append(entry(index, index, 20 * index)));
            wal.append(batch);
            wal.sync();
            all.addAll(batch);
        }
        return all;
    }
}
