package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.SourceProjectFinder;
import raft.harness.explain.why.SourceProject;
import raft.harness.plan.ReplayMetadata;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.real.compose.ComposeFile;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.SavedFailure;
import raft.harness.subject.OlderProgramDigest;
import raft.harness.subject.ProgramDigest;
import raft.harness.subject.Programs;
import raft.harness.subject.ProjectFiles;
import raft.harness.subject.Subject;
import raft.harness.support.files.Git;
import raft.harness.support.files.SecretFreeText;
import raft.harness.support.files.UserJson;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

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

    private static final ProgramChange OF_OPTIONS =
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
                    : byOlderDigest(
                            source, subject, older -> ofParts(older.changesSince(listed.digest())));
        }
        if (replayMetadata != null) {
            return replayMetadata.digestVersion() != null
                    ? byPlan(
                            replayMetadata,
                            today(source, subject, replayMetadata.options()),
                            subject)
                    : byOlderDigest(source, subject, older -> byOlderPlan(replayMetadata, older));
        }
        String checksum = scenario == null ? null : ScenarioFile.project(scenario);
        if (checksum != null) {
            // A scenario does not say which release has computed its checksum.
            ProgramDigest today = ProgramDigest.of(subject);
            return checksum.equals(today.checksum())
                            || checksum.equals(today.checksumWithoutGit(subject.parts()))
                    ? NONE
                    : byOlderDigest(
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
        Move move = Move.of(source, subject);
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

    private static ProgramChange byOlderPlan(ReplayMetadata saved, OlderProgramDigest today) {
        if (!today.gives(
                saved.program(), Objects.requireNonNullElse(saved.options(), today.options()))) {
            return SOME;
        }
        return today.options().equals(saved.options()) ? NONE : OF_OPTIONS;
    }

    /** Compares with checksums of 0.4.0, as they would be here and in the saved run's folder. */
    private static ProgramChange byOlderDigest(
            SavedFailure source,
            Subject subject,
            Function<OlderProgramDigest, ProgramChange> comparison)
            throws IOException {
        Path here = Path.of("").toAbsolutePath();
        ProgramChange change = comparison.apply(new OlderProgramDigest(subject, here, here));
        Move move = Move.of(source, subject);
        if (change.isCertain() && move != null) {
            ProgramChange there =
                    comparison.apply(new OlderProgramDigest(subject, move.now(), move.then()));
            change =
                    !there.isCertain() || there.parts.size() <= change.parts.size()
                            ? there
                            : change;
        }
        return change.equals(OF_OPTIONS) && mayBeNameOrSecret(source, subject) ? UNKNOWN : change;
    }

    /**
     * In 0.4.0, the options' checksum covers a Compose project's secrets, and its folder's name,
     * which a copy of a plan does not have. So a difference is evidence only together with an edit.
     */
    private static boolean mayBeNameOrSecret(SavedFailure source, Subject subject)
            throws IOException {
        Path compose = subject.choice().compose();
        Path plan = source.planFile();
        if (compose == null || plan == null) {
            return false;
        }
        String settings = subject.parts().olderSettings();
        SavedRun run = source.run();
        RunParameters.Source before = run == null ? null : run.parameters().source();
        boolean hasSecrets = !SecretFreeText.ofCommand(settings).equals(settings);
        if (before != null && (!hasSecrets || !before.arguments().equals(subject.arguments()))) {
            return false;
        }
        List<Path> files = new ArrayList<>(ComposeFile.withBase(compose.toAbsolutePath()));
        files.add(ProjectFiles.top(subject.parts()).resolve(ProjectFiles.OPTIONS_FILE));
        if (!hasSecrets) {
            files.add(compose.toAbsolutePath().resolveSibling(".env"));
        }
        files.removeIf(file -> !Files.exists(file));
        return (hasSecrets || ComposeFile.namesProject(settings)) && edit(plan, files).isEmpty();
    }

    /** Where a folder of the project was for the saved run, and where it is now. */
    private record Move(Path then, Path now) {
        /** Returns null if the project has not moved, or if the saved files do not say. */
        static @Nullable Move of(SavedFailure source, Subject subject) {
            SavedRun run = source.run();
            RunParameters.Source before = run == null ? null : run.parameters().source();
            SavedNodeEnvironment environment = source.environment();
            Path project = subject.parts().project();
            Move move = null;
            if (before != null) {
                String file = Objects.requireNonNullElse(before.optionsFile(), "");
                move =
                        file.isEmpty()
                                ? new Move(path(before.folder()), path(""))
                                : new Move(
                                        path(file).resolveSibling(""),
                                        ProjectFiles.top(subject.parts()));
            } else if (environment != null && !environment.folder().isEmpty() && project != null) {
                move = new Move(path(environment.folder()), project.toAbsolutePath().normalize());
            }
            return move == null || move.then.equals(move.now) ? null : move;
        }

        private static Path path(String text) {
            return Path.of(text.replace("\0", "")).toAbsolutePath().normalize();
        }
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
    private static String edit(Path scenario, List<Path> files) throws IOException {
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
