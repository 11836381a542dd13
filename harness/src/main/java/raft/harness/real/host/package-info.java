/**
 * Injects and proves faults on Linux nodes, whoever started them. A {@link NodeHost} is all that a
 * fault needs from a node.
 */
@NullMarked
package raft.harness.real.host;

import org.jspecify.annotations.NullMarked;
