package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.harness.system.Operator;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Sends administrative requests to the user's client program. Each gets a client of its own,
 * because they are rare.
 */
final class ClientOperator implements Operator {
    private static final long ANSWER_MILLIS = 5_000;

    private final ClientLauncher launcher;
    private final Path folder;
    private final JsonNode offer;

    /**
     * @param offer the body of the client's init_ok
     */
    ClientOperator(ClientLauncher launcher, Path folder, JsonNode offer) {
        this.launcher = launcher;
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
    public boolean rejoinsRunning() {
        return offer.path("rejoins_running").asBoolean(false);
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
                        .put("msg_id", 2)
                        .put("timeout", ANSWER_MILLIS);
        if (about != null) {
            body.put("node", about).put("address", launcher.address(about));
        }
        RunningClient client = launcher.start(via, folder);
        try {
            var _ = client.awaitOffer();
            JsonNode answer = client.exchange(Message.of("c0", via, body), 2 * ANSWER_MILLIS);
            if (!answer.path("type").asString("").equals(type + "_ok")) {
                throw new IOException(
                        type + " failed: " + answer.path("text").asString(answer.toString()));
            }
            return answer;
        } finally {
            client.awaitEnd();
        }
    }
}
