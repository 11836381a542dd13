/**
 * Reads the messages of a user's program: what they show about each node, and which of Raft's rules
 * they break. Nothing here starts a process or changes a run. Start reading at {@link
 * raft.harness.traffic.messages.ClusterObserver}.
 */
@NullMarked
package raft.harness.traffic.messages;

import org.jspecify.annotations.NullMarked;
