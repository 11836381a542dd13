package raft.harness.mit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

final class MitSolutionTest {
    private static final String MAKE =
            "package raft\nfunc Make(peers []*labrpc.ClientEnd, me int) {}\n";

    @TempDir private Path folder;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text, StandardCharsets.ISO_8859_1);
    }

    @Test
    void theMostFinishedSolutionComesFirst() throws IOException {
        write("src/raft1/raft.go", MAKE + "// rf.persister.Save(state, nil)\n");
        write("src/raft/raft.go", MAKE + "func save() { p.SaveRaftState(nil) } // \u00ff\r\n");
        write(
                "src/backup/raft.go",
                MAKE + "func save() { p.Save(nil, nil); m.SnapshotValid = true }\n");
        write(
                "src/kvraft/client.go",
                "package kvraft\nfunc MakeClerk(servers []*labrpc.ClientEnd) {}\n");

        assertThat(MitSolution.below(folder))
                .extracting(one -> folder.relativize(one.folder()).toString())
                .containsExactly("src/raft", "src/raft1", "src/backup");
    }

    @Test
    void theCoursesFilesAreKnownByTheirContent() throws IOException {
        Path raft = write("raft.go", MAKE + "var url = \"http://x\"; var _ = p.Save\n");
        Path own = write("config.go", "package raft\nconst heartbeat = 1\n");
        write("harness.go", "package raft\nvar net = labrpc.MakeNetwork()\n");
        write("raft_test.go", "package raft\n");

        MitSolution solution = MitSolution.namedIn("DEBUG=1 {mit:.}", folder);

        assertThat(solution.files()).containsExactly(own, raft);
        assertThat(solution.unfinished()).singleElement().asString().contains("no snapshots yet");
    }

    @Test
    void aMissingOrOldGoGetsOneSentence() throws IOException {
        write("go.mod", "module course\r\n\r\ngo 1.22\r\n");
        String path = folder.resolve("bin").toString();
        assertThatThrownBy(() -> new GoTool(path, folder, folder, false))
                .hasMessageContainingAll("'go' is not in PATH", "install Go");

        assertThat(
                        write("bin/go", "#!/bin/sh\necho go version go1.19.8 linux/amd64\n")
                                .toFile()
                                .setExecutable(true))
                .isTrue();
        assertThatThrownBy(() -> new GoTool(path, folder, folder, false))
                .hasMessageContainingAll("needs Go 1.22", "is Go 1.19", "install Go");
    }
}
