package raft.harness.clients.zookeeper;

import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;

import java.util.Collections;
import java.util.List;

/** The requests of a session with one node. Each waits for its answer, and is never repeated. */
interface Znodes {
    int SESSION_TIMEOUT_MILLIS = 10_000;

    /** Version number that matches every version of a znode. */
    int ANY_VERSION = -1;

    /** Not {@code List.of}: the library calls {@code contains(null)}, which would throw. */
    static List<ACL> forEveryone() {
        return Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));
    }

    /** Returns whether a request can be sent now. */
    boolean isReady() throws InterruptedException;

    /**
     * @param stat receives the znode's version
     */
    byte[] get(String path, Stat stat) throws KeeperException, InterruptedException;

    void set(String path, byte[] data, int version) throws KeeperException, InterruptedException;

    void create(String path, byte[] data) throws KeeperException, InterruptedException;

    /** Commits a transaction that changes nothing. */
    void commitNothing() throws KeeperException, InterruptedException;

    void sync(String path) throws KeeperException, InterruptedException;

    void close() throws InterruptedException;
}
