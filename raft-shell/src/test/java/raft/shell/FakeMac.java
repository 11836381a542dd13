package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A PATH for scripts that has only programs of macOS, and a uname that claims an Apple processor.
 */
final class FakeMac {
    private static final List<String> PROGRAMS =
            List.of(
                    "bash",
                    "sh",
                    "cat",
                    "curl",
                    "cut",
                    "dirname",
                    "find",
                    "gzip",
                    "head",
                    "id",
                    "mkdir",
                    "mktemp",
                    "mv",
                    "perl",
                    "readlink",
                    "rm",
                    "sed",
                    "shasum",
                    "sleep",
                    "tar",
                    "tr");

    private FakeMac() {}

    static String path(Path folder) throws IOException {
        Path bin = Files.createDirectories(folder.resolve("mac"));
        for (String name : PROGRAMS) {
            Path real = Path.of("/usr/bin", name);
            real = Files.exists(real) ? real : Path.of("/bin", name);
            assumeTrue(Files.exists(real), "no " + name);
            Files.createSymbolicLink(bin.resolve(name), real);
        }
        program(bin.resolve("uname"), "if [ \"$1\" = -m ]; then echo arm64; else echo Darwin; fi");
        program(bin.resolve("sysctl"), "[ \"$*\" = '-n hw.memsize' ] && echo 17179869184");
        return bin.toString();
    }

    /** Writes a shell script, and the folders above it. */
    static void program(Path file, String script) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
