/**
 * Guesses from a project's files how its nodes start, for {@code raft init}. It only reads text,
 * and runs none of it. {@link raft.shell.init.Draft} is the result.
 */
@NullMarked
package raft.shell.init;

import org.jspecify.annotations.NullMarked;
