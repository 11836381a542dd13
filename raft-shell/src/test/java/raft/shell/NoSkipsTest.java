package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.os.User;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs {@code .ci/no-skips} in a small repository. */
final class NoSkipsTest {
    private static final String REPORT = "a/b/target/failsafe-reports/apart/TEST-x.xml";

    @TempDir private Path clone;

    @BeforeEach
    void makeRepository() throws IOException {
        Files.createDirectories(clone.resolve(REPORT).getParent());
        Files.copy(
                CommandRun.HOME.resolve(".ci/no-skips"),
                Files.createDirectory(clone.resolve(".ci")).resolve("no-skips"));
    }

    private static String report(String outcome) {
        return "<testsuite><testcase classname='C' name='m'>" + outcome + "</testcase></testsuite>";
    }

    private String check(String command) throws Exception {
        Process process =
                new ProcessBuilder("python3", ".ci/no-skips", "sh", "-c", command)
                        .directory(clone.toFile())
                        .redirectErrorStream(true)
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                + "status "
                + process.waitFor();
    }

    private String checkRunWith(String outcome) throws Exception {
        Files.writeString(clone.resolve("new.xml"), report(outcome));
        return check("cp new.xml " + REPORT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<skipped>Assumption failed: no Go\n at no shared data at x</skipped>",
                "<skipped message='void m() is @Disabled'/>",
                "<skipped/>"
            })
    void unexpectedSkipFails(String outcome) throws Exception {
        assertThat(checkRunWith(outcome)).contains("C m was skipped").endsWith("status 1");
    }

    @Test
    void expectedSkipPasses() throws Exception {
        assertThat(checkRunWith("<skipped>no shared data at x</skipped>")).isEqualTo("status 0");
        assertThat(checkRunWith("<skipped>this needs root</skipped>"))
                .endsWith(User.ofProcess().isRoot() ? "status 1" : "status 0");
    }

    @Test
    void reportOfAnEarlierRunIsNoEvidence() throws Exception {
        Files.writeString(clone.resolve(REPORT), report(""));

        assertThat(check("true")).contains("no test report").endsWith("status 1");
    }

    @Test
    void failureOfTheCommandStays() throws Exception {
        assertThat(check("exit 7")).isEqualTo("status 7");
    }
}
