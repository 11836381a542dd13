/**
 * Talks to nodes that speak the client protocol: client operations, administrative requests and
 * status.
 *
 * <p>The clients in Docker runs and in the simulation share {@link
 * raft.harness.clients.protocol.Translation} and {@link
 * raft.harness.clients.protocol.Conversation}, so an operation means the same everywhere. These two
 * classes do not know how requests are sent.
 */
@NullMarked
package raft.harness.clients.protocol;

import org.jspecify.annotations.NullMarked;
