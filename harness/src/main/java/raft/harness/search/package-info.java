/**
 * Searches many runs for a failure, makes it smaller, saves it, and finds it again. Start reading
 * at {@link raft.harness.search.Search}.
 */
@NullMarked
package raft.harness.search;

import org.jspecify.annotations.NullMarked;
