package raft.shell.test;

import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import raft.checker.history.TemporaryFiles;
import raft.harness.search.SavedFailure;
import raft.harness.search.replay.DebugReplay;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.debug.Terminal;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.OutputForm;
import raft.shell.command.ShutdownHook;
import raft.shell.live.UsageException;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** The options of {@code ./raft replay --debug}, and the terminal that it lends to a debugger. */
final class DebugOptions {
    @Option(
            names = "--debug",
            description =
                    "stop the cluster just before the wrong step, and open the node in pdb, dlv,"
                            + " gdb or jdb (docs/debug.md)")
    private boolean isWanted;

    @Option(names = "--node", paramLabel = "NODE", description = "with --debug: open this node")
    private @Nullable String node;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = DurationOption.class,
            description = "with --debug: stop at this time of the run, as 'why' prints it")
    private @Nullable Duration at;

    boolean isWanted() {
        return isWanted;
    }

    void check(boolean isInShell, boolean wantsJson, boolean hasBudget) {
        if (!isWanted && (node != null || at != null)) {
            throw new UsageException("--node and --at say where a debugger stops; add --debug");
        }
        if (isWanted && isInShell) {
            throw new UsageException("a debugger needs the terminal; run it outside the shell");
        }
        if (isWanted && (wantsJson || hasBudget)) {
            throw new UsageException(
                    "--debug is interactive and repeats one run; leave --output and --budget out");
        }
    }

    /** Returns the exit status. The run has no verdict, so it is not kept. */
    int run(Subject subject, SavedFailure source, ReplayOptions options, CommandLine command)
            throws IOException, InterruptedException {
        Path root = TemporaryFiles.folder("raftlab-debug");
        Thread removal = new Thread(() -> remove(root), "remove-run");
        Runtime.getRuntime().addShutdownHook(removal);
        try (var console = new SearchConsole(command, () -> false, OutputForm.TEXT)) {
            var terminal =
                    new Terminal(
                            new FileInputStream(FileDescriptor.in),
                            System.out,
                            console::print,
                            () -> Signals.register("INT", () -> {}));
            new DebugReplay(node, at, terminal).run(subject, source, options.in(root), console);
            return ExitStatus.VALID;
        } finally {
            ShutdownHook.remove(removal);
            remove(root);
        }
    }

    private static void remove(Path root) {
        try {
            FileTools.deleteTree(root);
        } catch (IOException e) {
            // The system removes its temporary files some day.
        }
    }
}
