package raft.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;

/** Skips the tests whose programs this machine lacks; see {@link NeedsPrograms}. */
public final class InstalledPrograms implements BeforeAllCallback, BeforeEachCallback {
    /** Skips the running test unless each of these programs is on the PATH. */
    public static void assume(String... programs) {
        for (String program : programs) {
            assumeTrue(isOnPath(program), "no " + program);
        }
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(folder -> new File(folder, program))
                .anyMatch(file -> file.isFile() && file.canExecute());
    }

    /** Skips the running test without Compose, which is a plugin or a program of its own. */
    public static void assumeCompose() throws IOException, InterruptedException {
        String question = "(command -v docker-compose || docker compose version) >/dev/null 2>&1";
        assumeTrue(
                new ProcessBuilder("sh", "-c", question).start().waitFor() == 0,
                "no Docker Compose");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        assumeNeedsOf(context.getRequiredTestClass());
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        assumeNeedsOf(context.getRequiredTestMethod());
    }

    private static void assumeNeedsOf(AnnotatedElement test) {
        NeedsPrograms needs = test.getAnnotation(NeedsPrograms.class);
        if (needs != null) {
            assume(needs.value());
        }
    }
}
