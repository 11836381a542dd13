package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.VirtualTimeException;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.faults.Link;
import raft.harness.plan.links.ActiveLinkFaults;
import raft.harness.real.host.Carrier;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.RaftMessages;
import raft.harness.traffic.messages.Said;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Carries all packets between the nodes, and reads each before it goes on. After a cue it stands
 * still until the run has answered, so a fault of links can begin between two messages.
 *
 * <p>The lock of the messages guards everything here.
 */
final class Relay implements Source, Carrier {
    /** The packets wait so much true time for the run's answer to a cue. */
    private static final long STILL_NANOS = 50_000_000;

    /**
     * In real time, they also wait so long on the nodes' clocks. A busy machine needs about 100 ms
     * for the first fault of a run.
     */
    private static final long BUSY_STILL_NANOS = 500_000_000;

    private static final long MARK_SECONDS = 60;

    private final RelayPipes pipes;
    private final Map<Integer, ObservedNode> nodes;
    private final Network network;
    private final Transcript transcript;
    private final RaftMessages messages;
    private final ScaledClock clock;
    private final Timeline timeline;
    private final Transit transit;
    private final LagMeter lag;
    private final Deque<byte[]> unread = new ArrayDeque<>();
    private final Deque<Runnable> atMarks = new ArrayDeque<>();
    private final BlockingQueue<Boolean> wakeUps = new ArrayBlockingQueue<>(1);

    private volatile Set<Cue> awaited = Set.of();
    private volatile @Nullable Consumer<Completion> listener;
    private volatile boolean isStill;
    private volatile boolean isClosed;
    private volatile String problem = "";

    /** The packet with the cue. */
    private Transit.@Nullable Parcel stopped;

    /** Whether every fault hits {@link #stopped}. Otherwise only one that loses its cue does. */
    private boolean meetsFault;

    private long stillUntilNanos;
    private long wakeNanos = Long.MAX_VALUE;
    private boolean reads = true;
    private long dataPacketCount;

    /**
     * @param nodes by their addresses
     */
    Relay(
            RelayPipes pipes,
            Map<Integer, ObservedNode> nodes,
            Network network,
            Transcript transcript,
            RaftMessages messages,
            ScaledClock clock) {
        this.pipes = pipes;
        this.nodes = nodes;
        this.network = network;
        this.transcript = transcript;
        this.messages = messages;
        this.clock = clock;
        this.timeline = clock.timeline();
        this.transit = new Transit(timeline.newRandom());
        this.lag = new LagMeter(timeline.nanoTime());
    }

    void start() {
        timeline.startThread("relay", this::time);
        clock.follow(_ -> wakeUps.offer(true));
        timeline.startThread("wire", this::read);
    }

    // ---- Packets ----

    private void read() {
        try {
            while (!isClosed) {
                byte[] frame = pipes.read();
                synchronized (messages) {
                    unread.add(frame);
                    if (!isClosed && frame.length > 0 && lag.beginsProbe(timeline.nanoTime())) {
                        atMarks.add(() -> lag.probeReturned(timeline.nanoTime()));
                        pipes.write(RelayPipes.MARK);
                    }
                    advance();
                }
            }
        } catch (VirtualTimeException e) {
            // The run gets the same exception, and reports it.
            close();
        } catch (IOException | RuntimeException e) {
            synchronized (messages) {
                problem = isClosed ? "" : "the lab stopped carrying the nodes' packets (" + e + ")";
                close();
            }
        }
    }

    private void time() {
        while (!isClosed) {
            long leftNanos;
            synchronized (messages) {
                isStill &= clock.nanoTime() < stillUntilNanos;
                advance();
                leftNanos =
                        wakeNanos == Long.MAX_VALUE ? Long.MAX_VALUE : wakeNanos - clock.nanoTime();
            }
            try {
                var _ = timeline.poll(wakeUps, clock.trueNanos(leftNanos));
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void advance() {
        if (isClosed) {
            return;
        }
        if (!isStill) {
            sendStopped();
        }
        transcript.nowNanos = clock.utcNanos();
        if (!isStill) {
            var _ = transit.deliverDue(clock.nanoTime());
        }
        while (!isStill && !unread.isEmpty()) {
            take(unread.removeFirst());
        }
        long before = wakeNanos;
        wakeNanos = isStill ? stillUntilNanos : transit.deliverDue(clock.nanoTime());
        if (wakeNanos < before) {
            wakeUps.offer(true);
        }
        pipes.flush();
    }

    private void sendStopped() {
        if (stopped != null) {
            transit.send(stopped, clock.nanoTime());
            stopped = null;
        }
    }

    private void take(byte[] frame) {
        if (frame.length == 0) {
            atMarks.removeFirst().run();
            return;
        }
        Packet packet = RelayPipes.packet(frame, transcript.nowNanos);
        ObservedNode from = nodes.get(packet.source());
        ObservedNode to = nodes.get(RelayPipes.receiver(frame));
        if (from == null || to == null) {
            return;
        }
        boolean isReadable =
                packet.isWhole()
                        && !packet.isFragment()
                        && packet.destination() == RelayPipes.receiver(frame);
        dataPacketCount += isReadable && packet.dataLength() > 0 ? 1 : 0;
        if (!isReadable || !reads) {
            transcript.passed(
                    from, to, packet.nanos, isReadable ? packet.dataLength() : frame.length, false);
        }
        Runnable onArrival = isReadable ? guarded(from, to, packet) : () -> {};
        List<Said> said = transcript.takeFresh();
        Link link = new Link(from.name(), to.name());
        boolean isSegment = isReadable && packet.protocol() == Packet.TCP;
        boolean canReset = isSegment && packet.dataLength() > 0;
        Transit.Delivery delivery =
                isLost -> {
                    // A kernel may ignore a reset. No data may then arrive behind the lab's back.
                    if (canReset && (isLost || network.isBroken(from, to, packet))) {
                        network.broke(from, to, packet);
                        pipes.write(RelayPipes.with(frame, packet.asReset()));
                        pipes.write(RelayPipes.answering(frame, packet.answeredByReset()));
                    } else {
                        onArrival.run();
                        pipes.write(frame);
                    }
                };
        Transit.Parcel parcel =
                new Transit.Parcel(
                        link,
                        isSegment
                                ? new Transit.Flow(
                                        link, packet.sourcePort(), packet.destinationPort())
                                : null,
                        said.isEmpty() ? "" : said.getLast().typeWord(),
                        frame.length,
                        delivery);
        meetsFault = tellCues(said);
        if (isStill) {
            stopped = parcel;
        } else {
            transit.send(parcel, clock.nanoTime());
        }
    }

    boolean isBehind() {
        return lag.isBehind(timeline.nanoTime());
    }

    long dataPacketCount() {
        return dataPacketCount;
    }

    private Runnable guarded(ObservedNode from, ObservedNode to, Packet packet) {
        try {
            return reads ? network.add(from, to, packet) : () -> {};
        } catch (RuntimeException e) {
            giveUp("the lab failed to read them (" + e + ")");
            return () -> {};
        }
    }

    /** Returns whether the faults that follow must hit these messages too. */
    private boolean tellCues(List<Said> all) {
        Consumer<Completion> run = listener;
        boolean meets = false;
        for (Said said : run == null || !messages.areOfRaft() ? List.<Said>of() : all) {
            for (Completion.Heard heard : said.heard(awaited)) {
                standStill();
                meets |= heard.cue().meetsFault();
                if (run != null) {
                    run.accept(heard);
                }
            }
        }
        return meets;
    }

    private void standStill() {
        isStill = true;
        long busyNanos = timeline.equals(Timeline.real()) ? BUSY_STILL_NANOS : 0;
        stillUntilNanos = clock.nanoTime() + Math.max(busyNanos, STILL_NANOS * clock.speed());
    }

    // ---- What the run asks for ----

    @Override
    public void await(Set<Cue> cues, Consumer<Completion> run) {
        awaited = cues;
        listener = run;
    }

    @Override
    public void goOn(BooleanSupplier isAnswered) {
        if (isStill) {
            synchronized (messages) {
                isStill &= !isAnswered.getAsBoolean();
                advance();
            }
        }
    }

    @Override
    public FaultOutcome change(ActiveFault fault, boolean injects) {
        synchronized (messages) {
            if (!meetsFault && !(injects && Transit.losesAll(fault))) {
                sendStopped();
            }
            String words;
            if (injects) {
                transit.inject(fault, clock.nanoTime());
                words = "all packets pass through the lab, which now applies " + fault.action();
            } else {
                ActiveLinkFaults.Effect effect = transit.heal(fault, clock.nanoTime());
                words =
                        effect == null
                                ? "the links had been healed before"
                                : "the links work again; the fault affected %d of %d packets"
                                        .formatted(effect.affectedCount(), effect.seenCount());
            }
            // The run may answer this with another fault, which must leave no gap.
            if (listener != null) {
                standStill();
            }
            advance();
            return Findings.of(FaultOutcome.Status.INSTALLED, words);
        }
    }

    @Override
    public void healAll() {
        synchronized (messages) {
            listener = null;
            isStill = false;
            transit.healAll(clock.nanoTime());
            advance();
        }
    }

    @Override
    public String problem() {
        return problem;
    }

    @Override
    public void now(ObservedNode node, Runnable action) {
        await(action);
    }

    @Override
    public void catchUp() {
        await(() -> {});
    }

    private void await(Runnable action) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        synchronized (messages) {
            if (isClosed) {
                return;
            }
            atMarks.add(() -> {
                action.run();
                done.complete(true);
            });
            pipes.write(RelayPipes.MARK);
            pipes.flush();
        }
        if (!timeline.join(timeline.orElse(done, false, MARK_SECONDS * 1_000))) {
            giveUp("the capture fell behind by " + MARK_SECONDS + " s");
        }
    }

    @Override
    public boolean isReading() {
        return reads;
    }

    @Override
    public void giveUp(String why) {
        synchronized (messages) {
            reads = false;
            messages.ended(why);
        }
    }

    @Override
    public void close() {
        synchronized (messages) {
            isClosed = true;
            atMarks.forEach(Runnable::run);
            atMarks.clear();
            pipes.close();
        }
        wakeUps.offer(true);
    }
}
