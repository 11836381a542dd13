package raft.harness.faults;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * An event that starts or ends a planned fault. The fault also has a planned start time and end
 * time. A trigger can only delay the start or the end.
 */
public sealed interface Trigger {
    Trigger TIME = new Time();

    /** Joins two events in a text. */
    String AFTER = " after ";

    /** Happens at the planned time. */
    record Time() implements Trigger {
        @Override
        public String toString() {
            return "time";
        }
    }

    /**
     * A leader appears in a term that is higher than all terms seen before the fault began to wait
     * for this event.
     */
    record LeaderElected() implements Trigger {
        @Override
        public String toString() {
            return "leader-elected";
        }
    }

    /**
     * Some node knows that this log index is committed.
     *
     * @param index at least 1
     */
    record LogIndex(long index) implements Trigger {
        public LogIndex {
            if (index < 1) {
                throw new IllegalArgumentException("a log index is at least 1, got " + index);
            }
        }

        @Override
        public String toString() {
            return "log-index " + index;
        }
    }

    /** A client learns that its write succeeded. */
    record WriteAcknowledged() implements Trigger {
        @Override
        public String toString() {
            return "write-acknowledged";
        }
    }

    /** A write begins and succeeds. So all that the leader had in its log before is committed. */
    record NewWrite() implements Trigger {
        @Override
        public String toString() {
            return "new-write";
        }
    }

    /** So many writes succeed. The wait goes on as long as some do. */
    record Writes(long count) implements Trigger {
        @Override
        public String toString() {
            return count + " writes";
        }
    }

    /**
     * A node prints a log message that contains this text.
     *
     * @param text not empty
     */
    record LogLine(String text) implements Trigger {
        public LogLine {
            if (text.isEmpty()) {
                throw new IllegalArgumentException(
                        "log-line needs a text, as in 'log-line LEADING'");
            }
        }

        @Override
        public String toString() {
            return "log-line " + text;
        }
    }

    /**
     * Another fault of the same plan has reached this stage.
     *
     * @param id the other fault's id
     */
    record OfFault(long id, Stage stage) implements Trigger {
        @Override
        public String toString() {
            return "fault " + id + " " + stage.label();
        }
    }

    /** A node sends such a message. Only a cluster whose messages the lab carries reports that. */
    record Heard(Cue cue) implements Trigger {
        @Override
        public String toString() {
            return cue.label();
        }
    }

    /** This much time passes. */
    record Lapse(long millis) implements Trigger {
        public static final long MILLIS_MAX = 86_400_000;

        public Lapse {
            if (millis < 1 || millis > MILLIS_MAX) {
                throw new IllegalArgumentException(
                        "a wait lasts 1 ms to a day, got " + millis + " ms");
            }
        }

        @Override
        public String toString() {
            return millis + " ms";
        }
    }

    /**
     * One event follows another. If it does not come within a few elections, the plan goes on
     * without it.
     */
    record After(Trigger event, Trigger first) implements Trigger {
        @Override
        public String toString() {
            return event + AFTER + first;
        }
    }

    /** Returns the events that must happen, in their order. */
    static List<Trigger> steps(Trigger trigger) {
        return trigger instanceof After(Trigger event, Trigger first)
                ? Stream.concat(steps(first).stream(), steps(event).stream()).toList()
                : List.of(trigger);
    }

    /** Returns the stage of another fault with which a trigger begins, or null. */
    static @Nullable OfFault awaited(Trigger trigger) {
        return steps(trigger).getFirst() instanceof OfFault other ? other : null;
    }

    /** Returns a trigger with another event in the place of its first one. */
    static Trigger awaiting(Trigger trigger, Trigger other) {
        List<Trigger> steps = steps(trigger);
        Trigger all = other;
        for (Trigger step : steps.subList(1, steps.size())) {
            all = new After(step, all);
        }
        return all;
    }

    /** Returns the trigger that waits for {@code first}, and then for the event if there is one. */
    static Trigger after(@Nullable Trigger event, Trigger first) {
        if (event == null) {
            return first;
        }
        // Only an event that follows another one has a limit of patience.
        return first.equals(TIME) && steps(event).getFirst() instanceof Lapse
                ? event
                : awaiting(new After(event, first), first);
    }

    /** The progress of a fault. */
    enum Stage {
        /** The fault has been injected. */
        STARTED,
        /** The fault is healed. */
        ENDED,
        /**
         * The fault is healed, and the nodes that it stopped, paused, removed or cut off have
         * caught up with the leader.
         */
        CAUGHT_UP,
        /** The fault is healed, and the cluster has taken writes for a moment since. */
        RECOVERED;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Adds {@code difference} to the id of the fault that the trigger waits for, if any. */
    static Trigger renumbered(Trigger trigger, long difference) {
        OfFault other = awaited(trigger);
        return other == null
                ? trigger
                : awaiting(trigger, new OfFault(other.id + difference, other.stage));
    }

    /**
     * Reads the output of {@code toString}.
     *
     * @throws IllegalArgumentException if the text is not a valid trigger
     */
    static Trigger parse(String text) {
        String[] words = text.strip().split("\\s+", 3);
        int joint = text.indexOf(AFTER);
        if (joint > 0 && !words[0].equalsIgnoreCase("log-line")) {
            return new After(
                    parse(text.substring(0, joint)), parse(text.substring(joint + AFTER.length())));
        }
        for (Cue cue : Cue.values()) {
            if (cue.label().equalsIgnoreCase(text.strip())) {
                return new Heard(cue);
            }
        }
        if (text.strip().matches("[0-9]{1,18} ms")) {
            return new Lapse(Long.parseLong(words[0]));
        }
        if (text.strip().matches("[1-9][0-9]{0,8} writes")) {
            return new Writes(Long.parseLong(words[0]));
        }
        try {
            switch (words[0].toLowerCase(Locale.ROOT) + " " + words.length) {
                case "time 1":
                    return TIME;
                case "leader-elected 1":
                    return new LeaderElected();
                case "write-acknowledged 1":
                    return new WriteAcknowledged();
                case "new-write 1":
                    return new NewWrite();
                case "log-index 2":
                    return new LogIndex(Long.parseLong(words[1]));
                case "log-line 2", "log-line 3":
                    return new LogLine(text.strip().substring("log-line".length()).strip());
                case "fault 3":
                    long id = Long.parseLong(words[1]);
                    for (Stage stage : Stage.values()) {
                        if (stage.label().equals(words[2].toLowerCase(Locale.ROOT))) {
                            return new OfFault(id, stage);
                        }
                    }
                    break;
                default:
                    break;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'" + words[1] + "' is not a number in '" + text + "'", e);
        }
        throw new IllegalArgumentException(
                "unknown trigger '"
                        + text
                        + "'; choose from time, leader-elected, write-acknowledged, log-index N,"
                        + " log-line TEXT, N ms, N writes, new-write, a message ("
                        + String.join(", ", Stream.of(Cue.values()).map(Cue::label).toList())
                        + "), A after B, and fault N followed by one of "
                        + String.join(", ", stages()));
    }

    private static List<String> stages() {
        return Stream.of(Stage.values()).map(Stage::label).toList();
    }
}
