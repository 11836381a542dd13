package raft.harness.real.netns;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Signals;
import raft.harness.cluster.ScaledClock;
import raft.harness.real.host.Limits;
import raft.harness.real.host.NodeControl;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputPipe;
import raft.harness.support.os.OperatingSystem;
import raft.harness.support.os.Signal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The processes of one node. They have a process namespace of their own, so none of them can get
 * away.
 */
final class LocalProcess implements NodeControl {

    private static final long KILLED = 137;
    private static final long END_MILLIS = 10_000;

    private final NodeCommand command;
    private final List<String> entry;
    private final OutputFile output;
    private final ScaledClock clock;

    // Guarded by this.
    private @Nullable Process process;
    private int startCount;
    private boolean killed;
    private List<ProcessHandle> stopped = List.of();

    /**
     * @param entry the command that enters the node's namespaces
     */
    LocalProcess(NodeCommand command, List<String> entry, ScaledClock clock) throws IOException {
        this.command = command;
        this.entry = entry;

        this.output = OutputFile.of(command.log());
        Files.createDirectories(command.log().getParent());
        this.clock = clock;
    }

    NodeCommand command() {
        return command;
    }

    private List<String> entering(List<String> words) {
        return OperatingSystem.current()
                .inOwnSession(Stream.concat(entry.stream(), words.stream()).toList());
    }

    @Override
    public synchronized void start() {
        output.stampWith(clock::utcNanos);
        try {
            process = OutputPipe.start(command.builder(this::entering), ProcessBuilder::start);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        startCount++;
        killed = false;
        stopped = List.of();
    }

    @Override
    public synchronized State state() {
        Process last = Objects.requireNonNull(process);
        boolean running = last.isAlive();
        boolean frozen =
                running && !stopped.isEmpty() && stopped.stream().allMatch(LocalProcess::isStopped);
        return new State(
                running,
                frozen,
                running ? null : Long.valueOf(killed ? KILLED : last.exitValue()),
                last.pid(),
                Integer.toString(startCount),
                false,
                frozen ? "it is paused" : running ? "it is running" : "it has ended");
    }

    /** Returns the node's own processes. */
    private synchronized List<ProcessHandle> own() {
        List<ProcessHandle> level = List.of(Objects.requireNonNull(process).toHandle());
        List<ProcessHandle> own = new ArrayList<>();
        for (int depth = 1; !level.isEmpty(); depth++) {
            level = level.stream().flatMap(LocalProcess::children).toList();
            if (depth > NodeCommand.DEPTH) {
                level.stream().filter(one -> !isTracer(one)).forEach(own::add);
            }
        }
        return own;
    }

    /**
     * Java would read the state of every process of the machine, which takes too long for fast
     * clocks.
     */
    private static Stream<ProcessHandle> children(ProcessHandle parent) {
        List<ProcessHandle> children = new ArrayList<>();
        try (var threads =
                Files.newDirectoryStream(Path.of("/proc", Long.toString(parent.pid()), "task"))) {
            for (Path thread : threads) {
                for (String id : Files.readString(thread.resolve("children")).split(" ", -1)) {
                    if (!id.isEmpty()) {
                        ProcessHandle.of(Long.parseLong(id)).ifPresent(children::add);
                    }
                }
            }
            return children.stream();
        } catch (IOException | DirectoryIteratorException e) {
            // A thread has ended, or the kernel lacks these files.
            return parent.children();
        }
    }

    /**
     * The launcher's tracer must get no signal: it passes a pause on to all threads of the node.
     */
    private static boolean isTracer(ProcessHandle process) {
        try {
            return Files.readString(
                            Path.of("/proc", Long.toString(process.pid()), "cmdline"),
                            StandardCharsets.ISO_8859_1)
                    .startsWith(LocalDisk.TOOLS + "/launcher\0");
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isStopped(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
            return "TtZX".indexOf(stat.charAt(stat.lastIndexOf(')') + 2)) >= 0;
        } catch (IOException e) {
            return true; // It has ended.
        }
    }

    /**
     * Repeats a signal until it has had its effect, because a process may have started another one
     * meanwhile.
     */
    private void signalUntil(Signal signal, BooleanSupplier done) {
        long deadline = System.nanoTime() + END_MILLIS * 1_000_000;
        do {
            own().forEach(one -> Signals.send(one.pid(), signal));
        } while (!holdsWithin(done, 20) && System.nanoTime() < deadline);
    }

    private static boolean holdsWithin(BooleanSupplier condition, long millis) {
        long deadline = System.nanoTime() + millis * 1_000_000;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                return false;
            }
            LockSupport.parkNanos(2_000_000);
        }
        return true;
    }

    @Override
    public void kill() {
        synchronized (this) {
            killed = true;
        }
        signalUntil(Signal.KILL, () -> !state().running());
    }

    @Override
    public void stop(int seconds) {
        own().forEach(one -> Signals.send(one.pid(), Signal.TERM));
        if (!holdsWithin(() -> !state().running(), seconds * 1_000L)) {
            kill();
        }
    }

    @Override
    public void pause() {
        signalUntil(Signal.STOP, () -> own().stream().allMatch(LocalProcess::isStopped));
        synchronized (this) {
            stopped = own();
        }
    }

    @Override
    public synchronized void resume() {
        own().forEach(one -> Signals.send(one.pid(), Signal.CONT));
        stopped = List.of();
    }

    @Override
    public boolean askForStacks() {
        List<ProcessHandle> able = own().stream().filter(LocalProcess::handlesQuit).toList();
        able.forEach(one -> Signals.send(one.pid(), Signal.QUIT));
        return !able.isEmpty();
    }

    private static boolean handlesQuit(ProcessHandle process) {
        try {
            return Files.readAllLines(
                            Path.of("/proc", Long.toString(process.pid()), "status"),
                            StandardCharsets.ISO_8859_1)
                    .stream()
                    .anyMatch(line -> line.matches(HANDLES_QUIT));
        } catch (IOException e) {
            return false; // It has ended.
        }
    }

    @Override
    public String pauseEvidence() {
        List<ProcessHandle> all = own();
        return ", the kernel shows "
                + all.stream().filter(LocalProcess::isStopped).count()
                + " of its "
                + all.size()
                + " processes as stopped";
    }

    @Override
    public OutputFile output(boolean complete) {
        return output;
    }

    @Override
    public @Nullable Limits limits() {
        return null;
    }
}
