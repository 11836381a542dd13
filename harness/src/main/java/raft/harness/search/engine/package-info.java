/**
 * Runs a search: chooses its clusters, their kind of time and their episodes, within a budget.
 * Start reading at {@link raft.harness.search.engine.Search}.
 */
@NullMarked
package raft.harness.search.engine;

import org.jspecify.annotations.NullMarked;
