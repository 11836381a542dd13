package raft.harness.explain.report;

import raft.harness.support.files.ShellWords;

import java.nio.file.Files;
import java.nio.file.Path;

/** Builds the commands that repeat and explain a saved run. They name only the run or its file. */
public final class RepeatCommand {
    /** The file from which a simulated session can be replayed. */
    public static final String JOURNEY = "journey.json";

    private RepeatCommand() {}

    /**
     * @param saved the folder of a run, a plan or a scenario
     */
    public static String of(Path saved) {
        return ShellWords.lab("replay ") + ShortPath.argument(saved);
    }

    /**
     * Returns the command for a run of any release. An imported history, a session on real nodes,
     * and an old run that does not say what it has tested have their own command, or "".
     */
    public static String of(SavedRun run) {
        if (canReplay(run)) {
            return of(run.folder());
        }
        return run.results().repeat().isEmpty()
                ? run.parameters().repeat()
                : run.results().repeat();
    }

    public static boolean canReplay(SavedRun run) {
        Path folder = run.folder();
        boolean knowsNodes =
                run.parameters().source() != null || Files.exists(folder.resolve("scenario.json"));
        return (knowsNodes && Files.exists(folder.resolve(SavedRun.PLAN)))
                || Files.exists(folder.resolve(JOURNEY));
    }

    /** Returns "" unless a debugger can reach the run's nodes. */
    public static String debugging(SavedRun run) {
        RunParameters.Source source = run.parameters().source();
        boolean isLocal =
                source != null
                        && source.variableLengths() != null
                        && !source.variableLengths().isEmpty();
        return isLocal && canReplay(run)
                ? ShellWords.lab("replay --debug ") + ShortPath.argument(run.folder())
                : "";
    }

    public static String explaining(Path saved) {
        return ShellWords.lab("why ") + ShortPath.argument(saved);
    }
}
