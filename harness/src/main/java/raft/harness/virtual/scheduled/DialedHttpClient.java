package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Authenticator;
import java.net.ConnectException;
import java.net.CookieHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * HTTP/1.1 with keep-alive over the {@link Dialer}. It throws the exceptions of Java's own client,
 * but a request's timeout also covers the body of the answer.
 *
 * <p>A request leaves the lab only after its connection is established. So an exception about
 * connecting proves that the request was not sent. Only a GET request is repeated, if a connection
 * that was used before ends without an answer.
 */
final class DialedHttpClient extends HttpClient {
    private final VirtualTimeline timeline;
    private final Dialer dialer;
    private final Deadlines deadlines;
    private final Duration connectTimeout;
    private final List<Connection> connections = new ArrayList<>();
    private boolean isShutdown;

    DialedHttpClient(
            VirtualTimeline timeline, Dialer dialer, Deadlines deadlines, Duration connectTimeout) {
        this.timeline = timeline;
        this.dialer = dialer;
        this.deadlines = deadlines;
        this.connectTimeout = connectTimeout;
    }

    private static final class Exchange {
        final HttpRequest request;
        final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
        Connection connection;

        Exchange(HttpRequest request, Connection connection) {
            this.request = request;
            this.connection = connection;
        }
    }

    private final class Connection implements Dialer.Listener {
        private final InetSocketAddress address;
        private final CompletableFuture<Boolean> connecting = new CompletableFuture<>();
        private final ByteArrayOutputStream input = new ByteArrayOutputStream();
        private int number;
        private boolean hasAnswered;

        /** Null while the connection is idle. */
        private @Nullable Exchange exchange;

        Connection(InetSocketAddress address) {
            this.address = address;
        }

        void begin(Exchange next) {
            exchange = next;
            next.connection = this;
            if (connecting.isDone()) {
                dialer.send(number, HttpRequests.encode(next.request));
            }
        }

        @Override
        public void connected() {
            connecting.complete(true);
            if (exchange != null) {
                dialer.send(number, HttpRequests.encode(exchange.request));
            }
        }

        @Override
        public void received(byte[] bytes) {
            input.writeBytes(bytes);
            parse(false);
        }

        @Override
        public void ended(String error) {
            if (!connecting.isDone()) {
                close(new ConnectException(error));
                return;
            }
            if (hasAnswered
                    && input.size() == 0
                    && exchange != null
                    && exchange.request.method().equals("GET")) {
                drop();
                connectionTo(address).begin(exchange);
                return;
            }
            if (error.isEmpty() && input.size() > 0) {
                parse(true);
            }
            close(new IOException(error.isEmpty() ? "the node closed the connection" : error));
        }

        private void parse(boolean isAtEnd) {
            Exchange current = exchange;
            try {
                if (current == null) {
                    throw new IOException("an answer without a request");
                }
                HttpAnswer answer = HttpAnswer.parse(input.toByteArray(), isAtEnd);
                if (answer != null) {
                    exchange = null;
                    hasAnswered = true;
                    input.reset();
                    if (!answer.keepsAlive()) {
                        drop();
                    }
                    current.answer.complete(answer);
                }
            } catch (IOException e) {
                close(e);
            }
        }

        void expire() {
            close(
                    connecting.isDone()
                            ? new HttpTimeoutException("request timed out")
                            : new HttpConnectTimeoutException("HTTP connect timed out"));
        }

        private void drop() {
            connecting.complete(false);
            connections.remove(this);
            dialer.close(number);
        }

        void close(IOException reason) {
            drop();
            if (exchange != null) {
                exchange.answer.completeExceptionally(reason);
            }
        }
    }

    private Connection connectionTo(InetSocketAddress address) {
        for (Connection connection : connections) {
            if (connection.exchange == null && connection.address.equals(address)) {
                return connection;
            }
        }
        Connection connection = new Connection(address);
        connection.number = dialer.connect(address, connection);
        connections.add(connection);
        deadlines.add(connection.connecting, connectTimeout.toNanos(), connection::expire);
        return connection;
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request, HttpResponse.BodyHandler<T> handler) {
        if (isShutdown || timeline.hasEnded()) {
            return CompletableFuture.failedFuture(new IOException("closed"));
        }
        var address =
                new InetSocketAddress(
                        InetAddress.ofLiteral(request.uri().getHost()), request.uri().getPort());
        Exchange exchange = new Exchange(request, connectionTo(address));
        exchange.connection.begin(exchange);
        request.timeout()
                .ifPresent(limit ->
                        deadlines.add(
                                exchange.answer,
                                limit.toNanos(),
                                () -> exchange.connection.expire()));
        return exchange.answer.thenCompose(answer -> answer.toResponse(request, handler));
    }

    @Override
    public <T> CompletableFuture<HttpResponse<T>> sendAsync(
            HttpRequest request,
            HttpResponse.BodyHandler<T> handler,
            HttpResponse.PushPromiseHandler<T> unused) {
        return sendAsync(request, handler);
    }

    @Override
    public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> handler)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<T>> response = sendAsync(request, handler);
        timeline.await(response, Timeline.FOREVER);
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
        }
    }

    @Override
    public void shutdownNow() {
        if (!timeline.hasEnded()) {
            isShutdown = true;
            List.copyOf(connections).forEach(one -> one.close(new IOException("closed")));
        }
    }

    @Override
    public Optional<Duration> connectTimeout() {
        return Optional.of(connectTimeout);
    }

    @Override
    public Version version() {
        return Version.HTTP_1_1;
    }

    @Override
    public Redirect followRedirects() {
        return Redirect.NEVER;
    }

    @Override
    public Optional<CookieHandler> cookieHandler() {
        return Optional.empty();
    }

    @Override
    public Optional<ProxySelector> proxy() {
        return Optional.empty();
    }

    @Override
    public Optional<Authenticator> authenticator() {
        return Optional.empty();
    }

    @Override
    public Optional<Executor> executor() {
        return Optional.empty();
    }

    @Override
    public SSLContext sslContext() {
        throw new UnsupportedOperationException("TLS needs real time");
    }

    @Override
    public SSLParameters sslParameters() {
        return new SSLParameters();
    }
}
