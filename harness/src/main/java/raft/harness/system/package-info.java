/**
 * What the harness must know about a store to test it. To add a store, implement {@link
 * raft.harness.system.SystemUnderTest}.
 *
 * <p>This package must not depend on containers, the Docker engine or our own node. Start reading
 * at {@link raft.harness.system.SystemUnderTest}. The package {@code raft.harness.clients.etcd} is
 * a complete example, and docs/drivers.md explains a smaller one.
 */
@NullMarked
package raft.harness.system;

import org.jspecify.annotations.NullMarked;
