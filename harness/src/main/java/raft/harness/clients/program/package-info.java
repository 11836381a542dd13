/**
 * Starts programs of the user and talks to them in JSON lines: nodes, and the clients of other
 * stores. It simulates nothing.
 */
@NullMarked
package raft.harness.clients.program;

import org.jspecify.annotations.NullMarked;
