/**
 * Apache ZooKeeper as a system under test. The lab uses ZooKeeper's own client library, whose calls
 * block. Start reading at {@link raft.harness.clients.zookeeper.ZooKeeperSystem}.
 */
@NullMarked
package raft.harness.clients.zookeeper;

import org.jspecify.annotations.NullMarked;
