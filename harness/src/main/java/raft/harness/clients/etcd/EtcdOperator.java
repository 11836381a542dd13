package raft.harness.clients.etcd;

import raft.harness.system.Operator;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Changes etcd's members and its leader through the JSON gateway. A member is recognised by its
 * address for peers.
 */
final class EtcdOperator implements Operator {
    private static final long ANSWER_MILLIS = 3_000;

    private final HttpClient http;
    private final Map<String, InetSocketAddress> nodes;
    private final Map<String, String> peerUrls;

    /**
     * @param peerUrls by node
     */
    EtcdOperator(
            HttpClient http, Map<String, InetSocketAddress> nodes, Map<String, String> peerUrls) {
        this.http = http;
        this.nodes = nodes;
        this.peerUrls = peerUrls;
    }

    @Override
    public boolean changesMembers() {
        return !peerUrls.isEmpty();
    }

    @Override
    public boolean transfersLeadership() {
        return !peerUrls.isEmpty();
    }

    @Override
    public boolean maintains() {
        return !peerUrls.isEmpty();
    }

    /** Drops the old revisions of all keys, and lets the node rewrite its database. */
    @Override
    public void maintain(String node) throws IOException {
        JsonNode header = post(node, "/v3/kv/range", "{\"key\":\"AA==\"}").path("header");
        var _ =
                post(
                        node,
                        "/v3/kv/compaction",
                        "{\"revision\":\"" + header.path("revision").asString("") + "\"}");
        var _ = post(node, "/v3/maintenance/defragment", "{}");
    }

    @Override
    public boolean rejoinsEmpty() {
        return true;
    }

    @Override
    public List<String> members(String via) throws IOException {
        return List.copyOf(ids(via).keySet());
    }

    @Override
    public void add(String via, String node) throws IOException {
        var _ =
                post(
                        via,
                        "/v3/cluster/member/add",
                        "{\"peerURLs\":[\"" + peerUrls.get(node) + "\"]}");
    }

    @Override
    public void remove(String via, String node) throws IOException {
        var _ = post(via, "/v3/cluster/member/remove", "{\"ID\":\"" + id(via, node) + "\"}");
    }

    @Override
    public void transfer(String leader, String to) throws IOException {
        var _ =
                post(
                        leader,
                        "/v3/maintenance/transfer-leadership",
                        "{\"targetID\":\"" + id(leader, to) + "\"}");
    }

    private String id(String via, String node) throws IOException {
        String id = ids(via).get(node);
        if (id == null) {
            throw new IOException(node + " is not a member");
        }
        return id;
    }

    private Map<String, String> ids(String via) throws IOException {
        Map<String, String> ids = new TreeMap<>();
        for (JsonNode member : post(via, "/v3/cluster/member/list", "{}").path("members")) {
            peerUrls.forEach((node, url) -> {
                if (member.path("peerURLs").path(0).asString("").equals(url)) {
                    ids.put(node, member.path("ID").asString(""));
                }
            });
        }
        return ids;
    }

    private JsonNode post(String via, String path, String body) throws IOException {
        try {
            HttpResponse<String> answer =
                    http.send(
                            Gateway.request(
                                    Objects.requireNonNull(nodes.get(via)),
                                    path,
                                    body,
                                    ANSWER_MILLIS),
                            HttpResponse.BodyHandlers.ofString());
            JsonNode json = JsonMapper.shared().readTree(answer.body());
            if (answer.statusCode() != 200) {
                throw new IOException(json.path("error").asString("HTTP " + answer.statusCode()));
            }
            return json;
        } catch (JacksonException e) {
            throw new IOException(via + " did not answer with JSON", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
