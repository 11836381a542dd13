package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.NodeFiles;
import raft.harness.real.host.Shell;
import raft.harness.real.host.Tool;

import java.nio.file.Path;
import java.util.Objects;

/**
 * The namespaces of one host, and how its program starts.
 *
 * @param port the one for clients, or 0
 * @param namespaces the ID of a process in them
 * @param start null for the host of the clients
 * @param depth how many processes of the lab are above the program's own
 */
record Place(
        String name,
        HostRole role,
        String address,
        int port,
        int statusPort,
        long namespaces,
        @Nullable Launch start,
        int depth,
        Shell shell,
        Tool<NodeFiles> files) {
    Path log() {
        return Objects.requireNonNull(Objects.requireNonNull(start).log());
    }
}
