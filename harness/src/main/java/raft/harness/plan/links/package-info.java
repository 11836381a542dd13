/**
 * What faults do to the messages on a link, if the lab itself is the network. The simulation and
 * the clusters of {@code --bin} share this code.
 *
 * <p>This package must not use real clocks or threads, and gets all random numbers from the class
 * {@code Keyed}.
 */
@NullMarked
package raft.harness.plan.links;

import org.jspecify.annotations.NullMarked;
