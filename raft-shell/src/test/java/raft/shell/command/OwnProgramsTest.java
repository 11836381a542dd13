package raft.shell.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.plan.NodeImplementation;
import raft.harness.support.files.Git;
import raft.harness.support.os.User;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class OwnProgramsTest {
    @TempDir private Path top;
    private Path project;
    private OwnPrograms own;
    private Path node;
    private Path saved;

    @BeforeEach
    void makeProject() throws IOException {
        project = top.toRealPath().resolve("project");
        own = in(project);
        node = file("project/node.py", "");
        saved = file("project/regressions/lost-write.json", "{}");
    }

    private OwnPrograms in(Path folder) {
        return new OwnPrograms(
                top.resolve("notes"), folder, new Trust(User.ofProcess(), List.of()));
    }

    private Path file(String name, String text) throws IOException {
        Path file = top.toRealPath().resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
        return file;
    }

    private static NodeImplementation bin(Object command) {
        return new NodeImplementation(command.toString(), null);
    }

    @Test
    void labsOwnNodesAndPlainFilesOfTheProjectNeedNoConsent() {
        for (NodeImplementation nodes :
                List.of(
                        new NodeImplementation(null, null),
                        new NodeImplementation(null, "L1"),
                        bin(node),
                        bin("python3 " + node))) {
            assertThat(own.includes(nodes, saved)).as("%s", nodes).isTrue();
        }
    }

    @Test
    @NeedsPrograms("python3")
    void everyOtherCommandNeedsIt() throws IOException {
        Path delivered = file("project/regressions/python3", "");
        for (NodeImplementation nodes :
                List.of(
                        bin("sh -c 'echo hello'"),
                        bin("rm " + node),
                        bin("python3 -c " + node),
                        bin(node + " --delete"),
                        bin(file("outside.py", "")),
                        bin(delivered),
                        bin(delivered + " " + node),
                        new NodeImplementation(
                                null, file("project/regressions/bug.json", "").toString()))) {
            assertThat(own.includes(nodes, saved)).as("%s", nodes).isFalse();
        }
    }

    @Test
    void commandThatTheUserHasTestedNeedsNone() {
        own.add(bin(node + " --fast"));
        assertThat(own.includes(bin(node + " --fast"), saved)).isTrue();
        assertThat(own.includes(bin(node + " --fast --delete"), saved)).isFalse();
    }

    @Test
    @NeedsPrograms({"python3", "git"})
    void fileInTheProjectsRepositoryNeedsNone() {
        Git.ask(project, "init");
        assertThat(own.includes(bin(node + " --fast"), saved)).isFalse();
        Git.ask(project, "add", ".");
        assertThat(own.includes(bin(node + " --fast"), saved)).isTrue();
    }

    @Test
    void runFromElsewhereNeedsIt() throws IOException {
        String test = "{\"source\": {\"folder\": \"%s\"}}";
        Path here = file("project/histories/a/test.json", test.formatted(project));
        Path elsewhere = file("project/histories/b/test.json", test.formatted("/lab"));
        assertThat(own.includes(bin(node), here)).isTrue();
        assertThat(own.includes(bin(node), elsewhere)).isFalse();

        Path inside = file("download/test.json", "{}");
        assertThat(in(inside.getParent()).includes(bin(file("download/node.py", "")), inside))
                .isFalse();
    }
}
