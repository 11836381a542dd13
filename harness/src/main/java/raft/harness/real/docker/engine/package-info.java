/**
 * Images, containers, networks and their removal: everything that the Docker engine does for a
 * cluster.
 *
 * <p>This package must not depend on the package {@code docker.faults}. Start reading at {@link
 * raft.harness.real.docker.engine.Containers}.
 */
@NullMarked
package raft.harness.real.docker.engine;

import org.jspecify.annotations.NullMarked;
