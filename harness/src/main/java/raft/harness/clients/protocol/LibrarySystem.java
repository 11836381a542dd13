package raft.harness.clients.protocol;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultKind.Family;
import raft.harness.system.ImageSource;
import raft.harness.system.Placement;
import raft.harness.system.Start;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;
import raft.harness.system.network.ClientNetwork;

import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Tests a Java library that has no server of its own. The server in docker/systems/library wraps it
 * and speaks raft-node/PROTOCOL.md. Each library has a subfolder there with its adapter class,
 * {@code Member}.
 *
 * <p>The option {@code version} is the library's version.
 */
public final class LibrarySystem implements SystemUnderTest {
    private static final Set<String> FUNCTIONS = Set.of("read", "write", "cas", "delete");

    private final Path definition;
    private final String library;
    private final String name;
    private final ProtocolSystem server;
    private final Map<Family, String> cannot;
    private String version;

    /**
     * @param definition the folder with the image's Dockerfile
     * @param library the library's name in Maven Central, GROUP:ARTIFACT; the artifact is the
     *     system's name
     * @param version the version that runs if the user chooses none
     * @param cannot the faults that the library does not promise to survive, each with the reason
     */
    public LibrarySystem(
            Path definition, String library, String version, Map<Family, String> cannot) {
        this.definition = definition;
        this.library = library;
        this.name = library.substring(library.indexOf(':') + 1);
        this.server = ProtocolSystem.ofImage(name);
        this.version = version;
        this.cannot = cannot;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void configure(Map<String, String> options) {
        options.forEach((key, value) -> {
            if (!key.equals("version") || !value.matches("[0-9][0-9A-Za-z.-]*")) {
                throw noOption(key, value, "version=" + version + " or another version");
            }
            version = value;
        });
    }

    @Override
    public ImageSource image() {
        return new ImageSource.Folder(
                "raftlab/" + name, definition, Map.of("LIBRARY", library, "VERSION", version));
    }

    @Override
    public Start start(Placement placement) {
        return server.start(placement);
    }

    @Override
    public SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink) {
        return clients(nodes, nowNanos, sink, ClientNetwork.real());
    }

    @Override
    public SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink,
            ClientNetwork network) {
        return server.clients(nodes, nowNanos, sink, network);
    }

    @Override
    public String whyNoVirtualTime() {
        return "";
    }

    @Override
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        return server.status(http, node, address, timeoutMillis);
    }

    @Override
    public boolean serves(String function) {
        return FUNCTIONS.contains(function);
    }

    @Override
    public Map<Family, String> cannot() {
        return cannot;
    }
}
