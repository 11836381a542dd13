package raft.harness.virtual.debug;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.VirtualTimeException;
import raft.harness.virtual.scheduled.Debugger;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** One replay with a debugger. It chooses that by the process that has reached the breakpoint. */
public final class DebugSession implements Debugger {
    /** harness/native/python/sitecustomize.py starts pdb at this signal. */
    private static final int PYTHON_SIGNAL = 63;

    /**
     * Where to stop.
     *
     * @param breakpoint null if only the program's own breakpoints stop it
     * @param readsToSkip it stops so many reads after the breakpoint
     * @param words what the node has just done there
     * @param folders those with the node's own code; none if its Raft is a library's
     * @param classes the simple names of the classes whose source is in the project
     */
    public record Target(
            @Nullable Breakpoint breakpoint,
            int readsToSkip,
            String words,
            Instant originalDate,
            List<String> folders,
            List<String> classes) {}

    private final Target target;
    private final Terminal terminal;
    private final Path scripts;

    /** What pdb reads before the user's first line, or "". */
    private String greeting = "";

    /** The node whose pdb has printed last. */
    private String speaker = "";

    private boolean hasRunToOutput;
    private int skippedCount;
    private volatile boolean hasStopped;
    private volatile boolean hasEnded;
    private volatile @Nullable IOException failure;

    /**
     * @param lab the folder of the lab
     */
    public DebugSession(Target target, Terminal terminal, Path lab) {
        this.target = target;
        this.terminal = terminal;
        this.scripts = lab.resolve("harness/native/debuggers");
    }

    /** Returns whether a node has reached any breakpoint. */
    public boolean hasStopped() {
        return hasStopped;
    }

    /** Returns whether the user has left, or the debugger has failed. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /**
     * @throws IOException with one sentence for the user, if no debugger could start
     */
    public void requireSuccess() throws IOException {
        IOException known = failure;
        if (known != null) {
            throw new IOException(known.getMessage(), known);
        }
    }

    @Override
    public @Nullable Breakpoint breakpoint() {
        return target.breakpoint;
    }

    @Override
    public Instant originalDate() {
        return target.originalDate;
    }

    @Override
    public void stopped(Stop stop) {
        if (skippedCount < target.readsToSkip) {
            skippedCount++;
            stop.runToInput();
            return;
        }
        hasStopped = true;
        try {
            if (open(stop, new NodeProcess(stop.pid()))) {
                return;
            }
        } catch (IOException e) {
            failure = e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        leave();
    }

    /** Returns whether the replay goes on. */
    private boolean open(Stop stop, NodeProcess process) throws IOException, InterruptedException {
        if (!hasRunToOutput) {
            announce(stop);
        }
        return switch (process.language()) {
            case PYTHON -> openPython(stop, process);
            case JAVA -> openJava(stop, process);
            case GO -> {
                new NativeDebuggers(terminal, scripts, target.folders).dlv(stop, process);
                yield false;
            }
            case NATIVE -> {
                new NativeDebuggers(terminal, scripts, target.folders).gdb(stop, process);
                yield false;
            }
            case OTHER ->
                    throw new IOException(
                            "the lab has no debugger for "
                                    + process.name()
                                    + "; print the state in the handler, and use 'raft replay'");
        };
    }

    private void announce(Stop stop) {
        speaker = stop.node();
        Breakpoint at = target.breakpoint;
        if (at != null
                && at.calls().contains(Breakpoint.Call.MESSAGE)
                && at.number() > 0
                && !stop.isDatagram()) {
            terminal.say(
                    "%s It is message %d of those that %s sent at that moment, and the debugger stops before the first."
                            .formatted(target.words, at.number() + 1, at.peer()));
        } else {
            terminal.say(target.words);
        }
    }

    private boolean openPython(Stop stop, NodeProcess process) throws IOException {
        if (!process.handles(PYTHON_SIGNAL)) {
            throw new IOException(
                    "Python has not loaded the lab's hook for pdb; start it without -I, -E and -S,"
                            + " and set PYTHONPATH only with --env");
        }
        terminal.say("In pdb, try 'next', 'p', or 'break FILE:LINE' and 'continue'.");
        long thread = process.thread(stop.thread()).own();
        greeting =
                JsonMapper.shared()
                        .writeValueAsString(Map.of("thread", thread, "folders", target.folders));
        stop.signal(PYTHON_SIGNAL);
        return true;
    }

    /** The frames at a read are only those of the transport. But a crash sends nothing. */
    private boolean openJava(Stop stop, NodeProcess process)
            throws IOException, InterruptedException {
        var java = new JavaDebuggers(terminal, scripts);
        Breakpoint at = target.breakpoint;
        if (process.agentPort() > 0) {
            java.attach(stop, process);
        } else if (!hasRunToOutput
                && at != null
                && isOfInput(at)
                && !at.peer().equals(Breakpoint.ANYONE)) {
            hasRunToOutput = true;
            terminal.say("These are its frames when it next sends or changes a file:");
            stop.runToOutput();
            return true;
        } else {
            java.printFrames(stop, process, target.classes);
        }
        return false;
    }

    private static boolean isOfInput(Breakpoint at) {
        return at.calls().contains(Breakpoint.Call.READ)
                || at.calls().contains(Breakpoint.Call.MESSAGE);
    }

    @Override
    public void print(String node, byte[] text) {
        hasStopped = true;
        if (!node.equals(speaker)) {
            speaker = node;
            terminal.say(node + " has reached a breakpoint. The cluster stands still.");
        }
        terminal.print(text);
    }

    @Override
    public byte[] read(String node, int sizeMax) {
        byte[] line = greeting.getBytes(StandardCharsets.UTF_8);
        greeting = "";
        try {
            line = line.length > 0 ? line : terminal.read(sizeMax);
        } catch (IOException e) {
            failure = e;
        }
        if (line.length == 0) {
            terminal.out().println();
            leave();
        }
        return line;
    }

    @Override
    public void leave() {
        hasEnded = true;
        throw new VirtualTimeException("the user has left the debugger", null);
    }
}
