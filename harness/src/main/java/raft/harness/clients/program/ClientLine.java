package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.support.os.Signal;

import java.io.IOException;

/** Carries the messages of one client: a process of its own, or its part of a shared one. */
interface ClientLine {
    void send(Message message) throws IOException;

    /** Returns the next message, or null at the end. */
    @Nullable Message next() throws IOException, Message.NotAMessageException;

    /** Ends the client, and returns at once. */
    void end();

    /** Returns the process that serves the client. */
    NodeProcess process();

    /** A process for one client. */
    record Own(NodeProcess process) implements ClientLine {
        @Override
        public void send(Message message) throws IOException {
            process.write(message.line());
            process.flush();
        }

        @Override
        public @Nullable Message next() throws IOException, Message.NotAMessageException {
            return process.output.next();
        }

        @Override
        public void end() {
            if (process.isAlive()) {
                process.signal(Signal.KILL);
            }
        }
    }
}
