package raft.harness.virtual.scheduled;

import com.google.common.primitives.Ints;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.real.host.Forwarding;
import raft.harness.virtual.scheduled.SchedulerPipes.Event;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs programs in virtual time, and passes each event to the host or process that it is about. */
final class Scheduler implements AutoCloseable {

    final VirtualTimeline timeline;

    /** The packets between the nodes, as harness/native/relay.c would write and read them. */
    final Inflow sent;

    final Outflow carried = new Outflow(this::carry);

    /** What the simulation does otherwise than Linux, as sentences for the user. */
    final List<String> notices = new CopyOnWriteArrayList<>();

    private final SchedulerProcess process;
    private final SchedulerPipes pipes;
    private final List<Consumer<Event>> hosts = new ArrayList<>();
    private final Map<Integer, ScheduledProcess> programs = new ConcurrentHashMap<>();
    private int programCount;
    private Consumer<Event> debugging = _ -> {};

    Scheduler(Places places, long seed, Instant date) throws IOException {
        this.process = places.startScheduler(seed, date);
        this.pipes = new SchedulerPipes(process);
        this.timeline = new VirtualTimeline(seed, date, this::advance);
        this.sent = new Inflow(timeline);
    }

    void send(Request request, int subject, long number) {
        send(request, subject, number, "");
    }

    void send(Request request, int subject, long number, String text) {
        pipes.send(request, subject, number, text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * From now on, breakpoints are for this debugger.
     *
     * @param names of each host
     */
    void attach(Debugger debugger, IntFunction<String> names) {
        debugging = new DebuggerLink(debugger, pipes, names)::hear;
        send(Request.DEBUG, 0, 0);
    }

    void feed(int program, byte[] bytes) {
        pipes.send(Request.INPUT, program, 0, bytes);
    }

    /**
     * Returns the number of the new host.
     *
     * @param mode null if its 127.0.0.1 leads only to itself
     */
    int add(Place place, Forwarding.@Nullable Mode mode, Consumer<Event> listener) {
        boolean isNode = place.role().isNode();
        String traits =
                Stream.of(isNode, mode != null, isNode && mode == Forwarding.Mode.LOOPBACK)
                        .map(has -> has ? "1" : "0")
                        .collect(Collectors.joining(" "));
        send(
                Request.HOST,
                0,
                place.namespaces(),
                place.address() + " " + traits + " " + place.port() + " " + place.name());
        hosts.add(listener);
        return hosts.size() - 1;
    }

    /**
     * @param isTimed whether to record when the program's log grows
     */
    ScheduledProcess start(int host, Launch launch, boolean isTimed) {
        List<String> texts = new ArrayList<>(List.of(launch.folder()));
        launch.variables().forEach((name, value) -> texts.add(name + "=" + value));
        texts.add("");
        texts.addAll(launch.words());
        int number = ++programCount;
        send(Request.START, number, host, String.join("\0", texts) + "\0");
        var started = new ScheduledProcess(this, number, new ProgramLog(launch.log(), isTimed));
        programs.put(number, started);
        return started;
    }

    private void carry(byte[] records) {
        for (ByteBuffer rest = ByteBuffer.wrap(records); rest.hasRemaining(); ) {
            byte[] frame = new byte[rest.getInt()];
            rest.get(frame);
            if (frame.length > 0) {
                pipes.send(Request.PACKET, 0, 0, frame);
            } else {
                // A mark can return at once, because no packet is unreported while the lab runs.
                sent.add(Ints.toByteArray(0));
            }
        }
    }

    private long advance(long untilNanos) {
        send(Request.RUN, 0, untilNanos);
        while (true) {
            Event event = pipes.read();
            switch (event.kind()) {
                case IDLE -> {
                    if (process.isOnThisKernel()) {
                        Affinity.bind(event.subject());
                    }
                    return event.nanos();
                }
                case PACKET -> {
                    sent.add(Ints.toByteArray(event.bytes().length));
                    sent.add(event.bytes());
                }
                case OUTPUT -> program(event).output.add(event.bytes());
                case LOGGED ->
                        program(event)
                                .log
                                .append(event.bytes(), timeline.startNanos + event.nanos());
                case ENDED -> {
                    program(event).ended((int) event.number());
                    programs.remove(event.subject());
                }
                case NOTICE -> notices.add(new String(event.bytes(), StandardCharsets.UTF_8));
                case PORT, COUNTS, POWER, CHANGE -> hosts.get(event.subject()).accept(event);
                case STOP, HANDED_OVER, TERMINAL, PROMPT -> debugging.accept(event);
            }
        }
    }

    private ScheduledProcess program(Event event) {
        return Objects.requireNonNull(programs.get(event.subject()));
    }

    /** Any thread may call this. */
    @Override
    public void close() {
        timeline.end(new VirtualTimeException("the run has ended", null));
        process.close();
        programs.values().forEach(program -> program.log.close());
        if (process.isOnThisKernel()) {
            Affinity.release();
        }
    }
}
