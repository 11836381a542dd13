/**
 * Time travel in a simulated run, and changing the run by hand.
 *
 * <p>A session consists of the options, the recorded decisions (requests, faults) of a loaded run,
 * and the decisions of the user. Going back means running these again up to an earlier event.
 *
 * <p>This package must not use the node's classes or real clocks. Start reading at {@link
 * raft.harness.sim.travel.Travel}.
 */
@NullMarked
package raft.harness.sim.travel;

import org.jspecify.annotations.NullMarked;
