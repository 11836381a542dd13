package raft.harness.virtual.scheduled;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/** Bytes for the scheduler. Each flush passes on what was written since the last. */
final class Outflow extends ByteArrayOutputStream {
    private final Consumer<byte[]> receiver;

    Outflow(Consumer<byte[]> receiver) {
        this.receiver = receiver;
    }

    @Override
    public synchronized void flush() {
        if (size() > 0) {
            receiver.accept(toByteArray());
            reset();
        }
    }
}
