package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Entry;
import raft.core.LogWrite;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.Transition;

import java.util.List;

/**
 * Records how one simulated node changes: its role, term, vote, log, commit index, configuration
 * and snapshots. Does nothing if the run is not recorded.
 */
final class Changes {
    private final SimCluster world;
    private final String node;
    private long number;
    private long term;
    private @Nullable NodeId votedFor;
    private long commitIndex;

    Changes(SimCluster world, String node) {
        this.world = world;
        this.node = node;
    }

    private void add(String topic, String value, String words) {
        add(topic, value, words, "");
    }

    private void add(String topic, String value, String words, String cause) {
        world.recorder.changed(
                new Transition(
                        node,
                        ++number,
                        world.utcMillis(),
                        topic,
                        term,
                        value,
                        words,
                        "",
                        "",
                        cause));
    }

    /** The node's process has read its disk. */
    void started(Raft raft) {
        if (!world.recorder.isLogged()) {
            return;
        }
        term = raft.term();
        votedFor = raft.votedFor();
        commitIndex = 0;
        add("role", Words.role(raft.role()), "starts");
        add("truncate", raft.lastIndex() + 1 + "", "its log ends at " + raft.lastIndex());
    }

    void died() {
        if (world.recorder.isLogged()) {
            add("role", "down", "is no longer running");
        }
    }

    void effect(Effect effect) {
        if (!world.recorder.isLogged()) {
            return;
        }
        switch (effect) {
            case Effect.Transition t -> {
                term = t.term();
                String before = Words.role(t.from());
                String after = Words.role(t.to());
                world.recorder.changed(
                        Transition.ofRole(
                                node,
                                ++number,
                                world.utcMillis(),
                                term,
                                before,
                                after,
                                t.reason()));
            }
            case Effect.Configured(long index, Configuration members) ->
                    add("config", "", "configuration at " + index + ": " + members);
            case Effect.CaptureState capture ->
                    add("snapshot", "", "takes a snapshot at " + capture.index());
            case Effect.Restore restore ->
                    add(
                            "snapshot",
                            "",
                            "installs a snapshot at " + restore.snapshot().index(),
                            Transition.INSTALL);
            default -> {}
        }
    }

    /** The node changed its log. */
    void written(List<LogWrite> writes) {
        if (!world.recorder.isLogged()) {
            return;
        }
        for (LogWrite write : writes) {
            switch (write) {
                case LogWrite.Append(List<Entry> entries) -> {
                    for (Entry entry : entries) {
                        LogLine line = StepControl.line(entry);
                        add("log", line.index() + "/" + line.term(), line.words());
                    }
                }
                case LogWrite.Truncate(long from) ->
                        add("truncate", from + "", "truncates its log from " + from);
                default -> {}
            }
        }
    }

    void stepEnded(Raft raft) {
        if (!world.recorder.isLogged()) {
            return;
        }
        if (raft.isHardStateDurable() && raft.term() != term) {
            term = raft.term();
            add("term", "", "term " + term);
        }
        NodeId vote = raft.votedFor();
        if (raft.isHardStateDurable() && vote != null && !vote.equals(votedFor)) {
            add("vote", vote.name(), "votes for " + vote);
        }
        if (raft.isHardStateDurable()) {
            votedFor = vote;
        }
        if (raft.commitIndex() != commitIndex) {
            commitIndex = raft.commitIndex();
            add(
                    "commit",
                    commitIndex + "",
                    "committed up to " + commitIndex + " of " + raft.lastIndex());
        }
    }
}
