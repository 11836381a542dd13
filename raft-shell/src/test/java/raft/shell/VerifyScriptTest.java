package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** Runs README's test command and CI's in a small clone. Its programs only say that they ran. */
@NeedsPrograms("setsid")
@Tag("slow")
final class VerifyScriptTest {
    private static final String VERIFY = "./raft dev verify";
    private static final String ALL = VERIFY + " --all";
    private static final String CI = "bash .ci/run";
    private static final String REPORTS = "a/b/target/failsafe-reports/apart";

    @TempDir private static Path jdk;
    @TempDir private Path clone;

    /**
     * Java would otherwise compile the summary's script for each command, which takes most of the
     * time.
     */
    @BeforeAll
    static void compileSummary() throws IOException {
        String script = CommandRun.HOME.resolve(".ci/TestSummary.java").toString();
        assertThat(
                        ToolProvider.findFirst("javac")
                                .orElseThrow()
                                .run(
                                        System.out,
                                        System.err,
                                        "-proc:none",
                                        "-d",
                                        jdk.toString(),
                                        script))
                .isZero();
        FakeMac.program(
                jdk.resolve("bin/java"),
                """
                for word; do
                  shift
                  if [ "$word" = .ci/TestSummary.java ]; then set -- "$@" -cp '%s' TestSummary; else set -- "$@" "$word"; fi
                done
                exec '%s/bin/java' "$@"
                """
                        .formatted(jdk, System.getProperty("java.home")));
    }

    @BeforeEach
    void makeClone() throws IOException {
        Files.createDirectory(clone.resolve(".ci"));
        for (String file :
                List.of(
                        "raft",
                        ".ci/run",
                        ".ci/verify",
                        ".ci/system",
                        ".ci/progress",
                        ".ci/recompile",
                        ".ci/TestSummary.java")) {
            Files.copy(
                    CommandRun.HOME.resolve(file),
                    clone.resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        program(".ci/find-jdk", "echo '" + jdk + "'");
        program(".ci/install", "echo installed programs: ${1:-all}");
        program(".ci/lint", "true");
        program("docker/engine", "echo $1 >>engine.log; [ $1 != status ]");
        program("bin/apt-get", "false");
        program("bin/sudo", "echo used sudo");
        program("bin/id", "echo 1000");
        // With the lowest priority, the linters would wait for all other tests.

        program("bin/chrt", "shift 2; exec \"$@\"");
        program(
                "bin/mvn",
                """
                [ "$1" != --version ] || exec echo Apache Maven 3.10.0
                echo "$*" >>maven.log; mkdir -p %s && cp report.xml %s/TEST-x.xml
                mkdir -p a/target/time-reports && echo '40 62 p.C' >a/target/time-reports/classes
                """
                        .formatted(REPORTS, REPORTS));
        report("");
    }

    private void program(String file, String text) throws IOException {
        FakeMac.program(clone.resolve(file), text);
    }

    private void report(String outcome) throws IOException {
        Files.writeString(
                clone.resolve("report.xml"),
                "<testsuite name='p.C'><testcase classname='p.C'>"
                        + outcome
                        + "</testcase></testsuite>");
    }

    private String run(String command) throws Exception {
        String line = "unset RAFT_NOT_PACKAGED SUDO_UID; PATH=$PWD/bin:$PATH; " + command;
        Process process =
                new ProcessBuilder("sh", "-c", line)
                        .directory(clone.toFile())
                        .redirectErrorStream(true)
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                + "status "
                + process.waitFor();
    }

    @ParameterizedTest
    @ValueSource(strings = {VERIFY, ALL})
    void ordinaryUserInstallsNothingAndLearnsWhatWasSkipped(String command) throws Exception {
        report("<skipped>org.TestAbortedException: Assumption failed: no Go\n at x</skipped>");

        assertThat(run(command))
                .doesNotContain("installed programs", "used sudo")
                .contains("Skipped 1 test: no Go\n  in C\n")
                .contains("installs what is missing.\nTests: 0 passed, 0 failed, 1 skipped")
                .endsWith("status 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {ALL, CI, VERIFY + " -Dquick"})
    void rootGetsProgramsAndAnEngineThatStopsAgain(String command) throws Exception {
        program("bin/id", "echo 0");

        assertThat(run(command)).contains("installed programs: all").endsWith("status 0");
        assertThat(Files.readAllLines(clone.resolve("engine.log"))).contains("up").endsWith("down");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "-DskipTests=true -DskipITs"})
    void buildWithoutTestsPreparesNothing(String options) throws Exception {
        program("bin/id", "echo 0");

        assertThat(run(VERIFY + " " + options)).isEqualTo("status 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<skipped>Assumption failed: no Go\n at no shared data at x</skipped>",
                "<skipped message='void m() is @Disabled'/>",
                "<skipped/>"
            })
    void unexpectedSkipFailsInCi(String outcome) throws Exception {
        report(outcome);

        assertThat(run(CI + " -Dquick")).contains("CI may not skip").endsWith("status 1");
    }

    @Test
    void onlyAnOrdinaryUserMaySkipATestThatNeedsRoot() throws Exception {
        report("<skipped>this needs root</skipped>");
        assertThat(run(CI + " -Dquick")).endsWith("status 0");

        program("bin/id", "echo 0");
        assertThat(run(CI + " -Dquick")).endsWith("status 1");
    }

    @Test
    void failedStaticCheckFailsTheCommand() throws Exception {
        program(".ci/lint", "echo \"languages: ${*:-all}\"; false");

        assertThat(run(ALL)).contains("languages: java").endsWith("status 1");
        assertThat(run(CI)).contains("languages: all").endsWith("status 1");
    }

    @Test
    void reportOfAnEarlierRunIsNoEvidence() throws Exception {
        run("mvn");
        program("bin/mvn", "true");

        assertThat(run(CI + " -Dquick")).contains("no test report").endsWith("status 1");
    }

    @Test
    void failureOfMavenStays() throws Exception {
        program("bin/mvn", "exit 7");

        assertThat(run(VERIFY)).contains("FAILED").endsWith("status 7");
        assertThat(run(ALL)).endsWith("status 7");
    }

    @Test
    void plainCommandBuildsOnceWithoutDockerAndNamesTheOtherTests() throws Exception {
        program("bin/id", "echo 0");

        assertThat(run(VERIFY))
                .containsSubsequence("installed programs: quick", "1 passed, 0 failed", ALL)
                .endsWith("status 0");
        assertThat(clone.resolve("engine.log")).doesNotExist();
        assertThat(mavenCalls()).containsExactly("-B verify -Dquick -Dtest.size=quick");
    }

    @Test
    void plainCommandShowsStepsAndFailuresButKeepsTheRestInItsLog() throws Exception {
        program(
                "bin/mvn",
                """
                echo '[INFO] --- maven-compiler-plugin:3.16.0:compile (default-compile) @ harness ---'
                echo '[INFO] --- surefire:3.6.1:test (default-test) @ harness ---'
                echo '[ERROR] VoteTest.staleLog'
                echo 'expected: false'
                echo '[INFO] Running LogTest'
                echo 'chatter of a test'
                exit 1
                """);

        assertThat(run(VERIFY))
                .containsSubsequence(
                        "harness: compiling", "harness: testing", "staleLog\nexpected: false")
                .doesNotContain("chatter");
        assertThat(clone.resolve("target/verify.log")).content().contains("chatter");
    }

    @Test
    void ciRunsThePlainCommandFirstAndThenTheRest() throws Exception {
        assertThat(run(CI)).endsWith("status 0");

        assertThat(mavenCalls())
                .startsWith("-B verify -Dquick -Dtest.size=quick")
                .endsWith("-B verify -Dquick -Premaining-tests");
    }

    @Test
    void ciEndsWithTheTimesOfItsStagesAndClassesEvenAfterAFailure() throws Exception {
        program(".ci/lint", "false");

        assertThat(run(CI))
                .containsSubsequence(
                        "static checks failed",
                        "  the quick tests\n",
                        "  the other tests",
                        "  the rest of the static checks\n")
                .containsPattern("\n +\\d+ +\\d+  the quick tests\n")
                .endsWith("       80     124  p.C\nstatus 1");
    }

    /** Otherwise CI would run them only with their quick size. */
    @Test
    void testsWithSeveralSizesAreTagged() throws IOException {
        List<String> sized = new ArrayList<>();
        for (Path file : testSources()) {
            String source = Files.readString(file);
            if (source.contains("\nimport raft.testing.Size;")) {
                sized.add(source);
                boolean growsOnlyAtNight =
                        Pattern.compile("Size\\.of\\((.+?), (.+?)[,)]")
                                .matcher(source)
                                .results()
                                .allMatch(sizes -> sizes.group(1).equals(sizes.group(2)));
                if (!growsOnlyAtNight) {
                    assertThat(source)
                            .as("%s", file)
                            .containsPattern("(?m)^@Tag\\(\"(sized|slow|containers)\"\\)");
                }
            }
        }
        assertThat(sized).isNotEmpty();
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("raft-node", "harness", "harness/checker", "raft-shell")) {
            try (Stream<Path> files =
                    Files.walk(CommandRun.HOME.resolve(module + "/src/test/java"))) {
                files.filter(Files::isRegularFile).forEach(sources::add);
            }
        }
        return sources;
    }

    @ParameterizedTest
    @ValueSource(strings = {VERIFY, ALL})
    void optionsReachMavenUnchanged(String command) throws Exception {
        run(command + " -pl harness");

        assertThat(mavenCalls()).containsExactly("-B verify -pl harness");
    }

    @Test
    void oneClassRunsInItsModuleAndGetsAnEngineOnlyIfItNeedsOne() throws Exception {
        Path tests = Files.createDirectories(clone.resolve("a/b/src/test/java/p"));
        Files.writeString(tests.resolve("VoteTest.java"), "");
        Files.writeString(tests.resolve("CutTest.java"), "    @Tag(\"containers\")");

        assertThat(run("./raft dev test VoteTest#staleLog")).endsWith("status 0");
        assertThat(mavenCalls().getLast())
                .contains(" test ", "-pl a/b ", "-Dtest=VoteTest#staleLog");
        assertThat(clone.resolve("engine.log")).doesNotExist();

        assertThat(run("./raft dev test p.CutTest")).endsWith("status 0");
        assertThat(mavenCalls().getLast()).contains(" verify ", "-Dit.test=p.CutTest");
        assertThat(clone.resolve("engine.log")).content().contains("up");
    }

    @Test
    void misspeltTestDoesNotPass() throws Exception {
        program("a/src/test/java/VoteTest.java", "");
        program("bin/mvn", "true");

        assertThat(run("./raft dev test")).contains("class is missing").endsWith("status 254");
        assertThat(run("./raft dev test VotTest")).contains("'VotTest'").endsWith("status 254");
        assertThat(run("./raft dev test VoteTest#x"))
                .contains("no test report")
                .endsWith("status 1");
    }

    private List<String> mavenCalls() throws IOException {
        return Files.readAllLines(clone.resolve("maven.log"));
    }
}
