package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.episodes.FindingOrigin;

import java.util.List;

/**
 * The facts about the original run that are saved with a fault plan, so that a copy of the plan can
 * be replayed anywhere.
 *
 * @param program the checksum of the tested program
 * @param options the checksum of the options that name it
 * @param programWithoutGit the program's checksum in a copy without Git; null in plans of 0.4.0
 * @param digestVersion the version of program.json whose method gave these checksums; null for 1
 * @param history the checksum of the history, if the scheduler can repeat it; otherwise null
 * @param rate how often the plan has failed; a {@link ReproductionParameters} has its own count
 * @param maxOutageMillis the limit of {@code --max-outage}, or null
 * @param test null unless it was a test without a scenario
 * @param environment null unless the scheduler ran the nodes
 * @param replayOf the run or file that this run has replayed, relative to its folder; or null
 * @param origin null unless a search of warm clusters has found it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ReplayMetadata(
        String program,
        @Nullable String options,
        @Nullable String programWithoutGit,
        @Nullable Integer digestVersion,
        @Nullable String history,
        FailureRate rate,
        List<String> waived,
        @Nullable Long maxOutageMillis,
        @Nullable SavedTestSettings test,
        @Nullable SavedNodeEnvironment environment,
        @Nullable String replayOf,
        @Nullable FindingOrigin origin) {

    /** Returns false if an edit of the file has spoiled it. */
    boolean isWhole() {
        return program != null
                && waived != null
                && (maxOutageMillis == null || maxOutageMillis > 0)
                && rate != null
                && rate.isPossible()
                && (origin == null || origin.isWhole());
    }
}
