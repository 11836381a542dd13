package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Event;
import raft.core.LogWrite;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.RaftConfig;
import raft.core.Recovered;
import raft.kv.Image;
import raft.kv.KeyValueStore;
import raft.storage.Disk;
import raft.storage.DiskFullException;
import raft.storage.Wal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Checks that fatal errors end the process at once and are never retried. */
@Timeout(300)
final class FatalTest {
    private final List<String> stops = new ArrayList<>();
    private final Fatal fatal = (status, what, cause) -> stops.add(status + " " + cause);
    private final Counters counters = new Counters();
    private Runnable afterPersisting = () -> {};

    @Test
    void aFailedFsyncStopsTheNodeAndReportsNothingDurable() throws Exception {
        FailingDisk disk = new FailingDisk();
        Wal wal = Wal.open(disk, 4096, () -> 1).wal();
        List<Long> persisted = new ArrayList<>();
        StorageThread storage =
                new StorageThread(
                        wal,
                        reports(persisted::add),
                        NodeClock.SYSTEM,
                        counters,
                        new Timings(),
                        fatal);
        disk.failing = true;
        storage.persist(
                new Effect.Persist(1, List.of(new LogWrite.HardState(1, new NodeId("n1")))));
        int syncs = disk.syncs;
        storage.run();
        assertThat(stops).singleElement().asString().startsWith("74 ").contains("dying disk");
        assertThat(persisted).isEmpty();
        assertThat(disk.syncs).isEqualTo(syncs + 1);
    }

    @Test
    void aFullDiskIsRetriedAndDoesNotStopTheNode() throws Exception {
        FailingDisk disk = new FailingDisk();
        Wal wal = Wal.open(disk, 4096, () -> 1).wal();
        List<Long> persisted = new ArrayList<>();
        StorageThread storage =
                new StorageThread(
                        wal,
                        reports(ticket -> {
                            persisted.add(ticket);
                            // The test ends the thread here.
                            afterPersisting.run();
                        }),
                        NodeClock.SYSTEM,
                        counters,
                        new Timings(),
                        fatal);
        afterPersisting = () -> storage.close(false);
        disk.fullSyncs = 2;
        storage.persist(
                new Effect.Persist(1, List.of(new LogWrite.HardState(1, new NodeId("n1")))));
        storage.run();
        assertThat(disk.fullSyncs).isZero();
        assertThat(persisted).containsExactly(1L);
        assertThat(stops).isEmpty();
    }

    @Test
    void anImpossibleEventStopsTheNodeWithADump() {
        RaftConfig config = RaftConfig.defaults(new NodeId("n1"), List.of(new NodeId("n1")), 1);
        long now = NodeClock.SYSTEM.nanoTime();
        Mailbox<Input> inbox = new Mailbox<>();
        // Simulate a bug: the disk confirms a write that the node never requested.
        inbox.put(new Input.Core(new Event.Persisted(99)));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        List<String> dumps = new ArrayList<>();
        NodeCore core =
                new NodeCore(
                        new Raft(config, Recovered.EMPTY, now),
                        new KeyValueStore(),
                        Long.MAX_VALUE,
                        NodeClock.SYSTEM,
                        counters,
                        new Log(log, NodeClock.SYSTEM, "n1"),
                        new Trace(
                                "n1", NodeClock.SYSTEM, null, new Log(log, NodeClock.SYSTEM, "n1")),
                        new Stopwatch(new Timings(), NodeClock.SYSTEM),
                        new NoOutputs());
        new EventLoop(
                        core,
                        inbox,
                        NodeClock.SYSTEM,
                        (status, what, cause) -> dumps.add(status + " " + what))
                .run();
        assertThat(dumps).singleElement().asString().startsWith("70 ").contains("Persisted");
        assertThat(log.toString(StandardCharsets.UTF_8)).isEmpty();
    }

    private static LogWriter.Outputs reports(LongConsumer persisted) {
        return new LogWriter.Outputs() {
            @Override
            public void persisted(long ticket) {
                persisted.accept(ticket);
            }

            @Override
            public void written() {}

            @Override
            public void spareUsed() {}
        };
    }

    /** Ignores all effects. */
    private static final class NoOutputs implements NodeCore.Outputs {
        @Override
        public void persist(Effect.Persist persist) {}

        @Override
        public void send(NodeId to, Message message) {}

        @Override
        public void disconnect(NodeId peer, String brokenRule) {}

        @Override
        public void save(Effect.CaptureState capture, Image state) {}

        @Override
        public void send(Effect.SendChunk chunk) {}

        @Override
        public void keep(Effect.KeepChunk chunk) {}

        @Override
        public void deleteSnapshot(long index) {}

        @Override
        public void configured(Configuration members) {}

        @Override
        public void committed(Configuration members) {}

        @Override
        public void answer(List<NodeCore.Answered> answers) {}

        @Override
        public Status describe(
                Raft raft, KeyValueStore store, int pending, List<Status.Change> changes) {
            throw new IllegalStateException("this test expects no status request");
        }
    }

    /** A disk that works until it is told to fail. */
    private static final class FailingDisk implements Disk, Disk.DiskFile {
        private boolean failing;
        private int syncs;

        /** The number of further syncs that find the disk full. */
        private int fullSyncs;

        @Override
        public List<String> list() {
            return List.of();
        }

        @Override
        public ByteBuffer read(String name) {
            throw new IllegalStateException(name);
        }

        @Override
        public ByteBuffer read(String name, long positionBytes, int sizeBytes) {
            throw new IllegalStateException(name);
        }

        @Override
        public DiskFile create(String name) {
            return this;
        }

        @Override
        public DiskFile open(String name) {
            return this;
        }

        @Override
        public void rename(String from, String to) {}

        @Override
        public void delete(String name) {}

        @Override
        public void syncDirectory() {}

        @Override
        public void write(long positionBytes, ByteBuffer bytes) {
            bytes.position(bytes.limit());
        }

        @Override
        public void sync(boolean withMetadata) throws IOException {
            syncs++;
            if (fullSyncs > 0) {
                fullSyncs--;
                throw new DiskFullException("full disk");
            }
            if (failing) {
                throw new IOException("dying disk");
            }
        }

        @Override
        public void close() {}
    }
}
