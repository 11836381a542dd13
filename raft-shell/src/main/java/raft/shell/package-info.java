/**
 * Commands, each defined once for the command line and the prompt.
 *
 * <p>Must not depend on the Docker client library or on Raft's internals.
 */
@NullMarked
package raft.shell;

import org.jspecify.annotations.NullMarked;
