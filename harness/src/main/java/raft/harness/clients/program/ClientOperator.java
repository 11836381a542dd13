package raft.harness.clients.program;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ImpossibleRequestException;
import raft.harness.system.Operator;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Sends administrative requests to the user's client program. They are rare, but come in bursts, so
 * a client that has just succeeded also gets the next request to its node.
 */
final class ClientOperator implements Operator, AutoCloseable {
    private static final long ANSWER_MILLIS = 5_000;

    /** An older client may hold a connection that a fault has broken. */
    private static final long KEEP_NANOS = 1_000_000_000;

    private record Idle(RunningClient client, long sinceNanos) {}

    private final ClientLauncher launcher;
    private final Path folder;
    private final Supplier<JsonNode> offer;
    private final AtomicLong msgId = new AtomicLong(1);

    // Guarded by this.
    private final Map<String, Idle> idle = new TreeMap<>();
    private final Multiset<String> errorsInARow = HashMultiset.create();
    private boolean closed;

    /**
     * @param offer the body of the client's init_ok
     */
    ClientOperator(ClientLauncher launcher, Path folder, Supplier<JsonNode> offer) {
        this.launcher = launcher;
        this.folder = folder;
        this.offer = offer;
    }

    private boolean offers(String... requests) {
        return offer.get()
                .path("admin")
                .valueStream()
                .map(name -> name.asString(""))
                .toList()
                .containsAll(List.of(requests));
    }

    @Override
    public boolean changesMembers() {
        return offers("members", "add_member", "remove_member");
    }

    @Override
    public boolean transfersLeadership() {
        return offers("transfer_leader");
    }

    @Override
    public boolean maintains() {
        return offers("maintain");
    }

    @Override
    public void maintain(String node) throws IOException {
        var _ = ask(node, "maintain", null);
    }

    @Override
    public boolean rejoinsEmpty() {
        return offer.get().path("rejoins_empty").asBoolean(false);
    }

    @Override
    public boolean rejoinsRunning() {
        return offer.get().path("rejoins_running").asBoolean(false);
    }

    @Override
    public List<String> members(String via) throws IOException {
        JsonNode told = ask(via, "members", null).path("members");
        List<String> members = told.valueStream().map(name -> name.asString("")).toList();
        if (members.isEmpty() || !launcher.names().containsAll(members)) {
            throw new IOException(
                    "the client must answer 'members' with a list of names from "
                            + launcher.names()
                            + ", not "
                            + told);
        }
        return members;
    }

    @Override
    public void add(String via, String node) throws IOException {
        var _ = ask(via, "add_member", node);
    }

    @Override
    public void remove(String via, String node) throws IOException {
        var _ = ask(via, "remove_member", node);
    }

    @Override
    public void transfer(String leader, String to) throws IOException {
        var _ = ask(leader, "transfer_leader", to);
    }

    private JsonNode ask(String via, String type, @Nullable String about) throws IOException {
        ObjectNode body =
                Message.JSON
                        .createObjectNode()
                        .put("type", type)
                        .put("msg_id", msgId.incrementAndGet())
                        .put("timeout", ANSWER_MILLIS);
        if (about != null) {
            body.put("node", about).put("address", launcher.address(about));
        }
        RunningClient kept = takeIdle(via);
        RunningClient client = kept == null ? launcher.start(via, folder) : kept;
        boolean isKept = false;
        try {
            if (kept == null) {
                var _ = client.awaitOffer();
            }
            JsonNode answer = client.exchange(Message.of("c0", via, body), 2 * ANSWER_MILLIS);
            boolean isDone = answer.path("type").asString("").equals(type + "_ok");
            isKept = mayServeAgain(via, isDone) && keep(via, client);
            if (!isDone) {
                String words = type + " failed: " + answer.path("text").asString(answer.toString());
                throw answer.path("code").asInt(0) == JsonOperations.NOT_SUPPORTED
                        ? new ImpossibleRequestException(words)
                        : new IOException(words);
            }
            return answer;
        } finally {
            if (!isKept) {
                client.awaitEnd();
            }
        }
    }

    private synchronized @Nullable RunningClient takeIdle(String node) {
        Idle last = idle.remove(node);
        if (last != null && launcher.timeline().nanoTime() - last.sinceNanos > KEEP_NANOS) {
            last.client.end();
            return null;
        }
        return last == null ? null : last.client;
    }

    /**
     * An error may come from the client's own connection. But a refused request is repeated many
     * times, and a start may be dear. So a client is replaced after 1, 2, 4, … errors in a row.
     */
    private synchronized boolean mayServeAgain(String node, boolean isDone) {
        errorsInARow.setCount(node, isDone ? 0 : errorsInARow.count(node) + 1);
        return Integer.bitCount(errorsInARow.count(node)) != 1;
    }

    private synchronized boolean keep(String node, RunningClient client) {
        return !closed
                && idle.putIfAbsent(node, new Idle(client, launcher.timeline().nanoTime())) == null;
    }

    /** Ends the idle clients. Call it when a node has restarted, which breaks their connections. */
    synchronized void endIdle() {
        idle.values().forEach(one -> one.client.end());
        idle.clear();
    }

    @Override
    public synchronized void close() {
        closed = true;
        endIdle();
    }
}
