package raft.harness.real.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests what the lab says if a compiler fails. A script takes the compiler's place. */
final class FaultToolsTest {
    @TempDir private Path folder;

    @BeforeEach
    void runsOnLinux() {
        assumeTrue(FaultTools.hasScheduler(), "the C code needs Linux on x86-64 or arm64");
    }

    @Test
    void namesThePackageOfTheStaticLibrary() throws IOException {
        assertThat(problem(failing("*-static*", "ld: cannot find -lc"), "launcher"))
                .contains("(ld: cannot find -lc); install", "glibc-static");
    }

    @Test
    void namesThePackageOfMissingHeaders() throws IOException {
        String error = "fatal error: linux/types.h: No such file";
        assertThat(problem(failing("*linux/* | *packets.c*", error), "launcher"))
                .contains(error, "linux-libc-dev");
    }

    @Test
    void asksForAMissingCompiler() throws IOException {
        assertThat(problem("no-such-compiler", "launcher"))
                .contains("no-such-compiler", "not found")
                .endsWith("install gcc");
    }

    @Test
    void namesNoPackageForAnotherCause() throws IOException {
        assertThat(problem(failing("*", "fatal error: No space left on device"), "launcher"))
                .endsWith("(fatal error: No space left on device)");
    }

    @Test
    void oldHeadersPreventOnlyTheScheduler() throws IOException {
        String compiler = failing("*KERNEL_VERSION* | */rounds.c*", "a.c:1: error: undeclared");
        assertThat(problem(compiler, "launcher")).isEmpty();
        assertThat(problem(compiler, "scheduler"))
                .endsWith("(a.c:1: error: undeclared); install the headers of Linux 5.6 or later");
    }

    /** Returns a compiler that fails if its arguments or its input match a pattern of the shell. */
    private String failing(String pattern, String error) throws IOException {
        return "sh "
                + Files.writeString(
                        folder.resolve("cc"),
                        """
                        [ "$1" != -dumpmachine ] || exec echo x86_64-linux-gnu
                        case "$*" in *" -") source=$(cat) ;; esac
                        case " $* $source" in %s) echo "%s" >&2; echo "compilation terminated." >&2; exit 1 ;; esac
                        while [ "$1" != -o ]; do shift; done
                        : >"$2"
                        """
                                .formatted(pattern, error));
    }

    private String problem(String compiler, String program) throws IOException {
        Path make = FaultSources.folder(ProjectFolder.find()).resolve("make");
        Files.writeString(
                Files.createDirectories(FaultSources.folder(folder)).resolve("make"),
                "CC='%s' exec sh '%s' \"$@\"".formatted(compiler, make));
        return FaultTools.compile(folder, Files.createTempDirectory(folder, "lib"), program);
    }
}
