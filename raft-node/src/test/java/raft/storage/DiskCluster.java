package raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import raft.base.Bytes;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Event;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.RaftConfig;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Nodes with their real core and log, whose messages arrive at once unless a test drops them. */
final class DiskCluster {
    private static final long MILLI = 1_000_000;

    record Packet(Node from, Node to, Message message) {
        boolean touches(Node node) {
            return from == node || to == node;
        }

        boolean isAppend() {
            return message instanceof Message.AppendEntries;
        }
    }

    Predicate<Packet> isLost = _ -> false;

    private final Map<NodeId, Node> nodes = new LinkedHashMap<>();
    private final Deque<Packet> network = new ArrayDeque<>();
    private long nowNanos;
    private long counter;

    /** Starts the nodes, and lets n1 lead. The learners have the highest numbers. */
    DiskCluster(int voterCount, int learnerCount) throws Exception {
        Configuration members =
                new Configuration(
                        IntStream.rangeClosed(1, voterCount + learnerCount)
                                .mapToObj(i ->
                                        new Configuration.Member(
                                                new NodeId("n" + i), "", i <= voterCount))
                                .toList());
        for (Configuration.Member member : members.members()) {
            Node node = new Node(member.id(), members);
            nodes.put(member.id(), node);
            node.start();
        }
        node(1).elect();
        run(200);
    }

    Node node(int number) {
        return nodes.get(new NodeId("n" + number));
    }

    /** Heals the network, waits, and offers a write to each node. */
    void healAndWrite(String text) throws Exception {
        isLost = _ -> false;
        run(20_000);
        for (Node node : nodes.values()) {
            node.write(text);
        }
        run(2_000);
    }

    void run(long millis) throws Exception {
        for (long end = nowNanos + millis * MILLI; nowNanos < end; nowNanos += 10 * MILLI) {
            for (Node node : nodes.values()) {
                node.ask(new Event.Timer());
            }
        }
    }

    final class Node {
        final MemoryDisk disk = new MemoryDisk();
        final Set<String> applied = new HashSet<>();
        final NodeId id;
        Raft raft;
        private final RaftConfig config;
        private Wal wal;

        private Node(NodeId id, Configuration members) {
            this.id = id;
            config =
                    RaftConfig.defaults(id, members.voters(), ++counter)
                            .withInitial(members)
                            .withLimits(RaftConfig.Limits.DEFAULT.withAppends(1_024, 1));
        }

        void start() throws Exception {
            Wal.Opened opened = Wal.open(disk, 1 << 16, () -> ++counter);
            wal = opened.wal();
            raft = new Raft(config, opened.recovered(), nowNanos);
        }

        void kill() {
            raft = null;
        }

        void elect() throws Exception {
            ask(new Event.StartElection(++counter));
            assertThat(raft.role()).isEqualTo(Effect.RoleName.LEADER);
        }

        void write(String text) throws Exception {
            ask(new Event.Propose(++counter, Bytes.ofText(text)));
        }

        void restore(MemoryDisk earlier, String prefix) {
            earlier.list().stream()
                    .filter(name -> name.startsWith(prefix))
                    .forEach(name -> disk.files.put(name, earlier.files.get(name)));
        }

        /** Handles an event, and then all messages that follow from it. */
        void ask(Event event) throws Exception {
            step(event);
            while (!network.isEmpty()) {
                Packet next = network.remove();
                if (!isLost.test(next)) {
                    next.to.step(new Event.Receive(next.from.id, next.message));
                }
            }
        }

        private void step(Event event) throws Exception {
            long ticket = 0;
            for (Effect effect : raft == null ? List.<Effect>of() : raft.step(nowNanos, event)) {
                switch (effect) {
                    case Effect.Send send ->
                            network.add(new Packet(this, nodes.get(send.to()), send.message()));
                    case Effect.Apply apply -> applied.add(apply.entry().payload().text());
                    case Effect.Persist persist -> {
                        wal.append(persist.writes());
                        wal.sync();
                        ticket = persist.ticket();
                    }
                    default -> {}
                }
            }
            if (ticket > 0) {
                step(new Event.Persisted(ticket));
            }
        }
    }
}
