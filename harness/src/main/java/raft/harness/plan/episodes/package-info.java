/**
 * Short fault sequences, and the storms that are made of them. Start reading at {@link
 * raft.harness.plan.episodes.Episode}.
 */
@NullMarked
package raft.harness.plan.episodes;

import org.jspecify.annotations.NullMarked;
