package raft.harness.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Nodes whose containers are created by an external tool, such as Docker Compose.
 *
 * <p>The harness first creates one container for each node. That container owns the node's network
 * namespace, and all network faults are injected there. The tool then starts the nodes' own
 * containers, which join these namespaces.
 */
public interface Deployment {
    /**
     * The network settings that a node needs.
     *
     * @param port the port that clients use
     * @param hostname the node's host name
     * @param aliases names under which other nodes find this one
     * @param extraHosts more entries for /etc/hosts, in the form NAME:ADDRESS
     * @param dns addresses of name servers; empty for those of the Docker engine
     * @param sysctls kernel parameters of the network
     */
    record Host(
            int port,
            String hostname,
            List<String> aliases,
            List<String> extraHosts,
            List<String> dns,
            Map<String, String> sysctls) {
        public Host {
            aliases = List.copyOf(aliases);
            extraHosts = List.copyOf(extraHosts);
            dns = List.copyOf(dns);
            sysctls = Map.copyOf(sysctls);
        }
    }

    /**
     * Names and labels of one run in the Docker engine.
     *
     * @param engine address of the engine
     * @param prefix first part of all names; the run's network is called {@code prefix + "net"}
     * @param labels labels to put on everything that the run creates, so that cleanup finds it
     * @param environment extra environment variables for every node
     * @param hasBuildKit false for Podman, which has only the classic builder
     */
    record Site(
            URI engine,
            String prefix,
            Map<String, String> labels,
            Map<String, String> environment,
            boolean hasBuildKit) {
        /** Creates the site of a Docker engine. */
        public Site(
                URI engine,
                String prefix,
                Map<String, String> labels,
                Map<String, String> environment) {
            this(engine, prefix, labels, environment, true);
        }

        public Site {
            labels = Map.copyOf(labels);
            environment = Map.copyOf(environment);
        }

        /** Returns the name that a node's container must get. */
        public String container(String node) {
            return prefix + node;
        }

        /** Returns the name of the container whose network namespace the node must join. */
        public String network(String node) {
            return container(node) + "-net";
        }
    }

    /** Returns the nodes by name. */
    SortedMap<String, Host> hosts();

    /**
     * Returns the TCP ports besides {@link Host#port} that this machine must reach on each node.
     */
    default Set<Integer> otherPorts() {
        return Set.of();
    }

    /**
     * Is called for each node before {@link #start}, but only if this machine cannot reach the
     * addresses of containers, as with Docker Desktop.
     *
     * @param ports for {@link Host#port} and each of {@link #otherPorts}, the address that leads
     *     there
     * @throws IOException if the nodes cannot be tested this way; the message is one sentence
     */
    default void published(String node, Map<Integer, InetSocketAddress> ports) throws IOException {}

    /**
     * What the lab changes in a node's container.
     *
     * @param command replaces the entry point and the command; empty to keep them
     * @param volumes existing volumes by path; each replaces what the node would mount there
     */
    record Fitting(List<String> command, Map<String, String> volumes) {}

    /**
     * Who gets a new volume that stands for an empty folder of this machine.
     *
     * @param path of the volume in the container
     * @param mode the rights, as chmod has them
     * @param overridesImage false if an owner from the image stays, unless it is root
     */
    record VolumeOwner(String path, long uid, long gid, int mode, boolean overridesImage) {
        /** Returns the arguments of the script harness/native/handover after the folder. */
        public List<String> arguments() {
            return List.of(
                    uid + ":" + gid,
                    "%05o".formatted(mode),
                    overridesImage ? "always" : "from-root");
        }
    }

    /** Changes the volumes of containers that have been created, and have not started. */
    @FunctionalInterface
    interface VolumeHandover {
        void apply(String container, List<VolumeOwner> owners) throws IOException;
    }

    /**
     * Creates all containers without starting them, so that the lab can look at them. The lab
     * removes them again.
     *
     * @return the names of the nodes, and of all else that got a container
     * @throws IOException with one sentence
     */
    Set<String> draft(Site site) throws IOException;

    /**
     * Creates and starts the containers of all nodes. They must not restart automatically.
     *
     * @param fittings by node; empty if nothing changes
     * @throws IOException if a container does not start; the message is one sentence
     */
    void start(Site site, Map<String, Fitting> fittings, VolumeHandover handover)
            throws IOException;

    /**
     * What the container of a service has from its settings and its image.
     *
     * @param volumes the paths of the writable volumes that no other service has
     */
    record Draft(String image, List<String> command, List<String> volumes) {}

    /**
     * Returns the draft of each service if they are known already, so that no {@link #draft} is
     * needed.
     */
    default Map<String, Draft> knownDrafts() {
        return Map.of();
    }
}
