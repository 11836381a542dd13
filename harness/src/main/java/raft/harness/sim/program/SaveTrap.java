package raft.harness.sim.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Kills a process just before it writes to a file in its data folder. This class uses strace, which
 * must be installed and allowed to attach: as root, or with kernel.yama.ptrace_scope = 0.
 */
final class SaveTrap {
    private static final Path STRACE = Path.of("/usr/bin/strace");
    private static final String WRITES =
            "write,writev,pwrite64,pwritev,fsync,fdatasync,ftruncate,msync";
    private static final long ATTACH_NANOS = 2_000_000_000;

    private SaveTrap() {}

    /**
     * Sets a trap for one process.
     *
     * @param disk the data folder, whose files are watched
     * @return false if strace is missing or cannot attach, or if the folder has no file yet
     */
    static boolean set(long pid, Path disk) throws IOException {
        if (!Files.isExecutable(STRACE)) {
            return false;
        }
        List<String> command =
                new ArrayList<>(
                        List.of(STRACE.toString(), "-qq", "-f", "-o", "/dev/null", "-p", "" + pid));
        try (Stream<Path> files = Files.walk(disk)) {
            files.filter(Files::isRegularFile)
                    .sorted()
                    .forEach(file -> command.addAll(List.of("-P", file.toString())));
        }
        if (!command.contains("-P")) {
            return false;
        }
        command.addAll(
                List.of("-e", "trace=" + WRITES, "-e", "inject=" + WRITES + ":signal=KILL:when=1"));
        Process strace =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        long end = System.nanoTime() + ATTACH_NANOS;
        while (!isTraced(pid)) {
            if (!strace.isAlive() || System.nanoTime() > end) {
                strace.destroyForcibly();
                return false;
            }
            Thread.onSpinWait();
        }
        return true;
    }

    /** Whether all threads of a process have a tracer. */
    private static boolean isTraced(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("status")).contains("TracerPid:\t0\n")) {
                    return false;
                }
            }
        }
        return true;
    }
}
