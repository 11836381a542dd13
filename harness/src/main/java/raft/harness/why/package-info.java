/**
 * Explains a violation. {@link raft.harness.why.Inquiry} turns the recorded {@link
 * raft.harness.why.Facts} of any run into one {@link raft.harness.why.Diagnosis}. It decides no
 * verdict, and says less if less was recorded.
 */
@NullMarked
package raft.harness.why;

import org.jspecify.annotations.NullMarked;
