package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A buffer of all that the checks of messages have seen in a run, so that they can judge it again
 * with another interpretation of the fields. Messages are kept as text, which costs the garbage
 * collector little. A long run keeps only its beginning.
 */
final class RuleInputReplayBuffer {
    /** What an event takes besides the text of its message. */
    private static final int EVENT_BYTES = 120;

    /** Something that the rules were told. */
    sealed interface Event {}

    record Note(Consumer<RuleCheck> effect) implements Event {}

    record Arrival(Sending message, int life) implements Event {}

    /** A message in the trace. */
    static final class Sending implements Event {
        private final Said header;
        private final Supplier<JsonNode> body;
        private final @Nullable Sending request;

        /** The transport holds a message as long as it can arrive or get an answer. */
        private final WeakReference<Said> original;

        private Event lastUse = this;

        private Sending(Said said, Supplier<JsonNode> body) {
            this.header = said.with(MissingNode.getInstance(), null);
            this.body = body;
            this.request = said.request == null ? null : said.request.sending;
            this.original = new WeakReference<>(said);
        }
    }

    private final List<Event> events = new ArrayList<>();
    private final long bytesMax;
    private long bytes;
    private boolean isComplete = true;

    RuleInputReplayBuffer(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    boolean isComplete() {
        return isComplete;
    }

    boolean isNearlyFull() {
        return bytes > bytesMax * 3 / 4;
    }

    long bytes() {
        return bytes;
    }

    void note(Consumer<RuleCheck> effect) {
        add(new Note(effect), null);
    }

    void sent(Said said) {
        if (isComplete) {
            String line = said.line();
            bytes += line.length();
            Sending sending = new Sending(said, () -> Said.bodyOf(line));
            said.sending = sending;
            add(sending, sending.request);
        }
    }

    void arrived(Said said, int life) {
        if (said.sending != null) {
            add(new Arrival(said.sending, life), said.sending);
        }
    }

    private void add(Event event, @Nullable Sending used) {
        isComplete &= bytes < bytesMax;
        if (isComplete) {
            bytes += EVENT_BYTES;
            events.add(event);
            if (used != null) {
                used.lastUse = event;
            }
        }
    }

    /**
     * Tells a new check all that has happened.
     *
     * @param takesOver whether this check gets the rest of the run. The messages that are still
     *     under way then get its reading
     */
    RuleCheck replay(RuleCheck check, boolean takesOver) {
        Map<Sending, Said> needed = new HashMap<>();
        for (Event event : events) {
            switch (event) {
                case Note note -> note.effect.accept(check);
                case Arrival arrival ->
                        check.arrived(use(arrival.message, event, needed), arrival.life);
                case Sending sending -> {
                    Said request =
                            sending.request == null ? null : use(sending.request, event, needed);
                    needed.put(sending, sending.header.with(sending.body.get(), request));
                    Said copy = use(sending, event, needed);
                    check.sent(copy);
                    Said original = takesOver ? sending.original.get() : null;
                    if (original != null) {
                        original.rpcs = copy.rpcs;
                    }
                }
            }
        }
        return check;
    }

    /** Two arrivals of one message are equal records, so only their identity tells the last. */
    @SuppressWarnings("ReferenceEquality")
    private static Said use(Sending message, Event event, Map<Sending, Said> needed) {
        return Objects.requireNonNull(
                message.lastUse == event ? needed.remove(message) : needed.get(message));
    }
}
