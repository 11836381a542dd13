package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.base.Bytes;
import raft.core.Configuration;
import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.NodeId;
import raft.core.Recovered;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tries every kind of damage on every file of a data directory, alone and in pairs, and cuts the
 * power at each step of the recovery. The node must never forget what it has promised.
 */
final class EveryDamageTest {
    private static final long BOOT = 7;
    private static final LogWrite.HardState VOTE = new LogWrite.HardState(3, new NodeId("n2"));
    private static final Map<String, String> TEXTS =
            Map.of(
                    "data-id", "00000000000000ab",
                    "members", "n1=a:1,n2=b:1,n3=c:1",
                    "peers", "n2 00000000000000cd 0\nn3 00000000000000ef 0\n");

    private long salt;

    private enum Kind {
        MISSING,
        EMPTY,
        ZEROS,
        ZEROS_AT_THE_END,
        EARLY_BIT,
        MIDDLE_BIT,
        LAST_BIT,
        SHORTER,
        LONGER;

        void apply(Map<String, byte[]> files, String name) {
            byte[] bytes = files.getOrDefault(name, new byte[0]).clone();
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            if (this == MISSING || end == 0) {
                files.remove(name);
                return;
            }
            switch (this) {
                case ZEROS -> Arrays.fill(bytes, (byte) 0);
                case ZEROS_AT_THE_END ->
                        Arrays.fill(bytes, lastRecord(name, bytes, end), end, (byte) 0);
                case EARLY_BIT -> bytes[Math.min(9, end - 1)] ^= 1;
                case MIDDLE_BIT -> bytes[end / 3] ^= 1;
                case LAST_BIT -> bytes[end - 1] ^= 1;
                case SHORTER -> bytes = Arrays.copyOf(bytes, end / 2);
                case LONGER -> bytes = Arrays.copyOf(bytes, bytes.length + 1);
                default -> bytes = new byte[0];
            }
            files.put(name, bytes);
        }

        /** Zeros from the start of a record leave no trace in a segment. */
        private static int lastRecord(String name, byte[] bytes, int end) {
            ByteBuffer segment = ByteBuffer.wrap(bytes);
            var header = WalFormat.isSegmentName(name) ? WalFormat.decodeHeader(segment) : null;
            int last = end / 2;
            for (int at = WalFormat.SEGMENT_HEADER_BYTES; header != null && at < end; at += 8) {
                last = WalFormat.validRecordBytes(segment, at, header.salt()) > 0 ? at : last;
            }
            return last;
        }
    }

    private enum Ending {
        INTACT,
        REPAIRS,
        REFUSES
    }

    private record Hit(String name, Kind kind) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void nodeIsIntactOrRepairsItselfOrRefusesToStart(boolean withSnapshot) throws IOException {
        int count = withSnapshot ? 90 : 50;
        Map<String, byte[]> whole = directory(count, withSnapshot).cached();
        List<Hit> hits = new ArrayList<>();
        for (String name : whole.keySet()) {
            for (Kind kind : Kind.values()) {
                hits.add(new Hit(name, kind));
            }
        }
        Map<Ending, Integer> counts = new EnumMap<>(Ending.class);
        for (int i = 0; i < hits.size(); i++) {
            for (int j = i; j < hits.size(); j++) {
                List<Hit> pair = i == j ? List.of(hits.get(i)) : List.of(hits.get(i), hits.get(j));
                Map<String, byte[]> files = new TreeMap<>(whole);
                pair.forEach(hit -> hit.kind.apply(files, hit.name));
                PowerCutDisk disk = new PowerCutDisk(files, BOOT);
                disk.cuts = new ArrayList<>();
                Ending ending = ending(disk, count, pair);
                counts.merge(ending, 1, Integer::sum);
                if (pair.stream().allMatch(hit -> hit.name.matches("wal-.*|snapshot-.*"))) {
                    assertThat(ending).as("%s", pair).isNotEqualTo(Ending.REFUSES);
                }
                for (Map<String, byte[]> cut : disk.distinctCuts()) {
                    assertThat(ending(new PowerCutDisk(cut, BOOT + 1), count, pair))
                            .as("%s and a power loss", pair)
                            .isEqualTo(ending);
                }
            }
        }
        assertThat(counts).containsOnlyKeys(Ending.values());
    }

    private Ending ending(PowerCutDisk disk, int count, List<Hit> hits) throws IOException {
        SmallFiles texts;
        Recovered found;
        try {
            texts = DataDirectory.prepare(disk, "here", new DataDirectory.Identity("c", "n1"));
            found = open(disk).recovered();
        } catch (IOException e) {
            assertThat(e).as("%s", hits).isNotInstanceOf(DiskFailedException.class);
            return Ending.REFUSES;
        }
        for (var text : TEXTS.entrySet()) {
            assertThat(texts.text(text.getKey())).as("%s", hits).isEqualTo(text.getValue());
        }
        assertThat(found.hardState()).as("%s", hits).isEqualTo(VOTE);
        assertThat(found.acknowledged()).as("%s", hits).isEqualTo(new LogEnd(2, count));
        // After a power loss, the node may be unsure of its loss, and then it does not vote.
        assertThat(found.knowsLoss() || disk.cacheId() != BOOT).as("%s", hits).isTrue();
        assertThat(found.entries().stream().allMatch(one -> one.equals(entry(one.index()))))
                .as("%s", hits)
                .isTrue();
        return found.lostEntries() ? Ending.REPAIRS : Ending.INTACT;
    }

    @Test
    void nodeWithoutLogAndWithZerosInItsMarkRefusesToStart() throws IOException {
        Map<String, byte[]> files = directory(10, false).cached();
        files.keySet().removeIf(WalFormat::isSegmentName);
        Kind.ZEROS.apply(files, Mark.FILE);

        assertThatThrownBy(() ->
                        DataDirectory.prepare(
                                new PowerCutDisk(files, BOOT),
                                "here",
                                new DataDirectory.Identity("c", "n1")))
                .hasMessageContaining("has lost its log");
    }

    @Test
    void powerLossDuringAStartNeverClaimsAnUnsyncedEntry() throws IOException {
        PowerCutDisk disk = directory(10, false);
        Wal wal = open(disk).wal();
        disk.failSyncs = true;
        assertThatThrownBy(() -> append(wal, 11)).isInstanceOf(DiskFailedException.class);
        disk.failSyncs = false;
        disk.cuts = new ArrayList<>();

        open(disk);

        for (Map<String, byte[]> cut : disk.distinctCuts()) {
            assertThat(Wal.read(new PowerCutDisk(cut, BOOT + 1)).lostEntries()).isFalse();
        }
    }

    @Test
    void extraByteCostsNoEntry() throws IOException {
        Map<String, byte[]> files = directory(50, false).cached();
        Kind.LONGER.apply(files, WalFormat.segmentName(1));

        assertThat(open(new PowerCutDisk(files, BOOT)).recovered().entries()).hasSize(50);
    }

    @Test
    void nodeKnowsWhereALostLogEndedUnlessThePowerWasLost() throws IOException {
        PowerCutDisk running = directory(10, false);
        Map<String, byte[]> killed = running.cached();
        open(running).wal().close();
        Map<String, byte[]> stopped = running.cached();
        killed.keySet().removeIf(WalFormat::isSegmentName);
        stopped.keySet().removeIf(WalFormat::isSegmentName);
        PowerCutDisk rebooted = new PowerCutDisk(killed, BOOT + 1);

        assertThat(Wal.read(new PowerCutDisk(killed, BOOT)).knowsLoss()).isTrue();
        assertThat(Wal.read(new PowerCutDisk(stopped, BOOT + 1)).knowsLoss()).isTrue();
        open(rebooted).wal().close();
        assertThat(open(rebooted).recovered().knowsLoss()).as("also at the second start").isFalse();
    }

    @Test
    void powerLossLeavesTheOldOrTheNewText() throws IOException {
        PowerCutDisk disk = directory(1, false);
        disk.cuts = new ArrayList<>();

        SmallFiles.open(disk, "here").putText("peers", "new");

        for (Map<String, byte[]> cut : disk.distinctCuts()) {
            assertThat(SmallFiles.open(new PowerCutDisk(cut, BOOT), "here").text("peers"))
                    .isIn(TEXTS.get("peers"), "new");
        }
    }

    /** The last record is a vote or an entry, so that damage to the end hits either. */
    private PowerCutDisk directory(int count, boolean withSnapshot) throws IOException {
        PowerCutDisk disk = new PowerCutDisk(Map.of(), BOOT);
        SmallFiles texts =
                DataDirectory.prepare(disk, "here", new DataDirectory.Identity("c", "n1"));
        Wal.Opened opened = open(disk);
        for (var text : TEXTS.entrySet()) {
            texts.putText(text.getKey(), text.getValue());
        }
        Wal wal = opened.wal();
        wal.append(List.of(withSnapshot ? VOTE : new LogWrite.HardState(2, null)));
        for (int index = 1; index <= count; index++) {
            append(wal, index);
            if (withSnapshot && index == 60) {
                opened.snapshots()
                        .save(
                                55,
                                2,
                                0,
                                Configuration.NONE,
                                sink -> sink.accept(ByteBuffer.wrap(new byte[] {1, 2, 3})));
                wal.append(List.of(new LogWrite.StartAfter(55, 2, true)));
            }
        }
        if (!withSnapshot) {
            wal.append(List.of(VOTE));
            wal.sync();
        }
        wal.dropUnneeded();
        return disk;
    }

    private Wal.Opened open(Disk disk) throws IOException {
        return Wal.open(disk, 4096, () -> salt += 0x9E3779B97F4A7C15L);
    }

    private static void append(Wal wal, long index) throws IOException {
        wal.append(List.of(new LogWrite.Append(List.of(entry(index)))));
        wal.sync();
    }

    private static Entry entry(long index) {
        return new Entry(index, 2, Entry.Kind.COMMAND, Bytes.ofText(("e" + index).repeat(20)));
    }
}
