package raft.harness.clients.program;

import raft.harness.cluster.Timeline;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tells the user of an error that keeps coming while the lab waits for a cluster's start. Texts
 * that differ only in numbers count as one, so each is shown once, and not for each node.
 */
final class RepeatedErrors {
    /** Most clusters fail for a moment while they start. */
    private static final long ERROR_NANOS = 3_000_000_000L;

    /** Refusals are usual until the first election is over. */
    private static final long REFUSAL_NANOS = 8_000_000_000L;

    private static final int SHOWN_MAX = 5;

    private final Consumer<String> remarks;
    private final Timeline timeline;
    private final Map<String, Long> firstNanos = new HashMap<>();
    private final Set<String> shown = new HashSet<>();

    RepeatedErrors(Consumer<String> remarks, Timeline timeline) {
        this.remarks = remarks;
        this.timeline = timeline;
    }

    /**
     * @param request what has failed, such as "read"
     * @param isRefusal whether the node has only said that it cannot serve the request now
     */
    synchronized void note(String request, String node, String error, boolean isRefusal) {
        String kind = request + " " + error.replaceAll("\\d+", "");
        long now = timeline.nanoTime();
        long since = firstNanos.computeIfAbsent(kind, _ -> now);
        if (now - since >= (isRefusal ? REFUSAL_NANOS : ERROR_NANOS)
                && shown.size() < SHOWN_MAX
                && shown.add(kind)) {
            remarks.accept(
                    "still waiting, because "
                            + request
                            + " keeps failing at "
                            + node
                            + ": "
                            + error);
        }
    }
}
