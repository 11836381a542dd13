package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Guest;
import raft.harness.cluster.NodeStatus;
import raft.harness.judge.RunRecord;
import raft.harness.run.Witness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Saves what the shell's nodes report, so that the report, a playback and other processes can show
 * it.
 */
final class StateFiles {
    private final Cluster cluster;
    private final Path folder;
    private final Consumer<News> announce;
    private @Nullable Witness witness;
    private boolean ended;

    StateFiles(Cluster cluster, Path folder, Consumer<News> announce) {
        this.cluster = cluster;
        this.folder = folder;
        this.announce = announce;
        this.ended = cluster instanceof Guest;
    }

    /**
     * @param record has the faults, because a node with a damaged disk may forget its vote
     */
    void save(List<NodeStatus> statuses, RunRecord record) {
        if (ended) {
            return;
        }
        try {
            if (witness == null) {
                witness = new Witness(cluster, folder);
            }
            record.observed(cluster.nowNanos(), statuses);
            witness.observed(record, cluster.nowNanos(), statuses);
        } catch (IOException e) {
            failed(e);
        }
    }

    /**
     * Asks the nodes for their changes now.
     *
     * @return completes when {@link #saveTransitions} can save them
     */
    CompletableFuture<?> askForTransitions(RunRecord record, long timeoutMillis) {
        try {
            if (!ended && witness != null) {
                return witness.askForTransitions(record, cluster.nowNanos(), timeoutMillis);
            }
        } catch (IOException e) {
            failed(e);
        }
        return CompletableFuture.completedFuture(false);
    }

    /** Returns whether the file has the changes that the nodes have reported. */
    boolean saveTransitions(RunRecord record) {
        if (ended || witness == null) {
            return false;
        }
        try {
            witness.saveTransitions(record, cluster.nowNanos());
        } catch (IOException e) {
            failed(e);
        }
        return !ended;
    }

    /** Returns null if nothing was saved. */
    @Nullable Witness witness() {
        return witness;
    }

    void close() {
        try {
            if (witness != null) {
                witness.close();
            }
        } catch (IOException e) {
            failed(e);
        }
        ended = true;
    }

    private void failed(IOException cause) {
        if (!ended) {
            announce.accept(
                    News.warning(
                            "the states of the nodes cannot be recorded: " + cause.getMessage()));
        }
        ended = true;
    }
}
