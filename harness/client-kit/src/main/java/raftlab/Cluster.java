package raftlab;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** What the lab has told one client about all nodes. */
final class Cluster {
    private final List<String> names;
    private volatile Map<?, ?> addresses = Map.of();
    private volatile @Nullable String secret;

    Cluster(List<String> names) {
        this.names = List.copyOf(names);
    }

    /** Notes the news that any request may carry. */
    void learn(Map<?, ?> request) {
        if (request.get("addresses") instanceof Map<?, ?> told) {
            addresses = told;
        }
        if (request.get("secret") instanceof String told) {
            secret = told;
        }
    }

    List<String> names() {
        return names;
    }

    List<Node> nodes() {
        return names.stream()
                .map(name -> new Node(this, name, String.valueOf(addresses.get(name))))
                .toList();
    }

    @Nullable String secret() {
        return secret;
    }
}
