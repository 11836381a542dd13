package raft.harness.real.docker.engine;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;

import raft.harness.real.host.Eavesdropper;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Leads all packets between the pods through harness/native/relay.c, which runs in one more
 * container of their network. Each pod takes that container's hardware address for those of its
 * peers. This needs no access to the engine's machine.
 */
final class RelayContainer implements AutoCloseable {
    /** The lab cannot read a datagram that was split. */
    private static final String PACKET_BYTES = "65535";

    /** For the network of the pods. */
    static final Map<String, String> NETWORK_OPTIONS =
            Map.of("com.docker.network.driver.mtu", PACKET_BYTES);

    private static final long COMMAND_MILLIS = 20_000;
    private static final long MEMORY_BYTES = 128L << 20;

    private final PodShell shell;

    /**
     * @param container has its image, name, labels and address
     */
    RelayContainer(Engine engine, CreateContainerCmd container, String network) {
        HostConfig host =
                HostConfig.newHostConfig()
                        .withNetworkMode(network)
                        .withCapDrop(Capability.ALL)
                        .withCapAdd(Capability.NET_ADMIN, Capability.NET_RAW)
                        .withSecurityOpts(List.of("no-new-privileges"))
                        .withReadonlyRootfs(true)
                        .withMemory(MEMORY_BYTES)
                        // Otherwise its kernel would pass the packets on, whatever the lab decides.
                        .withSysctls(Map.of("net.ipv4.ip_forward", "0"));
        String id =
                container
                        .withEntrypoint("sh", "-c", Containers.NET_LOOP)
                        .withCmd(List.of())
                        .withHostConfig(host)
                        .exec()
                        .getId();
        engine.commands().startContainerCmd(id).exec();
        this.shell = new PodShell(engine, id);
    }

    /** Returns why this engine does not allow a relay, or "". */
    String whyNot() throws IOException {
        if (!shell.check("cat /sys/class/net/eth0/mtu", COMMAND_MILLIS)
                .strip()
                .equals(PACKET_BYTES)) {
            return "the Docker daemon's networks split large packets";
        }
        return shell.run(
                                "XTABLES_LOCKFILE=/dev/shm/lock iptables -A INPUT -m mac"
                                        + " --mac-source "
                                        + hardwareAddress(shell),
                                COMMAND_MILLIS)
                        .ok()
                ? ""
                : "the Docker daemon's kernel lacks the module xt_mac";
    }

    /** Starts the program. No node may run yet. */
    void carry(Map<String, String> addresses, Map<String, PodShell> pods, Eavesdropper eavesdropper)
            throws IOException {
        String own = hardwareAddress(shell);
        StringBuilder command = new StringBuilder("/opt/faults/lib/relay");
        for (Map.Entry<String, String> node : addresses.entrySet()) {
            PodShell pod = Objects.requireNonNull(pods.get(node.getKey()));
            List<String> peers =
                    addresses.values().stream()
                            .filter(other -> !other.equals(node.getValue()))
                            .toList();
            if (!peers.isEmpty()) {
                pod.check(detour(peers, own), COMMAND_MILLIS);
            }
            command.append(" eth0=")
                    .append(node.getValue())
                    .append('=')
                    .append(hardwareAddress(pod));
        }
        ChunkQueue output = new ChunkQueue();
        shell.become(command.toString(), output::add, output::close);
        eavesdropper.carry(addresses, output, shell.programInput());
    }

    /**
     * Broadcasts still take the direct way, so the firewall drops those copies. The kernel delays
     * acknowledgements by a true time, which is long for fast clocks.
     */
    private static String detour(List<String> peers, String relay) {
        StringBuilder command =
                new StringBuilder(
                        "iptables -w -I INPUT -s %s -m mac ! --mac-source %s -j DROP"
                                .formatted(String.join(",", peers), relay));
        command.append(" && ip -batch - <<'LINKS'\n");
        for (String peer : peers) {
            command.append(
                    "neighbour replace %s lladdr %s dev eth0 nud permanent\n"
                            .formatted(peer, relay));
            command.append("route replace %s dev eth0 quickack 1\n".formatted(peer));
        }
        return command + "LINKS";
    }

    private static String hardwareAddress(PodShell pod) throws IOException {
        return pod.check("cat /sys/class/net/eth0/address", COMMAND_MILLIS).strip();
    }

    @Override
    public void close() {
        shell.close();
    }
}
