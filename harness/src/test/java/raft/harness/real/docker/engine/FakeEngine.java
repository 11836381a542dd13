package raft.harness.real.docker.engine;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A server on the loopback address that answers some requests of Docker's API. */
public final class FakeEngine implements AutoCloseable {
    private final Map<String, HttpHandler> handlers = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    public FakeEngine() throws IOException {
        answer(
                "/version",
                200,
                "{\"Version\":\"28.5.2\",\"ApiVersion\":\"1.51\",\"Arch\":\"arm64\"}");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext(
                "/",
                exchange -> {
                    String path =
                            exchange.getRequestURI().getPath().replaceFirst("^/v1\\.\\d+", "");
                    handlers.getOrDefault(path, other -> send(other, 404, "{}")).handle(exchange);
                    exchange.close();
                });
        server.start();
    }

    /** Sets the handler of a path, which is given without the API's version. */
    public void on(String path, HttpHandler handler) {
        handlers.put(path, handler);
    }

    public void answer(String path, int status, String json) {
        on(path, exchange -> send(exchange, status, json));
    }

    /** Begins an answer. The handler may write more. */
    public static void send(HttpExchange exchange, int status, String json) throws IOException {
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(json.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
    }

    public String host() {
        return "tcp://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Connects with these environment variables. */
    public Engine connect(Map<String, String> environment) throws EngineException {
        Map<String, String> all = new HashMap<>(environment);
        all.put("DOCKER_HOST", host());
        return Engine.connect(new DockerSettings(all));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
