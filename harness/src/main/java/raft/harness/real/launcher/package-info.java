/**
 * The lab's side of harness/native/launcher, which gives any program wrong clocks and slow or
 * failing syncs.
 */
@NullMarked
package raft.harness.real.launcher;

import org.jspecify.annotations.NullMarked;
