package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Message;
import raft.harness.clients.program.NodeProcess;
import raft.harness.clients.program.Program;
import raft.harness.support.files.OutputFile;
import raft.harness.support.os.Signal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Runs a node's program as a real process, step by step. In a step, the process gets one line and
 * answers with messages. The last message has the type "step". The calling thread does all reading
 * and writing, which is faster than passing lines between threads.
 */
public class LiveSteps implements StepNode {
    /**
     * Time limit for a step. Steps normally take microseconds, so a process that exceeds it is
     * considered hung.
     */
    private static final long STEP_MILLIS = 10_000;

    private static final long TERM_MILLIS = 2_000;
    private static final int MESSAGES_MAX = 10_000;

    /**
     * Holds each node from its first step until it is closed. One thread watches these nodes and
     * kills each process whose step takes too long.
     */
    private static final Set<LiveSteps> BUSY = ConcurrentHashMap.newKeySet();

    static {
        Thread.ofPlatform().daemon().name("step watch").start(LiveSteps::watch);
    }

    private final Program program;
    private final String node;
    private final Path folder;
    private final ProgramDisk disk;
    private final boolean reuses;
    private @Nullable NodeProcess process;

    /** A process that counts as killed, and gets the next init. */
    private @Nullable NodeProcess parked;

    /** Whether the process has finished its last step. */
    private boolean isSound;

    private volatile long busySinceNanos;
    private volatile boolean hangs;

    /** Whether the process will be killed at its next write to disk. */
    private boolean armed;

    /**
     * @param folder folder in which the processes run; it contains the node's disk
     */
    public LiveSteps(Program program, String node, Path folder) {
        this(program, node, folder, false, false);
    }

    /**
     * @param watchesDisk whether the program keeps its state on its disk
     * @param reuses whether a process gets another init in place of a kill and a start
     */
    LiveSteps(Program program, String node, Path folder, boolean watchesDisk, boolean reuses) {
        this.disk = new ProgramDisk(folder, node, watchesDisk);
        this.program = disk.watching(program);
        this.node = node;
        this.folder = folder;
        this.reuses = reuses;
    }

    private static void watch() {
        while (true) {
            try {
                Thread.sleep(STEP_MILLIS / 40);
            } catch (InterruptedException e) {
                return;
            }
            long now = System.nanoTime();
            for (LiveSteps busy : BUSY) {
                long since = busy.busySinceNanos;
                if (since != 0 && now - since > STEP_MILLIS * 1_000_000) {
                    busy.hangs = true;
                    NodeProcess hanging = busy.process;
                    if (hanging != null) {
                        hanging.signal(Signal.KILL);
                    }
                }
            }
        }
    }

    @Override
    public Answer start(String init) {
        try {
            disk.begin();
            process =
                    parked != null && parked.isAlive()
                            ? parked
                            : new NodeProcess(program, node, folder);
            parked = null;
        } catch (IOException e) {
            return new Answer(List.of(), "could not be started: " + e.getMessage());
        }
        armed = false;
        return step(init);
    }

    @Override
    public Answer step(String line) {
        NodeProcess running = process;
        if (running == null) {
            throw new IllegalStateException(node + " has no process");
        }
        List<Message> messages = new ArrayList<>();
        String problem = "";
        busySinceNanos = Math.max(1, System.nanoTime());
        BUSY.add(this);
        try {
            running.write(line);
            running.flush();
            boolean over = false;
            while (!over) {
                Message message = running.output.next();
                if (message == null) {
                    problem = armed ? KILLED : running.epitaph();
                    break;
                }
                messages.add(message);
                over = isStep(message);
                if (messages.size() > MESSAGES_MAX) {
                    problem =
                            "floods the network: it answered a line with more than "
                                    + MESSAGES_MAX
                                    + " messages";
                    break;
                }
            }
        } catch (IOException e) {
            problem = running.epitaph();
        } catch (Message.NotAMessageException e) {
            problem = String.valueOf(e.getMessage());
        } finally {
            busySinceNanos = 0;
        }
        if (hangs) {
            problem =
                    "has not finished its step for "
                            + STEP_MILLIS / 1000
                            + " s; each answer must end with a 'step' message addressed to "
                            + Message.LAB;
        }
        isSound = problem.isEmpty();
        return new Answer(messages, problem);
    }

    public static boolean isStep(Message message) {
        return message.to().equals(Message.LAB) && message.type().equals("step");
    }

    @Override
    public boolean killAtSave(int changes) {
        try {
            armed = process != null && disk.strikeAfter(changes);
        } catch (IOException e) {
            armed = false;
        }
        return armed;
    }

    @Override
    public void kill() {
        NodeProcess running = process;
        process = null;
        if (running != null && reuses && isSound) {
            parked = running;
            try {
                disk.detach();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        } else if (running != null) {
            running.kill();
        }
    }

    @Override
    public boolean loseUnsynced() {
        try {
            return disk.loseUnsynced();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean terminate() {
        NodeProcess running = process;
        isSound = false;
        return running == null || !running.signal(Signal.TERM) || running.waitFor(TERM_MILLIS);
    }

    /** Prepares this node for another run, with an empty disk. */
    final void erase() throws IOException {
        if (process != null && isSound) {
            parked = process;
            process = null;
        }
        kill();
        hangs = false;
        disk.erase();
        OutputFile.of(NodeProcess.log(folder, node)).clear();
    }

    @Override
    public void close() {
        BUSY.remove(this);
        Stream.of(process, parked).filter(Objects::nonNull).forEach(NodeProcess::kill);
        process = null;
        parked = null;
        try {
            disk.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
