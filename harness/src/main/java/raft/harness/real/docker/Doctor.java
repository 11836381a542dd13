package raft.harness.real.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Network;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.Containers;
import raft.harness.real.docker.engine.DockerSettings;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineAddress;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.Errands;
import raft.harness.real.docker.engine.Freezer;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.LoopVolumes;
import raft.harness.real.docker.engine.Owner;
import raft.harness.real.docker.engine.PodShell;
import raft.harness.real.host.PacketRules;
import raft.harness.real.host.Shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks whether this machine can run a cluster of containers. It tries the tools that inject
 * faults, such as iptables, in a real container. A list of kernel modules would not be enough: a
 * container may not be allowed to use a listed module, and a module that is not listed may be built
 * in.
 */
public final class Doctor {
    /** Space for the images, a Java runtime and some runs. A first run writes about half of it. */
    private static final long DISK_BYTES_MIN = 1L << 30;

    /** Usual memory use of a five-node cluster. The containers' memory limits are higher. */
    private static final long MEMORY_BYTES_MIN = 1_500L << 20;

    private static final long COMMAND_MILLIS = 10_000;

    private static final List<String> IN_A_CONTAINER =
            List.of(
                    "iptables",
                    "ip6tables",
                    "ipv6",
                    "xt_statistic",
                    "nfqueue",
                    "sch_tbf",
                    "sch_htb",
                    "cls_u32",
                    "faketime",
                    "libdisk",
                    "power",
                    "freezer");

    private final List<Finding> findings = new ArrayList<>();
    private final Path nodeJar;
    private final Consumer<String> progress;

    private Doctor(Path nodeJar, Consumer<String> progress) {
        this.nodeJar = nodeJar;
        this.progress = progress;
    }

    /** Result of one check. */
    public enum State {
        OK,
        MISSING,
        /** Cannot be checked until something else is fixed. */
        UNKNOWN
    }

    /**
     * One check and its result.
     *
     * @param name the name of the check, such as "iptables"
     * @param needed whether a test on containers needs this check to pass
     * @param found what the check saw
     * @param remedy a command or advice that fixes the problem, or ""
     */
    public record Finding(String name, State state, boolean needed, String found, String remedy) {}

    /**
     * Runs all checks. Takes a second or two, unless the image with the nodes' Java is missing.
     * That image is built to try it, and is the only thing that stays.
     *
     * @param progress receives one sentence about each step that takes time
     */
    public static List<Finding> examine(
            DockerSettings settings, Path nodeJar, Consumer<String> progress) {
        Doctor doctor = new Doctor(nodeJar, progress);
        try (Engine engine = Engine.connect(settings)) {
            doctor.socket(settings.address(), "");
            doctor.add(
                    "engine",
                    State.OK,
                    true,
                    (engine.isPodman() ? "Podman " : "Docker ")
                            + engine.version()
                            + " speaks API "
                            + engine.apiVersion(),
                    "");
            doctor.withEngine(engine);
        } catch (EngineException e) {
            doctor.withoutEngine(settings, e);
        }
        return List.copyOf(doctor.findings);
    }

    private void withoutEngine(DockerSettings settings, EngineException failure) {
        String remedy = failure.remedy();
        try {
            socket(settings.address(), remedy);
        } catch (EngineException e) {
            // The settings name no socket. The next finding says why.
        }
        add("engine", State.MISSING, true, failure.problem(), remedy);
        add("images", State.UNKNOWN, false, "no Docker daemon to ask", "");
        add("node-java", State.UNKNOWN, false, "no Docker daemon to ask", "");
        unknown("no Docker daemon to ask");
    }

    /** Reports the checks that need a container as unknown. */
    private void unknown(String why) {
        IN_A_CONTAINER.forEach(name -> add(name, State.UNKNOWN, false, why, ""));
    }

    private void add(String name, State state, boolean needed, String found, String remedy) {
        findings.add(new Finding(name, state, needed, found, remedy));
    }

    private void socket(EngineAddress address, String remedy) {
        Path socket = address.socket();
        if (socket == null) {
            return; // With a remote engine, the connection shows whether access is allowed.
        }
        String name =
                socket
                        + (address.context().isEmpty()
                                ? ""
                                : " (context " + address.context() + ")");
        if (Files.isWritable(socket)) {
            add("socket", State.OK, true, name + " is writable", "");
        } else {
            String found =
                    Files.notExists(socket) ? name + " does not exist" : "no permission on " + name;
            add("socket", State.MISSING, true, found, remedy);
        }
    }

    private void withEngine(Engine engine) {
        try {
            Info info = engine.commands().infoCmd().exec();
            add(
                    "cgroup",
                    State.OK,
                    false,
                    "version "
                            + or(info.getCGroupVersion(), "1")
                            + ", driver "
                            + or(info.getCGroupDriver(), "unknown")
                            + ", kernel "
                            + or(info.getKernelVersion(), "unknown"),
                    "");
            limits(info, engine.sharesKernel());
            String root = info.getDockerRootDir();
            if (root != null && engine.sharesKernel()) {
                findings.add(disk("disk-engine", Path.of(root)));
            }
            images(engine);
            etcd(engine);
        } catch (IOException | RuntimeException e) {
            add(
                    "engine-use",
                    State.MISSING,
                    true,
                    "the Docker daemon is running, but a check failed: " + Engine.rootMessage(e),
                    "docker/engine down; docker/engine up");
        }
    }

    /**
     * Checks the memory and cores of the engine's machine, and its support for CPU, memory and disk
     * limits.
     *
     * @param isHere whether that is this machine, so that its files can be read
     */
    private void limits(Info info, boolean isHere) {
        boolean second = "2".equals(info.getCGroupVersion());
        boolean quota = Boolean.TRUE.equals(info.getCpuCfsQuota());
        add(
                "cpu-quota",
                quota ? State.OK : State.MISSING,
                false,
                "CPU limits: " + (quota ? "supported" : "the kernel lacks CFS bandwidth control"),
                quota
                        ? ""
                        : "boot a kernel with CONFIG_CFS_BANDWIDTH; otherwise the fault"
                                + " resources-cpu is skipped");
        boolean memory = Boolean.TRUE.equals(info.getMemoryLimit());
        add(
                "memory-limit",
                memory ? State.OK : State.MISSING,
                false,
                "memory limits: "
                        + (memory
                                ? "supported"
                                        + (Boolean.TRUE.equals(info.getSwapLimit())
                                                ? ", also for swap"
                                                : ", but not for swap")
                                : "the kernel's memory accounting is off"),
                memory
                        ? ""
                        : "boot with cgroup_enable=memory; otherwise the fault resources-memory is"
                                + " skipped");
        Path controller =
                Path.of(second ? "/sys/fs/cgroup/cgroup.controllers" : "/sys/fs/cgroup/blkio");
        boolean blkio = Files.exists(controller);
        add(
                "blkio",
                !isHere ? State.UNKNOWN : blkio ? State.OK : State.MISSING,
                false,
                "control group for disks: "
                        + (!isHere ? "not visible from here" : blkio ? "present" : "missing")
                        + "; the fault disk-slow works without it",
                blkio || !isHere ? "" : "mount -t cgroup -o blkio blkio /sys/fs/cgroup/blkio");
        long total = Objects.requireNonNullElse(info.getMemTotal(), 0L);
        long available = isHere ? availableBytes(total) : total;
        boolean enough = available >= MEMORY_BYTES_MIN;
        add(
                "memory",
                enough ? State.OK : State.MISSING,
                false,
                (available >> 20)
                        + " MB available; five nodes need "
                        + (MEMORY_BYTES_MIN >> 20)
                        + " MB",
                enough ? "" : "./raft test --nodes 3, or end other programs");
        Integer cores = info.getNCPU();
        add(
                "cores",
                cores != null && cores >= 2 ? State.OK : State.MISSING,
                false,
                cores + " cores",
                cores != null && cores >= 2 ? "" : "./raft test --nodes 3 --rate 50");
    }

    /**
     * Returns the available memory of this machine, or its total memory if the kernel does not say.
     */
    private static long availableBytes(long totalBytes) {
        try (Stream<String> lines = Files.lines(Path.of("/proc/meminfo"))) {
            return lines.filter(line -> line.startsWith("MemAvailable:"))
                    .map(line -> line.replaceAll("\\D", ""))
                    .mapToLong(kilobytes -> Long.parseLong(kilobytes) << 10)
                    .findFirst()
                    .orElse(totalBytes);
        } catch (IOException | RuntimeException e) {
            return totalBytes;
        }
    }

    private static String or(@Nullable String text, String otherwise) {
        return text == null || text.isBlank() ? otherwise : text;
    }

    private void images(Engine engine) throws IOException {
        Images.Outlook outlook = Images.outlook(engine, nodeJar);
        add("images", State.OK, true, outlook.words(), "");
        nodeJava(engine);
        if (outlook.net() == null) {
            unknown("not checked until the images are built");
            return;
        }
        inAContainer(engine, outlook.net());
    }

    private void nodeJava(Engine engine) throws IOException {
        try {
            String origin = Images.checkJava(engine, progress);
            if (origin == null) {
                add(
                        "node-java",
                        State.UNKNOWN,
                        false,
                        "not checked until the images are built",
                        "");
            } else {
                add("node-java", State.OK, true, origin + " starts in the nodes' image", "");
            }
        } catch (EngineException e) {
            add("node-java", State.MISSING, true, e.problem(), e.remedy());
        }
    }

    /**
     * Checks whether {@code --system etcd} can run: its image exists or can be built from a
     * package.
     */
    private void etcd(Engine engine) {
        boolean made =
                Cleaner.ownImages(engine).stream().anyMatch(tag -> tag.contains("raftlab/etcd:"));
        boolean hasApt = Files.exists(Path.of("/usr/bin/apt-cache"));
        // Without apt, the package is downloaded inside the image.
        boolean known =
                !hasApt || outputOf("apt-cache", "show", "etcd-server").contains("Filename:");
        add(
                "etcd",
                made || known ? State.OK : State.MISSING,
                false,
                "--system etcd: "
                        + (made
                                ? "its image is present"
                                : known
                                        ? "built from the package etcd-server on first use"
                                        : "apt does not know the package etcd-server"),
                made || known ? "" : "apt-get update");
    }

    private static String outputOf(String... command) {
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            return new String(
                    process.getInputStream().readAllBytes(),
                    java.nio.charset.StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /** Tries the fault tools where they are used: in a container with its own network namespace. */
    private void inAContainer(Engine engine, String image) throws IOException {
        DockerClient docker = engine.commands();
        String run = "doctor-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        String name = "raftlab-" + run;
        try {
            docker.createContainerCmd(image)
                    .withName(name)
                    .withLabels(Owner.here(run).labels())
                    .withEntrypoint("sh", "-c", Containers.NET_LOOP)
                    .withCmd(List.of())
                    .withHostConfig(
                            HostConfig.newHostConfig()
                                    .withNetworkMode("none")
                                    .withCapDrop(Capability.ALL)
                                    .withCapAdd(Capability.NET_ADMIN, Capability.NET_RAW)
                                    .withReadonlyRootfs(true)
                                    .withTmpFs(Map.of("/run", "rw,size=4m")))
                    .exec();
            docker.startContainerCmd(name).exec();
            try (PodShell shell = new PodShell(engine, name)) {
                tools(shell);
            }
            power(engine, image, run);
            ipv6(docker, run);
            freezer(engine, name);
        } finally {
            Cleaner.removeRun(engine, run);
        }
    }

    private void tools(PodShell shell) throws IOException {
        String rule = " -w -A INPUT -p udp --dport 7099 -m comment --comment try -j DROP";
        trial(
                shell,
                "iptables",
                true,
                "iptables" + rule + " && iptables-save -c | grep -q try",
                "IPv4 partitions",
                "docker/engine down; modprobe ip_tables iptable_filter xt_comment; docker/engine"
                        + " up");
        trial(
                shell,
                "ip6tables",
                false,
                "ip6tables" + rule + " && ip6tables-save -c | grep -q try",
                "IPv6 partitions (only needed with IPv6)",
                "modprobe ip6_tables ip6table_filter");
        trial(
                shell,
                "xt_statistic",
                false,
                "iptables -w -A INPUT -m statistic --mode random --probability 0.5 -j DROP",
                "packet loss",
                "modprobe xt_statistic");
        trial(
                shell,
                "nfqueue",
                false,
                PacketRules.trial(),
                "delay, duplication, reordering and corruption of packets",
                "modprobe nfnetlink_queue xt_NFQUEUE; otherwise these faults are skipped");
        trial(
                shell,
                "sch_tbf",
                false,
                "tc qdisc add dev lo root tbf rate 1mbit burst 32kbit latency 400ms"
                        + " && tc qdisc del dev lo root",
                "bandwidth limits",
                "modprobe sch_tbf");
        trial(
                shell,
                "sch_htb",
                false,
                "tc qdisc add dev lo root handle 1: htb default 1 && tc class add dev lo parent 1:"
                        + " classid 1:10 htb rate 1mbit; s=$?; tc qdisc del dev lo root; (exit $s)",
                "bandwidth limits per link",
                "modprobe sch_htb; otherwise the fault packets-rate is skipped");
        trial(
                shell,
                "cls_u32",
                false,
                "tc qdisc add dev lo root handle 1: htb default 1 && tc filter add dev lo parent"
                        + " 1: protocol ip prio 1 u32 match ip dst 127.0.0.9/32 flowid 1:10; s=$?;"
                        + " tc qdisc del dev lo root; (exit $s)",
                "address filters for bandwidth limits",
                "modprobe cls_u32; otherwise the fault packets-rate is skipped");
        trial(
                shell,
                "faketime",
                false,
                "cd /run && echo 1 1000000 100 0 0 0 >wanted && now=$(date +%s) &&"
                    + " then=$(/opt/faults/lib/launcher . clocks,syncs date +%s) && { ! cat problem"
                    + " 2>/dev/null; } && test $((then - now)) -ge 990",
                "clock faults, and slow or failing syncs",
                "allow ptrace and seccomp in containers; otherwise these faults are skipped");
        trial(
                shell,
                "libdisk",
                false,
                "timeout -s KILL 5 env" + " LD_PRELOAD=/opt/faults/lib/libdisk.so" + " date",
                "disk faults of the lab's own node",
                "./raft clean --images; the next run rebuilds the image with libdisk");
    }

    /** Tries to make and mount a volume whose power can be cut. */
    private void power(Engine engine, String image, String run) {
        Map<String, String> labels = Owner.here(run).labels();
        Errands errands = new Errands(engine, image, labels);
        String problem;
        try (LoopVolumes loops = new LoopVolumes(engine, errands, labels)) {
            String volume = "raftlab-" + run + "-files";
            problem = loops.create(volume);
            if (problem.isEmpty()) {
                var _ = errands.run(List.of("true"), Map.of("/files", volume));
            }
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage());
        }
        add(
                "power",
                problem.isEmpty() ? State.OK : State.MISSING,
                false,
                "power loss for any store: "
                        + (problem.isEmpty() ? "works in a container" : problem),
                problem.isEmpty()
                        ? ""
                        : "modprobe loop, and use a Docker daemon that runs as root; otherwise this"
                                + " fault is skipped");
    }

    /** Tries to create a network with both IPv4 and IPv6. */
    private void ipv6(DockerClient docker, String run) {
        String reason = "";
        try {
            docker.createNetworkCmd()
                    .withName("raftlab-" + run)
                    .withLabels(Owner.here(run).labels())
                    .withEnableIpv6(true)
                    .withIpam(
                            new Network.Ipam()
                                    .withConfig(
                                            new Network.Ipam.Config()
                                                    .withSubnet("fd5a:7e57:d0c7::/64")))
                    .exec();
        } catch (RuntimeException e) {
            reason = Engine.rootMessage(e);
        }
        add(
                "ipv6",
                reason.isEmpty() ? State.OK : State.MISSING,
                false,
                "containers with both IPv4 and IPv6: "
                        + (reason.isEmpty() ? "supported" : "unavailable (" + reason + ")"),
                reason.isEmpty()
                        ? ""
                        : "sysctl -w net.ipv6.conf.all.disable_ipv6=0; otherwise only IPv4 is"
                                + " used");
    }

    private void trial(
            PodShell shell, String name, boolean needed, String command, String use, String remedy)
            throws IOException {
        Shell.Answer answer = shell.run(command, COMMAND_MILLIS);
        String said = answer.output().strip().replaceAll("\\s*\\R\\s*", "; ");
        add(
                name,
                answer.ok() ? State.OK : State.MISSING,
                needed,
                answer.ok()
                        ? use + ": works in a container"
                        : use
                                + ": does not work in a container"
                                + (said.isEmpty() ? "" : " (" + said + ")"),
                answer.ok() ? "" : remedy);
    }

    private void freezer(Engine engine, String name) {
        DockerClient docker = engine.commands();
        try {
            Freezer.pause(engine, name);
            boolean paused =
                    Boolean.TRUE.equals(
                            docker.inspectContainerCmd(name).exec().getState().getPaused());
            docker.unpauseContainerCmd(name).exec();
            add(
                    "freezer",
                    paused ? State.OK : State.MISSING,
                    true,
                    "pausing a container " + (paused ? "works" : "has no effect"),
                    paused ? "" : "mount -t cgroup2 cgroup2 /sys/fs/cgroup, then restart Docker");
        } catch (RuntimeException e) {
            add(
                    "freezer",
                    State.MISSING,
                    true,
                    "pausing a container fails: " + Engine.rootMessage(e),
                    "mount -t cgroup2 cgroup2 /sys/fs/cgroup, then restart Docker");
        }
    }

    /** Checks whether this user may write to a path and whether there is enough space for a run. */
    public static Finding writableDisk(String name, Path wanted) {
        Path folder = nearest(wanted);
        if (!Files.isWritable(folder)) {
            return new Finding(
                    name,
                    State.MISSING,
                    true,
                    "no permission to write in " + folder,
                    "sudo chown -R " + System.getProperty("user.name") + " " + folder);
        }
        return disk(name, wanted);
    }

    private static Path nearest(Path wanted) {
        Path folder = wanted.toAbsolutePath();
        while (folder.getParent() != null && !Files.exists(folder)) {
            folder = folder.getParent();
        }
        return folder;
    }

    /** Checks the free space at a path, or at its nearest parent folder that exists. */
    private static Finding disk(String name, Path wanted) {
        Path folder = nearest(wanted);
        try {
            long freeBytes = Files.getFileStore(folder).getUsableSpace();
            boolean enough = freeBytes >= DISK_BYTES_MIN;
            return new Finding(
                    name,
                    enough ? State.OK : State.MISSING,
                    true,
                    freeBytes / (1 << 20) + " MB free at " + wanted,
                    enough
                            ? ""
                            : "free at least "
                                    + DISK_BYTES_MIN / (1 << 20)
                                    + " MB: docker image prune, or delete old runs in histories/");
        } catch (IOException e) {
            return new Finding(name, State.UNKNOWN, false, "cannot inspect " + wanted, "");
        }
    }
}
