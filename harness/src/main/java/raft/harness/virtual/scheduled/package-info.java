/**
 * The nodes of {@code --run} in virtual time. They and their clients run under
 * harness/native/scheduler. Faults, clients and the reading of messages are those of real time, on
 * a {@link raft.harness.cluster.Timeline} of this package.
 */
@NullMarked
package raft.harness.virtual.scheduled;

import org.jspecify.annotations.NullMarked;
