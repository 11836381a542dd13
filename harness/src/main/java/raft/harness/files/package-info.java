/** File operations that all packages may use. */
@NullMarked
package raft.harness.files;

import org.jspecify.annotations.NullMarked;
