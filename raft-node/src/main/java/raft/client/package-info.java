/**
 * The client protocol: requests, replies, their encoding, and clients.
 *
 * <p>Shared by node, harness and shell. To write a client in another language, read
 * raft-node/PROTOCOL.md. This package must not depend on Raft's internals.
 */
@NullMarked
package raft.client;

import org.jspecify.annotations.NullMarked;
