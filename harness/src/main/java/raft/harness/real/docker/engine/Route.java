package raft.harness.real.docker.engine;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * How this machine reaches the ports of a pod: at the pod's own address, or else through ports that
 * the engine publishes.
 *
 * <p>The pod's address is better, because Docker's proxy accepts connections to a published port
 * even if the node is dead. The client then sees a lost connection instead of a refused one, and
 * cannot tell that its request had no effect.
 *
 * @param ports for each port of the pod, the address that leads there
 */
record Route(boolean isDirect, Map<Integer, InetSocketAddress> ports) {
    private static final int CONNECT_MILLIS = 1_000;
    private static final long COMMAND_MILLIS = 20_000;

    /** Prints the number of TCP segments that the pod has received. */
    private static final String SEGMENTS =
            "while read -r -a row; do [ \"${row[0]}\" != Tcp: ] || count=${row[10]}; done"
                    + " </proc/net/snmp; echo $count";

    /** Finds the route to a pod whose node has not started yet. */
    static Route find(
            Engine engine, String container, PodShell shell, String address, List<Integer> ports)
            throws IOException {
        InetAddress own = InetAddress.getByName(address);
        // A refusal alone proves nothing, because it may come from a firewall or another machine.
        boolean direct =
                isAnswered(new InetSocketAddress(own, ports.getFirst()))
                        && !shell.check(SEGMENTS, COMMAND_MILLIS).strip().equals("0");
        Map<Integer, InetSocketAddress> addresses = new TreeMap<>();
        for (int port : ports) {
            addresses.put(
                    port,
                    direct ? new InetSocketAddress(own, port) : published(engine, container, port));
        }
        return new Route(direct, addresses);
    }

    InetSocketAddress to(int port) {
        return Objects.requireNonNull(ports.get(port));
    }

    private static boolean isAnswered(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    private static InetSocketAddress published(Engine engine, String container, int port)
            throws IOException {
        Ports.Binding[] bindings =
                engine.commands()
                        .inspectContainerCmd(container)
                        .exec()
                        .getNetworkSettings()
                        .getPorts()
                        .getBindings()
                        .get(ExposedPort.tcp(port));
        if (bindings == null || bindings.length == 0) {
            throw new EngineException(
                    "the Docker daemon did not publish port " + port + " of " + container);
        }
        return new InetSocketAddress(
                publishingHost(engine), Integer.parseInt(bindings[0].getHostPortSpec()));
    }

    /** Returns the host on which the engine publishes ports. */
    static InetAddress publishingHost(Engine engine) throws IOException {
        String host = engine.host().getHost();
        return InetAddress.getByName(host == null || host.isEmpty() ? "127.0.0.1" : host);
    }
}
