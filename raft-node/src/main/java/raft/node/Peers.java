package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Message;
import raft.core.NodeId;
import raft.peer.Handshake.Hello;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The links to other nodes. There is one link to each node in the settings, to each member and to
 * each guest. A guest is a connected node that is neither in the settings nor a known member.
 * Guests need answers too. A guest may be the leader, if this node still lacks the log entry that
 * added that leader. Or a guest may be a removed node that must learn of its removal.
 *
 * <p>Thread-safe. No method waits for a disk or a socket, except {@link #objection}.
 */
public final class Peers<L extends Peers.Link> {
    private static final int GUEST_COUNT_MAX = 32;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    private final Hello self;
    private final Map<NodeId, NodeConfig.Address> settings;
    private final Configuration initial;
    private final PeerIdentities identities;
    private final Connector<L> connector;

    // Guarded by this object's monitor.
    private final TreeMap<NodeId, L> links = new TreeMap<>();
    private final TreeMap<NodeId, NodeConfig.Address> addresses = new TreeMap<>();

    /** The hello (handshake message) of each node that is connected to this one. */
    private final TreeMap<NodeId, Hello> connected = new TreeMap<>();

    private Configuration latest = Configuration.NONE;
    private Configuration committed = Configuration.NONE;
    private String ownAddress;
    private boolean stopped;

    /** Sends messages to one node. */
    public interface Link {
        /** Queues or drops a message without waiting. */
        void send(Message message);

        /** Opens a new connection, to send this node's hello again. */
        void reconnect();

        void stop();
    }

    /** Creates and starts links. */
    @FunctionalInterface
    public interface Connector<L extends Link> {
        /**
         * Creates and starts a link.
         *
         * @param hello supplies the first message of each new connection
         */
        L connect(NodeId peer, NodeConfig.Address address, Supplier<Hello> hello);
    }

    /**
     * Starts without links; {@link #configured} and {@link #committed} create them.
     *
     * @param self this node's hello, without its address
     * @param settings the addresses in this node's settings. An initial member is reached at its
     *     address from the settings, unless a log entry has changed that member's address. So an
     *     operator can move a node by restarting all nodes with new settings
     * @param initial the cluster's first members
     */
    public Peers(
            Hello self,
            Map<NodeId, NodeConfig.Address> settings,
            Configuration initial,
            PeerIdentities identities,
            Connector<L> connector) {
        this.self = self;
        this.settings = settings;
        this.initial = initial;
        this.identities = identities;
        this.connector = connector;
        NodeConfig.Address told = settings.get(self.nodeId());
        this.ownAddress = told == null ? "" : told.toString();
    }

    /** Returns this node's hello, with its current address. */
    public synchronized Hello hello() {
        return self.at(ownAddress);
    }

    /** Sets the members of the latest configuration, which may not be committed yet. */
    public synchronized void configured(Configuration members) {
        latest = members;
        identities.configured(members);
        Configuration.Member own = members.member(self.nodeId());
        if (own != null
                && !settings.containsKey(self.nodeId())
                && !own.address().equals(ownAddress)) {
            // Reconnect to send the new address, which the others need in order to answer.
            ownAddress = own.address();
            links.values().forEach(Link::reconnect);
        }
        refresh();
    }

    /**
     * Sets the members of the last committed configuration. They keep their links even if the
     * latest configuration removes them, because a leader that removes itself needs answers until
     * its removal is committed.
     */
    public synchronized void committed(Configuration members) {
        committed = members;
        identities.committed(members);
        refresh();
    }

    /** Returns whether the settings or a configuration contain the node. */
    synchronized boolean isKnown(NodeId id) {
        return settings.containsKey(id) || latest.contains(id) || committed.contains(id);
    }

    /**
     * Records that a node has connected to this one.
     *
     * @return false if there are too many guests
     */
    public synchronized boolean arrived(Hello theirs) {
        long guestCount = connected.keySet().stream().filter(id -> !isKnown(id)).count();
        if (!isKnown(theirs.nodeId()) && guestCount >= GUEST_COUNT_MAX) {
            return false;
        }
        connected.put(theirs.nodeId(), theirs);
        refresh();
        return true;
    }

    /** Records that a node's connection to this one has ended. */
    public synchronized void left(NodeId id) {
        connected.remove(id);
        refresh();
    }

    private void refresh() {
        TreeMap<NodeId, NodeConfig.Address> wanted = new TreeMap<>();
        connected.forEach((id, hello) -> put(wanted, id, parse(hello.address())));
        wanted.putAll(settings);
        committed.members().forEach(member -> put(wanted, member.id(), addressOf(member)));
        latest.members().forEach(member -> put(wanted, member.id(), addressOf(member)));
        wanted.remove(self.nodeId());
        for (NodeId id : List.copyOf(links.keySet())) {
            if (!Objects.equals(addresses.get(id), wanted.get(id))) {
                addresses.remove(id);
                Objects.requireNonNull(links.remove(id)).stop();
            }
        }
        if (!stopped) {
            wanted.forEach((id, address) -> {
                if (addresses.putIfAbsent(id, address) == null) {
                    links.put(id, connector.connect(id, address, this::hello));
                }
            });
        }
    }

    private static void put(
            Map<NodeId, NodeConfig.Address> wanted,
            NodeId id,
            NodeConfig.@Nullable Address address) {
        if (address != null) {
            wanted.put(id, address);
        }
    }

    private NodeConfig.@Nullable Address addressOf(Configuration.Member member) {
        NodeConfig.Address here = settings.get(member.id());
        Configuration.Member first = initial.member(member.id());
        boolean neverMoved = first != null && first.address().equals(member.address());
        if (here != null && neverMoved) {
            return here;
        }
        NodeConfig.Address inLog = parse(member.address());
        return inLog == null ? here : inLog;
    }

    /**
     * Returns why the other node's votes and acknowledgements must be rejected, or null if they
     * count. Remembers the data directory of a new node.
     *
     * <p>A voter rejects a member that returns with a different data directory; see {@link
     * PeerIdentities}. This node counts as a voter until its removal is committed.
     *
     * <p>A non-voter accepts every data directory, because it counts no votes or acknowledgements.
     * Also, a non-voter may not know that the leader was removed and added again with a new
     * directory. If the non-voter rejected that leader, it could never join the cluster.
     */
    public @Nullable String objection(Hello theirs) throws IOException {
        boolean votes;
        synchronized (this) {
            votes = latest.isVoter(self.nodeId()) || committed.isVoter(self.nodeId());
        }
        if (votes) {
            return identities.objection(theirs.nodeId(), theirs.dataId());
        }
        identities.accept(theirs.nodeId(), theirs.dataId());
        return null;
    }

    /** See {@link PeerIdentities#addedAgain}. */
    void addedAgain(Hello theirs, long index) throws IOException {
        identities.addedAgain(theirs.nodeId(), theirs.dataId(), index);
    }

    /** Queues or drops a message without waiting. */
    public void send(NodeId to, Message message) {
        L link;
        synchronized (this) {
            link = links.get(to);
        }
        if (link != null) {
            link.send(message);
        }
    }

    public synchronized List<L> values() {
        return new ArrayList<>(links.values());
    }

    synchronized void stop() {
        stopped = true;
        links.values().forEach(Link::stop);
    }

    /** Parses HOST:PORT. Returns null for anything else. */
    static NodeConfig.@Nullable Address parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1 || !PORT.matcher(text.substring(colon + 1)).matches()) {
            return null;
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        int port = Integer.parseInt(text.substring(colon + 1));
        return port < 1 || port > 65_535
                ? null
                : new NodeConfig.Address(
                        bracketed ? host.substring(1, host.length() - 1) : host, port);
    }
}
