/**
 * Processes of this machine as hosts. Each node has network, mount and process namespaces of its
 * own, inside one user namespace, so nothing needs root.
 */
@NullMarked
package raft.harness.real.netns;

import org.jspecify.annotations.NullMarked;
