package raft.harness.clients.program;

import raft.harness.judge.Traces;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputWatch;
import raft.harness.support.os.Signal;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One process of the program under test, with its input and output. Its standard error goes to the
 * node's log file.
 */
public final class NodeProcess {
    private static final long KILL_MILLIS = 5_000;

    private final ClientHost host;
    private final Process process;
    private final OutputFile log;
    private final OutputStream input;
    public final MessageReader output;

    /** Starts the program for a node. */
    public NodeProcess(Program program, String node, Path folder) throws IOException {
        this(ClientHost.MACHINE, program, node, folder, withDisk(folder, node), log(folder, node));
    }

    private static Path withDisk(Path folder, String node) throws IOException {
        Files.createDirectories(folder.resolve(Init.disk(node)));
        return folder;
    }

    private NodeProcess(
            ClientHost host, Program program, String node, Path folder, Path directory, Path log)
            throws IOException {
        this.host = host;
        this.log = OutputFile.of(log);
        Files.createDirectories(log.getParent());
        this.process =
                host.start(
                        new ProcessBuilder(program.launched())
                                .directory(directory.toFile())
                                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())),
                        node,
                        folder);
        this.input = new BufferedOutputStream(process.getOutputStream(), 64 << 10);
        this.output = new MessageReader(process.getInputStream());
    }

    /** Starts a client program for a node. It runs in the lab's working directory. */
    static NodeProcess client(ClientHost host, Program program, String node, Path folder)
            throws IOException {
        var client =
                new NodeProcess(
                        host,
                        program,
                        node,
                        folder,
                        Path.of("").toAbsolutePath(),
                        clientLog(folder, node));
        client.output.divertTo(line -> client.log.append(line + "\n"));
        return client;
    }

    /** Returns the file with everything that the clients of a node print on standard error. */
    static Path clientLog(Path folder, String node) {
        return folder.resolve(node + ".log");
    }

    /** Returns the file with everything that the processes of a node print on standard error. */
    public static Path log(Path folder, String node) {
        return OutputWatch.log(folder, node);
    }

    public long pid() {
        return process.pid();
    }

    public ProcessStates.Count states() {
        return ProcessStates.of(process.toHandle());
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Writes a line. It may stay in a buffer until {@link #flush}. */
    public void write(String line) throws IOException {
        input.write(line.getBytes(StandardCharsets.UTF_8));
        input.write('\n');
    }

    public void flush() throws IOException {
        input.flush();
    }

    public boolean signal(Signal signal) {
        return host.signal(process, signal);
    }

    /** Kills the process and its group, and waits up to 5 s for the process to end. */
    public void kill() {
        // This is harmless if the process has just ended.
        signal(Signal.KILL);
        waitFor(KILL_MILLIS);
        var _ = log.size(); // The pipe may hold its last words.
    }

    /** Returns whether the process ended in time. */
    public boolean waitFor(long millis) {
        try {
            return process.waitFor(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }

    /**
     * Describes an unexpected end of the process: its exit status and the log line that names the
     * cause.
     */
    public String epitaph() {
        boolean over = waitFor(1_000);
        String how =
                !over
                        ? "closed its output"
                        : process.exitValue() > 128
                                ? "was ended by signal " + (process.exitValue() - 128)
                                : "ended by itself with exit status " + process.exitValue();
        String words = lastWords();
        return words.isEmpty() ? how + ", with no output on stderr" : how + ": " + words;
    }

    /**
     * Returns the log line that names the cause of a crash. A stack trace may follow that line, so
     * this method looks for typical crash messages. If there is none, it returns the last line.
     */
    public static String cause(List<String> lines) {
        Traces.Trace last = Traces.last(String.join("\n", lines));
        // An exception that ended only a thread cannot have ended the process.
        return last == null || last.reach() == Traces.Reach.THREAD ? lines.getLast() : last.words();
    }

    /** Returns a clause if the program has printed its init_ok into its log, or else "". */
    String misplacedAnswer() {
        return log.lastText(0).contains("\"init_ok\"")
                ? "; it printed init_ok on standard error, but messages must go to standard output,"
                        + " with a flush after each"
                : "";
    }

    private String lastWords() {
        List<String> lines = log.lastLines();
        return lines.isEmpty() ? "" : Excerpt.of(cause(lines));
    }
}
