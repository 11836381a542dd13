package raft.harness.traffic.wire;

import com.google.common.base.CharMatcher;

import raft.harness.traffic.decode.Decoded;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.RaftMessages;
import raft.harness.traffic.messages.Said;

import tools.jackson.databind.node.MissingNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Passes the decoded messages to the rules and to the file, and notices what was not readable. */
final class Transcript {
    private static final int PORTS_MAX = 1_000;
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');

    record Port(ObservedNode node, int number) {}

    /**
     * The way of some data to or from a port.
     *
     * @param name the path of a call, or the first byte of a connection; "" for a datagram
     */
    record Channel(Port port, String name) {
        /** A path may have the key of a request, or the number of a node. */
        Channel ofCall(String label) {
            return label.isEmpty() ? this : new Channel(port, DIGITS.collapseFrom(label, '0'));
        }
    }

    private final RaftMessages messages;
    private final Recording recording;
    private final Set<String> encodings = new LinkedHashSet<>();
    private final Set<String> otherEncodings = new LinkedHashSet<>();

    /**
     * The ports that have carried messages of Raft, and those that have carried unreadable data.
     */
    private final Map<Port, Boolean> ofRaft = new Newest<>(PORTS_MAX);

    private final Map<Channel, String> unreadable = new Newest<>(PORTS_MAX);

    /** The names of the channels that have carried messages of Raft, at any node. */
    private final Map<String, Boolean> raftChannels = new Newest<>(PORTS_MAX);

    /** The port to which each node's leaders connect. */
    private final Map<ObservedNode, Port> appendPorts = new HashMap<>();

    private String firstProblem = "";

    private final List<Said> fresh = new ArrayList<>();
    private boolean keepsFresh;

    /** The time of the packet that is being read. */
    long nowNanos;

    Transcript(RaftMessages messages, Recording recording) {
        this.messages = messages;
        this.recording = recording;
    }

    /**
     * Takes a message, and returns what to do each time it arrives.
     *
     * @param isCall whether its sender opened a connection to that port
     */
    Runnable sent(Said said, Decoded message, Channel channel, boolean isCall, long nanos) {
        Port port = channel.port;
        messages.sent(said);
        if (keepsFresh) {
            fresh.add(said);
        }
        if (message.bytes() != null && !said.isForwarded()) {
            unreadable(channel.ofCall(message.label()), message.problem());
        } else if (!message.body().isEmpty()) {
            (said.isOfRaft() ? encodings : otherEncodings).add(message.encoding());
        }
        if (said.isOfRaft()) {
            carriesRaft(channel, message.label());
        }
        if (isCall
                && said.isAppend()
                && !appendPorts.computeIfAbsent(port.node, _ -> port).equals(port)) {
            messages.severalGroups(
                    port.node + " gets appends at several ports, as with several Raft groups");
        }
        Recording.Line line = recording.sent(said, nanos);
        return () -> {
            line.arrives(Math.max(nanos, nowNanos));
            messages.arrived(said);
        };
    }

    /** Takes data that cannot be read, and returns what to do when it arrives. */
    Runnable opaque(ObservedNode from, ObservedNode to, Port port, int life, long nanos) {
        recording.links.count(from, to, nanos, 0, isOfOtherProtocol(port));
        Said said = new Said(from, to, life, "", MissingNode.getInstance(), nanos / 1_000_000);
        return () -> messages.arrived(said);
    }

    /** Returns whether its node gets the messages of Raft at another port. */
    private boolean isOfOtherProtocol(Port port) {
        return !ofRaft.containsKey(port)
                && ofRaft.keySet().stream().anyMatch(other -> other.node.equals(port.node));
    }

    /**
     * @param isRead whether the packet goes to a decoder
     */
    void passed(ObservedNode from, ObservedNode to, long nanos, int bytes, boolean isRead) {
        if (bytes > 0) {
            recording.links.count(from, to, nanos, bytes, isRead && !recording.isFull());
        }
    }

    void missedPackets(String why) {
        recording.links.missed();
        missed(why);
    }

    private void carriesRaft(Channel channel, String label) {
        boolean isNew = ofRaft.put(channel.port, true) == null;
        isNew |= raftChannels.put(channel.name, true) == null;
        isNew |= raftChannels.put(channel.ofCall(label).name, true) == null;
        if (isNew) {
            unreadable.forEach(this::tellRules);
        }
    }

    void unreadable(Channel channel, String why) {
        firstProblem = firstProblem.isEmpty() ? why : firstProblem;
        unreadable.put(channel, why);
        tellRules(channel, why);
    }

    /** Other ports may carry anything, such as gossip or the requests of clients. */
    private void tellRules(Channel channel, String why) {
        Port port = channel.port;
        if (!ofRaft.containsKey(port)) {
            return;
        }
        String words =
                "data at port " + port.number + " of " + port.node + " is not readable: " + why;
        if (raftChannels.containsKey(channel.name)) {
            missed(words);
        } else {
            messages.unread(channel.name, words);
        }
    }

    void missed(String why) {
        firstProblem = firstProblem.isEmpty() ? why : firstProblem;
        messages.missed(why);
    }

    /** Returns the messages since the last call. The first call begins to collect them. */
    List<Said> takeFresh() {
        keepsFresh = true;
        List<Said> taken = List.copyOf(fresh);
        fresh.clear();
        return taken;
    }

    List<String> encodings() {
        return List.copyOf(encodings.isEmpty() ? otherEncodings : encodings);
    }

    /** Returns the first reason for which data was not read, or "". */
    String firstProblem() {
        return firstProblem;
    }
}
