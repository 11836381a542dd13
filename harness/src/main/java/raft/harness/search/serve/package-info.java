/**
 * An HTTP server for recorded runs. It is reachable from this machine only, is read-only, and
 * serves nothing outside the folder of all runs.
 */
@NullMarked
package raft.harness.search.serve;

import org.jspecify.annotations.NullMarked;
