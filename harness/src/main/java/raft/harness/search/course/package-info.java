/**
 * Checks whether a program passes a chapter of {@code docs/course}. Start reading at {@link
 * raft.harness.search.course.Course}.
 */
@NullMarked
package raft.harness.search.course;

import org.jspecify.annotations.NullMarked;
