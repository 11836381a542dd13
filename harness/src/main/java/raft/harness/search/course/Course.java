package raft.harness.search.course;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.ProcessGuard;
import raft.harness.clients.program.Program;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.Chapter;
import raft.harness.plan.Scenario;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Checks whether a program passes a chapter of the course. */
public final class Course {
    private static final long RUN_MILLIS = 3_000;
    private static final int SEEDS = 40;

    /** Number of seeds for each earlier chapter, to catch regressions. */
    private static final int EARLIER_SEEDS = 4;

    /** What to read after a rule was broken. These hints never give the solution. */
    private static final Map<Rule, String> READ_AGAIN =
            Map.ofEntries(
                    Map.entry(
                            Rules.ANSWERS_AFTER_COMMIT,
                            "§5.3: when does a leader return the result to the client?"),
                    Map.entry(Rules.TERMS, "Figure 2, Rules for All Servers"),
                    Map.entry(Rules.UP_TO_DATE, "§5.4.1, last paragraph"),
                    Map.entry(
                            Rules.ONE_VOTE,
                            "Figure 2, RequestVote RPC, Receiver implementation, step 2"),
                    Map.entry(
                            Rules.ONE_LEADER,
                            "Figure 2, RequestVote RPC, Receiver implementation, step 2"),
                    Map.entry(Rules.ELECTION, "§5.2: from whom does a candidate need votes?"),
                    Map.entry(Rules.ELECTION_TIMER, "Figure 2, Rules for Followers"),
                    Map.entry(Rules.LIVENESS_OF_ELECTIONS, "§5.2: split votes and random timeouts"),
                    Map.entry(
                            Rules.LIVENESS_OF_REPLICATION,
                            "Figure 2, Rules for Leaders: nextIndex"),
                    Map.entry(
                            Rules.COMMIT_INDEX,
                            "Figure 2, AppendEntries RPC, Receiver implementation, step 5"),
                    Map.entry(
                            Rules.PERSISTENT_STATE,
                            "Figure 2, State: persistent state on all servers"),
                    Map.entry(Rules.DURABILITY, "Figure 2, State: persistent state on all servers"),
                    Map.entry(Rules.COMMIT_RULE, "§5.4.2 and Figure 8"),
                    Map.entry(
                            Rules.ENTRY_IN_EACH_TERM,
                            "§8: what a leader does at the start of its term"),
                    Map.entry(
                            Rules.COMMITTED_ON_MAJORITY, "Figure 2, Rules for Leaders: matchIndex"),
                    Map.entry(Rules.COMMITTED_STAY, "Figure 2, Rules for Leaders: matchIndex"),
                    Map.entry(
                            Rules.ACKNOWLEDGED_ARE_KEPT,
                            "Figure 2, AppendEntries RPC, Receiver implementation, steps 3 and 4"),
                    Map.entry(Rules.LOG_MATCHING, "§5.3: the Log Matching Property"),
                    Map.entry(Rules.LEADER_COMPLETENESS, "§5.4.1 and §5.4.3"),
                    Map.entry(Rules.STATE_MACHINE_SAFETY, "§5.4.3"),
                    Map.entry(
                            Rules.LINEARIZABILITY,
                            "§8, and the list \"What to write\" of chapter 5 in docs/course"));

    /**
     * The first failure.
     *
     * @param scenario the scenario that repeats the failure; null if no cluster ran
     */
    public record Failure(Chapter chapter, Judgment judgment, @Nullable Scenario scenario) {}

    private Course() {}

    /** Returns where the Raft paper explains a rule, or "". */
    public static String readAgain(Rule rule) {
        return READ_AGAIN.getOrDefault(rule, "");
    }

    /**
     * Checks all chapters up to {@code last}, and stops at the first failure.
     *
     * @param progress receives a line for each chapter
     * @return null if the program passes
     */
    public static @Nullable Failure firstFailure(
            Program program, Abilities abilities, Chapter last, Consumer<String> progress)
            throws IOException {
        for (Chapter chapter : Chapter.values()) {
            if (last.isFrom(chapter)) {
                Failure failure =
                        firstFailure(
                                program,
                                abilities,
                                chapter,
                                chapter == last ? SEEDS : EARLIER_SEEDS);
                progress.accept(chapter + (failure == null ? ": passed" : ": failed"));
                if (failure != null) {
                    return failure;
                }
            }
        }
        return null;
    }

    /** Checks only this chapter. */
    static @Nullable Failure firstFailure(
            Program program, Abilities abilities, Chapter chapter, int seedCount)
            throws IOException {
        if (chapter.isFrom(Chapter.CRASHES) && !abilities.disk()) {
            return new Failure(
                    chapter,
                    Judgment.violation(
                            Rules.DURABILITY,
                            program.name()
                                    + " does not guarantee to keep its state on disk: answer init"
                                    + " with \"lab\":{\"steps\":true,\"disk\":true}"),
                    null);
        }
        Failure said =
                switch (chapter) {
                    case LOG -> conversation(program, chapter, "log.txt", Rules.LOG_MATCHING);
                    case REPLICATION ->
                            conversation(program, chapter, "commit.txt", Rules.COMMIT_INDEX);
                    case ELECTIONS -> conversation(program, chapter, "votes.txt", Rules.ONE_VOTE);
                    default -> null;
                };
        return said != null || chapter == Chapter.LOG
                ? said
                : run(new ProgramRuns(program, abilities), chapter, seedCount);
    }

    private static @Nullable Failure conversation(
            Program program, Chapter chapter, String file, Rule rule) throws IOException {
        Path folder = ProcessGuard.LAB.temporaryFolder();
        try {
            Judgment first = ScriptedRpcCheck.firstMistake(program, file, rule, folder);
            return first.isViolation() ? new Failure(chapter, first, null) : null;
        } finally {
            FileTools.deleteTree(folder);
        }
    }

    /** Runs the seeds in parallel batches. Returns the failure of the lowest seed, or null. */
    private static @Nullable Failure run(ProgramRuns runs, Chapter chapter, int seedCount) {
        int together = Runtime.getRuntime().availableProcessors();
        for (long first = 1; first <= seedCount; first += together) {
            List<Failure> failures =
                    LongStream.range(first, Math.min(first + together, seedCount + 1L))
                            .parallel()
                            .mapToObj(seed -> failure(runs, chapter, seed))
                            .flatMap(Optional::stream)
                            .toList();
            if (!failures.isEmpty()) {
                return failures.getFirst();
            }
        }
        return null;
    }

    /** Returns whether a rule is the subject of chapter 5. Chapter 4 ignores such rules. */
    private static boolean isForLater(Rule rule) {
        return List.of(
                        Rules.LINEARIZABILITY,
                        Rules.LEADER_COMPLETENESS,
                        Rules.STATE_MACHINE_SAFETY,
                        Rules.COMMITTED_ON_MAJORITY,
                        Rules.COMMITTED_STAY,
                        Rules.ACKNOWLEDGED_ARE_KEPT)
                .contains(rule);
    }

    private static Optional<Failure> failure(ProgramRuns runs, Chapter chapter, long seed) {
        Scenario scenario = runs.scenario(seed, chapter, RUN_MILLIS);
        Judgment judgment = SimRun.run(scenario, runs.code(), null).judgment();
        boolean counts = chapter != Chapter.ELECTIONS || !isForLater(judgment.rule());
        return (judgment.isViolation() || judgment.outcome() == Outcome.ERROR) && counts
                ? Optional.of(new Failure(chapter, judgment, scenario))
                : Optional.empty();
    }
}
