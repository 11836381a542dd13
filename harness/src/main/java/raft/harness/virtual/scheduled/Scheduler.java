package raft.harness.virtual.scheduled;

import com.google.common.primitives.Ints;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.real.host.Forwarding;
import raft.harness.real.netns.LocalHost;
import raft.harness.virtual.scheduled.SchedulerPipes.Event;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Runs programs in virtual time, and passes each event to the host or process that it is about. */
final class Scheduler implements AutoCloseable {

    final VirtualTimeline timeline;

    /** The packets between the nodes, as harness/native/relay.c would write and read them. */
    final Inflow sent;

    final Outflow carried = new Outflow(this::carry);

    /** What the simulation does otherwise than Linux, as sentences for the user. */
    final List<String> notices = new CopyOnWriteArrayList<>();

    private final SchedulerPipes pipes;
    private final List<Consumer<Event>> hosts = new ArrayList<>();
    private final Map<Integer, ScheduledProcess> programs = new HashMap<>();
    private final UnaryOperator<String> fixedNames;
    private final RestoredEnvironment restored;
    private int programCount;

    /**
     * @param command starts the scheduler as root of the hosts' namespaces
     * @param fixedNames takes the random names of folders out of a program's arguments
     */
    Scheduler(
            List<String> command,
            long seed,
            UnaryOperator<String> fixedNames,
            RestoredEnvironment restored)
            throws IOException {
        this.restored = restored;
        this.fixedNames = fixedNames;
        this.pipes =
                new SchedulerPipes(
                        Stream.concat(command.stream(), Stream.of(Long.toUnsignedString(seed)))
                                .toList(),
                        restored.date);
        this.timeline = new VirtualTimeline(seed, restored.date, this::advance);
        this.sent = new Inflow(timeline);
    }

    void send(Request request, int subject, long number) {
        send(request, subject, number, "");
    }

    void send(Request request, int subject, long number, String text) {
        pipes.send(request, subject, number, text.getBytes(StandardCharsets.UTF_8));
    }

    void feed(int program, byte[] bytes) {
        pipes.send(Request.INPUT, program, 0, bytes);
    }

    /** Returns the number of the new host. */
    int addNode(LocalHost host, Forwarding.Mode mode, Consumer<Event> listener) {
        int hidesCallers = mode == Forwarding.Mode.LOOPBACK ? 1 : 0;
        return add(host, "1 " + hidesCallers + " " + host.port() + " " + host.node(), listener);
    }

    int addClients(LocalHost host) {
        return add(host, "0 0 0 the client", _ -> {});
    }

    private int add(LocalHost host, String traits, Consumer<Event> listener) {
        send(Request.HOST, 0, host.namespaces(), host.address() + " " + traits);
        hosts.add(listener);
        return hosts.size() - 1;
    }

    /**
     * @param ownVariables those that it does not inherit
     * @param logged learns when the program's log has grown
     */
    ScheduledProcess start(
            int host, ProcessBuilder command, Set<String> ownVariables, Consumer<Event> logged) {
        File log =
                (command.redirectErrorStream() ? command.redirectOutput() : command.redirectError())
                        .file();
        List<String> texts = new ArrayList<>();
        texts.add(log == null ? "/dev/null" : log.getAbsolutePath());
        texts.add(
                restored.moved(
                        Objects.requireNonNullElse(command.directory(), new File(""))
                                .getAbsolutePath()));
        restored.variables(Variables.steady(command.environment()), ownVariables)
                .forEach((name, value) -> texts.add(name + "=" + value));
        texts.add("");
        command.command().stream().map(fixedNames).map(restored::moved).forEach(texts::add);
        int number = ++programCount;
        send(Request.START, number, host, String.join("\0", texts) + "\0");
        ScheduledProcess process = new ScheduledProcess(this, number, logged);
        programs.put(number, process);
        return process;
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
                    Affinity.bind(event.subject());
                    return event.nanos();
                }
                case PACKET -> {
                    sent.add(Ints.toByteArray(event.bytes().length));
                    sent.add(event.bytes());
                }
                case OUTPUT -> program(event).output.add(event.bytes());
                case LOGGED -> program(event).logged.accept(event);
                case ENDED -> {
                    program(event).ended((int) event.number());
                    programs.remove(event.subject());
                }
                case NOTICE -> notices.add(new String(event.bytes(), StandardCharsets.UTF_8));
                case PORT, COUNTS, POWER, CHANGE -> hosts.get(event.subject()).accept(event);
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
        pipes.close();
        Affinity.release();
    }
}
