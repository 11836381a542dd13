package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.Shell;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.ShellWords;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * The standard streams of a program in a {@link Sandbox}. They pass through the engine, unless the
 * lab runs on the same kernel. Then two FIFOs carry them, which is several times faster.
 */
public final class SandboxProgram implements AutoCloseable {
    static final String FIFOS = "/fifos";

    private static final long COMMAND_MILLIS = 20_000;
    private static final String ERRORS = "/run/errors";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private final Shell shell;
    private final InputStream output;
    private final OutputStream input;
    private final @Nullable PodShell stream;

    private SandboxProgram(
            Shell shell, InputStream output, OutputStream input, @Nullable PodShell stream) {
        this.shell = shell;
        this.output = new BufferedInputStream(output, 1 << 16);
        this.input = input;
        this.stream = stream;
    }

    /** Returns a new folder with the FIFOs "in" and "out", or null. */
    static @Nullable Path makeFifos() throws IOException {
        Path folder = FileTools.temporaryFolder("raft-fifos");
        Process mkfifo =
                new ProcessBuilder("mkfifo", "in", "out").directory(folder.toFile()).start();
        return mkfifo.onExit().join().exitValue() == 0 ? folder : null;
    }

    /**
     * @param streams opens one more shell in the container
     */
    static SandboxProgram start(
            List<String> command, Shell shell, @Nullable Path fifos, Supplier<PodShell> streams)
            throws IOException {
        String line = ShellWords.line(command) + " 2>" + ERRORS;
        try {
            // Open for reading and writing, a FIFO does not wait for its other end.
            if (fifos != null
                    && shell.run(
                                    "grep -qx %s %s && exec 6<>%3$s/in 7<>%3$s/out"
                                            .formatted(
                                                    Files.readString(BOOT_ID).strip(),
                                                    BOOT_ID,
                                                    FIFOS),
                                    COMMAND_MILLIS)
                            .ok()) {
                var input =
                        new BufferedOutputStream(
                                new FileOutputStream(fifos.resolve("in").toFile()), 1 << 16);
                var output = new FileInputStream(fifos.resolve("out").toFile());
                var _ =
                        shell.check(
                                "exec 8<%1$s/in 9>%1$s/out 6<&- 7<&-; %2$s <&8 >&9 8<&- 9>&- & exec 8<&- 9>&-"
                                        .formatted(FIFOS, line),
                                COMMAND_MILLIS);
                return new SandboxProgram(shell, output, input, null);
            }
        } finally {
            if (fifos != null) {
                FileTools.deleteTree(fifos);
            }
        }
        String target = shell.check("echo $$", COMMAND_MILLIS).strip();
        PodShell stream = streams.get();
        var output = new ChunkQueue();
        stream.become(
                ShellWords.line(
                        List.of(
                                "nsenter",
                                "--target",
                                target,
                                "--user",
                                "--mount",
                                "--net",
                                "sh",
                                "-c",
                                "exec " + line)),
                output::add,
                output::close);
        return new SandboxProgram(shell, output, stream.programInput(), stream);
    }

    public InputStream output() {
        return output;
    }

    public OutputStream input() {
        return input;
    }

    public boolean isOnThisKernel() {
        return stream == null;
    }

    /** Returns the first line of its standard error, or "". */
    public String firstError() throws IOException {
        return shell.check("head -n 1 " + ERRORS, COMMAND_MILLIS).strip();
    }

    @Override
    public void close() throws IOException {
        try (output;
                input;
                stream) {
            // Closing them is all.
        }
    }
}
