/**
 * Decides which violations of a search count, and then confirms, shrinks and examines them. Start
 * reading at {@link raft.harness.search.triage.Triage}.
 */
@NullMarked
package raft.harness.search.triage;

import org.jspecify.annotations.NullMarked;
