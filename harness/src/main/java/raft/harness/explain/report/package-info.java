/** Presents the results of a run: the summary, the HTML page, and exports for other tools. */
@NullMarked
package raft.harness.explain.report;

import org.jspecify.annotations.NullMarked;
