package raft.harness.real.docker.engine;

import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerPort;

import raft.harness.cluster.Guest;
import raft.harness.system.Placement;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A cluster of containers that another process started on this Docker engine. The data comes from
 * the containers' labels and ports.
 *
 * @param run the run's ID
 * @param pid the process that started the cluster; only that process can inject and heal faults
 * @param holder whether that process is alive: "lives", "dead" or "unknown"
 * @param record the folder of the run's files, or "" if unknown
 * @param clients client port of each node, as an address that is reachable from this machine
 * @param http status port of each node, in the same form
 */
public record RunningCluster(
        String run,
        long pid,
        String holder,
        String record,
        Map<String, InetSocketAddress> clients,
        Map<String, InetSocketAddress> http) {
    /** Label on the run's Docker objects; its value is the run's folder. */
    static final String RECORD = "raftlab.record";

    /** Label on the container that owns a node's network; its value is the node's name. */
    static final String NODE = "raftlab.node";

    /** Label on the same container; its value is the port on which the node listens for clients. */
    static final String PORT = "raftlab.port";

    public RunningCluster {
        clients = new TreeMap<>(clients);
        http = new TreeMap<>(http);
    }

    /** Names of the nodes that have an address in {@link #clients}, sorted. */
    public List<String> nodes() {
        return List.copyOf(clients.keySet());
    }

    /**
     * Whether the process that started the cluster is dead. If so, {@code ./raft clean} removes the
     * cluster.
     */
    public boolean isLeftBehind() {
        return holder.equals("dead");
    }

    public Guest.Host asHost() {
        return new Guest.Host(run, pid, record);
    }

    /** Returns all clusters on the engine except those of this process, sorted by run. */
    public static List<RunningCluster> ofOthers(Engine engine) {
        Map<String, List<Container>> runs = new TreeMap<>();
        for (Container container :
                engine.commands()
                        .listContainersCmd()
                        .withShowAll(true)
                        .withLabelFilter(List.of(Owner.RUN))
                        .exec()) {
            String run = container.getLabels().get(Owner.RUN);
            runs.computeIfAbsent(run, ignored -> new ArrayList<>()).add(container);
        }
        Owner me = Owner.here("");
        List<RunningCluster> found = new ArrayList<>();
        for (List<Container> containers : runs.values()) {
            Owner owner = Owner.of(containers.getFirst().getLabels());
            if (owner != null && !(owner.pid() == me.pid() && owner.life(me) == Owner.Life.LIVES)) {
                found.add(of(owner, owner.life(me), containers));
            }
        }
        return found;
    }

    private static RunningCluster of(Owner owner, Owner.Life life, List<Container> containers) {
        Map<String, InetSocketAddress> clients = new TreeMap<>();
        Map<String, InetSocketAddress> http = new TreeMap<>();
        for (Container container : containers) {
            String node = container.getLabels().get(NODE);
            ContainerPort[] ports = container.getPorts();
            if (node == null || ports == null) {
                continue;
            }
            for (ContainerPort port : ports) {
                Integer there = port.getPublicPort();
                if (there == null) {
                    continue;
                }
                InetSocketAddress address =
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), there);
                int inside = Objects.requireNonNull(port.getPrivatePort());
                if (inside
                        == Integer.parseInt(
                                container
                                        .getLabels()
                                        .getOrDefault(
                                                PORT, Integer.toString(Placement.CLIENT_PORT)))) {
                    clients.put(node, address);
                } else if (inside == Placement.STATUS_PORT) {
                    http.put(node, address);
                }
            }
        }
        String holder =
                switch (life) {
                    case LIVES -> "lives";
                    case DEAD -> "dead";
                    case UNKNOWN -> "unknown";
                };
        String record = containers.getFirst().getLabels().getOrDefault(RECORD, "");
        return new RunningCluster(owner.run(), owner.pid(), holder, record, clients, http);
    }
}
