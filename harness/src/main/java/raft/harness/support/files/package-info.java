/** File operations that all packages may use. */
@NullMarked
package raft.harness.support.files;

import org.jspecify.annotations.NullMarked;
