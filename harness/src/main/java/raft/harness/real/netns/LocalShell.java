package raft.harness.real.netns;

import raft.harness.real.host.Shell;
import raft.harness.support.os.OperatingSystem;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A bash in namespaces. They live as long as a process is in them, and the shell ends when the lab
 * does.
 */
final class LocalShell extends Shell {
    private static final long START_MILLIS = 20_000;
    private final Process process;
    private long pid;

    private LocalShell(String place, Process process) {
        super(place);
        this.process = process;
    }

    /**
     * @param entry the command that enters or creates the namespaces, and then runs its arguments
     * @throws IOException with the command's own words if it fails
     */
    static LocalShell start(String place, List<String> entry, Map<String, String> variables)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                                OperatingSystem.current()
                                        .inOwnSession(
                                                Stream.concat(
                                                                entry.stream(),
                                                                Stream.of(
                                                                        "bash",
                                                                        "--norc",
                                                                        "--noprofile"))
                                                        .toList()))
                        .redirectErrorStream(true);
        builder.environment().remove("BASH_ENV");
        builder.environment().putAll(variables);
        builder.environment().put("PATH", Namespaces.searchPath());
        builder.environment().put("LC_ALL", "C");
        LocalShell shell = new LocalShell(place, builder.start());
        try {
            InputStream output = shell.process.getInputStream();
            // /proc is still that of the machine, so it shows the number by which the lab knows
            // this shell.
            shell.send("read -r pid _ </proc/self/stat; echo $pid\n");
            String first =
                    CompletableFuture.supplyAsync(() -> line(output))
                            .completeOnTimeout("no answer", START_MILLIS, TimeUnit.MILLISECONDS)
                            .join();
            if (!first.matches("[0-9]+")) {
                throw new IOException(first);
            }
            shell.pid = Long.parseLong(first);
            Thread.ofPlatform().daemon().name("shell-" + place).start(() -> shell.read(output));
            return shell;
        } catch (IOException e) {
            String words = shell.process.isAlive() ? "" : line(shell.process.getInputStream());
            shell.close();
            throw words.isEmpty() ? e : new IOException(words, e);
        }
    }

    private static String line(InputStream output) {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int next = output.read(); next >= 0 && next != '\n'; next = output.read()) {
                line.write(next);
            }
        } catch (IOException e) {
            return "";
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    private void read(InputStream output) {
        byte[] buffer = new byte[8192];
        try {
            for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
                received(Arrays.copyOf(buffer, count));
            }
        } catch (IOException e) { // The shell was closed.
        }
        ended();
    }

    /**
     * Starts bash again, because a process gets the rights of a newly mapped root only at a start.
     */
    void becomeRoot() throws IOException {
        send("exec bash --norc --noprofile\n");
    }

    /** Returns the shell's process ID on this machine. */
    long pid() {
        return pid;
    }

    @Override
    protected void send(String text) throws IOException {
        process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    /**
     * Kills the shell and waits for its end. The end of the first process of a namespace includes
     * that of all others.
     */
    @Override
    public void close() {
        process.children().forEach(ProcessHandle::destroyForcibly);
        try {
            if (pid == 0 || pid == process.pid() || !process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
