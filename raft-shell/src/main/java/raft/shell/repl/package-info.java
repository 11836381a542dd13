/**
 * Reads and runs lines, from the prompt on a terminal or from a script.
 *
 * <p>This package must not know what the commands do. Start reading at {@link
 * raft.shell.repl.Engine}.
 */
@NullMarked
package raft.shell.repl;

import org.jspecify.annotations.NullMarked;
