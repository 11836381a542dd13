/**
 * What all parts of a search share: its options, findings, saved failures, and the pool that plays
 * runs. Start reading at {@link raft.harness.search.Finding}; the search itself is in {@code
 * engine}.
 *
 * <p>Each of these packages uses only those after it: {@code engine}, {@code triage}, {@code
 * replay}, {@code warm}, and this one.
 */
@NullMarked
package raft.harness.search;

import org.jspecify.annotations.NullMarked;
