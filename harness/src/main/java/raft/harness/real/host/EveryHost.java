package raft.harness.real.host;

import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** Runs the same work in several hosts at once and waits for all of them. */
public final class EveryHost {
    private final SortedMap<String, NodeHost> hosts = new TreeMap<>();
    private final ExecutorService workers;

    public EveryHost(Iterable<NodeHost> hosts, ExecutorService workers) {
        hosts.forEach(host -> this.hosts.put(host.node(), host));
        this.workers = workers;
    }

    public interface Work {
        void on(NodeHost host) throws IOException;
    }

    /** Returns a message for each node on which the work failed. */
    public SortedMap<String, String> failures(Work work) {
        SortedMap<String, CompletableFuture<String>> running = new TreeMap<>();
        hosts.forEach((node, host) ->
                running.put(
                        node, CompletableFuture.supplyAsync(() -> failureOf(work, host), workers)));
        SortedMap<String, String> failures = new TreeMap<>();
        running.forEach((node, result) -> {
            String failure = result.join();
            if (!failure.isEmpty()) {
                failures.put(node, node + ": " + failure);
            }
        });
        return failures;
    }

    /**
     * @throws IOException if the work failed in any host; the message lists all failures
     */
    public void check(Work work) throws IOException {
        Map<String, String> failures = failures(work);
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures.values()));
        }
    }

    private static String failureOf(Work work, NodeHost host) {
        try {
            work.on(host);
            return "";
        } catch (IOException | RuntimeException e) {
            return Failures.rootMessage(e);
        }
    }
}
