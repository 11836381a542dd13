package raft.harness.real.netns;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Hosts;
import raft.harness.real.host.NodeHost;
import raft.harness.real.host.Tool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The namespaces of one cluster. A bridge joins the nodes' networks; the clients run in the network
 * of that bridge.
 */
public final class LocalHosts implements Hosts {
    /** A folder of its own for each node, which survives restarts. */
    public static final String DATA_FOLDER = LocalDisk.DATA;

    /** The folder with a node's configuration files. No disk fault reaches it. */
    public static final String FILES_FOLDER = LocalDisk.SCRATCH + "/files";

    /** In virtual time, the fixed name of the folder with programs that the lab has compiled. */
    public static final String BUILT_FOLDER = LocalDisk.SCRATCH + "/built";

    /** The folder with the programs of harness/native. */
    public static final String TOOLS_FOLDER = LocalDisk.TOOLS;

    /** These addresses exist only inside the lab's namespaces. */
    static final String SUBNET = "10.9.0.";

    /** In virtual time, the address of the clients' host. */
    public static final String CLIENT_ADDRESS = SUBNET + 2;

    private static final long COMMAND_MILLIS = 20_000;
    private static final long WATCH_NANOS = 100_000_000;

    private final LocalShell outer;
    private final Path runFolder;
    private final List<LocalNode> nodes;
    private final Layout layout;
    private final List<LocalHost> all = new ArrayList<>();
    private final ExecutorService workers =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("namespaces-", 0).daemon(true).factory());
    private final List<LocalNode> guests = new ArrayList<>();
    private final List<LocalHost> guestHosts = new ArrayList<>();
    private String whyNoTools = "";

    /** The program that carries the packets, or null if the bridge does. */
    private @Nullable Path relay;

    /**
     * @throws IOException with one sentence for the user
     */
    public LocalHosts(Path runFolder, List<LocalNode> nodes, Workplace place) throws IOException {
        this.runFolder = runFolder.toAbsolutePath();
        this.nodes = List.copyOf(nodes);
        this.outer = Namespaces.create();
        try {
            this.layout = Layout.of(place, nodes, Namespaces.protectFiles(outer));
        } catch (IOException | RuntimeException e) {
            outer.close();
            throw e;
        }
    }

    /** Returns the address of the node with this index. */
    public static String address(int index) {
        return SUBNET + (11 + index);
    }

    /** Returns the words that run a program in the clients' network. */
    public List<String> launcher() {
        return Stream.concat(
                        Namespaces.enterNetwork(outer.pid()).stream(),
                        layout.user().forClients().stream())
                .toList();
    }

    /** Lets {@link #create} add a host for the clients, with layers like a node's. */
    public void addClientHost() {
        guests.add(new LocalNode("clients", CLIENT_ADDRESS, 0, "", Map.of(), Map.of()));
    }

    public LocalHost clientHost() {
        return guestHosts.getFirst();
    }

    public List<LocalHost> nodeHosts() {
        return List.copyOf(all);
    }

    /** Returns the words that make a program root for all these namespaces. */
    public List<String> asRoot() {
        return Namespaces.enterUser(outer.pid());
    }

    /** Returns the words that make a program of {@link #asRoot} the user again. */
    public List<String> asUser() {
        return layout.user().forClients();
    }

    /** Adds the limits of the lab that nodes have met. */
    public ClusterReport withHindrances(ClusterReport report, List<Exit> exits) {
        return DiskLimits.addTo(report, hindrances().toList(), exits);
    }

    public boolean hasMetLimit(List<Exit> exits) {
        hindrances().forEach(DiskLimits::lookAtDisk);
        return hindrances().anyMatch(node -> node.isMet(exits));
    }

    private Path log(LocalNode node) {
        return (nodes.contains(node) ? runFolder.resolve("nodes") : runFolder)
                .resolve(node.name())
                .resolve("node.log");
    }

    static String settings() {
        return Forwarding.SETTINGS.entrySet().stream()
                .map(one ->
                        "echo " + one.getValue() + " >/proc/sys/" + one.getKey().replace('.', '/'))
                .collect(Collectors.joining(" && "));
    }

    /**
     * Creates the hosts.
     *
     * @param scripts the folder harness/native
     * @param tools the folder with the programs that are built from it
     */
    public void create(
            Path scripts,
            Tool<Path> tools,
            Needs needs,
            ScaledClock clock,
            Consumer<String> progress)
            throws IOException {
        relay = needs.relay() && tools.value() != null ? tools.get().resolve("relay") : null;
        whyNoTools = tools.whyNot();
        // Without ::1, because only IPv4 is forwarded.
        String hosts =
                "127.0.0.1 localhost "
                        + Files.readString(Path.of("/proc/sys/kernel/hostname"))
                        + nodes.stream()
                                .map(node ->
                                        node.address()
                                                + " "
                                                + node.name()
                                                + " "
                                                + String.join(" ", node.aliases(nodes))
                                                + "\n")
                                .collect(Collectors.joining());
        Map<String, String> variables =
                Map.of(
                        "RAFT_SCRATCH",
                        LocalDisk.SCRATCH,
                        "RAFT_HOSTS",
                        hosts,
                        "RAFT_PACKETS",
                        tools.value() == null ? "false" : LocalDisk.TOOLS + "/packets",
                        "RAFT_SCRIPTS",
                        scripts.toRealPath().toString(),
                        "RAFT_TOOLS",
                        tools.value() == null ? "" : tools.get().toRealPath().toString(),
                        "XTABLES_LOCKFILE",
                        LocalDisk.SCRATCH + "/xtables.lock");
        // Otherwise each look at a node's ports walks through a table for the whole machine. Older
        // kernels lack this.
        var _ = outer.run("echo 2048 >/proc/sys/net/ipv4/tcp_child_ehash_entries", COMMAND_MILLIS);
        List<Future<LocalHost>> starting = new ArrayList<>();
        StringBuilder links =
                new StringBuilder(
                        "link add bridge0 type bridge\naddress add "
                                + SUBNET
                                + "1/24 dev bridge0\nlink set bridge0 up\n");
        for (LocalNode node : Iterables.concat(nodes, guests)) {
            String link = link(starting.size());
            starting.add(
                    workers.submit(() ->
                            new LocalHost(
                                    node,
                                    node.hostName(nodes),
                                    outer.pid(),
                                    link,
                                    variables,
                                    layout,
                                    tools,
                                    needs,
                                    clock,
                                    log(node))));
            links.append("link set ").append(link).append(" master bridge0 up\n");
        }
        try {
            for (Future<LocalHost> host : starting) {
                (all.size() < nodes.size() ? all : guestHosts).add(host.get());
            }
            outer.check(
                    "mount -n -t tmpfs none /dev/shm; export TMPDIR=/dev/shm"
                            + " XTABLES_LOCKFILE=/dev/shm/xtables.lock; "
                            + settings()
                            + " && ip -batch - <<'LINKS'\n"
                            + links
                            + "LINKS",
                    COMMAND_MILLIS);
        } catch (ExecutionException | IOException e) {
            throw new IOException(
                    "the nodes' namespaces could not be set up ("
                            + (e.getCause() == null ? e : e.getCause()).getMessage()
                            + "); name an image that can run your command with --image",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted before the cluster was up", e);
        }
        List<Path> readOnly = all.getFirst().disk().readOnly();
        if (!readOnly.isEmpty()) {
            progress.accept(
                    "warning: the nodes can read but not change "
                            + readOnly.getFirst()
                            + (readOnly.size() == 1
                                    ? ""
                                    : " and " + (readOnly.size() - 1) + " more")
                            + ", because the kernel allows no overlay there, and the lab copies"
                            + " only small files");
        }
        workers.execute(this::watchDisks);
    }

    private void watchDisks() {
        while (!Thread.currentThread().isInterrupted()) {
            hindrances().forEach(DiskLimits::lookAtDisk);
            LockSupport.parkNanos(WATCH_NANOS);
        }
    }

    private Stream<DiskLimits> hindrances() {
        return all.stream().map(LocalHost::hindrances);
    }

    /** Starts the nodes' processes. */
    void startNodes(Eavesdropper eavesdropper) throws IOException {
        Map<String, String> addresses =
                all.stream().collect(Collectors.toMap(NodeHost::node, NodeHost::address));
        Process program =
                relay == null || eavesdropper.equals(Eavesdropper.NONE)
                        ? null
                        : Relaying.start(relay, outer, all, workers);
        if (program == null) {
            eavesdropper.listen(
                    addresses, node -> named(node).openShell(), LocalDisk.TOOLS + "/tap");
        } else {
            eavesdropper.carry(addresses, program.getInputStream(), program.getOutputStream());
        }
        all.forEach(host -> host.process().start());
    }

    /** Returns the name of a node's link in the clients' network. */
    static String link(int index) {
        return "node" + index;
    }

    @Override
    public List<NodeHost> all() {
        return List.copyOf(all);
    }

    @Override
    public boolean isSpare(String node) {
        return false;
    }

    @Override
    public ExecutorService workers() {
        return workers;
    }

    @Override
    public String whyNoPacketProgram() {
        return whyNoTools;
    }

    @Override
    public Outside outside() {
        return new Outside(outer, SUBNET + 1);
    }

    @Override
    public String whatItSaid(String node) {
        return all.stream()
                .filter(host -> host.node().equals(node))
                .map(host -> host.hindrances().lastWords())
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        for (LocalHost host : all) {
            host.disk().keepFiles(runFolder.resolve("nodes").resolve(host.node()).resolve("files"));
            host.disk().close();
        }
        outer.close();
        workers.shutdownNow();
    }
}
