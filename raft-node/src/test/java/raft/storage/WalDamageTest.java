package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static raft.storage.WalSamples.append;
import static raft.storage.WalSamples.entry;
import static raft.storage.WalSamples.hardState;
import static raft.storage.WalSamples.meaning;
import static raft.storage.WalSamples.open;
import static raft.storage.WalSamples.recordBytes;
import static raft.storage.WalSamples.singles;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.base.Bytes;
import raft.core.Entry;
import raft.core.LogWrite;
import raft.core.Recovered;
import raft.testing.Size;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * Damages every place of a small log and checks the recovery. The log has two segments; the last
 * one ends with a batch of several records.
 */
@Tag("grows")
final class WalDamageTest {
    private static final List<List<LogWrite>> BATCHES =
            List.of(
                    List.of(hardState(1, "n1"), append(entry(1, 1, 30), entry(2, 1, 3850))),
                    List.of(hardState(2, "node-2"), append(entry(3, 2, 100))),
                    List.of(new LogWrite.Truncate(3), append(entry(3, 2, 0))),
                    List.of(append(entry(4, 2, 9), entry(5, 2, 700), entry(6, 2, 15))));

    private final MemoryDisk disk = new MemoryDisk();

    /** The disk as it was before the last batch was written. */
    private MemoryDisk beforeLastBatch = disk;

    private final List<LogWrite> records = new ArrayList<>();

    /** File and position of each record. */
    private final List<Place> places = new ArrayList<>();

    private record Place(String file, int offset, int sizeBytes) {}

    private static final String FIRST = WalFormat.segmentName(1);
    private static final String LAST = WalFormat.segmentName(4);

    WalDamageTest() throws Exception {
        Wal wal = open(disk).wal();
        for (List<LogWrite> batch : BATCHES) {
            beforeLastBatch = disk.copy();
            wal.append(batch);
            wal.sync();
            records.addAll(singles(batch));
        }
        wal.close();
        String file = FIRST;
        int offset = WalFormat.SEGMENT_HEADER_BYTES;
        for (int i = 0; i < records.size(); i++) {
            if (i == 3) {
                file = LAST;
                offset = WalFormat.SEGMENT_HEADER_BYTES;
            }
            places.add(new Place(file, offset, recordBytes(records.get(i))));
            offset += recordBytes(records.get(i));
        }
        assertThat(disk.files.keySet()).containsExactly(Mark.FILE, Mark.COPY, FIRST, LAST);
        assertThat(open(disk.copy()).recovered()).isEqualTo(meaning(records));
    }

    @Test
    @Tag("slow")
    void aFlippedByteAnywhereIsNoticedAndWhatComesBeforeItStays() throws Exception {
        for (int pattern : new int[] {0x01, 0x80, 0xFF}) {
            for (String file : List.of(FIRST, LAST)) {
                for (int at = 0; at < WalSamples.SEGMENT_BYTES; at += Size.of(3, 3, 1)) {
                    MemoryDisk damaged = disk.copy();
                    bytes(damaged, file)[at] ^= (byte) pattern;
                    checkFlip(damaged, file, at);
                }
            }
        }
    }

    private void checkFlip(MemoryDisk damaged, String file, int at) throws Exception {
        int hit = recordAt(file, at);
        if (at < WalFormat.SEGMENT_HEADER_BYTES) {
            assertIsRepaired(damaged, file.equals(FIRST) ? List.of() : records.subList(0, 3));
        } else if (hit >= 0) {
            assertIsRepaired(damaged, records.subList(0, hit));
        } else if (file.equals(FIRST)) {
            // The flipped byte is in the unused end of the first segment, which should be all
            // zeros. Recovery trusts nothing after that byte, so it drops the second segment.
            assertIsRepaired(damaged, records.subList(0, 3));
        } else {
            assertGoesOn(damaged, records);
        }
    }

    @Test
    void withoutTheMarkADamagedLogIsRefused() {
        for (int at = places.getFirst().offset; at < endOf(LAST); at++) {
            MemoryDisk damaged = disk.copy();
            damaged.files.remove(Mark.FILE);
            bytes(damaged, LAST)[at] ^= 1;
            assertThatThrownBy(() -> open(damaged)).isInstanceOf(CorruptLogException.class);
        }
    }

    @Test
    void aNodeThatLosesBothMarksDuringItsRepairRefusesToStart() throws Exception {
        for (List<String> lost : List.of(List.of(LAST), List.of(FIRST, LAST))) {
            MemoryDisk damaged = disk.copy();
            lost.forEach(damaged.files::remove);
            open(damaged).wal().close();
            List.of(Mark.FILE, Mark.COPY).forEach(damaged.files::remove);

            assertThatThrownBy(() -> open(damaged)).isInstanceOf(CorruptLogException.class);
        }
    }

    @Test
    void aWholeLogNeedsNoMark() throws Exception {
        MemoryDisk unmarked = disk.copy();
        unmarked.files.remove(Mark.FILE);
        assertGoesOn(unmarked, records);
        MemoryDisk flipped = disk.copy();
        Arrays.fill(bytes(flipped, Mark.FILE), (byte) 7);
        assertGoesOn(flipped, records);
    }

    @Test
    void aLogWhoseFilesAreGoneKeepsItsTermAndVoteAndIsRepaired() throws Exception {
        MemoryDisk emptied = disk.copy();
        emptied.files.remove(FIRST);
        emptied.files.remove(LAST);
        assertIsRepaired(emptied, List.of());
    }

    @Test
    void aWriteCutShortAtAnyByteLosesOnlyWhatWasNotSynced() throws Exception {
        int batchStart = places.get(7).offset;
        int end = endOf(LAST);
        for (int cut = batchStart; cut < end; cut++) {
            MemoryDisk torn = beforeLastBatch.copy();
            byte[] written = bytes(disk, LAST).clone();
            Arrays.fill(written, cut, end, (byte) 0);
            torn.files.put(LAST, written);
            int survivors = 0;
            while (survivors < records.size() && endsBefore(survivors, cut)) {
                survivors++;
            }
            assertThat(survivors).isGreaterThanOrEqualTo(7);
            // A record that lacks only one bit is completed, and one that lacks only zeros is
            // whole.
            Place next = places.get(survivors);
            byte[] missing =
                    Arrays.copyOfRange(bytes(disk, LAST), cut, next.offset + next.sizeBytes);
            survivors += BitSet.valueOf(missing).cardinality() <= 1 ? 1 : 0;
            assertGoesOn(torn, records.subList(0, survivors));
        }
    }

    @Test
    @Tag("slow")
    void whatIsLeftOfAFileCutShortIsUsed() throws Exception {
        for (String file : List.of(FIRST, LAST)) {
            for (int cut = 0; cut < WalSamples.SEGMENT_BYTES; cut += Size.of(3, 3, 1)) {
                MemoryDisk truncated = disk.copy();
                truncated.files.put(file, Arrays.copyOf(bytes(disk, file), cut));
                int survivors = file.equals(FIRST) ? 0 : 3;
                while (survivors < records.size()
                        && places.get(survivors).file.equals(file)
                        && places.get(survivors).offset + places.get(survivors).sizeBytes <= cut) {
                    survivors++;
                }
                assertIsRepaired(truncated, records.subList(0, survivors));
            }
        }
    }

    @Test
    void anySectorsOfTheLastWriteMayBeMissing() throws Exception {
        // The batch spans at least eight sectors. After a power loss, any of them may be missing.
        List<LogWrite> before = List.of(hardState(1, "n1"), append(entry(1, 1, 200)));
        List<LogWrite> batch = new ArrayList<>();
        for (int index = 2; index < 14; index++) {
            Entry entry = index % 3 == 0 ? zeros(index, 700) : entry(index, 1, 40 * (index % 5));
            batch.add(append(entry));
        }
        MemoryDisk whole = new MemoryDisk();
        Wal wal = Wal.open(whole, 8192, () -> 0x5EED).wal();
        wal.append(before);
        wal.sync();
        MemoryDisk old = whole.copy();
        wal.append(batch);
        int batchBytes = wal.sync();
        byte[] written = bytes(whole, FIRST);
        int start = WalFormat.SEGMENT_HEADER_BYTES + 48 + WalFormat.recordBytes(200);
        int sectors = (start + batchBytes + 511) / 512;
        assertThat(sectors).isBetween(8, 12);
        for (int mask = 0; mask < 1 << sectors; mask++) {
            MemoryDisk torn = old.copy();
            byte[] mixed = bytes(torn, FIRST);
            for (int sector = 0; sector < sectors; sector++) {
                if ((mask >> sector & 1) == 1) {
                    System.arraycopy(written, 512 * sector, mixed, 512 * sector, 512);
                }
            }
            List<LogWrite> kept = new ArrayList<>(before);
            int offset = start;
            for (LogWrite write : batch) {
                int next = offset + recordBytes(write);
                if (!Arrays.equals(mixed, offset, next, written, offset, next)) {
                    break;
                }
                kept.add(write);
                offset = next;
            }
            assertGoesOn(torn, kept);
        }
    }

    @Test
    void bytesAfterATornTailNeverComeBack() throws Exception {
        // Entry 1 has lost a sector, but entries 2 and 3 of the same batch reached the disk. After
        // recovery, the test writes a new entry 1 of the same size. If recovery had left the old
        // entries 2 and 3 on the disk, they would directly follow the new entry.
        MemoryDisk torn = new MemoryDisk();
        Wal wal = open(torn).wal();
        wal.append(List.of(hardState(1, "n1")));
        wal.sync();
        byte[] mark = bytes(torn, Mark.FILE).clone();
        wal.append(List.of(append(entry(1, 1, 1500), entry(2, 1, 20), entry(3, 1, 20))));
        wal.sync();
        wal.close();
        Arrays.fill(bytes(torn, FIRST), 512, 1024, (byte) 0);
        putMark(torn, mark);

        Wal.Opened opened = open(torn);
        assertThat(opened.recovered().entries()).isEmpty();
        LogWrite replacement = append(zeros(1, 1500));
        opened.wal().append(List.of(replacement));
        opened.wal().sync();
        assertThat(open(torn).recovered())
                .isEqualTo(meaning(List.of(hardState(1, "n1"), replacement)));
    }

    @Test
    void aDamagedRecordBeforeAnotherBatchIsNoticedEvenIfItLooksUnwritten() throws Exception {
        // The first record of the second segment is overwritten with zeros. The mark, which says
        // how far the log was durable, is outdated, as after a power loss. So only the later
        // records show that something was lost.
        MemoryDisk damaged = disk.copy();
        putMark(damaged, bytes(new MarkedAtStart().disk, Mark.FILE));
        Place place = places.get(3);
        Arrays.fill(bytes(damaged, LAST), place.offset, place.offset + place.sizeBytes, (byte) 0);
        Recovered recovered = open(damaged).recovered();
        assertThat(recovered.entries()).hasSize(2);
        assertThat(recovered.acknowledged()).isEqualTo(meaning(records).end());
    }

    /** A disk with an empty log. */
    private static final class MarkedAtStart {
        final MemoryDisk disk = new MemoryDisk();

        MarkedAtStart() throws Exception {
            open(disk).wal().close();
        }
    }

    @Test
    void staleDataInRecycledDiskBlocksIsIgnored() throws Exception {
        // The unused part of a short log contains records of another log. Their checksums are
        // not valid here, because each segment mixes its own random salt into them.
        MemoryDisk recycled = new MemoryDisk();
        Wal wal = open(recycled).wal();
        wal.append(List.of(hardState(1, "n1")));
        wal.sync();
        wal.close();
        byte[] segment = bytes(recycled, FIRST);
        int end = WalFormat.SEGMENT_HEADER_BYTES + 48;
        byte[] stale = bytes(disk, FIRST);
        // Copy to the same offset, so that the first stale record has the sequence number that
        // recovery expects next.
        System.arraycopy(stale, end, segment, end, segment.length - end);
        assertGoesOn(recycled, List.of(hardState(1, "n1")));
    }

    @Test
    void aMissingSegmentIsNoticed() throws Exception {
        MemoryDisk incomplete = disk.copy();
        incomplete.files.remove(FIRST);
        assertIsRepaired(incomplete, List.of());
    }

    @Test
    void aSegmentOfAnotherNameIsNotUsed() throws Exception {
        MemoryDisk renamed = disk.copy();
        renamed.files.put(WalFormat.segmentName(9), renamed.files.remove(LAST));
        assertIsRepaired(renamed, records.subList(0, 3));
    }

    @Test
    void aValueThatContainsALogIsNotMistakenForOne() throws Exception {
        // A client stores a segment of another log as a value, and the record with the value is
        // torn.
        MemoryDisk outer = new MemoryDisk();
        Wal wal = Wal.open(outer, 16_384, () -> 77).wal();
        byte[] inner = bytes(disk, LAST).clone();
        wal.append(List.of(hardState(1, "n1")));
        wal.sync();
        byte[] mark = bytes(outer, Mark.FILE).clone();
        wal.append(List.of(append(new Entry(1, 1, Entry.Kind.COMMAND, Bytes.wrap(inner)))));
        wal.sync();
        Arrays.fill(bytes(outer, FIRST), WalFormat.SEGMENT_HEADER_BYTES + 48, 512, (byte) 0);
        putMark(outer, mark);
        assertGoesOn(outer, List.of(hardState(1, "n1")));
    }

    /**
     * Checks that exactly these records are recovered. Even after a second start, the node must
     * remember its term, its vote and how far it had acknowledged the log. Once the log is
     * up-to-date again, the damaged files must be gone.
     */
    private void assertIsRepaired(MemoryDisk damaged, List<LogWrite> kept) throws Exception {
        Recovered whole = meaning(records);
        Recovered expected =
                new Recovered(whole.hardState(), null, 0, 0, meaning(kept).entries(), whole.end());
        open(damaged).wal().close();
        Wal.Opened opened = open(damaged);
        assertThat(opened.recovered()).isEqualTo(expected);
        assertThat(opened.recovered().lostEntries())
                .isEqualTo(expected.entries().size() < whole.entries().size());
        long index = expected.entries().size() + 1;
        opened.wal().append(List.of(hardState(3, "n3"), append(entry(index, 3, 9))));
        opened.wal().sync();
        opened.wal().close();
        Recovered repaired = open(damaged).recovered();
        assertThat(repaired.entries()).hasSize((int) index);
        assertThat(repaired.lostEntries()).isFalse();
        assertThat(damaged.files.keySet()).noneMatch(name -> name.startsWith("damaged-"));
    }

    /**
     * Checks that exactly these records are recovered, and that the log can continue after them.
     */
    private static void assertGoesOn(MemoryDisk survivor, List<LogWrite> kept) throws Exception {
        Recovered expected = meaning(kept);
        Wal.Opened opened = open(survivor);
        assertThat(opened.recovered()).isEqualTo(expected);
        List<LogWrite> more = new ArrayList<>(kept);
        long term = expected.hardState().term() + 1;
        more.add(hardState(term, "n3"));
        more.add(append(entry(expected.entries().size() + 1, term, 9)));
        opened.wal().append(more.subList(kept.size(), more.size()));
        opened.wal().sync();
        opened.wal().close();
        assertThat(open(survivor).recovered()).isEqualTo(meaning(more));
    }

    private static Entry zeros(long index, int payloadBytes) {
        return new Entry(index, 1, Entry.Kind.COMMAND, Bytes.wrap(new byte[payloadBytes]));
    }

    private static byte[] bytes(MemoryDisk disk, String file) {
        return Objects.requireNonNull(disk.files.get(file), file);
    }

    private int recordAt(String file, int at) {
        for (int i = 0; i < places.size(); i++) {
            Place place = places.get(i);
            if (place.file.equals(file)
                    && at >= place.offset
                    && at < place.offset + place.sizeBytes) {
                return i;
            }
        }
        return -1;
    }

    private boolean endsBefore(int record, int cut) {
        Place place = places.get(record);
        return place.file.equals(FIRST) || place.offset + place.sizeBytes <= cut;
    }

    private int endOf(String file) {
        return places.stream()
                .filter(place -> place.file.equals(file))
                .mapToInt(place -> place.offset + place.sizeBytes)
                .max()
                .orElseThrow();
    }

    private static void putMark(MemoryDisk disk, byte[] mark) {
        disk.files.put(Mark.FILE, mark.clone());
        disk.files.put(Mark.COPY, mark.clone());
    }
}
