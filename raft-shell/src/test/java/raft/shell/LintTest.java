package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.FaultTools;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Runs {@code .ci/lint} in a small repository. */
@NeedsPrograms({"git", "shellcheck", "flake8", "mypy", "clang-format", "cppcheck", "gcc"})
@Tag("slow")
final class LintTest {
    private static final String BAD_SHELL = "rm $1";
    private static final String LINT_JS = "PATH=$PWD/bin:$PATH bash .ci/lint js";
    private static final String BAD_C =
            "int last(void) {\n  int two[2] = {0};\n  return two[2];\n}\n";
    private static final String UNTYPED = "def twice(number):\n    return 2 * number\n";

    @TempDir private Path clone;

    @BeforeEach
    void makeRepository() throws Exception {
        write(".ci/exempt", ".ci/lint\nraft\nold\nold.c\nold.py\nm/src/test/java/OldTest.java\n");
        Files.copy(CommandRun.HOME.resolve(".ci/lint"), clone.resolve(".ci/lint"));
        Files.copy(CommandRun.HOME.resolve(".ci/system"), clone.resolve(".ci/system"));
        Files.copy(CommandRun.HOME.resolve(".clang-format"), clone.resolve(".clang-format"));
        write("old.c", BAD_C);
        FakeMac.program(clone.resolve("old"), BAD_SHELL);
        write("old.py", "import os\n" + UNTYPED);
        write("m/src/test/untyped.py", UNTYPED);
        run("git init -q");
    }

    @Test
    void exemptFilesAndUntypedTestsPass() throws Exception {
        assertThat(run("bash .ci/lint shell python c")).isEqualTo("status 0");
    }

    @Test
    void newScriptIsChecked() throws Exception {
        FakeMac.program(clone.resolve("tools/new script"), BAD_SHELL);
        assertThat(run("bash .ci/lint shell"))
                .contains("tools/new script", "SC2086")
                .endsWith("status 1");
    }

    @Test
    void newPythonIsLintedAndOutsideTestsItNeedsTypes() throws Exception {
        write("m/src/test/unused.py", "import os\n");
        write("examples/new.py", UNTYPED);
        assertThat(run("bash .ci/lint python"))
                .contains(
                        "unused.py:1:1: F401",
                        "examples/new.py:1: error: Function is missing a type annotation")
                .endsWith("status 1");
    }

    @Test
    void newCMustBeFormatted() throws Exception {
        write("tools/dense.h", "int one(void) { int n = 0; n++; return n; }\n");
        assertThat(run("bash .ci/lint c"))
                .contains("tools/dense.h", "run .ci/format")
                .endsWith("status 1");
    }

    @Test
    void newCIsAnalysed() throws Exception {
        write("tools/new.c", BAD_C);
        assertThat(run("bash .ci/lint c"))
                .contains("tools/new.c", "arrayIndexOutOfBounds")
                .doesNotContain("old.c", "run .ci/format")
                .endsWith("status 1");
    }

    @Test
    void newCMustCompileWithoutWarnings() throws Exception {
        assumeTrue(FaultTools.hasScheduler(), "the C code needs Linux on x86-64 or arm64");
        write("tools/new.c", "int one(int unused) {\n  return 1;\n}\n");
        assertThat(run("bash .ci/lint c"))
                .contains("tools/new.c", "-Werror=unused-parameter")
                .endsWith("status 1");
    }

    @Test
    void olderNodeIsNamed() throws Exception {
        write("new.js", "");
        FakeMac.program(clone.resolve("bin/node"), "echo v24.1.0");
        assertThat(run(LINT_JS)).contains("needs Node.js 26", "v24.1.0").endsWith("status 1");
    }

    @Test
    void eslintIsInstalledOnlyAfterItsLockFileHasChanged() throws Exception {
        write("new.js", "");
        write(".ci/package-lock.json", "");
        write(".gitignore", "node_modules/");
        FakeMac.program(clone.resolve("bin/node"), "echo v26.0.0");
        FakeMac.program(
                clone.resolve("bin/npm"), "echo npm $1; touch .ci/node_modules/.package-lock.json");
        FakeMac.program(clone.resolve(".ci/node_modules/.bin/eslint"), "echo \"$@\"; exit 1");

        assertThat(run("touch -t 202001010000 .ci/package-lock.json; " + LINT_JS))
                .startsWith("npm ci")
                .endsWith(" new.js\nstatus 1");
        assertThat(run(LINT_JS)).doesNotContain("npm").endsWith(" new.js\nstatus 1");
        assertThat(run("touch .ci/package-lock.json; " + LINT_JS)).startsWith("npm ci");
    }

    @Test
    void errorProneSkipsOnlyExemptTests() throws Exception {
        FakeMac.program(clone.resolve("raft"), "echo \"$*\" | sed 's/.*exempt=//'");
        Pattern exempt =
                Pattern.compile(run("bash .ci/lint java").lines().findFirst().orElseThrow());
        assertThat("/lab/m/src/test/java/OldTest.java").matches(exempt);
        assertThat("/lab/m/src/test/java/NewTest.java").doesNotMatch(exempt);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(clone.resolve(file).getParent());
        Files.writeString(clone.resolve(file), text);
    }

    private String run(String command) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-c", command + "; printf 'status %s' $?")
                        .directory(clone.toFile())
                        .redirectErrorStream(true)
                        .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
