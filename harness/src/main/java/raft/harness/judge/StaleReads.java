package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.checker.model.Model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Takes the reads that may be old out of a history of registers, so that the checker judges only
 * the writes. Such a read ends as failed, and keeps its value.
 *
 * <p>After the last heal, a run writes the key {@link #MARKER}. A node that shows this write has
 * applied all earlier ones, so its next reads are not old, and they count.
 *
 * <p>A value that never existed is not old either. So a read counts if all writes of its value that
 * began before its end have failed. Such a write may still be open, so the read and all later
 * events wait for its outcome.
 */
public final class StaleReads {
    /** No workload uses this key. */
    public static final Value MARKER = Value.of(3_000_000);

    /** The error of a read that was taken out. */
    public static final String EXCUSED = "not judged, because it may be old";

    private record Content(Value key, Value value) {}

    /**
     * An event whose turn has not come.
     *
     * @param sources for a read that may be old, the invocations of the open writes that can still
     *     excuse it; otherwise empty
     */
    private record Waiting(HistoryEvent event, Set<HistoryEvent> sources) {}

    /** What a write has stored or may have stored. */
    private final Set<Content> written = new HashSet<>();

    private final Map<Long, HistoryEvent> openWrites = new HashMap<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean isMarkerSent;
    private final Set<String> currentNodes = new HashSet<>();
    private final Set<Value> writtenSinceMarker = new HashSet<>();

    /** For each process, the nodes that had shown the marker when its read began. */
    private final Map<Long, Set<String>> currentAtStart = new HashMap<>();

    public static History without(History history) {
        StaleReads reads = new StaleReads();
        List<HistoryEvent> events = new ArrayList<>();
        history.events().forEach(event -> events.addAll(reads.next(event)));
        events.addAll(reads.rest());
        return new History(history.header(), events);
    }

    /**
     * Returns whether a wrong history of registers is right without the reads that may be old; null
     * if the budget does not suffice.
     */
    public static @Nullable Boolean explainAll(History history, Model model, Budget budget) {
        return switch (Checker.check(without(history), model, budget)) {
            case Verdict.Valid _ -> true;
            case Verdict.Violation _ -> false;
            case Verdict.Unknown _ -> null;
        };
    }

    /** Takes the next event of a history, and returns the events that the checker can see now. */
    public List<HistoryEvent> next(HistoryEvent event) {
        if (event.f().equals("read")) {
            waiting.add(read(event));
        } else {
            if (event.process() != HistoryEvent.NEMESIS) {
                write(event);
            }
            waiting.add(decided(event));
        }
        return takeDecided();
    }

    /** Returns the events that still wait at the end. An open write may have happened. */
    public List<HistoryEvent> rest() {
        openWrites.values().forEach(this::mayHaveHappened);
        return takeDecided();
    }

    private List<HistoryEvent> takeDecided() {
        List<HistoryEvent> ready =
                waiting.stream()
                        .takeWhile(one -> one.sources.isEmpty())
                        .map(Waiting::event)
                        .toList();
        waiting.subList(0, ready.size()).clear();
        return ready;
    }

    private static Waiting decided(HistoryEvent event) {
        return new Waiting(event, new HashSet<>());
    }

    private void write(HistoryEvent event) {
        if (event.type() == Type.INVOKE) {
            if (isMarkerSent) {
                writtenSinceMarker.add(event.key());
            }
            isMarkerSent |= event.key().equals(MARKER);
            openWrites.put(event.process(), event);
            return;
        }
        HistoryEvent invocation = openWrites.remove(event.process());
        if (invocation == null) {
            return;
        }
        if (event.type() == Type.FAIL) {
            waiting.forEach(one -> one.sources.remove(invocation));
        } else {
            mayHaveHappened(invocation);
        }
    }

    private void mayHaveHappened(HistoryEvent write) {
        written.add(contentOf(write));
        waiting.replaceAll(one -> one.sources.contains(write) ? decided(excused(one.event)) : one);
    }

    private static Content contentOf(HistoryEvent write) {
        Value value =
                write.value() instanceof Value.Seq(List<Value> pair)
                        ? pair.getLast()
                        : write.value();
        return new Content(write.key(), value);
    }

    private Waiting read(HistoryEvent event) {
        if (event.type() == Type.INVOKE) {
            currentAtStart.put(event.process(), Set.copyOf(currentNodes));
        }
        if (event.type() != Type.OK || isOfCurrentNode(event)) {
            return decided(event);
        }
        Content found = new Content(event.key(), event.value());
        if (event.isReadOfNil() || written.contains(found)) {
            return decided(excused(event));
        }
        Set<HistoryEvent> sources = new HashSet<>(openWrites.values());
        sources.removeIf(write -> !contentOf(write).equals(found));
        return new Waiting(event, sources);
    }

    private boolean isOfCurrentNode(HistoryEvent answer) {
        boolean hasValue = !answer.isReadOfNil();
        String node = answer.node();
        if (answer.key().equals(MARKER) && hasValue && node != null) {
            currentNodes.add(node);
        }
        return node != null
                && !answer.key().equals(MARKER)
                && !writtenSinceMarker.contains(answer.key())
                && currentAtStart.getOrDefault(answer.process(), Set.of()).contains(node);
    }

    private static HistoryEvent excused(HistoryEvent read) {
        return new HistoryEvent(
                read.index(),
                read.timeNanos(),
                read.process(),
                Type.FAIL,
                read.f(),
                read.key(),
                read.value(),
                read.node(),
                EXCUSED,
                read.term(),
                read.logIndex());
    }
}
