package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.clients.program.Program;
import raft.harness.clients.program.ProgramFiles;
import raft.harness.virtual.sim.Showed;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/** A program counts as changed only if there is evidence. */
final class ProgramChangeTest {
    @TempDir Path folder;

    @BeforeEach
    void saveAFailure() throws IOException {
        write("node.sh", "bug", 100);
        write("scenario.json", "{}", 200);
    }

    @Test
    void checksumDecidesWhateverTheNameAndTime() throws IOException {
        Showed saved = Showed.NOTHING.by(files("node.sh"));

        write("moved.sh", "bug", 300);
        assertThat(evidence(saved, "moved.sh")).isEmpty();

        write("node.sh", "fix", 100);
        assertThat(evidence(saved, "node.sh")).contains("checksum");
    }

    @Test
    void checksumOfAScenarioHasNoSecretAndNoFolder() throws IOException {
        Files.createDirectory(folder.resolve("copy"));
        write("copy/node.sh", "bug", 100);

        assertThat(withToken(folder, "one").fingerprint())
                .isEqualTo(withToken(folder.resolve("copy"), "two").fingerprint());
    }

    @Test
    void checksumOfAnOlderScenarioStillMatches() throws IOException {
        var sum = new CRC32();
        sum.update(
                ("bug--data=" + folder + "/data\n--token\none\n").getBytes(StandardCharsets.UTF_8));
        String saved = HexFormat.of().toHexDigits((int) sum.getValue());

        assertThat(withToken(folder, "one").hasFingerprint(saved)).isTrue();
        write("node.sh", "fix", 100);
        assertThat(withToken(folder, "one").hasFingerprint(saved)).isFalse();
    }

    private static ProgramFiles withToken(Path project, String token) throws IOException {
        return ProgramFiles.of(
                Program.find(
                        "sh",
                        List.of(
                                project + "/node.sh",
                                "--data=" + project + "/data",
                                "--token",
                                token)));
    }

    @Test
    void withoutAChecksumTheProgramMustBeClearlyNewer() throws IOException {
        write("node.sh", "bug", 201);
        assertThat(evidence(Showed.NOTHING, "node.sh")).isEmpty();

        write("node.sh", "fix", 210);
        assertThat(evidence(Showed.NOTHING, "node.sh")).contains("newer");
    }

    @Test
    void otherProgramIsComparedWithTheOneThatFailed() throws IOException {
        write("test.json", "{\"bin\":\"sh " + folder.resolve("node.sh") + "\"}", 200);
        write("copy.sh", "bug", 100);
        write("good.sh", "fix", 100);

        assertThat(evidence(Showed.NOTHING, "good.sh")).contains("differs from");
        assertThat(evidence(Showed.NOTHING, "copy.sh")).isEmpty();

        write("node.sh", "fix", 300);
        assertThat(evidence(Showed.NOTHING, "copy.sh")).isEmpty();
    }

    @Test
    @NeedsPrograms("git")
    void gitOverrulesTheTimesOfACheckout() throws Exception {
        git("init -q && git add . && git commit -qm failure");
        write("node.sh", "bug", 300);
        assertThat(evidence(Showed.NOTHING, "node.sh")).isEmpty();

        write("node.sh", "fixed", 100);
        assertThat(evidence(Showed.NOTHING, "node.sh")).contains("Git");

        write("scenario.json", "{ }", 200);
        git("commit -qam fix");
        assertThat(evidence(Showed.NOTHING, "node.sh")).contains("Git");
    }

    private void git(String line) throws Exception {
        ProcessBuilder git =
                new ProcessBuilder("sh", "-c", "git " + line).directory(folder.toFile());
        git.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        git.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        for (String role : List.of("AUTHOR", "COMMITTER")) {
            git.environment().put("GIT_" + role + "_NAME", "test");
            git.environment().put("GIT_" + role + "_EMAIL", "test@example.org");
        }
        assertThat(git.start().waitFor()).as(line).isZero();
    }

    private void write(String name, String text, long seconds) throws IOException {
        Files.setLastModifiedTime(
                Files.writeString(folder.resolve(name), text), FileTime.fromMillis(seconds * 1000));
    }

    private ProgramFiles files(String name) throws IOException {
        return ProgramFiles.of(Program.find("sh", List.of(folder.resolve(name).toString())));
    }

    private String evidence(Showed saved, String name) throws IOException {
        return ProgramChange.evidence(folder.resolve("scenario.json"), saved, files(name));
    }
}
