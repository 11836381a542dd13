package raftlab;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/** The node that a client talks to. Each client has an object of its own. */
public final class Node {
    private static final int RAW_LENGTH_MAX = 300;

    /** The answer to an HTTP request. */
    public record Answer(int status, String text) {}

    /** Created at the first use, because that is slow. */
    private static final class Http {
        static final HttpClient CLIENT;

        static {
            // Java would send a GET again after a lost connection, and a GET may be a write.
            System.setProperty("jdk.httpclient.redirects.retrylimit", "1");
            CLIENT =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .proxy(HttpClient.Builder.NO_PROXY)
                            .build();
        }
    }

    private final Cluster cluster;
    private final String name;
    private final String host;
    private final int port;

    // Another thread closes these when a request's time is up.
    private volatile @Nullable Socket socket;
    private volatile @Nullable Object kept;

    private InputStream input = InputStream.nullInputStream();
    private boolean usesSocket;
    private @Nullable Callable<?> factory;
    private volatile String raw = "";
    private boolean answerMayBeCut;

    Node(Cluster cluster, String name, String address) {
        this.cluster = cluster;
        this.name = name;
        this.host = address.substring(0, address.lastIndexOf(':'));
        this.port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Returns the lab's name for this node, such as "n1". */
    public String name() {
        return name;
    }

    /** Returns the position of this node among {@link #names}, from 0. */
    public int index() {
        return names().indexOf(name);
    }

    public String host() {
        return host;
    }

    /** Returns the port for clients. */
    public int port() {
        return port;
    }

    /** Returns the names of all nodes. */
    public List<String> names() {
        return cluster.names();
    }

    /** Returns all nodes, including those that are not members at the moment. */
    public List<Node> all() {
        return cluster.nodes();
    }

    /** Returns what the step after the first start has returned, or null. */
    public @Nullable String secret() {
        return cluster.secret();
    }

    /**
     * Returns an object that lives from request to request, such as a library's connection. After
     * an error with an unknown outcome, the kit closes it, and the factory makes a new one.
     */
    @SuppressWarnings("unchecked") // A client keeps one kind of object.
    public <T> T keep(Callable<T> newOne) throws Exception {
        factory = newOne;
        Object known = kept;
        if (known == null) {
            known = Objects.requireNonNull(newOne.call(), "the factory returned null");
            kept = known;
        }
        return (T) known;
    }

    /** Returns the connection to the node. After an error, the next request gets a new one. */
    public Socket connect() throws IOException {
        usesSocket = true;
        Socket open = socket;
        if (open == null) {
            open = new Socket();
            socket = open;
            open.setTcpNoDelay(true);
            open.connect(new InetSocketAddress(host, port));
            input = new BufferedInputStream(open.getInputStream());
        }
        return open;
    }

    public void send(byte[] data) throws IOException {
        connect().getOutputStream().write(data);
    }

    /** Returns exactly this many bytes. */
    public byte[] receive(int count) throws IOException {
        connect();
        byte[] data = input.readNBytes(count);
        if (data.length < count) {
            throw new EOFException("the node closed the connection");
        }
        return data;
    }

    /** Returns the next line, without its end. */
    public String receiveLine() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte next = receive(1)[0]; next != '\n'; next = receive(1)[0]) {
            bytes.write(next);
        }
        String line = bytes.toString(UTF_8).replaceFirst("\r$", "");
        raw = line;
        return line;
    }

    /** Sends a line, and returns the line that answers it. */
    public String ask(String line) throws IOException {
        send((line + "\n").getBytes(UTF_8));
        return receiveLine();
    }

    /**
     * Sends one request. Follows no redirect.
     *
     * @param headers names and values in turn
     */
    public Answer http(String method, String path, @Nullable String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://" + host + ":" + port + path));
        if (body == null) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            boolean isJson = body.startsWith("{") || body.startsWith("[");
            request.method(method, HttpRequest.BodyPublishers.ofString(body))
                    .setHeader(
                            "Content-Type",
                            isJson ? "application/json" : "application/x-www-form-urlencoded");
        }
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        HttpResponse<String> got =
                Http.CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
        HttpHeaders head = got.headers();
        answerMayBeCut =
                got.statusCode() == 200
                        && got.body().isEmpty()
                        && head.firstValue("Content-Length").isEmpty()
                        && head.firstValue("Transfer-Encoding").isEmpty();
        raw = got.statusCode() + " " + got.body();
        return new Answer(got.statusCode(), got.body());
    }

    /** Closes the connection. */
    public void close() {
        Socket open = socket;
        socket = null;
        closeQuietly(open);
    }

    /**
     * Opens again what an error has closed. This comes before the user's function, so a failure
     * proves that the request was not sent.
     *
     * @param wasRefused whether the node has refused the last connection
     */
    void reopen(boolean wasRefused) throws Exception {
        if (usesSocket) {
            connect();
        } else if (wasRefused) {
            new Socket(host, port).close();
        }
        if (factory != null) {
            keep(factory);
        }
    }

    /** Closes the connection and the kept object, which may take long. */
    void closeAll() {
        close();
        Object known = kept;
        kept = null;
        closeQuietly(known);
    }

    private static void closeQuietly(@Nullable Object thing) {
        try {
            if (thing instanceof AutoCloseable open) {
                open.close();
            }
        } catch (Exception e) {
            // It is of no use any more, whether closed or not.
        }
    }

    /** Returns a new object for the same node, which shares no connection with this one. */
    Node successor() {
        Node next = new Node(cluster, name, host + ":" + port);
        next.usesSocket = usesSocket;
        return next;
    }

    void beginRequest() {
        raw = "";
        answerMayBeCut = false;
    }

    /** Returns the node's last answer to the current request, or "". */
    String raw() {
        String last = raw;
        return last.substring(0, Math.min(last.length(), RAW_LENGTH_MAX));
    }

    /** Whether the last HTTP answer was a success with neither a text nor a length. */
    boolean answerMayBeCut() {
        return answerMayBeCut;
    }
}
