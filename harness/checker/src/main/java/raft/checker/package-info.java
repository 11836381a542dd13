/**
 * Decides whether a history is linearizable with respect to a model, and explains any violation. A
 * budget limits the time and memory of a check.
 *
 * <p>This package must not use files or depend on clusters. Start reading at {@link
 * raft.checker.Checker}.
 */
@NullMarked
package raft.checker;

import org.jspecify.annotations.NullMarked;
