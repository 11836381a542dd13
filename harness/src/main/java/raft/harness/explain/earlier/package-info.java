/**
 * Reads the files of earlier releases, which have some facts only in their sentences. Today's files
 * have these facts as fields.
 */
@NullMarked
package raft.harness.explain.earlier;

import org.jspecify.annotations.NullMarked;
