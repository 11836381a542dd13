package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import static raft.storage.WalSamples.append;
import static raft.storage.WalSamples.entry;
import static raft.storage.WalSamples.hardState;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.base.Bytes;
import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.Recovered;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A power loss has undone the mark of the last batch, so only the log can tell what it has lost.
 */
@Tag("slow")
final class LateMarkTest {
    /**
     * @param start the offset of the last batch in {@code file}
     */
    record Log(MemoryDisk disk, String file, int start, int end, LogEnd durable) {
        MemoryDisk changed(Consumer<byte[]> change) {
            MemoryDisk copy = disk.copy();
            change.accept(copy.files.get(file));
            return copy;
        }
    }

    /** The salt 1 leaves zeros in the payloads. */
    static List<Log> logs() throws Exception {
        List<Log> logs = new ArrayList<>();
        for (long salt : new long[] {1, 0x5EED_1234_ABCD_9871L}) {
            logs.add(log(salt, 8, append(entry(2, 2, 9))));
            logs.add(log(salt, 8, append(entry(2, 1, 16), entry(3, 2, 600))));
            logs.add(log(salt, 8, new LogWrite.Truncate(1), append(entry(1, 2, 0))));
            logs.add(log(salt, 8, append(entry(2, 2, 24)), hardState(2, "n1")));
            // Only the entry's term is in the second sector.
            logs.add(log(salt, 200, append(entry(2, 2, 0))));
            // The entry begins a new segment.
            logs.add(log(salt, 3_800, append(entry(2, 2, 30))));
            // The payload's last byte is stored as zero.
            byte[] payload = {1, 2, 3, 4, 5, 6, 7, (byte) salt};
            logs.add(
                    log(salt, 8, append(new Entry(2, 2, Entry.Kind.COMMAND, Bytes.wrap(payload)))));
        }
        return logs;
    }

    private static Log log(long salt, int firstBytes, LogWrite... batch) throws Exception {
        MemoryDisk disk = new MemoryDisk();
        Wal wal = Wal.open(disk, WalSamples.SEGMENT_BYTES, () -> salt).wal();
        wal.append(List.of(hardState(2, "n1"), append(entry(1, 1, firstBytes))));
        int firstEnd = WalFormat.SEGMENT_HEADER_BYTES + wal.sync();
        MemoryDisk earlier = disk.copy();
        wal.append(List.of(batch));
        int batchBytes = wal.sync();
        List.of(Mark.FILE, Mark.COPY)
                .forEach(name -> disk.files.put(name, earlier.files.get(name)));
        String file = disk.files.lastKey();
        int start = earlier.files.containsKey(file) ? firstEnd : WalFormat.SEGMENT_HEADER_BYTES;
        return new Log(disk, file, start, start + batchBytes, Wal.read(disk).end());
    }

    @ParameterizedTest
    @MethodSource("logs")
    void afterAnyFlippedBitTheNodeKnowsExactlyWhereItsLogEnded(Log log) throws Exception {
        for (int bit = 0; bit < 8 * (log.end + 64); bit++) {
            int flipped = bit;
            Recovered recovered =
                    Wal.read(
                            log.changed(
                                    bytes -> bytes[flipped / 8] ^= (byte) (1 << (flipped % 8))));

            assertThat(recovered.acknowledged()).as("bit %d", bit).isEqualTo(log.durable);
            assertThat(recovered.knowsLoss()).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void garbageInPlaceOfTheLastBatchCountsAsLostEntries(Log log) throws Exception {
        for (int at = log.start; at < log.end - 1; at++) {
            int from = at;
            Recovered recovered =
                    Wal.read(log.changed(bytes -> Arrays.fill(bytes, from, log.end, (byte) 0xA7)));

            assertThat(recovered.acknowledged())
                    .as("from byte %d", at)
                    .isGreaterThanOrEqualTo(log.durable);
        }
    }

    @ParameterizedTest
    @MethodSource("logs")
    void noTornWriteBeginsARepair(Log log) throws Exception {
        for (int at = log.start; at < log.end; at++) {
            int from = at;
            MemoryDisk torn = log.changed(bytes -> Arrays.fill(bytes, from, log.end, (byte) 0));

            Wal.Opened opened = WalSamples.open(torn);

            assertThat(opened.recovered().lostEntries()).as("from byte %d", at).isFalse();
            long next = opened.recovered().end().index() + 1;
            opened.wal().append(List.of(append(entry(next, 2, 5))));
            opened.wal().sync();
            assertThat(Wal.read(torn).end()).isEqualTo(new LogEnd(2, next));
        }
    }
}
