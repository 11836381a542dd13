package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.cluster.Timeline;
import raft.harness.system.network.ClientNetwork;
import raft.harness.system.network.SocketGroup;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The clients' network in virtual time. A {@link Dialer} holds its connections. */
final class DialedNetwork implements ClientNetwork {
    private final VirtualTimeline timeline;
    private final Dialer dialer;
    private final Deadlines deadlines;

    /**
     * @param dialer starts harness/native/dialer.c on the clients' host; the first connection calls
     *     it, and it must not wait
     */
    DialedNetwork(VirtualTimeline timeline, Supplier<Process> dialer) {
        this.timeline = timeline;
        this.dialer = new Dialer(timeline, dialer);
        this.deadlines = new Deadlines(timeline);
    }

    @Override
    public Timeline timeline() {
        return timeline;
    }

    @Override
    public HttpClient newHttpClient(Duration connectTimeout, @Nullable Credentials credentials) {
        requirePlainText(credentials);
        return new DialedHttpClient(timeline, dialer, deadlines, connectTimeout);
    }

    @Override
    public SocketGroup newSockets() {
        return new DialedSockets(timeline, dialer);
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis) {
        deadlines.add(
                future,
                TimeUnit.MILLISECONDS.toNanos(millis),
                () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    static void requirePlainText(@Nullable Credentials credentials) {
        if (credentials != null) {
            throw new IllegalArgumentException("TLS needs real time");
        }
    }
}
