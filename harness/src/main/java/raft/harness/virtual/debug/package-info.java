/** Opens a node of a replay in its language's debugger. {@code DebugSession} is the entry. */
@NullMarked
package raft.harness.virtual.debug;

import org.jspecify.annotations.NullMarked;
