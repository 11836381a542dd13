package raft.harness.clients.zookeeper;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;

import raft.harness.cluster.Outcomes.Ending;
import raft.harness.system.BlockingClients.RequestException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A session of ZooKeeper's client library, which needs real time.
 *
 * <p>The library never repeats a request. If the connection breaks, it fails all requests in
 * progress, and only then connects again.
 */
record LibraryZnodes(ZooKeeper client) implements Znodes {
    static LibraryZnodes open(InetSocketAddress address, long timeoutMillis)
            throws IOException, InterruptedException, RequestException {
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
            return new LibraryZnodes(client);
        } finally {
            if (!opened) {
                client.close();
            }
        }
    }

    /** Without a connection, the library would queue a request and send it later. */
    @Override
    public boolean isReady() {
        return client.getState().isConnected();
    }

    @Override
    public byte[] get(String path, Stat stat) throws KeeperException, InterruptedException {
        return client.getData(path, false, stat);
    }

    @Override
    public void set(String path, byte[] data, int version)
            throws KeeperException, InterruptedException {
        client.setData(path, data, version);
    }

    @Override
    public void create(String path, byte[] data) throws KeeperException, InterruptedException {
        client.create(path, data, Znodes.forEveryone(), CreateMode.PERSISTENT);
    }

    @Override
    public void commitNothing() throws KeeperException, InterruptedException {
        client.multi(List.of(Op.check("/", ANY_VERSION)));
    }

    @Override
    public void sync(String path) throws KeeperException, InterruptedException {
        BlockingQueue<Integer> answer = new ArrayBlockingQueue<>(1);
        client.sync(path, (code, ignored, context) -> answer.add(code), null);
        KeeperException.Code code = KeeperException.Code.get(answer.take());
        if (code != KeeperException.Code.OK) {
            throw KeeperException.create(code);
        }
    }

    @Override
    public void close() throws InterruptedException {
        client.close();
    }
}
