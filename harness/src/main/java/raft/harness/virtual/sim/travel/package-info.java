/**
 * Time travel in a simulated run, and changing the run by hand.
 *
 * <p>A run is determined by the simulation's options and a list of decisions, such as requests and
 * faults. The decisions come from the user, or from a recorded run that was opened with {@code
 * load}. Going back means repeating the run up to an earlier event.
 *
 * <p>This package must not use the node's classes or real clocks. Start reading at {@link
 * raft.harness.virtual.sim.travel.Travel}.
 */
@NullMarked
package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.NullMarked;
