package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.SourceProjectFinder;
import raft.harness.explain.why.SourceProject;
import raft.harness.plan.ReplayMetadata;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.SavedFailure;
import raft.harness.subject.ProgramDigest;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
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
 * Whether the user's program has changed since a run was saved. Only evidence makes it count as
 * changed, because that mistake could call a bug fixed.
 *
 * @param parts the names of the changed files or images, as far as they are known
 */
public record ProgramChange(State state, List<String> parts) {

    /** Only the files of older releases leave it unknown. */
    public enum State {
        CHANGED,
        UNCHANGED,
        UNKNOWN
    }

    static final ProgramChange NONE = new ProgramChange(State.UNCHANGED, List.of());
    static final ProgramChange UNKNOWN = new ProgramChange(State.UNKNOWN, List.of());
    static final ProgramChange SOME = new ProgramChange(State.CHANGED, List.of());

    static final ProgramChange OF_OPTIONS =
            new ProgramChange(State.CHANGED, List.of(ProgramDigest.OPTIONS));

    /** Files that are copied or unpacked together get times that differ by less than this. */
    private static final Duration SAME_COPY = Duration.ofSeconds(2);

    /** Compares a prepared subject with the program that a saved run or file has tested. */
    static ProgramChange of(SavedFailure source, Subject subject) throws IOException {
        SavedRun run = source.run();
        Path scenario = source.scenarioFile();
        ReplayMetadata replayMetadata = source.recording();
        ReplayMetadataSaver.SavedProgram listed =
                run == null ? null : ReplayMetadataSaver.program(run.folder());
        if (listed != null) {
            return listed.version() > 1
                    ? ofParts(
                            today(source, subject, listed.digest().options())
                                    .changesSince(listed.digest()))
                    : OlderChecksums.compare(
                            source, subject, older -> ofParts(older.changesSince(listed.digest())));
        }
        if (replayMetadata != null) {
            return replayMetadata.digestVersion() != null
                    ? byPlan(
                            replayMetadata,
                            today(source, subject, replayMetadata.options()),
                            subject)
                    : OlderChecksums.compare(
                            source, subject, older -> OlderChecksums.byPlan(replayMetadata, older));
        }
        String checksum = scenario == null ? null : ScenarioFile.project(scenario);
        if (checksum != null) {
            // A scenario does not say which release has computed its checksum.
            ProgramDigest today = ProgramDigest.of(subject);
            return checksum.equals(today.checksum())
                            || checksum.equals(today.checksumWithoutGit(subject.parts()))
                    ? NONE
                    : OlderChecksums.compare(
                            source,
                            subject,
                            older -> older.gives(checksum, older.options()) ? NONE : SOME);
        }
        if (scenario != null
                && subject instanceof Programs bin
                && !evidence(scenario, source.showed(), ProgramFiles.of(bin.program())).isEmpty()) {
            return SOME;
        }
        return run == null ? UNKNOWN : byTimes(run, subject);
    }

    private static ProgramChange ofParts(List<String> parts) {
        return parts.isEmpty() ? NONE : new ProgramChange(State.CHANGED, parts);
    }

    /** The options of a project that has moved may still name its former folder. */
    private static ProgramDigest today(
            SavedFailure source, Subject subject, @Nullable String savedOptions) {
        ProgramDigest today = ProgramDigest.of(subject);
        ProjectMove move = ProjectMove.of(source, subject);
        return today.options().equals(savedOptions) || move == null
                ? today
                : ProgramDigest.ofMoved(subject, move.then());
    }

    private static ProgramChange byPlan(
            ReplayMetadata saved, ProgramDigest today, Subject subject) {
        if (!today.options().equals(saved.options())) {
            return OF_OPTIONS;
        }
        return today.checksum().equals(saved.program())
                        || today.checksum().equals(saved.programWithoutGit())
                        || today.checksumWithoutGit(subject.parts()).equals(saved.program())
                ? NONE
                : SOME;
    }

    /**
     * Judges a run without checksums. The times of a copy's files say nothing, and neither does a
     * program without sources.
     */
    private static ProgramChange byTimes(SavedRun run, Subject subject) {
        RunParameters.Source before = run.parameters().source();
        SourceProject project = SourceProjectFinder.of(run);
        if (before == null
                || project == null
                || !Path.of("").toAbsolutePath().toString().equals(before.folder())) {
            return UNKNOWN;
        }
        String part =
                before.arguments().equals(subject.arguments())
                        ? project.changedSince(
                                run.folder().resolve(SavedRun.TEST).toFile().lastModified())
                        : ProgramDigest.OPTIONS;
        if (!part.isEmpty()) {
            return new ProgramChange(State.CHANGED, List.of(part));
        }
        return subject.needsEngine() ? UNKNOWN : NONE;
    }

    public boolean isCertain() {
        return state == State.CHANGED;
    }

    /** Returns it as a clause. */
    public String words() {
        if (state != State.CHANGED) {
            return state == State.UNCHANGED
                    ? "the program is unchanged"
                    : "the saved file does not say which program failed";
        }
        return switch (parts.size()) {
            case 0 -> "the program has changed";
            case 1 -> parts.getFirst() + " has changed";
            case 2 -> parts.getFirst() + " and " + parts.getLast() + " have changed";
            default -> parts.getFirst() + " and " + (parts.size() - 1) + " more files have changed";
        };
    }

    /** Returns the evidence of a change, as a clause for the user, or "" if there is none. */
    static String evidence(Path scenario, Showed showed, ProgramFiles now) {
        if (now.fingerprint().isEmpty()) {
            return "";
        }
        if (showed.program() != null) {
            return now.hasFingerprint(showed.program()) ? "" : "its checksum differs";
        }
        try {
            String edit = edit(scenario, now.files());
            return edit.isEmpty() ? replacement(scenario, showed, now) : edit;
        } catch (IOException e) {
            return "";
        }
    }

    /** Looks for a file of the program that was edited after the scenario was saved. */
    static String edit(Path scenario, List<Path> files) throws IOException {
        Path saved = scenario.toRealPath();

        for (Path named : files) {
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
                return file.getFileName() + " is newer than the test case";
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
        return isOther && edit(scenario, failed.files()).isEmpty() ? "it differs from " + bin : "";
    }

    /** Returns the value of --bin that the scenario, its run or its search names, or null. */
    private static @Nullable String failedProgram(Path scenario, Showed showed) throws IOException {
        if (showed.nodes() != null) {
            return showed.nodes().bin();
        }
        if (scenario.endsWith(ScenarioFile.NAME)) {
            return new SavedRun(scenario.resolveSibling("")).parameters().bin();
        }
        return UserJson.read(scenario.resolveSibling("campaign.json"), "a record of a run")
                .tree()
                .path("program")
                .stringValue(null);
    }
}
