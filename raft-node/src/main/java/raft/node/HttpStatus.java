package raft.node;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;

import javax.net.ssl.SSLParameters;

/**
 * Serves a node's status over HTTP, for people, monitors and the harness. Requests never change the
 * node.
 *
 * <pre>
 * GET /status                    the node's status as one JSON object
 * GET /metrics                   metrics for Prometheus
 * GET /health                    200 while the event loop answers, otherwise 503
 * GET /log?from=I&amp;count=N        up to N log entries, starting at index I
 * GET /trace?after=N&amp;count=M      up to M lines of the {@link Trace} after line N
 * </pre>
 */
final class HttpStatus {
    private static final String JSON = "application/json";
    private static final String JSON_LINES = "application/x-ndjson";
    private static final String PLAIN = "text/plain; charset=utf-8";

    /** Maximum number of simultaneous requests. It limits the memory that answers use. */
    private static final int CONCURRENT_MAX = 16;

    private final HttpServer server;
    private final Source source;
    private final Semaphore permits = new Semaphore(CONCURRENT_MAX);

    /** Provides the data for the answers. */
    interface Source {
        Status status() throws TimeoutException, InterruptedException;

        LogView log(long fromIndex, int countMax) throws TimeoutException, InterruptedException;

        /** Returns the lines of {@link Trace#after}. */
        String trace(long after, int countMax);

        Timings timings();
    }

    private record Answer(int code, String type, String body) {
        static Answer ok(String type, String body) {
            return new Answer(200, type, body);
        }
    }

    /** The query string is invalid; the message says why. */
    private static final class BadQueryException extends Exception {
        private static final long serialVersionUID = 1;

        BadQueryException(String message) {
            super(message);
        }
    }

    /**
     * Binds the address; {@link #start} starts serving.
     *
     * @param certificates null to serve without TLS
     */
    HttpStatus(InetSocketAddress address, @Nullable Certificates certificates, Source source)
            throws IOException {
        this.source = source;
        // These timeouts disconnect slow clients. Set them first: the JDK reads them only when it
        // creates its first HTTP server.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        System.setProperty("sun.net.httpserver.maxRspTime", "10");
        server =
                certificates == null
                        ? HttpServer.create(address, 0)
                        : secured(address, certificates);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::serve);
    }

    private static HttpServer secured(InetSocketAddress address, Certificates certificates)
            throws IOException {
        HttpsServer secured = HttpsServer.create(address, 0);
        secured.setHttpsConfigurator(
                new HttpsConfigurator(certificates.context()) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters tls = getSSLContext().getDefaultSSLParameters();
                        tls.setNeedClientAuth(true);
                        tls.setProtocols(Credentials.protocols());
                        parameters.setSSLParameters(tls);
                    }
                });
        return secured;
    }

    void start() {
        server.start();
    }

    InetSocketAddress address() {
        return server.getAddress();
    }

    void stop() {
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!permits.tryAcquire()) {
                send(exchange, new Answer(503, PLAIN, "Too many requests; try again later.\n"));
                return;
            }
            try {
                send(exchange, answer(exchange));
            } finally {
                permits.release();
            }
        }
    }

    private Answer answer(HttpExchange exchange) {
        String path = exchange.getRequestURI().getPath();
        String query = exchange.getRequestURI().getRawQuery();
        try {
            Answer answer =
                    switch (path) {
                        case "/status" -> Answer.ok(JSON, source.status().json() + "\n");
                        case "/metrics" ->
                                Answer.ok(
                                        Metrics.CONTENT_TYPE,
                                        Metrics.text(source.status(), source.timings()));
                        case "/health" -> health();
                        case "/log" -> log(query);
                        case "/trace" -> trace(query);
                        default ->
                                new Answer(
                                        404,
                                        PLAIN,
                                        "Unknown path. Use /status, /metrics, /health,"
                                                + " /log?from=I&count=N or"
                                                + " /trace?after=N&count=M.\n");
                    };
            boolean reads = exchange.getRequestMethod().equals("GET");
            return reads || answer.code() == 404
                    ? answer
                    : new Answer(405, PLAIN, "Only GET requests are allowed.\n");
        } catch (BadQueryException e) {
            return new Answer(400, PLAIN, e.getMessage() + "\n");
        } catch (TimeoutException | InterruptedException e) {
            String error = "{\"healthy\":false,\"error\":\"the event loop does not answer\"}\n";
            return new Answer(503, JSON, error);
        }
    }

    private Answer health() throws TimeoutException, InterruptedException {
        Json json = new Json().beginObject().field("healthy", true);
        json.field("leader", source.status().leader());
        return Answer.ok(JSON, json.endObject() + "\n");
    }

    private Answer log(@Nullable String query)
            throws BadQueryException, TimeoutException, InterruptedException {
        long from = number(query, "from", 1, Long.MAX_VALUE);
        int count = (int) number(query, "count", LogView.COUNT_DEFAULT, LogView.COUNT_MAX);
        return Answer.ok(JSON, source.log(from, count).json() + "\n");
    }

    private Answer trace(@Nullable String query) throws BadQueryException {
        long after = number(query, "after", 0, Long.MAX_VALUE);
        int count = (int) number(query, "count", Trace.LINE_COUNT_MAX, Trace.LINE_COUNT_MAX);
        return Answer.ok(JSON_LINES, source.trace(after, count));
    }

    private static long number(@Nullable String query, String name, long fallback, long max)
            throws BadQueryException {
        for (String part : query == null ? new String[0] : query.split("&", -1)) {
            if (part.startsWith(name + "=")) {
                String text = part.substring(name.length() + 1);
                long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
                if (number < 0 || number > max) {
                    throw new BadQueryException(
                            name + " must be a number from 0 to " + max + ", not '" + text + "'.");
                }
                return number;
            }
        }
        return fallback;
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", answer.type());
        exchange.sendResponseHeaders(answer.code(), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }
}
