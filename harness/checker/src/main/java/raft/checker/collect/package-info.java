/**
 * Collections of primitive values, for the checker's own use. They are not part of its interface.
 */
@NullMarked
package raft.checker.collect;

import org.jspecify.annotations.NullMarked;
