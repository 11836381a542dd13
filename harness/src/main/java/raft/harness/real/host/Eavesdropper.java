package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ElectionProgress;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.FaultAction;
import raft.harness.judge.Overheard;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** Reads what the nodes of a cluster send to each other. No method fails. */
public interface Eavesdropper extends MessageView, AutoCloseable {
    /** For nodes that report their own state. */
    Eavesdropper NONE = new Eavesdropper() {};

    /** Opens a new shell in a node's network. */
    interface Shells {
        Shell open(String node) throws IOException;
    }

    /**
     * Begins to listen. Call this before the first node starts.
     *
     * @param addresses the IPv4 address of each node
     * @param program the path of the program built from harness/native/tap.c, on the hosts
     */
    default void listen(Map<String, String> addresses, Shells shells, String program) {}

    /**
     * Like {@link #listen}, for nodes whose packets all pass through a program.
     *
     * @param output of harness/native/relay.c
     * @param input of the same program, which ends when this is closed
     */
    default void carry(Map<String, String> addresses, InputStream output, OutputStream input) {}

    /** Returns null unless {@link #carry} was called. */
    default @Nullable Carrier carrier() {
        return null;
    }

    /** Returns whether there are several nodes, and none has ever sent a packet to another. */
    default boolean hearsSilence() {
        return false;
    }

    default ElectionProgress electionProgress() {
        return ElectionProgress.UNKNOWN;
    }

    /** Call this while a node is down, just before it gets a new process. */
    default void beforeStart(String node) {}

    default void injects(long fault, FaultAction action) {}

    default void healed(long fault) {}

    /** A client sends a request. */
    default void requestBegins(Invocation invocation) {}

    /** Waits until all messages so far have been read. */
    default void catchUp() {}

    /** Completes the status of a node. It and the next two methods need {@link #showsRoles}. */
    default NodeStatus status(NodeStatus asked) {
        return asked;
    }

    default List<LogWindow> logs(long fromIndex, int count) {
        return List.of();
    }

    default List<Transition> transitions(Map<String, Transition> after) {
        return List.of();
    }

    default @Nullable Overheard overheard() {
        return null;
    }

    @Override
    default void close() {}
}
