/**
 * The protocol between nodes: handshake, frames and the encoding of messages.
 *
 * <p>Uses only the data types of {@code raft.core}, not its logic. Must not depend on the state
 * machine or files.
 */
@NullMarked
package raft.peer;

import org.jspecify.annotations.NullMarked;
