package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.CreateVolumeCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.RestartPolicy;
import com.github.dockerjava.api.model.Volume;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Needs;
import raft.harness.judge.Traces;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.Instruments;
import raft.harness.real.host.Tool;
import raft.harness.support.files.OutputWatch;
import raft.harness.system.Deployment;
import raft.harness.system.ImageSource;
import raft.harness.system.Placement;
import raft.harness.system.Start;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Creates and removes everything that one run has in the Docker engine: its network, its pods and
 * their volumes. Every object gets the run's labels when it is created, so it can be found and
 * removed even if this process dies.
 */
public final class Containers implements AutoCloseable {

    /** Folder where the network container of a pod sees the files of the node. */
    public static final String FILES = "/node";

    public static final String NET_LOOP =
            "trap 'exit 0' TERM INT; while :; do sleep 3600 & wait $!; done";

    /**
     * Folder that both containers of a pod share. It holds the tools that inject clock and disk
     * faults (source in the folder harness/native), and the files that control them.
     */
    static final String CONTROL_FOLDER = "/raftlab";

    private static final String CONTROL_SETUP =
            "cd /raftlab && mkdir -m 777 launcher && mkdir lib && cp"
                + " /opt/faults/lib/{launcher,libdisk.so} lib && cp /opt/faults/run . && head -c"
                + " 8320 /dev/zero >disk && chmod 666 disk && : >began && chmod -R a+rX . && cd /";

    /**
     * Makes the data volume writable for everyone if root owns it, because the node may run as any
     * user. A new volume has the same owner as the data folder in the node's image. If the image
     * has no such folder, the owner is root.
     */
    private static final String DATA_SETUP =
            "if [ -O " + FILES + " ]; then chmod 1777 " + FILES + "; fi";

    private static final String TLS_FOLDER = CONTROL_FOLDER + "/tls";

    /** Environment that makes our node require TLS and use the certificates in its pod. */
    static final Map<String, String> TLS_ENVIRONMENT =
            Map.of(
                    "RAFT_TLS",
                    "all",
                    "RAFT_TLS_CERT",
                    TLS_FOLDER + "/node.crt",
                    "RAFT_TLS_KEY",
                    TLS_FOLDER + "/node.key",
                    "RAFT_TLS_CA",
                    TLS_FOLDER + "/ca.crt");

    private static final long NET_MEMORY_BYTES = 64L << 20;
    private static final int NETWORK_TRIES = 30;
    private static final int CONNECT_MILLIS = 1000;

    /** Last byte of the first node's IP address. */
    private static final int FIRST_ADDRESS = 11;

    /** Default network settings, for nodes whose containers the lab creates itself. */
    private static final Deployment.Host OUR_HOST =
            new Deployment.Host(
                    Placement.CLIENT_PORT, "", List.of(), List.of(), List.of(), Map.of());

    private final Engine engine;
    private final DockerOptions options;
    private final Images.Ready images;
    private final Path runFolder;
    private final Map<String, String> labels;
    private boolean hasV6;
    private final ExecutorService workers =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("containers-", 0).daemon(true).factory());
    private final SortedMap<String, String> addresses = new TreeMap<>();
    private final SortedMap<String, String> addresses6 = new TreeMap<>();
    private final SortedMap<String, Route> routes = new TreeMap<>();
    private final SortedMap<String, Pod> pods = new TreeMap<>();

    private final Fittings fittings;
    private final Equipment equipment;
    private @Nullable RelayContainer relay;
    private String whyNoRelay = "";

    public Containers(
            Engine engine,
            DockerOptions options,
            Equipment equipment,
            Images.Ready images,
            Path runFolder) {
        this.engine = engine;
        this.options = options;
        this.images = images;
        this.runFolder = runFolder;
        this.labels = new LinkedHashMap<>(Owner.here(options.runId()).labels());
        labels.put(RunningCluster.RECORD, runFolder.toAbsolutePath().toString());
        this.equipment = equipment;
        Needs needs = equipment.needs();
        this.fittings =
                new Fittings(
                        engine,
                        images.net(),
                        isControlled() ? needs.onlyClocks() : needs,
                        equipment.clock(),
                        labels);
    }

    /**
     * Creates the network and the pods. The nodes' processes are then running, but may not answer
     * yet.
     *
     * @param isForwarded whether the nodes need {@link Forwarding}
     */
    public void start(boolean isForwarded) throws IOException {

        String subnet = createNetwork();
        List<String> nodes = new ArrayList<>(options.members());
        nodes.addAll(options.spares());
        for (String node : nodes) {
            int last = FIRST_ADDRESS + addresses.size();
            addresses.put(node, Subnets.address(subnet, last));
            if (hasV6) {
                addresses6.put(node, Subnets.address6(subnet, last));
            }
        }
        Map<String, PodShell> shells = onEach(this::startNet);
        routes.putAll(onEach(node -> route(node, Objects.requireNonNull(shells.get(node)))));
        listen(subnet, shells);
        if (isForwarded) {
            for (PodShell shell : shells.values()) {
                shell.check(Forwarding.PREPARATION, 10_000);
            }
        }
        fittings.setClocks(shells.values(), workers);
        Deployment deployment = options.deployment();
        if (deployment != null) {
            try {
                for (Map.Entry<String, Route> entry : routes.entrySet()) {
                    if (!entry.getValue().isDirect()) {
                        deployment.published(entry.getKey(), entry.getValue().ports());
                    }
                }
                Deployment.Site site =
                        new Deployment.Site(
                                engine.host(),
                                name(""),
                                labels,
                                options.environment(),
                                !engine.isPodman());
                deployment.start(
                        site,
                        fittings.areNeeded()
                                ? ContainerDrafts.fit(engine, deployment, site, fittings)
                                : Map.of(),
                        fittings::handOver);
            } catch (IOException e) {
                throw new EngineException(String.valueOf(e.getMessage()), e);
            }
        }
        pods.putAll(onEach(node -> startNode(node, Objects.requireNonNull(shells.get(node)))));
    }

    private boolean needsRelay() {
        return equipment.needs().relay() && !equipment.eavesdropper().equals(Eavesdropper.NONE);
    }

    private void listen(String subnet, Map<String, PodShell> shells) throws IOException {
        if (needsRelay()) {
            CreateContainerCmd container =
                    engine.commands()
                            .createContainerCmd(images.net())
                            .withName(name("net.relay"))
                            .withLabels(labels)
                            .withIpv4Address(Subnets.address(subnet, FIRST_ADDRESS - 1));
            relay = new RelayContainer(engine, container, name("net"));
            whyNoRelay = relay.whyNot();
            if (whyNoRelay.isEmpty()) {
                relay.carry(addresses, shells, equipment.eavesdropper());
                return;
            }
        }
        equipment
                .eavesdropper()
                .listen(
                        addresses,
                        node -> new PodShell(engine, name(net(node))),
                        "/opt/faults/lib/tap");
    }

    public String whyNoRelay() {
        return whyNoRelay;
    }

    /** Runs the work for all nodes in parallel, and waits for all results. */
    private <T> Map<String, T> onEach(Function<String, T> work) throws EngineException {
        Map<String, CompletableFuture<T>> starting = new LinkedHashMap<>();
        for (String node : addresses.keySet()) {
            starting.put(node, CompletableFuture.supplyAsync(() -> work.apply(node), workers));
        }
        Map<String, T> results = new TreeMap<>();
        RuntimeException failure = null;
        for (Map.Entry<String, CompletableFuture<T>> entry : starting.entrySet()) {
            try {
                results.put(entry.getKey(), entry.getValue().join());
            } catch (CompletionException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new EngineException(
                    "a node's containers could not be started: " + Engine.rootMessage(failure),
                    failure);
        }
        return results;
    }

    static String prefix(String runId) {
        return "raftlab-" + runId + "-";
    }

    private String name(String what) {
        return prefix(options.runId()) + what;
    }

    private String createNetwork() throws EngineException {
        List<String> taken = takenSubnets();
        String lastReason =
                "no subnet from 10.77.0.0 to 10.92.255.255 is free; run ./raft clean or docker"
                        + " network prune";
        for (String subnet : Subnets.candidates(options.runId(), taken, NETWORK_TRIES)) {
            try {
                createNetwork(subnet);
                return subnet;
            } catch (DockerException e) {
                // Another run took this subnet just now, or something else on this machine uses it.
                lastReason = Engine.rootMessage(e);
                if (!Subnets.isTaken(lastReason)) {
                    break;
                }
            }
        }
        throw new EngineException("the run's network could not be created: " + lastReason);
    }

    /**
     * Creates the network with both IPv4 and IPv6, or with IPv4 alone if the engine or the kernel
     * lacks IPv6. A relay carries only IPv4.
     */
    private void createNetwork(String subnet) {
        if (needsRelay()) {
            createNetwork(new Network.Ipam.Config().withSubnet(subnet));
            return;
        }
        try {
            createNetwork(
                    new Network.Ipam.Config().withSubnet(subnet),
                    new Network.Ipam.Config().withSubnet(Subnets.subnet6(subnet)));
            hasV6 = true;
        } catch (DockerException e) {
            if (Subnets.isTaken(Engine.rootMessage(e))) {
                throw e;
            }
            createNetwork(new Network.Ipam.Config().withSubnet(subnet));
        }
    }

    private void createNetwork(Network.Ipam.Config... subnets) {
        engine.commands()
                .createNetworkCmd()
                .withName(name("net"))
                .withDriver("bridge")
                .withCheckDuplicate(true)
                .withOptions(needsRelay() ? RelayContainer.NETWORK_OPTIONS : Map.of())
                .withEnableIpv6(subnets.length > 1)
                .withLabels(labels)
                .withIpam(new Network.Ipam().withConfig(subnets))
                .exec();
    }

    private List<String> takenSubnets() {
        List<String> taken = new ArrayList<>(Subnets.routed());
        for (Network network : engine.commands().listNetworksCmd().exec()) {
            Network.Ipam ipam = network.getIpam();
            if (ipam != null && ipam.getConfig() != null) {
                ipam.getConfig().forEach(config -> taken.add(String.valueOf(config.getSubnet())));
            }
        }
        return taken;
    }

    private static String net(String node) {
        return node + "-net";
    }

    private static String data(String node) {
        return node + "-data";
    }

    static String control(String node) {
        return node + "-control";
    }

    /** Starts the container that owns a node's network, and returns its shell. */
    private PodShell startNet(String node) {
        String net = name(net(node));
        String volume = name(data(node));
        createData(node, volume);
        String control = name(control(node));
        engine.commands().createVolumeCmd().withName(control).withLabels(labels).exec();
        createNet(node, net, volume, control);
        engine.commands().startContainerCmd(net).exec();
        PodShell shell = new PodShell(engine, net);
        try {
            shell.check(CONTROL_SETUP, CONNECT_MILLIS * 20L);
            RunAuthority authority = options.authority();
            if (authority != null) {
                putIdentity(node, authority, shell);
            }
            return shell;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Starts a node's own container, unless a {@link Deployment} has done this already. */
    private Pod startNode(String node, PodShell shell) {
        String net = name(net(node));
        String process = name(node);
        String volume = name(data(node));
        Deployment deployment = options.deployment();
        try {
            if (deployment == null) {
                createNode(node, net, process, volume, name(control(node)));
                shell.check(DATA_SETUP, CONNECT_MILLIS * 20L);
            }
            NodeLog log =
                    new NodeLog(
                            engine, process, OutputWatch.log(runFolder, node), equipment.clock());
            if (deployment == null) {
                engine.commands().startContainerCmd(process).exec();
            }
            log.follow();
            int client = deployment == null ? Placement.CLIENT_PORT : host(deployment, node).port();
            int status = deployment == null ? Placement.STATUS_PORT : client;
            Route route = Objects.requireNonNull(routes.get(node));
            return new Pod(
                    node,
                    net,
                    process,
                    volume,
                    address(node),
                    addresses6.getOrDefault(node, ""),
                    client,
                    isControlled(),
                    route.to(client),
                    route.to(status),
                    shell,
                    log);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /**
     * Copies the node's TLS files into the folder that both containers of the pod share. They stay
     * there when the node restarts.
     */
    private void putIdentity(String node, RunAuthority authority, PodShell shell)
            throws IOException {
        String published = Route.publishingHost(engine).getHostAddress();
        RunAuthority.Identity own = authority.issueToNode(node, List.of(address(node), published));
        shell.check(
                "mkdir -p "
                        + TLS_FOLDER
                        + put("node.crt", own.certificate())
                        + put("node.key", own.key())
                        + put("ca.crt", own.authority())
                        + "\nchmod -R a+rX "
                        + TLS_FOLDER,
                CONNECT_MILLIS * 20L);
    }

    private static String put(String file, String pem) {
        return "\ncat > " + TLS_FOLDER + "/" + file + " <<'PEM'\n" + pem + "PEM";
    }

    private void createData(String node, String volume) {
        if (options.deployment() == null) {
            fittings.keepsFiles(node, Placement.DATA_FOLDER, volume);
            if (options.dataBytes() > 0) {
                fittings.forgoPower(node, "a volume of --disk-size cannot lose power");
            } else if (fittings.createOnLoop(node, volume)) {
                return;
            }
        }
        CreateVolumeCmd create =
                engine.commands().createVolumeCmd().withName(volume).withLabels(labels);
        if (options.dataBytes() > 0) {
            // A tmpfs loses its data when it is unmounted. The pod's network container keeps it
            // mounted while the node is down.
            create.withDriverOpts(
                    Map.of(
                            "type",
                            "tmpfs",
                            "device",
                            "tmpfs",
                            "o",
                            "size=" + options.dataBytes() + ",mode=1777"));
        }
        create.exec();
    }

    /** Returns the memory limit of a node, or the machine's memory if the node has no limit. */
    public long memoryBytes(Pod pod) {
        HostConfig host =
                engine.commands().inspectContainerCmd(pod.nodeContainer()).exec().getHostConfig();
        Long limit = host == null ? null : host.getMemory();
        return limit != null && limit > 0
                ? limit
                : Objects.requireNonNull(engine.commands().infoCmd().exec().getMemTotal());
    }

    /** Whether a node is a spare: an extra node that can become a member later. */
    public boolean isSpare(String node) {
        return options.spares().contains(node);
    }

    /** Whether the nodes load the library for disk faults. Only our own node does. */
    private boolean isControlled() {
        return options.system().image() instanceof ImageSource.NodeJar;
    }

    private static Deployment.Host host(Deployment deployment, String node) {
        return Objects.requireNonNull(deployment.hosts().get(node));
    }

    private void createNet(String node, String net, String volume, String control) {
        Deployment deployment = options.deployment();
        Deployment.Host wanted = deployment == null ? OUR_HOST : host(deployment, node);
        List<ExposedPort> ports = ports(node).stream().map(ExposedPort::tcp).toList();
        Map<String, String> withNode = new LinkedHashMap<>(labels);
        withNode.put(RunningCluster.NODE, node);
        withNode.put(RunningCluster.PORT, Integer.toString(wanted.port()));
        List<Bind> binds =
                new ArrayList<>(
                        List.of(new Bind(control, new Volume(CONTROL_FOLDER), AccessMode.rw)));
        // A filesystem comes back after a power loss only if nobody holds it.
        if (!fittings.isOnLoop(node)) {
            binds.add(new Bind(volume, new Volume(FILES), AccessMode.rw));
        }
        HostConfig host =
                HostConfig.newHostConfig()
                        .withNetworkMode(name("net"))
                        .withCapDrop(Capability.ALL)
                        // DAC_OVERRIDE: disk faults change files that the node's user owns.
                        // NET_RAW: the fault that duplicates packets needs a raw socket.
                        .withCapAdd(
                                Capability.NET_ADMIN, Capability.NET_RAW, Capability.DAC_OVERRIDE)
                        .withBinds(binds)
                        .withSecurityOpts(List.of("no-new-privileges"))
                        .withReadonlyRootfs(true)
                        .withTmpFs(Map.of("/run", "rw,size=4m", "/tmp", "rw,size=4m"))
                        // Data in a tmpfs volume counts as memory of the container that wrote it.
                        .withMemory(NET_MEMORY_BYTES + options.dataBytes())
                        .withRestartPolicy(RestartPolicy.noRestart())
                        .withPortBindings(ports.stream().map(Containers::published).toList())
                        .withExtraHosts(wanted.extraHosts().toArray(String[]::new))
                        .withDns(wanted.dns())
                        .withSysctls(wanted.sysctls());
        CreateContainerCmd create =
                engine.commands()
                        .createContainerCmd(images.net())
                        .withName(net)
                        .withHostName(wanted.hostname().isEmpty() ? node : wanted.hostname())
                        .withAliases(wanted.aliases())
                        .withLabels(withNode)
                        .withEntrypoint("sh", "-c", NET_LOOP)
                        .withCmd(List.of())
                        .withExposedPorts(ports)
                        .withHostConfig(host)
                        .withIpv4Address(address(node));
        if (hasV6) {
            create.withIpv6Address(addresses6.get(node));
        }
        create.exec();
    }

    /** Publishes a port on this machine's loopback address; the engine chooses the number. */
    private static PortBinding published(ExposedPort port) {
        return new PortBinding(Ports.Binding.bindIp("127.0.0.1"), port);
    }

    private void createNode(
            String node, String net, String process, String volume, String control) {
        HostConfig host =
                HostConfig.newHostConfig()
                        .withNetworkMode("container:" + net)
                        .withCapDrop(Capability.ALL)
                        .withSecurityOpts(List.of("no-new-privileges"))
                        .withReadonlyRootfs(true)
                        .withTmpFs(Map.of("/tmp", "rw,mode=1777,size=64m"))
                        .withBinds(
                                new Bind(volume, new Volume(Placement.DATA_FOLDER), AccessMode.rw),
                                new Bind(control, new Volume(CONTROL_FOLDER), AccessMode.rw))
                        .withMemory(options.nodeMemoryBytes() + options.dataBytes())
                        .withMemorySwap(options.nodeMemoryBytes() + options.dataBytes())
                        .withRestartPolicy(RestartPolicy.noRestart())
                        .withLogConfig(
                                // The engine's default log driver may not support reading the log.
                                new LogConfig(LogConfig.LoggingType.JSON_FILE, EngineLog.OPTIONS));
        SortedMap<String, String> known = new TreeMap<>(addresses);
        known.keySet().removeIf(other -> isSpare(other) && !other.equals(node));
        Start start =
                options.system().start(new Placement(node, options.runId(), known, isSpare(node)));
        Map<String, String> environment = new TreeMap<>(options.environment());
        environment.putAll(start.environment());
        CreateContainerCmd create =
                engine.commands()
                        .createContainerCmd(images.node())
                        .withName(process)
                        .withLabels(labels)
                        .withEnv(
                                environment.entrySet().stream()
                                        .map(e -> e.getKey() + "=" + e.getValue())
                                        .toList())
                        .withHostConfig(host);
        List<String> command =
                new ArrayList<>(
                        isControlled() ? List.of("/bin/sh", CONTROL_FOLDER + "/run") : List.of());
        command.addAll(fittings.launcher(node, images.node()));
        if (!command.isEmpty() || !start.command().isEmpty()) {
            command.addAll(
                    start.command().isEmpty()
                            ? command(
                                    engine.commands()
                                            .inspectImageCmd(images.node())
                                            .exec()
                                            .getConfig())
                            : start.command());
            create.withEntrypoint(command).withCmd(List.of());
        }
        create.exec();
    }

    /** Returns the command that an image or a container starts. */
    static List<String> command(@Nullable ContainerConfig config) {
        return config == null
                ? List.of()
                : Stream.of(config.getEntrypoint(), config.getCmd())
                        .filter(Objects::nonNull)
                        .flatMap(Stream::of)
                        .toList();
    }

    /** Returns what the lab can reach inside a node. */
    public Instruments instruments(Pod pod) {
        String node = pod.node();
        Tool<PodVolumes> volumes = fittings.volumesOf(node, name(control(node)));
        String whyNoPower = volumes.value() == null ? volumes.whyNot() : fittings.whyNoPower(node);
        return new Instruments(
                pod.controlled(),
                FILES,
                pod.controlled() ? "wal-*.log" : "",
                options.dataBytes() > 0,
                fittings.launcherOf(node, pod.shell()),
                new Tool<>(volumes.value(), volumes.whyNot()),
                whyNoPower.isEmpty() ? Tool.of(volumes.get()) : Tool.missing(whyNoPower));
    }

    private String address(String node) {
        String address = addresses.get(node);
        if (address == null) {
            throw new IllegalStateException("no address for " + node);
        }
        return address;
    }

    /** Returns the ports of a node that the lab connects to. */
    private List<Integer> ports(String node) {
        Deployment deployment = options.deployment();
        if (deployment == null) {
            return List.of(Placement.CLIENT_PORT, Placement.STATUS_PORT);
        }
        return Stream.concat(
                        Stream.of(host(deployment, node).port()), deployment.otherPorts().stream())
                .distinct()
                .toList();
    }

    private Route route(String node, PodShell shell) {
        try {
            return Route.find(engine, name(net(node)), shell, address(node), ports(node));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    public Engine engine() {
        return engine;
    }

    public ExecutorService workers() {
        return workers;
    }

    public Collection<Pod> pods() {
        return List.copyOf(pods.values());
    }

    /**
     * Returns the last line of a node's text output and the path of its log file, to append to an
     * error message.
     */
    public String whatItSaid(String node) {
        Pod pod = pods.get(node);
        if (pod == null) {
            return "";
        }
        List<String> lines = pod.log().complete().lastLines();
        String tail = lines.isEmpty() ? "" : Traces.cut(lines.getLast().strip());
        return (tail.isEmpty() ? "; it printed nothing" : "; its last log line: " + tail)
                + " (log: "
                + OutputWatch.log(runFolder, node)
                + ")";
    }

    /**
     * Fetches the rest of the nodes' text output and removes everything of this run from the
     * engine.
     */
    @Override
    public void close() {
        List<CompletableFuture<Void>> ending = new ArrayList<>();
        for (Pod pod : pods.values()) {
            ending.add(CompletableFuture.runAsync(() -> end(pod), workers));
        }
        CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new)).join();
        fittings.close();
        if (relay != null) {
            relay.close();
        }
        try {
            var _ = Cleaner.removeRun(engine, options.runId());
        } catch (RuntimeException e) {
            // The engine has ended. The next run removes what this one leaves.
        }
        workers.shutdownNow();
        engine.close();
    }

    private void end(Pod pod) {
        pod.shell().close();
        try {
            engine.commands().killContainerCmd(pod.nodeContainer()).exec();
        } catch (RuntimeException e) {
            // The node was down already, or its container or the engine is gone. Fetch the log
            // anyway.
        }
        pod.log().complete().close();
    }
}
