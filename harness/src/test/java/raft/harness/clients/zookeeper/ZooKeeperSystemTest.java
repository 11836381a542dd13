package raft.harness.clients.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.system.BlockingClients;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tests how an operation ends for each answer of ZooKeeper's client library. */
final class ZooKeeperSystemTest {
    /**
     * A ZooKeeper client without a server. It keeps one znode in memory. If {@code error} is not
     * OK, every request fails with that error.
     */
    private static final class FakeLibrary extends ZooKeeper {
        private final List<String> requests = new ArrayList<>();
        private States state = States.CONNECTED;
        private Code error = Code.OK;
        private byte[] data = new byte[0];
        private int version = -1;

        FakeLibrary() throws IOException {
            super("127.0.0.1:1", 1000, event -> {});
        }

        private void request(String words, boolean isPossible, Code otherwise)
                throws KeeperException {
            requests.add(words);
            if (error != Code.OK) {
                throw KeeperException.create(error);
            }
            if (!isPossible) {
                throw KeeperException.create(otherwise);
            }
        }

        @Override
        public void close() {
            try {
                super.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public States getState() {
            return state;
        }

        @Override
        public byte[] getData(String path, boolean watch, Stat stat) throws KeeperException {
            request("get " + path, version >= 0, Code.NONODE);
            if (stat != null) {
                stat.setVersion(version);
            }
            return data;
        }

        @Override
        public Stat setData(String path, byte[] bytes, int expected) throws KeeperException {
            request("set " + path + " " + expected, version >= 0, Code.NONODE);
            data = bytes;
            version++;
            return new Stat();
        }

        @Override
        public String create(String path, byte[] bytes, List<ACL> acl, CreateMode mode)
                throws KeeperException {
            request("create " + path, version < 0, Code.NODEEXISTS);
            data = bytes;
            version = 0;
            return path;
        }

        @Override
        public List<OpResult> multi(Iterable<Op> ops) throws KeeperException {
            request("transaction", true, Code.OK);
            return List.of();
        }
    }

    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private FakeLibrary library;
    private BlockingClients clients;

    @BeforeEach
    void start() throws IOException {
        library = new FakeLibrary();
        clients =
                new BlockingClients(
                        Map.of("n1", new InetSocketAddress(1)),
                        (address, timeoutMillis) ->
                                new ZooKeeperSession(
                                        new LibraryZnodes(library), Reads.LINEARIZABLE),
                        completions::add);
    }

    @AfterEach
    void stop() {
        clients.close();
        library.close();
    }

    private Completion.Operation run(String f, Value value) throws InterruptedException {
        clients.invoke(new Invocation(3, "n1", f, Value.of(7), value, 20_000_000_000L));
        return (Completion.Operation) completions.poll(20, TimeUnit.SECONDS);
    }

    private void holds(String value, int version) {
        library.data = value.getBytes(StandardCharsets.UTF_8);
        library.version = version;
    }

    @Test
    void linearizableReadFollowsATransaction() throws Exception {
        assertThat(run("read", Value.NIL).value()).isEqualTo(Value.NIL);
        holds("42", 3);
        assertThat(run("read", Value.NIL).value()).isEqualTo(Value.of(42));
        assertThat(library.requests)
                .containsExactly("transaction", "get /7", "transaction", "get /7");
    }

    @Test
    void firstWriteCreatesTheZnode() throws Exception {
        assertThat(run("write", Value.of(5)).type()).isEqualTo(Type.OK);
        assertThat(run("write", Value.of(6)).type()).isEqualTo(Type.OK);
        assertThat(library.requests).containsExactly("set /7 -1", "create /7", "set /7 -1");
    }

    @Test
    void casWritesOnlyTheVersionThatItRead() throws Exception {
        assertThat(run("cas", Value.of(Value.of(1), Value.of(2))).error())
                .isEqualTo("compare-failed");
        assertThat(run("cas", Value.of(Value.NIL, Value.of(1))).type()).isEqualTo(Type.OK);
        assertThat(run("cas", Value.of(Value.NIL, Value.of(9))).error())
                .isEqualTo("compare-failed");
        holds("1", 4);
        assertThat(run("cas", Value.of(Value.of(1), Value.of(2))).type()).isEqualTo(Type.OK);
        assertThat(library.requests).endsWith("transaction", "get /7", "set /7 4");
        assertThat(run("cas", Value.of(Value.of(1), Value.of(3))).error())
                .isEqualTo("compare-failed");
    }

    @ParameterizedTest
    @CsvSource({
        "CONNECTIONLOSS, write, INFO, connection-lost",
        "CONNECTIONLOSS, read, FAIL, connection-lost",
        "SESSIONEXPIRED, write, INFO, unknown: SESSIONEXPIRED",
        "OPERATIONTIMEOUT, write, INFO, unknown: OPERATIONTIMEOUT",
        "BADVERSION, cas, FAIL, refused: another client wrote in between",
    })
    void onlyAnAnswerIsCertain(Code code, String f, Type type, String error) throws Exception {
        library.error = code;
        Value value = f.equals("cas") ? Value.of(Value.of(1), Value.of(2)) : Value.of(5);
        Completion.Operation ended = run(f, value);
        assertThat(ended.type()).isEqualTo(type);
        assertThat(ended.error()).isEqualTo(error);
    }

    @Test
    void nothingIsSentWithoutAConnection() throws Exception {
        library.state = ZooKeeper.States.CONNECTING;
        Completion.Operation ended = run("write", Value.of(5));
        assertThat(ended.type()).isEqualTo(Type.FAIL);
        assertThat(ended.error()).startsWith("not-connected");
        assertThat(library.requests).isEmpty();
    }

    @Test
    void aNodeSaysWhetherItLeads() {
        String leader =
                "{\"server_stats\":{\"server_state\":\"leader\",\"last_processed_zxid\":12884901892}"
                    + ",\"command\":\"server_stats\",\"error\":null}";
        long zxid = (3L << 32) + 4;
        assertThat(ZooKeeperSystem.read("n1", leader))
                .isEqualTo(new NodeStatus("n1", true, "leader", 3, "n1", zxid, zxid, zxid, leader));
        String electing =
                "{\"command\":\"server_stats\",\"error\":\"This ZooKeeper instance is not currently"
                        + " serving requests\"}";
        assertThat(ZooKeeperSystem.read("n1", electing).role()).isEqualTo("candidate");
        assertThat(ZooKeeperSystem.read("n1", "nothing").reachable()).isFalse();
        assertThat(ZooKeeperSystem.read("n1", "{}").reachable()).isFalse();
    }

    @Test
    void optionsChooseVersionAndReads() {
        ZooKeeperSystem system = new ZooKeeperSystem(Path.of("folder"));
        system.configure(Map.of("version", "3.8.3", "reads", "local"));
        assertThat(system.version()).isEqualTo("3.8.3");
        assertThat(system.image())
                .isEqualTo(
                        new ImageSource.Folder(
                                "raftlab/zookeeper",
                                Path.of("folder"),
                                Map.of("VERSION", "3.8.3")));
        for (Map<String, String> wrong :
                List.of(
                        Map.of("reads", "fast"),
                        Map.of("reads", "loc"),
                        Map.of("version", "3.4.14"),
                        Map.of("version", "latest"),
                        Map.of("speed", "1"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> system.configure(wrong))
                    .withMessageContaining("; use version=")
                    .withMessageContaining("reads=linearizable|sync|local");
        }
    }
}
