/**
 * The lab's commands. The command line and the shell's prompt use the same definitions.
 *
 * <p>This package must not depend on the Docker client library or on the node's internals.
 */
@NullMarked
package raft.shell;

import org.jspecify.annotations.NullMarked;
