package raft.harness.virtual.scheduled;

import raft.harness.real.compose.ServiceSettings;
import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.system.Deployment;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A container that becomes a host of the scheduler.
 *
 * @param network its names, and its port for clients
 * @param dependencies the services that must be ready before its first start
 */
public record Service(
        String name,
        HostRole role,
        Deployment.Host network,
        int statusPort,
        ContainerSpec container,
        SortedMap<String, ServiceSettings.Condition> dependencies) {
    /** Returns a service that depends on no other. */
    public static Service of(
            String name, HostRole role, int port, int statusPort, ContainerSpec container) {
        return new Service(
                name,
                role,
                new Deployment.Host(port, "", List.of(), List.of(), List.of(), Map.of()),
                statusPort,
                container,
                Collections.emptySortedMap());
    }

    String hostName() {
        return network.hostname().isEmpty() ? name.replace('_', '-') : network.hostname();
    }

    /** Returns the names by which the others find it. */
    List<String> names() {
        return Stream.concat(Stream.of(hostName(), name), network.aliases().stream())
                .distinct()
                .toList();
    }
}
