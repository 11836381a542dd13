/**
 * Tests the services of a Compose file as they are. Start reading at {@link
 * raft.harness.real.compose.ComposedSystem}.
 */
@NullMarked
package raft.harness.real.compose;

import org.jspecify.annotations.NullMarked;
