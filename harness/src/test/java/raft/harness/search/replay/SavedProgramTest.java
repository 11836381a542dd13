package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.FailureRate;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.search.ReplayMetadataSaver;
import raft.harness.search.SavedFailure;
import raft.harness.search.TestSubjects;
import raft.harness.subject.Subject;
import raft.harness.support.files.Git;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compares a project with what a run and a copy of its plan have saved about it. */
@NeedsPrograms({"python3", "git"})
final class SavedProgramTest {
    private static final Path RELEASED =
            TestSubjects.HOME.resolve("raft-shell/src/test/releases/a252b80c/project");
    private static final String RUN = "found/register/20270104T184852-7";
    private static final String COMMAND = "python3 node.py {index} {count}";

    @TempDir private Path folder;

    @Test
    void filesOfRelease040TellAChangedProgramFromACopy() throws Exception {
        Path copy = project("copy");
        keep(RELEASED.resolve(RUN));
        assertThat(states(subject(copy, COMMAND, Map.of())))
                .containsOnly(ProgramChange.State.UNCHANGED);
        assertThat(states(subject(copy, COMMAND + " --sync", Map.of())))
                .containsOnly(ProgramChange.State.CHANGED);

        Files.writeString(copy.resolve("node.py"), "fixed");
        assertThat(states(subject(copy, COMMAND, Map.of())))
                .containsOnly(ProgramChange.State.CHANGED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "original", "link"})
    void fullPathsMayLeadIntoAnyCopy(String named) throws Exception {
        Path original = project("original");
        Path copy = project("copy");
        Files.createSymbolicLink(folder.resolve("link"), copy);
        save(withPathsInto(original, original));

        assertThat(states(withPathsInto(copy, folder.resolve(named))))
                .containsOnly(ProgramChange.State.UNCHANGED);

        Files.writeString(folder.resolve(named).resolve("node.py"), "fixed");
        assertThat(states(withPathsInto(copy, folder.resolve(named))))
                .containsOnly(ProgramChange.State.CHANGED);
    }

    @Test
    void secretsInOptionsAndTheirFilesAreInNoChecksum() throws Exception {
        Path project = project("project");
        save(withSecret(project, "opensesame1", "on"));

        assertThat(states(withSecret(project, "sesame22open", "on")))
                .containsOnly(ProgramChange.State.UNCHANGED);
        assertThat(states(withSecret(project, "opensesame1", "off")))
                .containsOnly(ProgramChange.State.CHANGED);
    }

    @Test
    void aCopyMayHaveGitOrLackIt() throws Exception {
        Path inGit = project("clone");
        Files.writeString(inGit.resolve("go.sum"), "1");
        Git.ask(inGit, "init");
        Git.ask(inGit, "add", ".");
        Subject clone = subject(inGit, COMMAND, Map.of());
        Subject download = subject(project("download"), COMMAND, Map.of());

        save(download);
        assertThat(states(clone)).containsOnly(ProgramChange.State.UNCHANGED);
        save(clone);
        assertThat(states(download)).containsOnly(ProgramChange.State.UNCHANGED);

        Files.writeString(inGit.resolve("go.sum"), "2");
        assertThat(states(clone)).containsOnly(ProgramChange.State.CHANGED);
    }

    private static Subject withPathsInto(Path project, Path named) throws Exception {
        return subject(
                project,
                "python3 " + named + "/node.py {index} {count}",
                Map.of("LOGS", named + "/logs"));
    }

    private static Subject withSecret(Path project, String secret, String sync) throws Exception {
        Files.writeString(project.resolve("login.dat"), secret);
        Files.writeString(project.resolve("node.tmpl"), "id: {index}\npassword: " + secret);
        return subject(
                project,
                COMMAND + " -a " + secret + " --token-file login.dat {file:node.tmpl}",
                Map.of(
                        "DB_PASSWORD",
                        secret,
                        "DB",
                        "db://app:" + secret.length() + "@db",
                        "SYNC",
                        sync));
    }

    private static Subject subject(Path project, String command, Map<String, String> variables)
            throws Exception {
        return TestSubjects.command(
                project, command, "python3 " + project.resolve("client.py"), variables);
    }

    private Path project(String name) throws IOException {
        Path project = Files.createDirectory(folder.resolve(name));
        copyFiles(RELEASED, project);
        return project;
    }

    private void save(Subject subject) throws IOException {
        keep(RELEASED.resolve(RUN));
        ReplayMetadataSaver.keep(
                subject,
                folder.resolve("run"),
                null,
                FailureRate.UNKNOWN,
                FindingOrigin.UNKNOWN,
                null);
    }

    private void keep(Path run) throws IOException {
        copyFiles(run, Files.createDirectories(folder.resolve("run")));
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }

    /** Returns what a replay of the run finds, and what one of a copy of its plan finds. */
    private List<ProgramChange.State> states(Subject subject) throws IOException {
        Path run = folder.resolve("run");
        Path plan =
                Files.write(
                        folder.resolve("bug.json"), Files.readAllBytes(run.resolve(SavedRun.PLAN)));
        return List.of(
                ProgramChange.of(SavedFailure.ofRun(new SavedRun(run)), subject).state(),
                ProgramChange.of(SavedFailure.ofPlan(plan), subject).state());
    }
}
