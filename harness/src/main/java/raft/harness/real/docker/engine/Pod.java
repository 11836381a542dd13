package raft.harness.real.docker.engine;

import java.net.InetSocketAddress;

/**
 * The two containers of a node and their addresses.
 *
 * @param node the node's name, for example "n1"
 * @param netContainer owns the network and lives as long as the cluster
 * @param nodeContainer holds only the node; faults kill, start and pause this one
 * @param volume holds the node's data
 * @param address IPv4 address in the run's own network; it never changes during the run
 * @param address6 the same for IPv6, or "" if the network has none
 * @param port the port on which the node listens for clients, inside the containers
 * @param controlled whether the node's process was started with the library for disk faults
 * @param client address at which the harness reaches the client port
 * @param http address at which the harness reaches the status port
 * @param shell shell in the network container
 * @param log log of the node's container
 */
public record Pod(
        String node,
        String netContainer,
        String nodeContainer,
        String volume,
        String address,
        String address6,
        int port,
        boolean controlled,
        InetSocketAddress client,
        InetSocketAddress http,
        PodShell shell,
        NodeLog log) {}
