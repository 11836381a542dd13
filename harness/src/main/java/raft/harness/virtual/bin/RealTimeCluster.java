package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Contact;
import raft.harness.clients.program.Init;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.NodeProcess;
import raft.harness.clients.program.ProcessStates;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rules;
import raft.harness.support.files.OutputFile;
import raft.harness.support.os.Signal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A cluster of programs in real time.
 *
 * <p>For each process, one thread reads its output and another writes its input. These threads only
 * fill and empty queues. The thread that calls {@link #poll} makes all decisions.
 */
public final class RealTimeCluster extends ProgramCluster {
    /**
     * Maximum number of messages that the lab has not handled yet. At this limit, the lab stops
     * reading the programs' output.
     */
    private static final int INCOMING_MAX = 20_000;

    /**
     * A node floods the network if it sends more than this many messages in a second, and also more
     * than {@link #FLOOD_PER_LINE} messages for each line that it received.
     */
    private static final int FLOOD_PER_SECOND = 10_000;

    private static final int FLOOD_PER_LINE = 50;

    private static final long SECOND_NANOS = 1_000_000_000;

    /** At the end of a run, the lab waits this long after SIGTERM before it kills a program. */
    private static final long END_MILLIS = 1_000;

    /**
     * Maximum number of input lines that may wait for a program. More lines are a sign that the
     * program hangs or floods itself with messages.
     */
    private static final int UNREAD_MAX = 100_000;

    /**
     * A node seems to hang if it sends nothing for this long while it receives at least {@link
     * #SILENT_LINES} lines.
     */
    private static final long SILENT_NANOS = 5_000_000_000L;

    private static final int SILENT_LINES = 10;

    /**
     * After this many messages in a row, timed events and the caller of {@link #poll} get their
     * turn.
     */
    private static final int MESSAGES_PER_TURN = 256;

    private final ScaledClock clock;
    private long startNanos;
    private final BlockingQueue<Incoming> incoming = new ArrayBlockingQueue<>(INCOMING_MAX);
    private final List<@Nullable Life> lives = new ArrayList<>();
    private final RealMachines machines;
    private volatile boolean closed;

    /** Something that a process did. */
    private sealed interface Incoming {
        Life life();

        record Said(Life life, Message message) implements Incoming {}

        /** The process printed a line that is not a message. */
        record Garbage(Life life, String problem) implements Incoming {}

        record Ended(Life life) implements Incoming {}
    }

    /** A process, its queue of input lines, and its statistics. */
    private static final class Life {
        final ProgramNode node;
        final NodeProcess process;
        final BlockingQueue<String> toWrite = new LinkedBlockingQueue<>();
        long secondBeganNanos;
        int messagesThisSecond;
        int linesThisSecond;

        /**
         * When the process sent its last message. {@link #unansweredCount} counts the lines that it
         * has received since.
         */
        long saidNanos;

        int unansweredCount;

        Life(ProgramNode node, NodeProcess process) {
            this.node = node;
            this.process = process;
        }
    }

    /**
     * Starts all nodes and waits until each has answered init.
     *
     * @throws IOException if a node does not start; the message is one sentence
     */
    public static RealTimeCluster start(
            ProgramSettings settings, Needs needs, ScaledClock clock, Consumer<String> remarks)
            throws IOException {
        RealTimeCluster cluster = new RealTimeCluster(settings, needs, clock, remarks);
        boolean ready = false;
        try {
            cluster.nodes.forEach(cluster::start);
            while (cluster.brokenRules().isEmpty()
                    && cluster.nodes.stream().anyMatch(node -> !node.ready)) {
                cluster.turn(cluster.nowNanos() + SECOND_NANOS);
            }
            // Throw only for errors unrelated to Raft, such as a crash. The run reports a broken
            // rule of Raft as a violation.
            Judgment broken = Judgment.merge(cluster.brokenRules());
            if (broken.rule().equals(Rules.PROGRAM)) {
                throw new IOException(broken.words());
            }
            ready = true;
            // Reset the clock, so that the times in the message log match those in the history.
            cluster.startNanos = clock.nanoTime();
            return cluster;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the nodes started", e);
        } finally {
            if (!ready) {
                cluster.close();
            }
        }
    }

    private RealTimeCluster(
            ProgramSettings settings, Needs needs, ScaledClock clock, Consumer<String> remarks)
            throws IOException {
        super(settings, remarks);
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        nodes.forEach(_ -> lives.add(null));
        this.machines = new RealMachines(this, needs, clock);
    }

    @Override
    Machines machines() {
        return machines;
    }

    @Override
    public ClusterTraits traits() {
        return ClusterTraits.of(ClusterKind.BIN, ClusterTraits.Flag.MUST_RECOVER);
    }

    // ---- Time ----

    @Override
    public long nowNanos() {
        return clock.nanoTime() - startNanos;
    }

    @Override
    public long utcMillis() {
        return clock.utcMillis();
    }

    @Override
    public int speed() {
        return clock.speed();
    }

    @Override
    public String whyNotFast() {
        return machines.whyNotFast();
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
        while (completions.isEmpty() && nowNanos() < deadlineNanos) {
            turn(deadlineNanos);
        }
        return completions.pollFirst();
    }

    /** Handles due events and incoming messages. Waits until {@code untilNanos} at most. */
    private void turn(long untilNanos) throws InterruptedException {
        while (!agenda.isEmpty() && agenda.first().timeNanos() <= nowNanos()) {
            happen(agenda.removeFirst().what());
        }
        if (!completions.isEmpty()) {
            return;
        }
        network.goOn();
        long next = agenda.isEmpty() ? untilNanos : agenda.first().timeNanos();
        Incoming first =
                incoming.poll(
                        clock.trueNanos(Math.min(untilNanos, next) - nowNanos()),
                        TimeUnit.NANOSECONDS);
        for (int i = 0; first != null && i < MESSAGES_PER_TURN; i++) {
            take(first);
            // The run may answer a cue with a fault, which must come before the next message.
            first = completions.peekLast() instanceof Completion.Heard ? null : incoming.poll();
        }
        if (first != null) {
            take(first);
        }
    }

    @Override
    void later(long delayNanos, Event.What what) {
        if (delayNanos == 0) {
            happen(what);
        } else {
            super.later(delayNanos, what);
        }
    }

    /** Clients reach their nodes without delay, as in Maelstrom. */
    @Override
    long clientDelay(Request request) {
        return 0;
    }

    private void take(Incoming what) {
        ProgramNode node = what.life().node;
        boolean current = lives.get(node.number()) == what.life();
        switch (what) {
            case Incoming.Said(Life life, Message message) -> {
                life.saidNanos = nowNanos();
                life.unansweredCount = 0;
                if (isFlooding(life)) {
                    broken(
                            node.name(),
                            "floods the network: it sent more than "
                                    + FLOOD_PER_SECOND
                                    + " messages in a second, but received only "
                                    + life.linesThisSecond);
                } else if (!Init.isAnswer(message)) {
                    network.sent(node, message);
                    node.state().mentioned(message, utcMillis());
                } else if (current) {
                    initAnswered(node, message);
                    if (node.pauseCount > 0) {
                        freeze(node); // The node restarted during a pause.
                    }
                }
            }
            case Incoming.Garbage(Life _, String problem) -> broken(node.name(), problem);
            case Incoming.Ended(Life life) -> {
                // If a fault is stopping this node, isRunning() cleans up instead.
                if (current && node.mayEnd) {
                    kill(node);
                    if (node.failingCount == 0 && node.killCount == 0) {
                        start(node);
                    }
                } else if (current && node.killCount == 0) {
                    lives.set(node.number(), null);
                    broken(
                            node.name(),
                            life.process.epitaph()
                                    + " (see nodes/"
                                    + node
                                    + "/node.log in the run's folder)");
                    life.process.kill();
                    ended(node);
                }
            }
        }
    }

    private boolean isFlooding(Life life) {
        long now = nowNanos();
        if (now - life.secondBeganNanos > SECOND_NANOS) {
            life.secondBeganNanos = now;
            life.messagesThisSecond = 0;
            life.linesThisSecond = 0;
        }
        return ++life.messagesThisSecond > FLOOD_PER_SECOND
                && life.messagesThisSecond > FLOOD_PER_LINE * life.linesThisSecond;
    }

    // ---- Processes ----

    @Override
    void start(ProgramNode node) {
        node.mayEnd = node.failingCount > 0;
        node.started(utcMillis());
        OutputFile output = OutputFile.of(NodeProcess.log(settings.folder(), node.name()));
        output.stampWith(clock::utcNanos);
        NodeProcess process;
        try {
            process = new NodeProcess(machines.program(node), node.name(), settings.folder());
            output.stamp(clock.utcNanos());
        } catch (IOException e) {
            broken(node.name(), "could not be started: " + e.getMessage());
            return;
        }
        Life life = new Life(node, process);
        lives.set(node.number(), life);
        Thread.ofPlatform().daemon().name(node + " reader").start(() -> read(life));
        Thread.ofPlatform().daemon().name(node + " writer").start(() -> write(life));
        life.toWrite.add(init(node).message().line());
        later(Contact.INIT_MILLIS * 1_000_000 * speed(), new Event.InitDue(node, node.life()));
    }

    private void read(Life life) {
        try {
            for (Message message = life.process.output.next();
                    message != null;
                    message = life.process.output.next()) {
                put(new Incoming.Said(life, message));
            }
        } catch (IOException e) {
            // The process was killed.
        } catch (Message.NotAMessageException e) {
            put(new Incoming.Garbage(life, String.valueOf(e.getMessage())));
            return;
        }
        put(new Incoming.Ended(life));
    }

    /**
     * Adds to the queue, and waits while it is full. Gives up once the cluster is closed, because
     * no thread empties the queue any more.
     */
    private void put(Incoming what) {
        try {
            while (!closed && !incoming.offer(what, 100, TimeUnit.MILLISECONDS)) {
                // The program's output pipe fills up, so the program waits too.
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(Life life) {
        List<String> lines = new ArrayList<>();
        try {
            while (life.process.isAlive()) {
                String first = life.toWrite.poll(1, TimeUnit.SECONDS);
                if (first == null) {
                    continue;
                }
                lines.add(first);
                life.toWrite.drainTo(lines);
                for (String line : lines) {
                    life.process.write(line);
                }
                life.process.flush();
                lines.clear();
            }
        } catch (IOException e) {
            // The process has ended; its reader thread reports that.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    void give(ProgramNode node, Message message) {
        Life life = lives.get(node.number());
        if (life != null) {
            observer.received(message);
            life.unansweredCount++;
            if (!message.from().equals(node.name())) {
                life.linesThisSecond++;
            }
            if (life.toWrite.size() > UNREAD_MAX && node.pauseCount == 0) {
                broken(
                        node.name(),
                        "does not read its messages: more than "
                                + UNREAD_MAX
                                + " are waiting, the last from "
                                + message.from());
            }
            life.toWrite.add(
                    settings.abilities().extension()
                            ? message.at(nowNanos() / 1_000_000)
                            : message.line());
        }
    }

    @Override
    void kill(ProgramNode node) {
        Life life = lives.get(node.number());
        if (life != null) {
            lives.set(node.number(), null);
            life.process.kill();
            ended(node);
        }
    }

    @Override
    void terminate(ProgramNode node) {
        Life life = lives.get(node.number());
        if (life != null) {
            life.process.signal(Signal.TERM);
        }
    }

    /**
     * Returns whether the node has a process. A process that ended after SIGTERM is cleaned up
     * here.
     */
    @Override
    boolean isRunning(ProgramNode node) {
        Life life = lives.get(node.number());
        if (life != null && node.killCount > 0 && !life.process.isAlive()) {
            kill(node);
            return false;
        }
        return life != null;
    }

    @Override
    void freeze(ProgramNode node) {
        signal(node, Signal.STOP);
    }

    @Override
    void thaw(ProgramNode node) {
        signal(node, Signal.CONT);
    }

    @Override
    ProcessStates.Count states(ProgramNode node) {
        Life life = lives.get(node.number());
        return life == null ? new ProcessStates.Count(0, 0) : life.process.states();
    }

    private void signal(ProgramNode node, Signal signal) {
        Life life = lives.get(node.number());
        if (life != null) {
            life.process.signal(signal);
        }
    }

    /** Warns about nodes that were silent at the end although they received messages. */
    private void reportSilence() {
        for (Life life : lives) {
            if (life != null
                    && life.node.pauseCount == 0
                    && life.unansweredCount >= SILENT_LINES
                    && nowNanos() - life.saidNanos > SILENT_NANOS) {
                remarks.accept(
                        String.format(
                                "%s sent its last message %.1f s after the start, and then got %d"
                                        + " more lines; does it hang?",
                                life.node, life.saidNanos / 1e9, life.unansweredCount));
            }
        }
    }

    @Override
    public void close() {
        reportSilence();
        for (ProgramNode node : nodes) {
            thaw(node); // A frozen process would not react to SIGTERM.
            terminate(node);
        }
        for (ProgramNode node : nodes) {
            Life life = lives.get(node.number());
            lives.set(node.number(), null);
            if (life == null) {
                continue;
            }
            if (!life.process.waitFor(END_MILLIS)) {
                remarks.accept(node + " ignored SIGTERM for " + END_MILLIS + " ms and was killed");
            }
            life.process.kill();
        }
        closed = true;
        super.close();
    }
}
