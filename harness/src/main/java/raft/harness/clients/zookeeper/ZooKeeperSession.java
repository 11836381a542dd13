package raft.harness.clients.zookeeper;

import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.BadVersionException;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NodeExistsException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Outcomes.Ending;
import raft.harness.system.BlockingClients;
import raft.harness.system.BlockingClients.RequestException;

import java.nio.charset.StandardCharsets;

/** One client's session with one node. A key is a znode below the root. */
final class ZooKeeperSession implements BlockingClients.Session {
    private final Znodes client;
    private final Reads reads;

    ZooKeeperSession(Znodes client, Reads reads) {
        this.client = client;
        this.reads = reads;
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
            return text(client.get(path(key), new Stat()));
        } catch (NoNodeException e) {
            return null;
        } catch (KeeperException e) {
            throw uncertain(e);
        }
    }

    /** Lets the client's node catch up before it answers a read. */
    private void catchUp(Reads how, String path) throws Exception {
        switch (how) {
            case LINEARIZABLE -> client.commitNothing();
            case SYNC -> client.sync(path);
            case LOCAL -> {}
        }
    }

    @Override
    public void write(String key, String value) throws Exception {
        checkConnected();
        try {
            while (true) {
                // NoNode and NodeExists both prove that nothing changed, so it is safe to retry.
                try {
                    client.set(path(key), bytes(value), Znodes.ANY_VERSION);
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
            client.create(path(key), bytes(value));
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
            if (!text(client.get(path(key), stat)).equals(expected)) {
                return false;
            }
            client.set(path(key), bytes(next), stat.getVersion());
            return true;
        } catch (NoNodeException e) {
            return false;
        } catch (BadVersionException e) {
            throw new RequestException(Ending.REFUSED, "another client wrote in between");
        } catch (KeeperException e) {
            throw uncertain(e);
        }
    }

    private void checkConnected() throws RequestException, InterruptedException {
        if (!client.isReady()) {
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
