package raft.harness.clients.zookeeper;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.BadVersionException;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Outcomes.Ending;
import raft.harness.system.BlockingClients;
import raft.harness.system.BlockingClients.RequestException;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * One client's session with one node. A key is a znode below the root.
 *
 * <p>ZooKeeper's client library never repeats a request. If the connection breaks, the library
 * fails all requests in progress, and only then connects again.
 */
final class ZooKeeperSession implements BlockingClients.Session {
    private static final int SESSION_TIMEOUT_MILLIS = 10_000;

    /** Version number that matches every version of a znode. */
    private static final int ANY_VERSION = -1;

    /** Not {@code List.of}: the library calls {@code contains(null)}, which would throw. */
    private static final List<ACL> FOR_EVERYONE =
            Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));

    private final ZooKeeper client;
    private final Reads reads;

    ZooKeeperSession(ZooKeeper client, Reads reads) {
        this.client = client;
        this.reads = reads;
    }

    static ZooKeeperSession open(InetSocketAddress address, long timeoutMillis, Reads reads)
            throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        // With SASL, the library looks up the host name of each address, which can take seconds.
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        ZooKeeper client =
                new ZooKeeper(
                        address.getAddress().getHostAddress() + ":" + address.getPort(),
                        SESSION_TIMEOUT_MILLIS,
                        event -> {
                            if (event.getState() == KeeperState.SyncConnected) {
                                connected.countDown();
                            }
                        },
                        config);
        boolean opened = false;
        try {
            opened = connected.await(timeoutMillis, TimeUnit.MILLISECONDS);
            if (!opened) {
                throw new RequestException(Ending.NOT_CONNECTED, "no session");
            }
            return new ZooKeeperSession(client, reads);
        } finally {
            if (!opened) {
                client.close();
            }
        }
    }

    private static String path(String key) {
        return "/" + key;
    }

    private static byte[] bytes(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] data) {
        return new String(data, StandardCharsets.UTF_8);
    }

    @Override
    public @Nullable String read(String key) throws Exception {
        checkConnected();
        try {
            catchUp(reads, path(key));
            return text(client.getData(path(key), false, null));
        } catch (NoNodeException e) {
            return null;
        } catch (KeeperException e) {
            throw uncertain(e);
        }
    }

    /** Lets the client's node catch up before it answers a read. */
    private void catchUp(Reads how, String path) throws Exception {
        switch (how) {
            case LINEARIZABLE -> client.multi(List.of(Op.check("/", ANY_VERSION)));
            case SYNC -> sync(path);
            case LOCAL -> {}
        }
    }

    private void sync(String path) throws Exception {
        CompletableFuture<Integer> answer = new CompletableFuture<>();
        client.sync(path, (code, ignored, context) -> answer.complete(code), null);
        KeeperException.Code code = KeeperException.Code.get(answer.get());
        if (code != KeeperException.Code.OK) {
            throw KeeperException.create(code);
        }
    }

    @Override
    public void write(String key, String value) throws Exception {
        checkConnected();
        try {
            while (true) {
                // NoNode and NodeExists both prove that nothing changed, so it is safe to retry.
                try {
                    client.setData(path(key), bytes(value), ANY_VERSION);
                    return;
                } catch (NoNodeException e) {
                    if (create(key, value)) {
                        return;
                    }
                }
            }
        } catch (KeeperException e) {
            throw uncertain(e);
        }
    }

    /** Creates a znode, and returns false if it exists. */
    private boolean create(String key, String value) throws Exception {
        try {
            client.create(path(key), bytes(value), FOR_EVERYONE, CreateMode.PERSISTENT);
            return true;
        } catch (NodeExistsException e) {
            return false;
        }
    }

    /**
     * Reads the value and its version, then writes if the version is still the same. No client
     * deletes a znode, so a version never repeats.
     *
     * <p>The checker treats a failed comparison as a read. So this method always reads
     * linearizably, regardless of the {@code reads} option. If another client writes between the
     * read and the write, this method reports {@link Ending#REFUSED} (no effect). It cannot report
     * a failed comparison, because the other client may have written the expected value.
     */
    @Override
    public boolean cas(String key, @Nullable String expected, String next) throws Exception {
        checkConnected();
        try {
            if (expected == null) {
                return create(key, next);
            }
            catchUp(Reads.LINEARIZABLE, path(key));
            Stat stat = new Stat();
            if (!text(client.getData(path(key), false, stat)).equals(expected)) {
                return false;
            }
            client.setData(path(key), bytes(next), stat.getVersion());
            return true;
        } catch (NoNodeException e) {
            return false;
        } catch (BadVersionException e) {
            throw new RequestException(Ending.REFUSED, "another client wrote in between");
        } catch (KeeperException e) {
            throw uncertain(e);
        }
    }

    /** Fails if not connected. Otherwise the library would queue the request and send it later. */
    private void checkConnected() throws RequestException {
        if (!client.getState().isConnected()) {
            throw new RequestException(Ending.NOT_CONNECTED, "connection lost earlier");
        }
    }

    private static RequestException uncertain(KeeperException failure) {
        return failure instanceof ConnectionLossException
                ? new RequestException(Ending.CONNECTION_LOST, "")
                : new RequestException(Ending.UNKNOWN, failure.code().toString());
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }
}
