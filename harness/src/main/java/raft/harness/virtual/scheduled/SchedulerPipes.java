package raft.harness.virtual.scheduled;

import raft.harness.cluster.VirtualTimeException;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** The protocol of the scheduler. harness/native/scheduler/lab/lab.c describes that. */
@SuppressWarnings("EnumOrdinal") // The enums repeat those of the protocol.
final class SchedulerPipes {
    private static final int HEADER_BYTES = 32;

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
        CUT,
        DEBUG,
        REPLY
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
        NOTICE,
        STOP,
        HANDED_OVER,
        TERMINAL,
        PROMPT
    }

    /**
     * @param subject the number of a host or of a program
     */
    @SuppressWarnings("ArrayRecordComponent") // Each event has one reader.
    record Event(Kind kind, int subject, long number, long nanos, byte[] bytes) {}

    private static final List<Kind> KINDS = List.of(Kind.values());

    private final SchedulerProcess process;
    private final DataInputStream events;

    SchedulerPipes(SchedulerProcess process) {
        this.process = process;
        this.events = new DataInputStream(process.events());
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
            OutputStream requests = process.requests();
            requests.write(header);
            requests.write(bytes);
            if (request == Request.RUN || request == Request.REPLY) {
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
            String whyLost = process.whyLost();
            throw new VirtualTimeException(
                    !whyLost.isEmpty()
                            ? whyLost
                            : "virtual time does not work here, because "
                                    + lastWords()
                                    + "; use --no-virtual-time",
                    e);
        }
    }

    private String lastWords() {
        try {
            String words = process.lastWords();
            return words.isEmpty() ? "the scheduler has ended" : words;
        } catch (IOException e) {
            return "the scheduler has ended";
        }
    }
}
