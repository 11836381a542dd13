package raft.harness.real.netns;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.real.host.Instruments;
import raft.harness.real.host.NodeControl;
import raft.harness.real.host.NodeHost;
import raft.harness.real.host.OpenPort;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The namespaces of one node. Its files are in memory, and end with the run. */
public final class LocalHost implements NodeHost {

    private static final long COMMAND_MILLIS = 20_000;

    private final LocalNode node;
    private final LocalShell shell;
    private final LocalProcess process;
    private final LocalDisk disk;
    private final DiskLimits diskLimits;
    private final Instruments instruments;

    /**
     * Creates the namespaces, and their link to the process {@code outer}.
     *
     * @param hostName "" to keep that of the machine
     * @param link the name of the link's other end
     * @param variables what the scripts of {@link LocalDisk} read
     * @param tools the folder with the fault tools
     */
    LocalHost(
            LocalNode node,
            String hostName,
            long outer,
            String link,
            Map<String, String> variables,
            Layout layout,
            Tool<Path> tools,
            Needs needs,
            ScaledClock clock,
            Path log)
            throws IOException {
        this.node = node;
        this.shell =
                LocalShell.start(
                        node.name(),
                        Stream.concat(
                                        Namespaces.enter(outer).stream(),
                                        Stream.of("unshare", "--net", "--mount", "--ipc", "--uts"))
                                .toList(),
                        variables);
        this.disk = new LocalDisk(shell, layout, tools, needs.power());
        this.diskLimits = new DiskLimits(node.name(), disk::isFull, disk::reasonFor, log);
        shell.check(
                LocalHosts.settings()
                        + " && echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start && ip -batch -"
                        + " <<'LINKS'\n"
                        + "link set lo up\n"
                        + "link add eth0 type veth peer name "
                        + link
                        // With a number, versions of ip disagree on whose process it means.
                        + " netns /proc/"
                        + outer
                        + "/ns/net\naddress add "
                        + node.address()
                        + "/24 dev eth0\nlink set eth0 up\nLINKS",
                COMMAND_MILLIS);

        if (!hostName.isEmpty()) {
            shell.check("hostname " + hostName, COMMAND_MILLIS);
        }
        if (!node.files().isEmpty()) {
            shell.check(
                    "(umask 022 && %s) && chown -R %s %s"
                            .formatted(
                                    node.writeFiles(),
                                    layout.user().owner(),
                                    LocalHosts.FILES_FOLDER),
                    COMMAND_MILLIS);
        }

        String control = LocalDisk.SCRATCH + "/launcher";
        boolean launches = needs.launcher() && tools.value() != null;
        this.instruments =
                new Instruments(
                        false,
                        LocalHosts.DATA_FOLDER,
                        "",
                        false,
                        launches
                                ? Tool.of(
                                        new Launcher(Launcher.at(disk.outside(control)), needs)
                                                .following(clock))
                                : Tool.missing(
                                        needs.launcher() ? tools.whyNot() : Needs.UNPREPARED),
                        Tool.of(disk),
                        disk.power());
        this.process =
                new LocalProcess(
                        NodeCommand.of(
                                node,
                                launches
                                        ? Launcher.words(
                                                LocalDisk.TOOLS + "/launcher",
                                                control,
                                                needs,
                                                clock)
                                        : List.of(),
                                layout,
                                log),
                        Namespaces.enter(shell.pid()),
                        clock);
    }

    @Override
    public String node() {
        return node.name();
    }

    @Override
    public String address() {
        return node.address();
    }

    @Override
    public String address6() {
        return "";
    }

    @Override
    public int port() {
        return node.port();
    }

    @Override
    public InetSocketAddress client() {
        return new InetSocketAddress(InetAddress.ofLiteral(node.address()), node.port());
    }

    @Override
    public InetSocketAddress http() {
        return client();
    }

    @Override
    public Shell shell() {
        return shell;
    }

    @Override
    public Shell openShell() throws IOException {
        return LocalShell.start(node.name(), Namespaces.enter(shell.pid()), Map.of());
    }

    @Override
    public NodeControl process() {
        return process;
    }

    public NodeCommand command() {
        return process.command();
    }

    /** Returns the ID of a process in its namespaces. */
    public long namespaces() {
        return shell.pid();
    }

    @Override
    public Instruments instruments() {
        return instruments;
    }

    @Override
    public Set<OpenPort> openPorts() throws IOException {
        Set<OpenPort> ports = new HashSet<>();
        for (String table : OpenPort.TABLES) {
            Path file = Path.of("/proc", Long.toString(shell.pid()), "net", table);
            if (Files.exists(file)) {
                try (Stream<String> lines = Files.lines(file)) {
                    // Listening sockets come first, and thousands of closed connections may follow.
                    lines.skip(1)
                            .takeWhile(
                                    line -> table.startsWith("udp") || line.contains(":0000 0A "))
                            .map(line -> OpenPort.parse(table, line))
                            .filter(Objects::nonNull)
                            .forEach(ports::add);
                } catch (UncheckedIOException e) {
                    throw e.getCause();
                }
            }
        }
        return ports;
    }

    DiskLimits hindrances() {
        return diskLimits;
    }

    LocalDisk disk() {
        return disk;
    }
}
