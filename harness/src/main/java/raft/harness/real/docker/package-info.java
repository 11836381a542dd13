/**
 * Runs a cluster in containers: images, pods, real faults and their proof.
 *
 * <p>This package must not depend on the algorithm under test; it uses only the public client
 * protocol.
 */
@NullMarked
package raft.harness.real.docker;

import org.jspecify.annotations.NullMarked;
