/** Answers questions about a recorded history: its clients, outages and matching operations. */
@NullMarked
package raft.harness.explain.query;

import org.jspecify.annotations.NullMarked;
