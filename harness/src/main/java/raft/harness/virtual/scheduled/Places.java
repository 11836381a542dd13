package raft.harness.virtual.scheduled;

import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Exit;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Where the hosts of a cluster in virtual time get their files: from this machine, or from images.
 */
public abstract sealed class Places implements AutoCloseable permits LocalPlaces, SandboxPlaces {
    /** Returns the hosts, with that of the clients first. */
    abstract List<Place> all();

    /** Starts the scheduler as root of the hosts' namespaces. */
    abstract SchedulerProcess startScheduler(long seed, Instant date) throws IOException;

    /** Returns how a command of this machine runs on the host of the clients. */
    abstract Launch ofClient(ProcessBuilder command);

    /** Returns how a static program of harness/native runs there. */
    abstract Launch ofTool(String name);

    /**
     * Starts each program once those that it depends on are ready.
     *
     * @throws IOException with one sentence for the user
     */
    abstract void startAll(StartOrder.Starter starter) throws IOException;

    /** See {@link raft.harness.real.host.Hosts#whatItSaid}. */
    abstract String whatItSaid(String node);

    /** Adds the limits of the lab that nodes have met. */
    abstract ClusterReport withHindrances(ClusterReport report, List<Exit> exits);

    /** Returns whether a node is known to have met such a limit. */
    abstract boolean hasMetLimit(List<Exit> exits);

    @Override
    public abstract void close();
}
