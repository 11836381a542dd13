package raft.harness.virtual.scheduled;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.support.os.OperatingSystem;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The process of the scheduler, and its protocol. harness/native/scheduler/lab/lab.c describes
 * that.
 */
@SuppressWarnings("EnumOrdinal") // The enums repeat those of the protocol.
final class SchedulerPipes implements AutoCloseable {
    private static final int HEADER_BYTES = 32;
    private static final long END_SECONDS = 10;

    enum Request {
        RUN,
        PACKET,
        HOST,
        START,
        INPUT,
        SIGNAL,
        PAUSE,
        STRIKE,
        ADJUST,
        FLUSH,
        POWER,
        BREAK,
        CUT
    }

    enum Kind {
        IDLE,
        PACKET,
        OUTPUT,
        LOGGED,
        ENDED,
        PORT,
        COUNTS,
        POWER,
        CHANGE,
        NOTICE
    }

    /**
     * @param subject the number of a host or of a program
     */
    @SuppressWarnings("ArrayRecordComponent") // Each event has one reader.
    record Event(Kind kind, int subject, long number, long nanos, byte[] bytes) {}

    private static final List<Kind> KINDS = List.of(Kind.values());

    private final Process process;
    private final DataInputStream events;

    SchedulerPipes(List<String> command, Instant start) throws IOException {
        var builder = new ProcessBuilder(OperatingSystem.current().inOwnSession(command));
        builder.environment().put("SCHEDULER_START", Long.toString(start.getEpochSecond()));
        this.process = builder.start();
        this.events = new DataInputStream(process.getInputStream());
    }

    private static ByteBuffer fieldsOf(byte[] header) {
        return ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
    }

    void send(Request request, int subject, long number, byte[] bytes) {
        byte[] header = new byte[HEADER_BYTES];
        fieldsOf(header)
                .putInt(request.ordinal())
                .putInt(subject)
                .putLong(number)
                .putLong(0)
                .putLong(bytes.length);
        try {
            OutputStream requests = process.getOutputStream();
            requests.write(header);
            requests.write(bytes);
            if (request == Request.RUN) {
                requests.flush();
            }
        } catch (IOException e) {
            // The scheduler has ended, and the next read says why.
        }
    }

    /**
     * @throws VirtualTimeException if the scheduler has ended
     */
    Event read() {
        try {
            byte[] first = new byte[HEADER_BYTES];
            events.readFully(first);
            ByteBuffer header = fieldsOf(first);
            Event event =
                    new Event(
                            KINDS.get(header.getInt()),
                            header.getInt(),
                            header.getLong(),
                            header.getLong(),
                            new byte[Math.toIntExact(header.getLong())]);
            events.readFully(event.bytes);
            return event;
        } catch (IOException e) {
            throw new VirtualTimeException(
                    "virtual time does not work here, because "
                            + lastWords()
                            + "; use --no-virtual-time",
                    e);
        }
    }

    private String lastWords() {
        try {
            return Objects.requireNonNullElse(
                    process.errorReader().readLine(), "the scheduler has ended");
        } catch (IOException e) {
            return "the scheduler has ended";
        }
    }

    /** Waits until all programs are gone. Their parent ends only after them. */
    @Override
    public void close() {
        process.children().forEach(ProcessHandle::destroyForcibly);
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            // It has ended already.
        }
        var _ =
                process.onExit()
                        .completeOnTimeout(process, END_SECONDS, TimeUnit.SECONDS)
                        .join()
                        .destroyForcibly();
    }
}
