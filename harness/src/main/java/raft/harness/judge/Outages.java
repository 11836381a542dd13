package raft.harness.judge;

import java.util.function.Consumer;

/**
 * The outages of one fault, or of a whole run. Writes and reads are also measured apart, because a
 * store that has stopped taking writes often still answers reads.
 */
public record Outages(Outage any, Outage writes, Outage reads) {
    static Outages from(long startNanos) {
        return new Outages(new Outage(startNanos), new Outage(startNanos), new Outage(startNanos));
    }

    void succeeded(boolean isRead, long invokedNanos, long nanos) {
        any.succeeded(invokedNanos, nanos);
        (isRead ? reads : writes).succeeded(invokedNanos, nanos);
    }

    void forEach(Consumer<Outage> action) {
        action.accept(any);
        action.accept(writes);
        action.accept(reads);
    }
}
