/**
 * etcd as a system under test. It is installed from Debian's package and used through its JSON
 * gateway. antietcd, another store that speaks etcd's JSON protocol, is tested with the same client
 * code. This Java package is also an example of how to add another system.
 *
 * <p>This package must not use the code for Docker or for our own node. Start reading at {@link
 * raft.harness.clients.etcd.EtcdSystem}.
 */
@NullMarked
package raft.harness.clients.etcd;

import org.jspecify.annotations.NullMarked;
