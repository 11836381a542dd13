package raft.harness.virtual.bin;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import raft.harness.clients.program.Program;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Finds the Python programs that these tests run. Without Python 3, the tests are skipped. */
public final class Python {
    public static final Path RAFT = Path.of("../examples/raft.py");

    private static final Path PROGRAMS = Path.of("src/test/resources/programs");

    private static String interpreter = "";

    private Python() {}

    /**
     * Returns Python's real path. Version managers start it through a script, which takes three
     * times as long.
     */
    private static synchronized String interpreter() throws IOException {
        if (interpreter.isEmpty()) {
            Process python =
                    new ProcessBuilder("python3", "-c", "import sys; print(sys.executable)")
                            .start();
            interpreter =
                    new String(python.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .strip();
        }
        return interpreter;
    }

    /**
     * Returns a program of the test resources, for example {@code store}. Skips the test if Python
     * 3 is missing.
     */
    static Program program(String name) {
        return program(PROGRAMS.resolve(name + ".py"));
    }

    public static Program program(Path script) {
        try {
            return Program.find(interpreter(), List.of(script.toString()));
        } catch (IOException e) {
            System.out.println("skipped: no python3 to run " + script + " with");
            assumeTrue(false, "no python3");
            throw new IllegalStateException(e);
        }
    }
}
