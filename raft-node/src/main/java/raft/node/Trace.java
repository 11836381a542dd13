package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Event;
import raft.core.Raft;
import raft.core.Snapshot;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records every important change of the Raft state as JSON Lines: role, term, vote, commit,
 * truncation, snapshot and configuration. The line number {@code n} starts at 1 whenever the node
 * starts. The newest lines are kept in memory for the HTTP endpoint {@code /trace}. If a trace file
 * is configured, all lines are written to it.
 *
 * <pre>
 * {"n":7,"utc":1700000000123,"event":"role","node":"n1","term":3,"from":"candidate","to":"leader",
 *  "leader":"n1","reason":"a majority voted for this node"}
 * {"n":8,…,"event":"term","term":4}        {"n":9,…,"event":"vote","term":4,"votedFor":"n2"}
 * {"n":10,…,"event":"commit","term":4,"index":17,"last":18}
 * {"n":11,…,"event":"truncate","term":4,"from":18}
 * {"n":12,…,"event":"config","term":4,"index":19,"members":"…"}
 * {"n":13,…,"event":"snapshot","term":4,"what":"take","index":1000}      or "install"
 * </pre>
 *
 * <p>A "term" or "vote" line is recorded only after the value is on the disk. So a crash cannot
 * undo the change.
 *
 * <p>Only the event loop adds lines. Any thread may read them.
 */
final class Trace implements NodeCore.Observer {
    static final int LINE_COUNT_MAX = 16_384;

    private static final int LINE_CHARS = 160;

    private final String node;
    private final NodeClock clock;
    private final @Nullable OutputStream out;
    private final Log log;

    // Guarded by this object's monitor.
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private long lastNumber;
    private boolean broken;

    // Used only by the event loop: the values that were last recorded.
    private long term = -1;
    private @Nullable String votedFor;
    private long commitIndex;

    /**
     * A recorded line. It is formatted only when needed, because a node may record a line for every
     * client write, and most lines are never read.
     *
     * @param fields adds the fields that only this event has
     */
    private record Line(
            long number, long utcMillis, long term, String event, Consumer<Json> fields) {
        String text(String node) {
            Json json = new Json(LINE_CHARS).beginObject().field("n", number);
            json.field("utc", utcMillis).field("event", event).field("node", node);
            fields.accept(json.field("term", term));
            return json.endObject().toString();
        }
    }

    /**
     * Creates an empty trace.
     *
     * @param out receives every line immediately; null for none
     */
    Trace(String node, NodeClock clock, @Nullable OutputStream out, Log log) {
        this.node = node;
        this.clock = clock;
        this.out = out;
        this.log = log;
    }

    /** Records changes of the term, the vote and the commit index. */
    @Override
    public void stepEnded(Raft raft, long nowNanos, List<Event> events) {
        if (raft.isHardStateDurable()) {
            hardState(raft);
        }
        if (raft.commitIndex() != commitIndex) {
            long index = raft.commitIndex();
            long last = raft.lastIndex();
            commitIndex = index;
            add(raft, "commit", json -> json.field("index", index).field("last", last));
        }
    }

    private void hardState(Raft raft) {
        if (raft.term() != term) {
            term = raft.term();
            // A vote belongs to its term.
            votedFor = null;
            add(raft, "term", json -> {});
        }
        String vote = Status.name(raft.votedFor());
        if (vote != null && !vote.equals(votedFor)) {
            votedFor = vote;
            add(raft, "vote", json -> json.field("votedFor", vote));
        }
    }

    /** Records changes of role and configuration, truncations and snapshots. */
    @Override
    public void effect(Raft raft, Effect effect) {
        switch (effect) {
            case Effect.Transition t ->
                    add(
                            raft,
                            "role",
                            json ->
                                    json.field("from", Status.word(t.from()))
                                            .field("to", Status.word(t.to()))
                                            .field("leader", Status.name(t.leader()))
                                            .field("reason", t.reason()));
            case Effect.Truncated(long fromIndex) ->
                    add(raft, "truncate", json -> json.field("from", fromIndex));
            case Effect.Configured(long index, Configuration members) ->
                    add(
                            raft,
                            "config",
                            json ->
                                    json.field("index", index)
                                            .field("members", members.toString()));
            case Effect.CaptureState capture -> addSnapshot(raft, "take", capture.index());
            case Effect.Restore(Snapshot snapshot) ->
                    addSnapshot(raft, "install", snapshot.index());
            default -> {}
        }
    }

    private void addSnapshot(Raft raft, String what, long index) {
        add(raft, "snapshot", json -> json.field("what", what).field("index", index));
    }

    private synchronized void add(Raft raft, String event, Consumer<Json> fields) {
        Line line = new Line(++lastNumber, clock.utcMillis(), raft.term(), event, fields);
        if (lines.size() == LINE_COUNT_MAX) {
            lines.removeFirst();
        }
        lines.addLast(line);
        if (out != null && !broken) {
            try {
                out.write((line.text(node) + "\n").getBytes(StandardCharsets.UTF_8));
                out.flush();
            } catch (IOException e) {
                // The node works without its trace.
                broken = true;
                log.warn("cannot write the trace file, so the file ends here: " + e.getMessage());
            }
        }
    }

    /** Returns at most {@code countMax} lines with numbers above {@code after}, oldest first. */
    synchronized String after(long after, int countMax) {
        StringBuilder text = new StringBuilder();
        int count = 0;
        for (Line line : lines) {
            if (line.number > after) {
                if (++count > countMax) {
                    break;
                }
                text.append(line.text(node)).append('\n');
            }
        }
        return text.toString();
    }
}
