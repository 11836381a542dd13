package raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.core.Configuration;
import raft.core.Configuration.Member;
import raft.core.Message;
import raft.core.NodeId;
import raft.node.NodeConfig.Address;
import raft.peer.Handshake;
import raft.peer.Handshake.Hello;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks which peers a node connects to and trusts while the members change. */
final class PeersTest {
    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final NodeId N3 = new NodeId("n3");
    private static final Configuration FOUNDERS = of("n1", "n2");

    private final List<String> connected = new ArrayList<>();
    private final Peers<Peers.Link> peers =
            new Peers<>(
                    hello(N1, 1),
                    Map.of(N1, new Address("n1", 7000), N2, new Address("n2", 7000)),
                    FOUNDERS,
                    new PeerIdentities(null, text -> {}),
                    (peer, address, hello) -> {
                        connected.add(address.toString());
                        return new Peers.Link() {
                            @Override
                            public void send(Message message) {}

                            @Override
                            public void reconnect() {}

                            @Override
                            public void stop() {
                                connected.remove(address.toString());
                            }
                        };
                    });

    private static Hello hello(NodeId node, long dataId) {
        return new Hello(Handshake.PROTOCOL_VERSION, "lab", node, 1, dataId, node + ":7000");
    }

    private static Configuration of(String... names) {
        return new Configuration(
                List.of(names).stream()
                        .map(name -> new Member(new NodeId(name), name + ":7000", true))
                        .toList());
    }

    private void members(Configuration committed, Configuration latest) {
        peers.committed(committed);
        peers.configured(latest);
    }

    @Test
    void aNodeConnectsToMembersAndToThoseWhoConnectToIt() {
        members(FOUNDERS, of("n1", "n2", "n4"));
        assertThat(connected).containsExactlyInAnyOrder("n2:7000", "n4:7000");
        assertThat(peers.arrived(hello(N3, 3))).isTrue();
        assertThat(connected).contains("n3:7000");
        peers.left(N3);
        members(FOUNDERS, FOUNDERS);
        assertThat(connected).containsExactly("n2:7000");
    }

    @Test
    void aLeaderThatRemovesItselfStillRejectsPromisesFromAnotherDisk() throws IOException {
        members(FOUNDERS, FOUNDERS);
        assertThat(peers.objection(hello(N2, 2))).isNull();
        members(FOUNDERS, of("n2"));
        assertThat(peers.objection(hello(N2, 9))).contains("a new data directory");
        members(of("n2"), of("n2"));
        assertThat(peers.objection(hello(N2, 9))).isNull();
    }
}
