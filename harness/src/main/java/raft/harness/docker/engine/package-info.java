/**
 * Images, containers, networks and their removal: everything that the engine does for a cluster.
 *
 * <p>This package must not depend on faults. Start reading at {@link
 * raft.harness.docker.engine.Containers}.
 */
@NullMarked
package raft.harness.docker.engine;

import org.jspecify.annotations.NullMarked;
