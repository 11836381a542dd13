package raft.harness.traffic.wire;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.cluster.ElectionProgress;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageProgress;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Transition;
import raft.harness.faults.FaultAction;
import raft.harness.judge.Overheard;
import raft.harness.judge.RaftRules;
import raft.harness.real.host.Carrier;
import raft.harness.real.host.Eavesdropper;
import raft.harness.real.host.Shell;
import raft.harness.traffic.decode.Decoders;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.RaftMessages;
import raft.harness.traffic.messages.UserFieldNames;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Listens to the nodes of one cluster, with a tap on each host or through a {@link Relay}. It tells
 * the rules about faults and restarts, and answers questions about the nodes. Any thread may call
 * it.
 */
public final class Wiretap implements Eavesdropper {
    private final RaftMessages messages;
    private final Recording recording;
    private final Transcript transcript;
    private final Network network;
    private final Taps taps;
    private volatile Source source;
    private final ScaledClock clock;
    private final BooleanSupplier isToldRoles;
    private final Map<String, ObservedNode> nodes = new TreeMap<>();

    /** The lab has seen all packets up to this moment. */
    private long seenUntilNanos;

    /** The faults that can hold a packet until its sender has restarted. */
    private final Set<Long> holding = ConcurrentHashMap.newKeySet();

    /**
     * @param isToldRoles whether the user has given the lab another way to the nodes' roles
     */
    public Wiretap(
            UserFieldNames names,
            Decoders decoders,
            Path runFolder,
            BooleanSupplier isToldRoles,
            ScaledClock clock)
            throws IOException {
        this.messages = new RaftMessages(names, false);
        this.recording = new Recording(runFolder);
        this.transcript = new Transcript(messages, recording);
        this.network = new Network(decoders, transcript);
        this.taps = new Taps(new Capture(network, transcript), messages::ended, messages);
        this.source = taps;
        this.clock = clock;
        this.isToldRoles = isToldRoles;
    }

    // ---- What happens ----

    private void meet(Map<String, String> addresses) {
        for (String name : new TreeMap<>(addresses).keySet()) {
            ObservedNode node = new ObservedNode(name, nodes.size(), new RaftRules());
            nodes.put(name, node);
            node.started(clock.utcMillis());
            network.flushed(node);
        }
    }

    @Override
    public void carry(Map<String, String> addresses, InputStream output, OutputStream input) {
        meet(addresses);
        Map<Integer, ObservedNode> byAddress = new HashMap<>();
        nodes.forEach((name, node) ->
                byAddress.put(Packet.address(addresses.getOrDefault(name, "")), node));
        Relay relay =
                new Relay(
                        new RelayPipes(output, input),
                        byAddress,
                        network,
                        transcript,
                        messages,
                        clock);
        source = relay;
        relay.start();
        relay.catchUp();
    }

    @Override
    public @Nullable Carrier carrier() {
        return source instanceof Relay relay ? relay : null;
    }

    @Override
    public boolean hearsRaft() {
        synchronized (messages) {
            return source instanceof Relay && messages.areOfRaft();
        }
    }

    @Override
    public boolean hasHeardPreVote() {
        synchronized (messages) {
            return messages.hasHeardPreVote();
        }
    }

    @Override
    public boolean hearsSilence() {
        synchronized (messages) {
            return nodes.size() > 1 && source.isReading() && !network.hasSeenPacket();
        }
    }

    @Override
    public ElectionProgress electionProgress() {
        synchronized (messages) {
            return messages.electionProgress();
        }
    }

    @Override
    public boolean mayRightlyStall() {
        synchronized (messages) {
            if (source instanceof Relay relay && relay.isBehind()) {
                return true;
            }
            return hearsRaft() && messages.isRepairing(clock.utcMillis());
        }
    }

    @Override
    public boolean hasNonVoters() {
        synchronized (messages) {
            return hearsRaft() && messages.voterCount() != nodes.size();
        }
    }

    @Override
    public boolean mustServeAfterChange(Set<String> connected) {
        synchronized (messages) {
            return messages.mustServeAfterChange(
                    Maps.filterKeys(nodes, connected::contains).values(), clock.utcMillis());
        }
    }

    @Override
    public boolean mayHaveOtherVoters() {
        synchronized (messages) {
            return messages.mayHaveOtherVoters(nodes.values());
        }
    }

    @Override
    public void listen(Map<String, String> addresses, Shells shells, String program) {
        meet(addresses);
        for (ObservedNode node : nodes.values()) {
            String peers =
                    addresses.entrySet().stream()
                            .filter(other -> !other.getKey().equals(node.name()))
                            .map(Map.Entry::getValue)
                            .collect(Collectors.joining(" "));
            try {
                Shell shell = shells.open(node.name());
                taps.start(
                        node,
                        addresses.getOrDefault(node.name(), ""),
                        shell,
                        program + " " + peers);
            } catch (IOException e) {
                taps.giveUp("the capture did not start: " + e.getMessage());
            }
        }
        taps.catchUp();
    }

    @Override
    public void beforeStart(String name) {
        ObservedNode node = nodes.get(name);
        if (node == null) {
            return;
        }
        long millis = clock.utcMillis();
        boolean mayHold = !holding.isEmpty() && source instanceof Taps;
        source.now(
                node,
                () -> {
                    node.started(millis);
                    if (!mayHold) {
                        network.flushed(node);
                    }
                });
    }

    @Override
    public void injects(long fault, FaultAction action) {
        synchronized (messages) {
            if (messages.understanding().messageCount() == 0
                    && !transcript.firstProblem().isEmpty()) {
                source.giveUp(transcript.firstProblem()); // Capturing would only cost time.
            }
            messages.endCalm();
            action.nodesThatForget().stream()
                    .filter(nodes::containsKey)
                    .map(nodes::get)
                    .forEach(messages::damaged);
            // A removed node may return without its files.
            action.nodesThatLeave().stream()
                    .filter(nodes::containsKey)
                    .map(nodes::get)
                    .forEach(messages::mayForget);
            if (action.mayChangeMembers()) {
                messages.membersChange(fault);
            }
            if (action instanceof FaultAction.FullDisk
                    || action instanceof FaultAction.DiskErrors
                    || action instanceof FaultAction.FailedSync
                    || action instanceof FaultAction.FailedWrites) {
                messages.disksFail();
            }
            if (action instanceof FaultAction.Packets) {
                holding.add(fault);
            }
        }
    }

    @Override
    public void healed(long fault) {
        holding.remove(fault);
        synchronized (messages) {
            messages.healed(fault);
        }
    }

    @Override
    public void catchUp() {
        long nanos = clock.utcNanos();
        source.catchUp();
        synchronized (messages) {
            boolean seesAll =
                    source instanceof Relay relay ? relay.problem().isEmpty() : source.isReading();
            seenUntilNanos = seesAll ? nanos : seenUntilNanos;
        }
    }

    // ---- What is known ----

    @Override
    public MessageProgress progress() {
        synchronized (messages) {
            MessageProgress read = messages.progress();
            return new MessageProgress(
                    source instanceof Relay relay ? relay.dataPacketCount() : read.count(),
                    read.firstCandidacyMillis(),
                    read.breaksRule(),
                    read.isNearlyFull() || recording.isNearlyFull(),
                    read.constellations(),
                    read.goals());
        }
    }

    @Override
    public void requestBegins(Invocation invocation) {
        ObservedNode node = nodes.get(invocation.node());
        synchronized (messages) {
            messages.requested(Value.plain(invocation.key()));
            if (node != null && Outcomes.isRead(invocation.f())) {
                messages.read(node);
            }
        }
    }

    @Override
    public boolean showsRoles() {
        synchronized (messages) {
            return !isToldRoles.getAsBoolean() && messages.showsLeaders();
        }
    }

    @Override
    public NodeStatus status(NodeStatus asked) {
        ObservedNode node = nodes.get(asked.node());
        synchronized (messages) {
            return node == null ? asked : node.state().status(asked.reachable());
        }
    }

    @Override
    public List<LogWindow> logs(long fromIndex, int count) {
        synchronized (messages) {
            return nodes.values().stream()
                    .map(node -> node.state().window(fromIndex, count))
                    .toList();
        }
    }

    /** Leaves out the single entries, and all commits but the newest: a busy node has thousands. */
    @Override
    public List<Transition> transitions(Map<String, Transition> after) {
        List<Transition> all = new ArrayList<>();
        synchronized (messages) {
            for (ObservedNode node : nodes.values()) {
                Transition last = after.get(node.name());
                all.addAll(node.state().mainTransitionsAfter(last == null ? 0 : last.number()));
            }
        }
        return all;
    }

    @Override
    public @Nullable Overheard overheard() {
        catchUp();
        synchronized (messages) {
            return nodes.size() < 2
                    ? null
                    : messages.overheard(transcript.encodings(), transcript.firstProblem());
        }
    }

    @Override
    public void close() {
        taps.close();
        source.close();
        synchronized (messages) {
            try {
                recording.links.end(seenUntilNanos);
                recording.close();
            } catch (IOException | UncheckedIOException e) {
                // The run's other files meet the same full disk, and report it.
            }
        }
    }
}
