/**
 * Explains a violation. {@link raft.harness.explain.why.FailureDiagnoser} turns the recorded {@link
 * raft.harness.explain.why.RecordedFacts} of any run into one {@link
 * raft.harness.explain.why.Diagnosis}. It decides no verdict, and says less if less was recorded.
 */
@NullMarked
package raft.harness.explain.why;

import org.jspecify.annotations.NullMarked;
