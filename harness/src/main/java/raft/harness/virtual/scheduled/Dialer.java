package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.VirtualTimeException;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The process of harness/native/dialer.c, and its protocol. Only the thread that has the turn may
 * call a method. After the end of the timeline, any thread may, and nothing happens.
 */
final class Dialer {
    private static final int HEADER_BYTES = 12;
    private static final int OPEN = 0;
    private static final int DATA = 1;
    private static final int CLOSE = 2;

    /** Learns what happens to one connection. No method may wait. */
    interface Listener {
        void connected();

        void received(byte[] bytes);

        /**
         * @param error "" if the other side has closed the connection in order
         */
        void ended(String error);
    }

    private final VirtualTimeline timeline;
    private final Supplier<Process> program;
    private final Map<Integer, Listener> listeners = new HashMap<>();
    private @Nullable OutputStream requests;
    private int connectionCount;

    Dialer(VirtualTimeline timeline, Supplier<Process> program) {
        this.timeline = timeline;
        this.program = program;
    }

    /** Starts connecting, and returns the number of the connection. */
    int connect(InetSocketAddress address, Listener listener) {
        if (!(address.getAddress() instanceof Inet4Address host)) {
            throw new IllegalArgumentException("not an address of IPv4: " + address);
        }
        if (timeline.hasEnded()) {
            return 0;
        }
        int connection = ++connectionCount;
        listeners.put(connection, listener);
        ByteBuffer target = ByteBuffer.allocate(Integer.BYTES + Short.BYTES);
        target.put(host.getAddress()).putShort((short) address.getPort());
        request(OPEN, connection, target.flip());
        return connection;
    }

    /** Sends all bytes. The connection must be established. */
    void send(int connection, ByteBuffer bytes) {
        if (!timeline.hasEnded()) {
            request(DATA, connection, bytes);
        }
    }

    /** The listener hears nothing more. Idempotent. */
    void close(int connection) {
        if (!timeline.hasEnded() && listeners.remove(connection) != null) {
            request(CLOSE, connection, ByteBuffer.allocate(0));
        }
    }

    private void request(int kind, int connection, ByteBuffer bytes) {
        if (requests == null) {
            Process process = program.get();
            requests = process.getOutputStream();
            timeline.startThread("dialer", () -> listen(process));
        }
        ByteBuffer request = ByteBuffer.allocate(HEADER_BYTES + bytes.remaining());
        request.putInt(kind).putInt(connection).putInt(bytes.remaining()).put(bytes);
        try {
            requests.write(request.array());
            requests.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void listen(Process process) {
        DataInputStream events = new DataInputStream(process.getInputStream());
        byte[] first = new byte[HEADER_BYTES];
        try {
            while (!timeline.hasEnded()) {
                events.readFully(first);
                ByteBuffer header = ByteBuffer.wrap(first);
                int kind = header.getInt();
                int connection = header.getInt();
                byte[] bytes = new byte[header.getInt()];
                events.readFully(bytes);
                report(kind, connection, bytes);
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private void report(int kind, int connection, byte[] bytes) {
        Listener listener =
                kind == CLOSE ? listeners.remove(connection) : listeners.get(connection);
        if (listener == null) {
            return;
        }
        switch (kind) {
            case OPEN -> listener.connected();
            case DATA -> listener.received(bytes);
            default -> listener.ended(new String(bytes, StandardCharsets.UTF_8));
        }
    }

    /** The run must end, or the nodes would be blamed for the clients' silence. */
    private static VirtualTimeException failure(IOException cause) {
        return new VirtualTimeException(
                "virtual time does not work here, because the program that connects the clients has"
                        + " ended; use --no-virtual-time",
                cause);
    }
}
