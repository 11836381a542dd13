package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/** What the two directions of one connection know about each other. */
final class Link {
    /** Calls that are never answered must not fill the memory. */
    private static final int OPEN_CALLS = 65_536;

    /** A request that waits for its answer. */
    record Call(String label, boolean isHead, boolean isOfEtcd) {}

    private final Map<Long, Call> calls = new LinkedHashMap<>();

    /** The protocol that an HTTP server has switched to, or empty. */
    String upgrade = "";

    boolean hasAskedForTunnel;

    /**
     * The format of the bare values that one side has sent, which the other side likely uses too.
     */
    @Nullable Format bareFormat;

    boolean hasTypedCalls;

    void opened(long exchange, Call call) {
        calls.put(exchange, call);
        if (calls.size() > OPEN_CALLS) {
            calls.remove(calls.keySet().iterator().next());
        }
    }

    void opened(long exchange, String label) {
        opened(exchange, new Call(label, false, false));
    }

    @Nullable Call answered(long exchange) {
        return calls.remove(exchange);
    }
}
