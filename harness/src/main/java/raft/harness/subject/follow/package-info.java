/** Shows a run from its files: while another process still writes them, or as a playback. */
@NullMarked
package raft.harness.subject.follow;

import org.jspecify.annotations.NullMarked;
