package raft.harness.real.docker.engine;

import raft.checker.history.TemporaryFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Runs a script on this machine that fetches or builds a part of an image. */
final class Script {
    static final Duration USUAL_LIMIT = Duration.ofMinutes(10);

    private Script() {}

    /**
     * Runs a program with one argument.
     *
     * @return the first line that the program printed
     * @param failure turns the last line of standard error into an error message
     */
    static String run(
            Path program,
            Map<String, String> environment,
            String argument,
            Path log,
            Duration limit,
            UnaryOperator<String> failure)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(program.toString(), argument)
                        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                        .redirectError(log.toFile());
        // The program may run Maven, and the lab's Java may be the only one on the machine.
        builder.environment().put("JAVA_HOME", RuntimeImage.JAVA_HOME.toString());
        builder.environment().putAll(environment);
        // Use a file, because reading from a pipe has no timeout.
        Path output = TemporaryFiles.file(log.resolveSibling(""), "output.", ".txt");
        try {
            Process process = builder.redirectOutput(output.toFile()).start();
            try {
                if (!process.waitFor(limit)) {
                    end(process);
                    throw new EngineException(program + " did not end in time; see " + log);
                }
            } catch (InterruptedException e) {
                end(process);
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted while " + program + " ran", e);
            }
            if (process.exitValue() != 0) {
                throw new EngineException(failure.apply(lastLine(log)));
            }
            return new String(Files.readAllBytes(output), StandardCharsets.UTF_8)
                    .lines()
                    .findFirst()
                    .orElse("");
        } finally {
            Files.deleteIfExists(output);
        }
    }

    /** Ends a script and the tools that it started. */
    private static void end(Process process) {
        List<ProcessHandle> tools = process.descendants().toList();
        process.destroy();
        tools.forEach(ProcessHandle::destroy);
    }

    private static String lastLine(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank())
                .reduce("", (before, line) -> line.strip());
    }
}
