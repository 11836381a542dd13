package raft.harness.real.netns;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.EveryHost;
import raft.harness.real.host.NodeHost;
import raft.harness.support.os.OperatingSystem;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;

/** Leads all packets between the nodes through harness/native/relay.c. */
final class Relaying {
    private static final long COMMAND_MILLIS = 20_000;

    /** As on a loopback device, no packet is split. */
    private static final String PACKET_SIZE = " mtu 65535";

    private Relaying() {}

    /** The kernel delays acknowledgements by a true time, which is long for fast clocks. */
    private static String nodeCommand(String address) {
        return """
        ip -batch - <<'LINKS'
        link set eth0%s
        route replace %s0/24 dev eth0 proto kernel scope link src %s quickack 1
        route replace local 127.0.0.0/8 dev lo table local src 127.0.0.1 quickack 1
        route replace local 127.0.0.1 dev lo table local src 127.0.0.1 quickack 1
        LINKS\
        """
                .formatted(PACKET_SIZE, LocalHosts.SUBNET, address);
    }

    /**
     * Isolates the nodes from each other, and starts the program. Returns null if the kernel cannot
     * isolate them.
     *
     * @param outer a shell in the network of the bridge
     */
    static @Nullable Process start(
            Path program, LocalShell outer, List<LocalHost> hosts, ExecutorService workers)
            throws IOException {
        StringBuilder links = new StringBuilder("ip -batch - <<'LINKS'\n");
        List<String> command = new ArrayList<>(Namespaces.enterNetwork(outer.pid()));
        command.add(program.toString());
        for (int i = 0; i < hosts.size(); i++) {
            String link = LocalHosts.link(i);
            links.append("link set ").append(link).append(" type bridge_slave isolated on\n");
            links.append("link set ").append(link).append(PACKET_SIZE).append('\n');
            command.add(link + "=" + hosts.get(i).address());
        }
        if (!outer.run(links + "LINKS", COMMAND_MILLIS).ok()) {
            return null;
        }
        new EveryHost(List.<NodeHost>copyOf(hosts), workers)
                .check(host -> host.shell().check(nodeCommand(host.address()), COMMAND_MILLIS));

        return new ProcessBuilder(OperatingSystem.current().inOwnSession(command))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }
}
