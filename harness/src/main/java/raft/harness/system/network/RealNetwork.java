package raft.harness.system.network;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.cluster.Timeline;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The network of this machine. */
final class RealNetwork implements ClientNetwork {
    static final ClientNetwork INSTANCE = new RealNetwork();

    private RealNetwork() {}

    @Override
    public Timeline timeline() {
        return Timeline.real();
    }

    @Override
    public HttpClient newHttpClient(Duration connectTimeout, @Nullable Credentials credentials) {
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(connectTimeout);
        if (credentials != null) {
            builder.sslContext(credentials.context());
        }
        return builder.build();
    }

    @Override
    public SocketGroup newSockets() throws IOException {
        return new RealSockets();
    }

    @Override
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis) {
        return future.orTimeout(millis, TimeUnit.MILLISECONDS);
    }
}
