package raft.harness.program;

import org.jspecify.annotations.Nullable;

import raft.harness.system.Operator;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sends administrative requests to the user's client program. Each gets a process of its own,
 * because they are rare.
 */
final class ClientOperator implements Operator {
    private static final long ANSWER_MILLIS = 5_000;

    private final Program program;
    private final SortedMap<String, InetSocketAddress> nodes;
    private final Path folder;
    private final JsonNode offer;

    /**
     * @param offer the body of the client's init_ok
     */
    ClientOperator(
            Program program, Map<String, InetSocketAddress> nodes, Path folder, JsonNode offer) {
        this.program = program;
        this.nodes = new TreeMap<>(nodes);
        this.folder = folder;
        this.offer = offer;
    }

    private boolean offers(String... requests) {
        return offer.path("admin")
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
    public boolean rejoinsEmpty() {
        return offer.path("rejoins_empty").asBoolean(false);
    }

    @Override
    public List<String> members(String via) throws IOException {
        JsonNode told = ask(via, "members", null).path("members");
        List<String> members = told.valueStream().map(name -> name.asString("")).toList();
        if (members.isEmpty() || !nodes.keySet().containsAll(members)) {
            throw new IOException(
                    "the client must answer 'members' with a list of names from "
                            + nodes.keySet()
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
                        .put("msg_id", 2)
                        .put("timeout", ANSWER_MILLIS);
        if (about != null) {
            body.put("node", about).put("address", address(about));
        }
        NodeProcess process = NodeProcess.client(program, via, folder);
        try {
            var _ =
                    process.exchange(
                            new Init(via, List.copyOf(nodes.keySet()), 0, 0, false)
                                    .to(address(via)),
                            Contact.INIT_MILLIS);
            JsonNode answer = process.exchange(Message.of("c0", via, body), 2 * ANSWER_MILLIS);
            if (!answer.path("type").asString("").equals(type + "_ok")) {
                throw new IOException(
                        type + " failed: " + answer.path("text").asString(answer.toString()));
            }
            return answer;
        } catch (Message.NotAMessageException e) {
            throw new IOException("the client " + e.getMessage(), e);
        } finally {
            process.kill();
        }
    }

    private String address(String node) {
        InetSocketAddress address = Objects.requireNonNull(nodes.get(node));
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
