/**
 * The Raft algorithm as one deterministic step function: {@code step(now, event) -> effects}.
 *
 * <p>Must not depend on files, sockets, threads, clocks, unseeded randomness, or the meaning of
 * commands. Read {@link raft.core.Raft} first, then {@link raft.core.Event} and {@link
 * raft.core.Effect}, then {@code State} and the class for the part of Raft that you need. Section
 * numbers ("§5.4.2") are those of Ongaro and Ousterhout, In Search of an Understandable Consensus
 * Algorithm (Extended); "thesis" is Ongaro's dissertation.
 */
@NullMarked
package raft.core;

import org.jspecify.annotations.NullMarked;
