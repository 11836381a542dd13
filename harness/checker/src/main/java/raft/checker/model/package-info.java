/**
 * Models: what a correct register, queue or lock may answer if operations run one at a time.
 *
 * <p>This package must not depend on how the checker searches for a valid order. Start reading at
 * {@link raft.checker.model.Model}.
 */
@NullMarked
package raft.checker.model;

import org.jspecify.annotations.NullMarked;
