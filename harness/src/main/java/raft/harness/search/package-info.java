/**
 * Searches many runs for a failure, makes it smaller, saves it, and finds it again. Start reading
 * at {@link raft.harness.search.Campaign}.
 */
@NullMarked
package raft.harness.search;

import org.jspecify.annotations.NullMarked;
