package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Message;
import raft.core.NodeId;
import raft.node.NodeConfig.Address;
import raft.node.PeerIdentities;
import raft.node.Peers;
import raft.peer.Handshake;
import raft.peer.Handshake.Hello;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The connections of one process to the other nodes. The node's own {@link Peers} decides whom it
 * connects to and whose messages it accepts. Only the sockets are simulated: two processes are
 * connected as long as both run.
 */
final class SimPeers {
    private static final int PORT = 7000;

    private final SimCluster world;
    private final SimNode owner;
    private final PeerIdentities identities;
    private final Peers<Link> peers;

    /** How this process introduces itself to the others. */
    private Hello introduction;

    /** How each node introduced itself when it connected to this one, by the node's number. */
    private final @Nullable Hello[] greetings;

    /**
     * Whether each node's promises (votes and acknowledgements) count. A node that has lost its
     * disk is not trusted. Updated when a node connects or the membership changes, not for every
     * message.
     */
    private final boolean[] trusted;

    /**
     * @param bootId a new number for each process
     */
    SimPeers(SimCluster world, SimNode owner, long bootId) {
        this.world = world;
        this.owner = owner;
        this.identities =
                new PeerIdentities(owner.disk.peersFile, text -> owner.disk.peersFile = text);
        this.greetings = new Hello[world.nodeIds().size()];
        this.trusted = new boolean[greetings.length];
        Configuration founders = world.membership.founders();
        this.peers =
                new Peers<>(
                        new Hello(
                                Handshake.PROTOCOL_VERSION,
                                "sim",
                                owner.id,
                                bootId,
                                owner.disk.number,
                                ""),
                        founders.members().stream()
                                .collect(
                                        Collectors.toMap(
                                                Configuration.Member::id,
                                                member -> addressOf(member.id()))),
                        founders,
                        identities,
                        (peer, address, hello) -> new Link(peer, address, hello));
        this.introduction = peers.hello();
    }

    /** Returns where a node listens for the others. */
    static Address addressOf(NodeId node) {
        return new Address(node.name(), PORT);
    }

    void configured(Configuration members) {
        peers.configured(members);
        membersChanged();
    }

    void committed(Configuration members) {
        peers.committed(members);
        membersChanged();
    }

    /** Decides again whose promises count, because a membership change can alter that. */
    private void membersChanged() {
        peers.values().forEach(Link::connect);
        for (int number = 0; number < greetings.length; number++) {
            Hello theirs = greetings[number];
            trusted[number] = theirs != null && isTrusted(theirs);
        }
    }

    private boolean isTrusted(Hello theirs) {
        try {
            return peers.objection(theirs) == null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void send(NodeId to, Message message) {
        peers.send(to, message);
    }

    /** Returns whether this node accepts the message. The first message opens a connection. */
    boolean accepts(SimPeers sender, Message message) {
        int number = sender.owner.number;
        Hello theirs = sender.introduction;
        if (!theirs.equals(greetings[number])) {
            if (Handshake.mismatch(introduction, theirs, null) != null || !peers.arrived(theirs)) {
                return false;
            }
            if (!sender.isRunning()) {
                // The sender stopped while the message was in flight, so the connection closes.
                peers.left(sender.owner.id);
                return isTrusted(theirs) || message.isOfLeader();
            }
            greetings[number] = theirs;
            trusted[number] = isTrusted(theirs);
        }
        if (trusted[number] || message.isOfLeader()) {
            return true;
        }
        // The connection is refused, and the next one says when the sender was added.
        try {
            identities.addedAgain(
                    theirs.nodeId(),
                    theirs.dataId(),
                    sender.identities.addedIndex(theirs.nodeId()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        membersChanged();
        return false;
    }

    private boolean isRunning() {
        return owner.life != null && owner.life.peers == this;
    }

    /** Connects to a node whose process has just started. */
    void started(SimNode node) {
        peers.values().stream().filter(link -> link.listener == node).forEach(Link::connect);
    }

    /** Closes the connection from a node whose process has ended. */
    void ended(SimNode node) {
        if (greetings[node.number] != null) {
            greetings[node.number] = null;
            peers.left(node.id);
        }
    }

    /** Sends messages to the node at one address. */
    private final class Link implements Peers.Link {
        private final NodeId peer;
        private final @Nullable SimNode listener;
        private final Supplier<Hello> hello;

        /** The disk that the peer had at the last handshake. */
        private int diskNumber;

        private boolean trusted;

        Link(NodeId peer, Address address, Supplier<Hello> hello) {
            this.hello = hello;
            reconnect();
            this.peer = peer;
            this.listener = world.machineNamed(address.host());
            connect();
        }

        /** Simulates the handshake, which shows which disk the peer has. */
        void connect() {
            if (listener != null && listener.isUp()) {
                diskNumber = listener.disk.number;
                try {
                    trusted = identities.objection(peer, diskNumber) == null;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        @Override
        public void send(Message message) {
            if (listener == null || !listener.id.equals(peer)) {
                return;
            }
            if (diskNumber != listener.disk.number) {
                connect();
            }
            boolean connected = diskNumber == listener.disk.number;
            if (connected && (trusted || PeerIdentities.mayGoToAnyone(message))) {
                world.network.send(owner, listener, message);
            }
        }

        @Override
        public void reconnect() {
            introduction = hello.get();
        }

        @Override
        public void stop() {}
    }
}
