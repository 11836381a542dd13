package raft.harness.virtual.debug;

import raft.checker.history.TemporaryFiles;
import raft.harness.virtual.scheduled.Debugger.Stop;

import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Hands a node to gdb or dlv, and waits until the user leaves. Their scripts in
 * harness/native/debuggers run it to its own code.
 *
 * @param folders those with the node's own code; see {@link DebugSession.Target#folders}
 */
record NativeDebuggers(Terminal terminal, Path scripts, List<String> folders) {
    /** gdb_start.py has the same number. */
    private static final int STATUS_WITHOUT_SYMBOLS = 3;

    private static final String LIMIT =
            " No further message comes, so if nothing happens, press Ctrl-C.";

    void gdb(Stop stop, NodeProcess process) throws IOException, InterruptedException {
        var gdb =
                new ProcessBuilder(
                        "gdb",
                        "-quiet",
                        "-iex=set confirm off",
                        "-iex=set pagination off",
                        "-iex=set print symbol-loading off",
                        "-iex=set print thread-events off",
                        // That library would look for the threads in the lab's namespace.
                        "-iex=set libthread-db-search-path none",
                        "-iex=set sysroot " + process.folder().resolve("root"),
                        "-ex=source " + scripts.resolve("gdb_start.py"),
                        process.folder().resolve("exe").toString());
        gdb.environment().put("RAFT_PROCESS", Long.toString(process.pid()));
        gdb.environment().put("RAFT_THREAD", Long.toString(process.thread(stop.thread()).outer()));
        gdb.environment().put("RAFT_FOLDERS", String.join(File.pathSeparator, folders));
        terminal.say("In gdb, try 'next', 'print', or 'break FUNCTION' and 'continue'." + LIMIT);
        stop.handOver(0);
        if (run(gdb, "'apt-get install gdb'") == STATUS_WITHOUT_SYMBOLS) {
            throw new IOException(
                    process.name()
                            + " has no symbols, or its source is gone; compile it with -g, and"
                            + " debug it again");
        }
    }

    void dlv(Stop stop, NodeProcess process) throws IOException, InterruptedException {
        if (!process.hasSymbols()) {
            throw new IOException(
                    process.name()
                            + " has no symbols; build it with 'go build', without -s and -w in"
                            + " -ldflags, and debug it again");
        }
        Path script = TemporaryFiles.file("raftlab-", ".star");
        Path commands = TemporaryFiles.file("raftlab-", ".dlv");
        script.toFile().deleteOnExit();
        commands.toFile().deleteOnExit();
        Files.writeString(
                script,
                "THREAD = %d\nFOLDERS = %s\n%s"
                        .formatted(
                                process.thread(stop.thread()).outer(),
                                JsonMapper.shared().writeValueAsString(folders),
                                Files.readString(scripts.resolve("dlv.star"))));
        Files.writeString(commands, "source " + script + "\n");
        var dlv =
                new ProcessBuilder(
                        "dlv",
                        "attach",
                        Long.toString(process.pid()),
                        "--check-go-version=false",
                        "--allow-non-terminal-interactive",
                        "--init=" + commands);
        terminal.say("In dlv, try 'next', 'print', or 'break FUNCTION' and 'continue'." + LIMIT);
        stop.handOver(0);
        run(dlv, "'go install github.com/go-delve/delve/cmd/dlv@latest'");
    }

    private int run(ProcessBuilder debugger, String installation)
            throws IOException, InterruptedException {
        try {
            terminal.lending().run();
            Process running = debugger.inheritIO().start();
            // A tracer would keep the killed nodes from ending.
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(running::destroyForcibly, "end-debugger"));
            return running.waitFor();
        } catch (IOException e) {
            throw new IOException(
                    "%s is not on the PATH; install it, for example with %s"
                            .formatted(debugger.command().getFirst(), installation),
                    e);
        }
    }
}
