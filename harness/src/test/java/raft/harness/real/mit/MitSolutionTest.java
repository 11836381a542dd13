package raft.harness.real.mit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.go.BuildConstraints;
import raft.harness.clients.go.GoTool;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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

        write("src/shards/master.go", MAKE.replace("labrpc", "transport"));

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
    void filesThatGoLeavesOutSayNothingAboutTheSolution() throws IOException {
        String saves = "package raft\nvar _ = p.Save\n";
        Path raft = write("raft.go", "//go:build (never || linux) && !race && go1.18\n\n" + MAKE);
        write("backup.go", "//go:build ignore\n\n" + saves);
        write("older.go", "// +build linux,never !unix\n\n" + saves);
        write("disk_windows.go", saves);

        MitSolution solution = MitSolution.namedIn("{mit:.}", folder);

        assertThat(solution.files()).containsExactly(raft);
        assertThat(solution.hasPersistence()).isFalse();
        assertThat(new BuildConstraints(List.of("mine")).allow("a.go", "//go:build !mine\n" + MAKE))
                .isFalse();
    }

    @Test
    void theLabAsksForSnapshotsOnlyIfTheTestsDo() throws IOException {
        write("raft.go", MAKE + "var _ = ApplyMsg{SnapshotValid: true}\n");
        assertThat(MitSolution.namedIn("{mit:.}", folder).takesSnapshots()).isTrue();

        String test = "package raft\nfunc one() { rf.Start(1) }\n// rf.Snapshot(1, nil)\n";
        write("raft_test.go", test);
        assertThat(MitSolution.namedIn("{mit:.}", folder).takesSnapshots()).isFalse();

        write("raft_test.go", test.replace("// ", ""));
        assertThat(MitSolution.namedIn("{mit:.}", folder).takesSnapshots()).isTrue();
    }

    @Test
    void theLabAsksBeforeItInstallsOnlyIfTheTestsDo() throws IOException {
        write(
                "raft.go",
                MAKE + "func (rf *Raft) CondInstallSnapshot() { rf.CondInstallSnapshot() }");
        assertThat(MitSolution.namedIn("{mit:.}", folder).asksBeforeInstalling()).isFalse();

        write("config.go", "package raft\nvar _ = labrpc.MakeNetwork(rf.CondInstallSnapshot())\n");
        assertThat(MitSolution.namedIn("{mit:.}", folder).asksBeforeInstalling()).isTrue();
    }

    @Test
    void aMissingOrOldGoGetsOneSentence() throws IOException {
        write("go.mod", "module course\r\n\r\ngo 1.22\r\n");
        String path = folder.resolve("bin").toString();
        assertThatThrownBy(() -> new GoTool(path, folder, folder, null))
                .hasMessageContainingAll("'go' is not in PATH", "install Go");

        assertThat(
                        write("bin/go", "#!/bin/sh\necho go version go1.19.8 linux/amd64\n")
                                .toFile()
                                .setExecutable(true))
                .isTrue();
        assertThatThrownBy(() -> new GoTool(path, folder, folder, null))
                .hasMessageContainingAll("needs Go 1.22", "is Go 1.19", "install Go");
    }
}
