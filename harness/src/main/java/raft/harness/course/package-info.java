/**
 * Checks whether a program passes a chapter of {@code docs/course}. Start reading at {@link
 * raft.harness.course.Course}.
 */
@NullMarked
package raft.harness.course;

import org.jspecify.annotations.NullMarked;
