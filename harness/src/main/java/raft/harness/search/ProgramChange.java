package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.Git;
import raft.harness.support.files.UserJson;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Finds out whether the user's program has changed since a scenario was saved. Without evidence of
 * a change, the program counts as unchanged, because the opposite mistake would call a bug fixed.
 */
final class ProgramChange {
    /** Files that are copied or unpacked together get times that differ by less than this. */
    private static final Duration SAME_COPY = Duration.ofSeconds(2);

    private ProgramChange() {}

    /** Returns the evidence of a change, as a clause for the user, or "" if there is none. */
    static String evidence(Path scenario, Showed showed, ProgramFiles now) {
        if (now.fingerprint().isEmpty()) {
            return "";
        }
        if (showed.program() != null) {
            return showed.program().equals(now.fingerprint()) ? "" : "its checksum differs";
        }
        try {
            String edit = edit(scenario, now);
            return edit.isEmpty() ? replacement(scenario, showed, now) : edit;
        } catch (IOException e) {
            return "";
        }
    }

    /** Looks for a file of the program that was edited after the scenario was saved. */
    private static String edit(Path scenario, ProgramFiles now) throws IOException {
        Path saved = scenario.toRealPath();

        for (Path named : now.files()) {
            Path file = named.toRealPath();
            Path folder = file.resolveSibling("");
            String commit = Git.ask(folder, "log", "-1", "--format=%H", "--", saved.toString());
            // A checkout gives files new times, so only Git knows the age of its files.
            if (!commit.isEmpty() && Git.tracks(folder, file)) {
                if (differsInGit(folder, commit, file)) {
                    return "Git shows a change to " + file.getFileName();
                }
            } else if (Files.getLastModifiedTime(file)
                    .toInstant()
                    .isAfter(Files.getLastModifiedTime(saved).toInstant().plus(SAME_COPY))) {
                return file.getFileName() + " is newer than the scenario";
            }
        }
        return "";
    }

    /** A fix and its regression test are often one commit, so that commit counts too. */
    private static boolean differsInGit(Path folder, String commit, Path file) {
        for (String base : List.of(commit, commit + "^")) {
            if (!Git.ask(
                            folder,
                            "diff",
                            "--name-only",
                            "--diff-filter=M",
                            base,
                            "--",
                            file.toString())
                    .isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Compares the program with the one that failed, if that one still exists unchanged. */
    private static String replacement(Path scenario, Showed showed, ProgramFiles now)
            throws IOException {
        String bin = failedProgram(scenario, showed);
        if (bin == null) {
            return "";
        }
        ProgramFiles failed = ProgramFiles.of(Program.find(bin, List.of()));
        // The record lacks the arguments after "--".
        boolean isOther =
                !failed.fingerprint().isEmpty()
                        && !failed.fingerprint().equals(now.fingerprint())
                        && Collections.indexOfSubList(
                                        now.program().command(), failed.program().command())
                                != 0;
        return isOther && edit(scenario, failed).isEmpty() ? "it differs from " + bin : "";
    }

    /** Returns the value of --bin that the scenario, its run or its search names, or null. */
    private static @Nullable String failedProgram(Path scenario, Showed showed) throws IOException {
        if (showed.nodes() != null) {
            return showed.nodes().bin();
        }
        boolean isOfRun = scenario.endsWith(ScenarioFile.NAME);
        Path record = scenario.resolveSibling(isOfRun ? SavedRun.TEST : "campaign.json");
        return UserJson.read(record, "a record of a run")
                .tree()
                .path(isOfRun ? "bin" : "program")
                .stringValue(null);
    }
}
