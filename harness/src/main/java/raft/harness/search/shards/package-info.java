/** Splits long searches into shards, runs them on many machines, and collects their results. */
@NullMarked
package raft.harness.search.shards;

import org.jspecify.annotations.NullMarked;
