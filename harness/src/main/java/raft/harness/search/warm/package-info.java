/**
 * Keeps a cluster of real processes running through many episodes, and measures its timers. Start
 * reading at {@link raft.harness.search.warm.WarmCluster}.
 */
@NullMarked
package raft.harness.search.warm;

import org.jspecify.annotations.NullMarked;
