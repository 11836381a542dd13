/** Reads what people type. */
@NullMarked
package raft.harness.support.text;

import org.jspecify.annotations.NullMarked;
