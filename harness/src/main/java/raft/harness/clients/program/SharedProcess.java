package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A process that serves many clients. Each message names its client in the field "client", except
 * those of the first client, which began before the process had offered this.
 */
final class SharedProcess {
    private static final String CLIENT = "client";

    private final ClientLine.Own whole;
    private final Timeline timeline;
    private final Object writing = new Object();
    private volatile Message.@Nullable NotAMessageException broken;

    // Guarded by this.
    private final Map<Long, Part> parts = new HashMap<>();
    private long nextNumber;
    private boolean hasEnded;

    SharedProcess(NodeProcess process, Timeline timeline) {
        this.whole = new ClientLine.Own(process);
        this.timeline = timeline;
    }

    /** Returns the line of one more client, or null if the process has ended. */
    synchronized @Nullable ClientLine open() {
        if (hasEnded) {
            return null;
        }
        Part part = new Part(nextNumber++);
        parts.put(part.number, part);
        if (part.number == 0) {
            timeline.startThread("shared-client", this::distribute);
        }
        return part;
    }

    private void distribute() {
        try {
            for (Message message = whole.next(); message != null; message = whole.next()) {
                deliver(message);
            }
        } catch (Message.NotAMessageException e) {
            broken = e;
            whole.end();
        } catch (IOException e) {
            // The process has ended, which each client learns below.
        }
        synchronized (this) {
            hasEnded = true;
            parts.values().forEach(part -> part.inbox.add(Optional.empty()));
        }
    }

    private synchronized void deliver(Message message) {
        Part part = parts.get(message.body().path(CLIENT).asLong(0));
        if (part != null && message.body() instanceof ObjectNode body) {
            body.remove(CLIENT);
            part.inbox.add(Optional.of(message));
        }
    }

    /** Kills the process, and waits a few seconds at most until it is gone. */
    void kill() {
        whole.process().kill();
    }

    private final class Part implements ClientLine {
        final long number;

        /** An empty element is the end. */
        final BlockingQueue<Optional<Message>> inbox = new LinkedBlockingQueue<>();

        private volatile String node = "";

        Part(long number) {
            this.number = number;
        }

        @Override
        public void send(Message message) throws IOException {
            node = message.to();
            ObjectNode body = (ObjectNode) message.body().deepCopy();
            Message numbered =
                    Message.of(message.from(), node, number == 0 ? body : body.put(CLIENT, number));
            synchronized (writing) {
                whole.send(numbered);
            }
        }

        @Override
        public @Nullable Message next() throws IOException, Message.NotAMessageException {
            Optional<Message> next;
            try {
                next = Objects.requireNonNull(timeline.poll(inbox, Timeline.FOREVER));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
            if (next.isEmpty()) {
                inbox.add(next);
                Message.NotAMessageException problem = broken;
                if (problem != null) {
                    throw problem;
                }
            }
            return next.orElse(null);
        }

        @Override
        public void end() {
            synchronized (SharedProcess.this) {
                if (parts.remove(number) == null) {
                    return;
                }
            }
            inbox.add(Optional.empty());
            try {
                send(Message.of("c0", node, Message.JSON.createObjectNode().put("type", "close")));
            } catch (IOException e) {
                // The whole process has ended.
            }
        }

        @Override
        public NodeProcess process() {
            return whole.process();
        }
    }
}
