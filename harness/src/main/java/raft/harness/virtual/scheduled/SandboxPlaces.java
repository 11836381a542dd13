package raft.harness.virtual.scheduled;

import com.google.common.collect.Iterables;

import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.real.docker.engine.SandboxProgram;
import raft.harness.real.host.NodeFiles;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;
import raft.harness.real.netns.DiskLimits;
import raft.harness.real.netns.LocalHosts;
import raft.harness.support.files.OutputPipe;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Hosts with the files of images. They and the scheduler are in one container. */
public final class SandboxPlaces extends Places {
    private static final long COMMAND_MILLIS = 60_000;

    /** The files of all nodes get this share of the memory. */
    private static final int MEMORY_SHARE = 3;

    /** Which slots the schedulers of this process have. Each slot stands for a processor. */
    private static final BitSet SLOTS = new BitSet();

    private final Sandbox sandbox;
    private final List<Service> services;
    private final SandboxClient client;
    private final long diskBytes;
    private final List<Place> all = new ArrayList<>();
    private final Map<String, DiskLimits> hindrances = new LinkedHashMap<>();

    /**
     * Starts the container, and makes the hosts.
     *
     * @param services the nodes first; each has the {@link #address} of its index
     * @throws IOException with one sentence for the user
     */
    public SandboxPlaces(
            String runId,
            List<Service> services,
            SandboxClient client,
            Path runFolder,
            Consumer<String> progress)
            throws IOException {
        this.services = services;
        this.client = client;
        Service clients = Service.of("raftlab-clients", HostRole.CLIENTS, 0, 0, client.container());
        this.sandbox =
                Sandbox.start(
                        runId,
                        Stream.concat(services.stream(), Stream.of(clients))
                                .map(Service::container)
                                .toList(),
                        progress);
        try {
            long megabytes = (sandbox.memoryBytes() >> 20) / MEMORY_SHARE / services.size();
            this.diskBytes = megabytes << 20;
            all.add(
                    new Place(
                            "the client",
                            HostRole.CLIENTS,
                            LocalHosts.CLIENT_ADDRESS,
                            0,
                            0,
                            create(clients, LocalHosts.CLIENT_ADDRESS),
                            null,
                            ContainerLaunch.DEPTH,
                            sandbox.shell(),
                            files(clients)));
            for (Service service : services) {
                add(service, address(services.indexOf(service)), runFolder);
            }
        } catch (IOException | RuntimeException e) {
            String whyLost = sandbox.whyLost();
            sandbox.close();
            if (!whyLost.isEmpty()) {
                throw new IOException(whyLost, e);
            }
            throw e;
        }
    }

    public static String address(int index) {
        return LocalHosts.address(index);
    }

    private void add(Service service, String address, Path runFolder) throws IOException {
        String name = service.name();
        if (service.container().command().isEmpty()) {
            throw new IOException(
                    "the image of " + name + " has no command; give it an ENTRYPOINT or a CMD");
        }
        Path log =
                runFolder
                        .resolve(service.role().isNode() ? "nodes" : "services")
                        .resolve(name)
                        .resolve("node.log");
        Files.createDirectories(log.getParent());
        ContainerSpec spec = service.container();
        Launch start =
                ContainerLaunch.ofService(
                        spec.environment().containsKey("HOSTNAME")
                                ? spec
                                : spec.withEnvironment(Map.of("HOSTNAME", service.hostName())),
                        log);
        all.add(
                new Place(
                        name,
                        service.role(),
                        address,
                        service.network().port(),
                        service.statusPort(),
                        create(service, address),
                        start,
                        ContainerLaunch.DEPTH,
                        sandbox.shell(),
                        files(service)));
        hindrances.put(name, new DiskLimits(name, () -> isFull(name), this::reasonFor, log));
    }

    /** Returns the ID of a process in the new host. */
    private long create(Service service, String address) throws IOException {
        String hosts =
                "127.0.0.1 localhost\n"
                        + IntStream.range(0, services.size())
                                .mapToObj(i ->
                                        address(i)
                                                + " "
                                                + String.join(" ", services.get(i).names())
                                                + "\n")
                                .collect(Collectors.joining());
        Shell.Answer answer =
                sandbox.shell()
                        .run(
                                HostScript.of(service, address, hosts, diskBytes, sandbox),
                                COMMAND_MILLIS);
        String last = Iterables.getLast(answer.output().strip().lines().toList(), "");
        if (!answer.ok()) {
            throw new IOException(
                    "virtual time does not work here, because the host of %s could not be made (%s); use --no-virtual-time"
                            .formatted(
                                    service.role() == HostRole.CLIENTS
                                            ? "the client"
                                            : service.name(),
                                    answer.output().strip().lines().findFirst().orElse("")));
        }
        return Long.parseLong(last);
    }

    private Tool<NodeFiles> files(Service service) {
        if (service.container().mounts().stream().noneMatch(ContainerSpec.Mount::isOwnVolume)) {
            return Tool.missing(
                    service.name()
                            + " has no volume of its own; name the folder of its files with"
                            + " --data");
        }
        return Tool.of(arguments ->
                sandbox.shell()
                        .run(
                                "change_files "
                                        + ShellWords.quoted(service.name())
                                        + " "
                                        + ShellWords.line(arguments),
                                COMMAND_MILLIS));
    }

    private boolean isFull(String name) {
        try {
            return sandbox.shell()
                    .run(
                            "[ $(free_bytes %s) -lt %d ]"
                                    .formatted(ShellWords.quoted(name), DiskLimits.FULL_BYTES),
                            COMMAND_MILLIS)
                    .ok();
        } catch (IOException e) {
            return false; // The sandbox has ended, and the run says so.
        }
    }

    /** A container has the other limits in real time too. */
    private String reasonFor(DiskLimits.Limit limit) {
        return limit != DiskLimits.Limit.FULL
                ? ""
                : "it has no room for more files: in virtual time, each node may write "
                        + (diskBytes >> 20)
                        + " MB; use --no-virtual-time";
    }

    @Override
    List<Place> all() {
        return List.copyOf(all);
    }

    @Override
    Launch ofClient(ProcessBuilder command) {
        return ContainerLaunch.ofClient(client.running(command), OutputPipe.logOf(command));
    }

    @Override
    Launch ofTool(String name) {
        return ContainerLaunch.ofClient(
                ContainerSpec.EMPTY.withCommand(List.of(ContainerLaunch.TOOLS + "/" + name), "/"),
                null);
    }

    @Override
    SchedulerProcess startScheduler(long seed, Instant date) throws IOException {
        int slot;
        synchronized (SLOTS) {
            slot = SLOTS.nextClearBit(0);
            SLOTS.set(slot);
        }
        // With the process ID, several labs seldom choose the same processors.
        List<String> command =
                List.of(
                        "env",
                        SchedulerProcess.START + "=" + date.getEpochSecond(),
                        "SCHEDULER_SLOT=" + (ProcessHandle.current().pid() + slot),
                        "/opt/faults/lib/scheduler",
                        Long.toUnsignedString(seed));
        return new Inside(sandbox.start(command), slot);
    }

    private final class Inside implements SchedulerProcess {
        private final SandboxProgram program;
        private final int slot;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        Inside(SandboxProgram program, int slot) {
            this.program = program;
            this.slot = slot;
        }

        @Override
        public OutputStream requests() {
            return program.input();
        }

        @Override
        public InputStream events() {
            return program.output();
        }

        @Override
        public boolean isOnThisKernel() {
            return program.isOnThisKernel();
        }

        @Override
        public String whyLost() {
            return sandbox.whyLost();
        }

        @Override
        public String lastWords() throws IOException {
            return program.firstError();
        }

        @Override
        public void close() {
            if (!isClosed.compareAndSet(false, true)) {
                return;
            }
            sandbox.close();
            synchronized (SLOTS) {
                SLOTS.clear(slot);
            }
            try {
                program.close();
            } catch (IOException e) {
                // It has ended with the sandbox.
            }
        }
    }

    @Override
    void startAll(StartOrder.Starter starter) throws IOException {
        StartOrder.startAll(services, starter, this);
    }

    @Override
    String whatItSaid(String node) {
        return Objects.requireNonNull(hindrances.get(node)).lastWords();
    }

    @Override
    ClusterReport withHindrances(ClusterReport report, List<Exit> exits) {
        return DiskLimits.addTo(report, List.copyOf(hindrances.values()), exits);
    }

    @Override
    boolean hasMetLimit(List<Exit> exits) {
        return hindrances.values().stream().anyMatch(node -> node.isMet(exits));
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
