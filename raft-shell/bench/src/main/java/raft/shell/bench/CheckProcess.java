package raft.shell.bench;

import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The time and the peak memory of one {@code ./raft check}, from its start to its exit. */
record CheckProcess(double seconds, double megabytes) {
    private static final long POLL_MILLIS = 20;

    static CheckProcess run(Path file, boolean isViolation, String... options)
            throws IOException, InterruptedException {
        return run(Home.folder().resolve("raft"), file, isViolation, options);
    }

    /**
     * @param raft the command of a lab
     */
    static CheckProcess run(Path raft, Path file, boolean isViolation, String... options)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(raft.toString(), "check", file.toString()));
        command.addAll(List.of(options));
        command.addAll(List.of("--output", "json"));
        Path output = file.resolveSibling("output");
        long start = System.nanoTime();
        Process check =
                new ProcessBuilder(command)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .redirectOutput(output.toFile())
                        .start();
        double peak = 0;
        while (!check.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
            peak = Math.max(peak, Processes.peakResidentBytes(check) / 1e6);
        }
        if (check.exitValue() != (isViolation ? ExitStatus.VIOLATION : ExitStatus.VALID)) {
            throw new IOException(
                    "the check of the history '"
                            + file.getFileName()
                            + "' ended with status "
                            + check.exitValue());
        }
        double seconds = (System.nanoTime() - start) / 1e9;

        return new CheckProcess(seconds, peak);
    }
}
