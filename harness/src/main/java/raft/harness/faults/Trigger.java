package raft.harness.faults;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * An event that starts or ends a planned fault. The fault also has a planned start time and end
 * time. A trigger can only delay the start or the end.
 */
public sealed interface Trigger {
    Trigger TIME = new Time();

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
        return trigger instanceof OfFault(long id, Stage stage)
                ? new OfFault(id + difference, stage)
                : trigger;
    }

    /**
     * Reads the output of {@code toString}.
     *
     * @throws IllegalArgumentException if the text is not a valid trigger
     */
    static Trigger parse(String text) {
        String[] words = text.strip().split("\\s+", 3);
        try {
            switch (words[0].toLowerCase(Locale.ROOT) + " " + words.length) {
                case "time 1":
                    return TIME;
                case "leader-elected 1":
                    return new LeaderElected();
                case "write-acknowledged 1":
                    return new WriteAcknowledged();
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
                        + " log-line TEXT, and fault N followed by one of "
                        + String.join(", ", stages()));
    }

    private static List<String> stages() {
        return Stream.of(Stage.values()).map(Stage::label).toList();
    }
}
