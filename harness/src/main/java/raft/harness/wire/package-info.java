/**
 * Captures what unchanged nodes send to each other: from packets to connections to messages, in the
 * order in which they were sent. Start reading at {@link raft.harness.wire.Wiretap}.
 */
@NullMarked
package raft.harness.wire;

import org.jspecify.annotations.NullMarked;
