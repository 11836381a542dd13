package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Timeline;
import raft.harness.support.files.Secrets;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Starts the clients of one cluster, whatever they are for. Each gets a process of its own, unless
 * the program offers to serve them all in one.
 */
final class ClientLauncher implements AutoCloseable {
    private final ClientHost host;
    private final Program program;
    private final Secrets secrets;
    private final SortedMap<String, String> addresses = new TreeMap<>();

    /** What clients may know beyond their own node. It is replaced, and never changed. */
    private volatile ObjectNode news = Message.JSON.createObjectNode();

    // Guarded by this.
    private @Nullable SharedProcess shared;
    private boolean closed;

    ClientLauncher(Program program, Map<String, InetSocketAddress> nodes) {
        this(program, nodes, new Secrets());
    }

    ClientLauncher(Program program, Map<String, InetSocketAddress> nodes, Secrets secrets) {
        this(ClientHost.MACHINE, program, nodes, secrets);
    }

    ClientLauncher(
            ClientHost host,
            Program program,
            Map<String, InetSocketAddress> nodes,
            Secrets secrets) {
        this.host = host;
        this.secrets = secrets;
        this.program = program;
        nodes.forEach((name, at) ->
                addresses.put(name, at.getAddress().getHostAddress() + ":" + at.getPort()));
        addresses.forEach(news.putObject("addresses")::put);
    }

    /** Returns the program's name for messages. */
    String name() {
        return program.name();
    }

    List<String> names() {
        return List.copyOf(addresses.keySet());
    }

    String address(String node) {
        String address = addresses.get(node);
        if (address == null) {
            throw new IllegalArgumentException("no node is called " + node);
        }
        return address;
    }

    /** Hands a secret to all clients, with their next request. The lab never saves it. */
    synchronized void tell(String secret) {
        secrets.add(secret);
        news = news.deepCopy().put("secret", secret);
    }

    /** Hands what one HTTP client has learned about the store's answers to all clients. */
    synchronized void tellIdioms(JsonNode idioms) {
        news = news.deepCopy().set("idioms", idioms);
    }

    Timeline timeline() {
        return host.timeline();
    }

    Secrets secrets() {
        return secrets;
    }

    ObjectNode news() {
        return news;
    }

    /**
     * Starts a client for a node, and sends it init.
     *
     * @param folder for the standard error of a new process
     */
    RunningClient start(String node, Path folder) throws IOException {
        ClientLine line;
        synchronized (this) {
            if (closed) {
                throw new IOException("the run has ended");
            }
            line = shared == null ? null : shared.open();
            shared = line == null ? null : shared;
        }
        var client =
                new RunningClient(
                        this,
                        line != null
                                ? line
                                : new ClientLine.Own(
                                        NodeProcess.client(host, program, node, folder)));
        client.send(new Init(node, names(), 0, 0, false).to(address(node)));
        return client;
    }

    synchronized boolean sharesProcess() {
        return shared != null;
    }

    /** Takes a process that offers to serve all clients, and returns its first client's line. */
    synchronized ClientLine share(ClientLine.Own offered) {
        if (shared != null || closed) {
            return offered;
        }
        shared = new SharedProcess(offered.process(), timeline());
        ClientLine first = shared.open();
        return first == null ? offered : first;
    }

    @Override
    public void close() {
        SharedProcess last;
        synchronized (this) {
            closed = true;
            last = shared;
            shared = null;
        }
        if (last != null) {
            last.kill();
        }
    }
}
