package raft.harness.search.serve;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Html;
import raft.harness.explain.report.HtmlPageFrame;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.RunsPage;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.SearchSummary;
import raft.harness.search.SearchPage;
import raft.harness.search.nightly.SavedNight;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Serves all runs to browsers on this machine.
 *
 * <p>{@code /} shows the list of runs, and {@code /api/runs} returns it as JSON. Other URLs name
 * files and folders below the folder of all runs. For a run's folder, the server shows the report,
 * and for a search's its findings.
 *
 * <p>The server listens on the loopback address only, and the Host header must name that address.
 * Without this check, a foreign web page in the same browser could point its own domain at
 * 127.0.0.1 and read everything (DNS rebinding).
 */
public final class RunServer implements AutoCloseable {
    private static final String HTML = "text/html; charset=utf-8";
    private static final String PAGE_POLICY =
            "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src"
                    + " data: blob:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";
    private static final String FILE_POLICY = "default-src 'none'; sandbox";

    private final Path root;
    private final HttpServer server;
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

    private RunServer(Path root, HttpServer server) {
        this.root = root;
        this.server = server;
    }

    /**
     * Starts a server.
     *
     * @param root the folder of all runs
     * @param port 0 for any free port
     * @throws IOException if the port is not available
     */
    public static RunServer start(Path root, int port) throws IOException {
        HttpServer http =
                HttpServer.create(
                        new InetSocketAddress(
                                InetAddress.getByAddress("localhost", new byte[] {127, 0, 0, 1}),
                                port),
                        64);
        RunServer server = new RunServer(root, http);
        http.createContext("/", server::handle);
        http.setExecutor(server.workers);
        http.start();
        return server;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        workers.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try {
            exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
            exchange.getResponseHeaders().set("Cross-Origin-Resource-Policy", "same-origin");
            exchange.getResponseHeaders().set("Referrer-Policy", "no-referrer");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            String method = exchange.getRequestMethod();
            if (!method.equals("GET") && !method.equals("HEAD")) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                message(exchange, 405, "This server is read-only.");
            } else if (!namesLoopback(exchange.getRequestHeaders().getFirst("Host"))) {
                message(exchange, 421, "This server answers to localhost only.");
            } else {
                answer(exchange);
            }
        } catch (IOException e) {
            // The browser closed the connection, or the disk failed. An answer is no longer
            // possible.
        } catch (RuntimeException e) {
            message(exchange, 500, "This page could not be created: " + e);
        } finally {
            exchange.close();
        }
    }

    /** Returns whether a Host header names this machine's loopback address, with any port. */
    static boolean namesLoopback(@Nullable String host) {
        if (host == null) {
            return false;
        }
        String name = host.toLowerCase(Locale.ROOT).replaceFirst(":\\d{1,5}$", "");
        return name.equals("localhost") || name.equals("127.0.0.1") || name.equals("[::1]");
    }

    private void answer(HttpExchange exchange) throws IOException {
        String raw = exchange.getRequestURI().getRawPath();
        switch (raw) {
            case "/" -> {
                boolean nights = Files.exists(root.resolve("nightly/index.html"));
                page(
                        exchange,
                        RunsPage.html(
                                SavedNight.withoutCanaries(root, new RunList(root).read()),
                                nights));
            }
            case "/api/runs" ->
                    send(
                            exchange,
                            200,
                            "application/json",
                            FILE_POLICY,
                            JsonMapper.shared().writeValueAsString(new RunList(root).read()));
            default -> {
                Path path = RequestPathResolver.resolve(root, raw);
                if (path == null) {
                    message(exchange, 404, "There is no such run or file.");
                } else if (Files.isDirectory(path)) {
                    folder(exchange, raw, path);
                } else {
                    file(exchange, path);
                }
            }
        }
    }

    private void folder(HttpExchange exchange, String raw, Path folder) throws IOException {
        Path index = RequestPathResolver.resolve(root, raw + "index.html");
        if (!raw.endsWith("/")) {
            // Without the final slash, the browser would resolve the page's relative links
            // incorrectly.
            exchange.getResponseHeaders().set("Location", raw + "/");
            message(exchange, 301, "See " + raw + "/");
        } else if (SavedRun.isOne(folder)) {
            page(exchange, ReportPage.html(folder, 0, Long.MAX_VALUE, "/"));
        } else if (SearchSummary.isSearch(folder)) {
            page(exchange, SearchPage.html(folder, folder, "<a href=\"/\">← All runs</a>"));
        } else if (index != null && Files.isRegularFile(index)) {
            file(exchange, index);
        } else {
            page(exchange, listing(raw, folder));
        }
    }

    private static String listing(String raw, Path folder) throws IOException {
        StringBuilder body = new StringBuilder("<div class=\"head\"><div><h1>");
        body.append(Html.text(folder.getFileName().toString())).append("</h1></div></div>");
        body.append("<section><ul>");
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (!name.startsWith(".")) {
                    String slash = Files.isDirectory(entry) ? "/" : "";
                    body.append("<li><a href=\"")
                            .append(Html.text(raw + encoded(name) + slash))
                            .append("\">")
                            .append(Html.text(name + slash))
                            .append("</a></li>");
                }
            }
        }
        return HtmlPageFrame.of(
                folder.getFileName().toString(),
                "<a href=\"/\">← All runs</a>",
                body.append("</ul></section>").toString(),
                Map.of());
    }

    private static String encoded(String name) {
        return java.net.URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /**
     * Sends a file. Only the lab's own pages are sent as HTML; other files are sent as text or JSON
     * that cannot run scripts.
     */
    private static void file(HttpExchange exchange, Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            message(exchange, 404, "This is not a regular file.");
            return;
        }
        String name = file.getFileName().toString();
        boolean ours = name.equals("index.html") || name.equals(ReportPage.FILE);
        exchange.getResponseHeaders()
                .set(
                        "Content-Type",
                        ours
                                ? HTML
                                : name.endsWith(".json")
                                        ? "application/json"
                                        : "text/plain; charset=utf-8");
        exchange.getResponseHeaders()
                .set("Content-Security-Policy", ours ? PAGE_POLICY : FILE_POLICY);
        long size = Files.size(file);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(200, -1);
            return;
        }
        exchange.sendResponseHeaders(200, size == 0 ? -1 : size);
        try (InputStream in = Files.newInputStream(file);
                OutputStream out = exchange.getResponseBody()) {
            // A history may grow while it is sent. Send only as many bytes as the header promised.
            byte[] buffer = new byte[1 << 16];
            for (long left = size; left > 0; ) {
                int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
                if (read < 0) {
                    break;
                }
                out.write(buffer, 0, read);
                left -= read;
            }
        }
    }

    private static void page(HttpExchange exchange, String html) throws IOException {
        send(exchange, 200, HTML, PAGE_POLICY, html);
    }

    private static void message(HttpExchange exchange, int status, String words)
            throws IOException {
        send(exchange, status, "text/plain; charset=utf-8", FILE_POLICY, words + "\n");
    }

    private static void send(
            HttpExchange exchange, int status, String type, String policy, String text)
            throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.getResponseHeaders().set("Content-Security-Policy", policy);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        exchange.sendResponseHeaders(status, bytes.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }
}
