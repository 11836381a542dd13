/**
 * Captures what unchanged nodes send to each other: from packets to connections to messages, in the
 * order in which they were sent. Start reading at {@link raft.harness.traffic.wire.Wiretap}.
 */
@NullMarked
package raft.harness.traffic.wire;

import org.jspecify.annotations.NullMarked;
