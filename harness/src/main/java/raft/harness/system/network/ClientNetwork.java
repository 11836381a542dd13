package raft.harness.system.network;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.cluster.Timeline;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The network between the lab's own clients and the nodes: real or virtual. A driver that serves
 * both must take its connections from here, and follow the rules of the {@link #timeline}.
 */
public interface ClientNetwork {
    static ClientNetwork real() {
        return RealNetwork.INSTANCE;
    }

    Timeline timeline();

    /**
     * Returns a client for HTTP/1.1 that never repeats a POST request. After a ConnectException or
     * an HttpConnectTimeoutException, the request was certainly not sent.
     *
     * @param credentials null to connect without TLS; TLS needs real time
     */
    HttpClient newHttpClient(Duration connectTimeout, @Nullable Credentials credentials);

    SocketGroup newSockets() throws IOException;

    /** Like {@link CompletableFuture#orTimeout}. */
    <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis);
}
