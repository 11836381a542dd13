/**
 * Pure functions that turn data into lines of text: tables, aligned logs, colours.
 *
 * <p>This package must not depend on clusters, commands or terminals. Start reading at {@link
 * raft.shell.view.Paint}.
 */
@NullMarked
package raft.shell.view;

import org.jspecify.annotations.NullMarked;
