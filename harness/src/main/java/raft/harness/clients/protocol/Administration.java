package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.client.Request;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;

import tools.jackson.databind.json.JsonMapper;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Makes nodes take a snapshot or start an election, and proves that they did. Only our client
 * protocol has these requests. If a server refuses one as unsupported, the fault is skipped.
 */
public final class Administration {
    private static final long EFFECT_MILLIS = 15_000;
    private static final long PAUSE_MILLIS = 50;

    private final AdminClient client;
    private final StatusProbe statuses;

    public Administration(AdminClient client, StatusProbe statuses) {
        this.client = client;
        this.statuses = statuses;
    }

    /**
     * Takes snapshots on these nodes. Another fault may have killed or paused a node, so nodes that
     * do not answer are asked again until the timeout.
     */
    public FaultOutcome snapshots(List<String> nodes) {
        Map<String, FaultOutcome> found = new LinkedHashMap<>();
        waitFor(() -> {
            for (String node : nodes) {
                if (!isTold(found.get(node))) {
                    found.put(node, snapshot(node));
                }
            }
            return found.values().stream().allMatch(Administration::isTold);
        });
        return Findings.all(List.copyOf(found.values()));
    }

    private static boolean isTold(@Nullable FaultOutcome outcome) {
        return outcome != null && outcome.status() != Status.INDETERMINATE;
    }

    private FaultOutcome snapshot(String node) {
        NodeStatus before = status(node);
        AdminClient.Answer said = client.ask(node, new Request.Admin.TakeSnapshot());
        if (!said.ok()) {
            return said.outcome();
        }
        // The new snapshot must cover all entries that were applied before the request.
        boolean newer = waitFor(() -> snapshotIndex(status(node)) >= before.appliedIndex());
        return Findings.of(
                newer ? Status.INSTALLED : Status.INDETERMINATE,
                node
                        + "'s snapshot ends at index "
                        + snapshotIndex(status(node))
                        + ", previously at "
                        + snapshotIndex(before)
                        + "; before the request, the node had applied index "
                        + before.appliedIndex());
    }

    /** Returns the index at which the node's snapshot ends, or 0 if it has none. */
    private static long snapshotIndex(NodeStatus status) {
        return status.json().isEmpty()
                ? 0
                : JsonMapper.shared()
                        .readTree(status.json())
                        .path("snapshot")
                        .path("index")
                        .asLong(0);
    }

    public FaultOutcome election(String node) {
        NodeStatus before = leader();
        long termBefore = newestTerm();
        AdminClient.Answer[] asked = {new AdminClient.Answer(null, null, "")};
        waitFor(() -> {
            asked[0] = client.ask(node, new Request.Admin.StartElection());
            return asked[0].ok() || asked[0].refusal() != null;
        });
        AdminClient.Answer said = asked[0];
        if (!said.ok()) {
            return said.outcome();
        }
        boolean newer =
                waitFor(() -> {
                    NodeStatus now = leader();
                    return now != null && now.term() > termBefore;
                });
        NodeStatus now = leader();
        return Findings.of(
                newer ? Status.INSTALLED : Status.INDETERMINATE,
                before == null
                        ? "no leader was known before"
                        : before.node() + " led term " + before.term(),
                node + " said that it started an election",
                now == null ? "there is no leader" : now.node() + " leads term " + now.term());
    }

    private @Nullable NodeStatus leader() {
        return ProtocolOperator.newestLeader(statuses.askAllNow(1_000));
    }

    private NodeStatus status(String node) {
        return statuses.askNow(node, 1_000);
    }

    private long newestTerm() {
        return statuses.askAllNow(1_000).stream().mapToLong(NodeStatus::term).max().orElse(0);
    }

    private boolean waitFor(BooleanSupplier condition) {
        Timeline timeline = statuses.timeline();
        long deadline = timeline.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EFFECT_MILLIS);
        while (!condition.getAsBoolean()) {
            if (timeline.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                timeline.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
