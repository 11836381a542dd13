/**
 * How the lab's built-in drivers reach the nodes, in real or in virtual time. This is no Java API.
 *
 * <p>Start reading at {@link raft.harness.system.network.ClientNetwork}.
 */
@NullMarked
package raft.harness.system.network;

import org.jspecify.annotations.NullMarked;
