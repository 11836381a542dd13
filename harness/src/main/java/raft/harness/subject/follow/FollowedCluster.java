package raft.harness.subject.follow;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.real.docker.GuestCluster;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.real.host.GuestOfNodes;
import raft.harness.run.TransitionFile;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A cluster as the files of its run show it. If its nodes can be reached, it also has clients. */
public final class FollowedCluster extends GuestOfNodes {
    private final Host host;
    private final ClusterKind kind;
    private final List<String> nodes;
    private final @Nullable Playhead playhead;
    private @Nullable SystemClients clients;
    private @Nullable EventCursor cursor;

    private FollowedCluster(
            Host host,
            ClusterKind kind,
            List<String> nodes,
            Recording recording,
            @Nullable Playhead playhead) {
        super(recording);
        this.host = host;
        this.kind = kind;
        this.nodes = List.copyOf(nodes);
        this.playhead = playhead;
    }

    /** Follows a run that another process is still writing. */
    public static FollowedCluster live(Host host, ClusterKind kind, List<String> nodes) {
        return new FollowedCluster(
                host,
                kind,
                nodes,
                new Recording(Path.of(host.record()), nodes, () -> Long.MAX_VALUE),
                null);
    }

    /**
     * Joins nodes that speak our protocol. Only their host knows how wrong their clocks were, so
     * their changes come from its files.
     */
    public static GuestCluster guest(RunningCluster at) {
        Path folder = Path.of(at.asHost().record());
        return new GuestCluster(
                at,
                Files.isReadable(folder.resolve(TransitionFile.FILE))
                        ? new Recording(folder, at.nodes(), () -> Long.MAX_VALUE)
                        : null);
    }

    /** Plays a run that has ended. */
    public static FollowedCluster played(
            Path folder, ClusterKind kind, List<String> nodes, Playhead playhead) {
        return new FollowedCluster(
                new Host(String.valueOf(folder.getFileName()), 0, folder.toString()),
                kind,
                nodes,
                new Recording(folder, nodes, playhead::nanos),
                playhead);
    }

    /** Lets operations reach the nodes. */
    public FollowedCluster withClients(
            SystemUnderTest system, Map<String, InetSocketAddress> addresses) {
        clients = system.clients(addresses, this::nowNanos, this::complete);
        return this;
    }

    /** Returns null if the run is followed live. */
    public @Nullable Playhead playhead() {
        return playhead;
    }

    /** Only for a run that has ended. The first call reads all its files. */
    public EventCursor cursor() throws IOException {
        if (cursor == null) {
            cursor = new EventCursor(Path.of(host.record()), Objects.requireNonNull(playhead));
        }
        return cursor;
    }

    @Override
    public Host host() {
        return host;
    }

    @Override
    public ClusterKind kind() {
        return kind;
    }

    @Override
    public List<String> nodes() {
        return nodes;
    }

    @Override
    public void invoke(Invocation invocation) {
        if (clients != null) {
            clients.invoke(invocation);
            return;
        }
        String why =
                playhead != null
                        ? host.whyNoFaults()
                        : "only process " + host.pid() + " can reach these nodes";
        complete(
                Completion.Operation.of(
                        invocation, Ending.NOT_SUPPORTED, null, "here: " + why, null, 0, 0));
    }

    @Override
    public void close() {
        if (clients != null) {
            clients.close();
        }
    }
}
