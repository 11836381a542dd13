/**
 * The lab's commands. The command line and the shell's prompt use the same definitions.
 *
 * <p>Must not depend on the Docker client library or on Raft's internals.
 */
@NullMarked
package raft.shell;

import org.jspecify.annotations.NullMarked;
