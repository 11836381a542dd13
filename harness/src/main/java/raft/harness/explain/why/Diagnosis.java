package raft.harness.explain.why;

import com.fasterxml.jackson.annotation.JsonValue;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingKind;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The explanation of a violation, as the field "diagnosis" of JSON output. Times are seconds since
 * the start of the run. A text is "" and a list is empty if the records say nothing.
 *
 * @param name that of the finding, on every screen and page
 * @param words what went wrong first, among the failures of the worst kind
 * @param others counts the other failures
 * @param step null if the records do not show who is to blame
 * @param situation the role of the node in question, and the fault that mattered
 * @param entry null if no entry of the log is in question
 * @param messages those around the step
 * @param output the lines that the involved nodes printed around the step
 * @param exceptions all different ones, the most suspicious first
 * @param stacks the threads of a stuck node that are in the user's code, the most suspicious first
 * @param pointers the most likely first
 * @param surroundings the leaders and the active faults, one sentence each
 * @param missing what would tell more, one sentence each
 * @param differences what sets a stall apart from the healthy cluster of the same run
 * @param replays what experiments in virtual time have shown, one sentence each
 * @param claims what the sentences say has not happened; the records confirm each
 */
public record Diagnosis(
        Kind kind,
        String name,
        String words,
        String others,
        @Nullable WrongStep step,
        String situation,
        @Nullable Life entry,
        List<Message> messages,
        List<Line> output,
        List<Trace> exceptions,
        List<Stack> stacks,
        List<Pointer> pointers,
        List<String> surroundings,
        List<String> missing,
        List<Difference> differences,
        List<String> replays,
        List<NonOccurrenceClaim> claims) {
    /** The kinds of failures. */
    public enum Kind {
        LOST_WRITE("a lost write"),
        FAILED_WRITE("a failed write that took effect"),
        INVENTED_VALUE("an invented value"),
        APPLIED_TWICE("a write that was applied twice"),
        DISAGREEMENT("nodes that disagree"),
        STALE_READ(FindingKind.STALE_READ.words()),
        /** Any other answer that the model does not allow. */
        WRONG_ANSWER(FindingKind.WRONG_ANSWER.words()),
        /** Clients have got stale reads at most. */
        BROKEN_RULE(FindingKind.BROKEN_RULE.words()),
        CRASH(FindingKind.CRASH.words()),
        STALL(FindingKind.STALL.words());

        final String words;

        Kind(String words) {
            this.words = words;
        }

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** What a node does while a stuck cluster waits for it. */
    public enum Behaviour {
        SILENT("is silent"),
        REPEATS("repeats one exchange"),
        REFUSES("refuses"),
        STOPS("has stopped a part of its work");

        private final String words;

        Behaviour(String words) {
            this.words = words;
        }

        @JsonValue
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether a store that promises no fresh reads has done nothing wrong. */
    public boolean blamesOnlyReads() {
        return kind == Kind.STALE_READ && (step == null || step.rule.equals(Rules.READS.name()));
    }

    /** Returns whether {@link #name} ends with the rule of the step. */
    public boolean namesRuleOfStep() {
        return step != null && isNamed(kind, step);
    }

    /** A likely cause is no part of a name, and neither is the rule of a crash or a stall. */
    static boolean isNamed(Kind kind, WrongStep step) {
        return step.isProven
                && kind != Kind.CRASH
                && kind != Kind.STALL
                && kind != Kind.FAILED_WRITE;
    }

    /** Returns the sentence that stands in for a missing step, or "". */
    public String withoutStep() {
        return step != null
                ? ""
                : kind == Kind.STALL
                        ? "The records do not show which node the cluster waits for."
                        : "The records show no step that broke an invariant.";
    }

    /**
     * The first step that broke a rule.
     *
     * @param isProven false if the facts only suggest that this step is the cause
     * @param words what the node did; "" if {@link Diagnosis#words} says that
     * @param requirement what the rule asks for; "" if its name says that
     * @param knew the node's last known state before the step
     * @param behaviour null unless a stuck cluster waits for the node
     */
    public record WrongStep(
            String node,
            double seconds,
            String rule,
            String requirement,
            boolean isProven,
            String words,
            String knew,
            @Nullable Behaviour behaviour) {
        /** Names the node, the time and the rule. */
        public String title() {
            return title(true);
        }

        /**
         * @param namesRule false if the reader has just seen the rule's name
         */
        public String title(boolean namesRule) {
            if (behaviour != null) {
                return "The cluster waits for %s, which %s".formatted(node, behaviour.words);
            }
            if (requirement.isEmpty()) {
                return "Its last step: " + node + " at " + time(seconds);
            }
            return "%s: %s at %s%s"
                    .formatted(
                            isProven ? "First wrong step" : "Likely cause",
                            node,
                            time(seconds),
                            namesRule
                                    ? (isProven ? "; broken: " : "; probably broken: ") + rule
                                    : "");
        }
    }

    /**
     * A message or a printed line that is new in a stall, or that has stopped.
     *
     * @param peer the receiver of a message; "" for a line
     * @param count how often it came in the stall; 0 if it has stopped
     * @param seconds the first of these times, or else the last time
     */
    public record Difference(String node, String peer, String words, int count, double seconds) {
        public static final String TITLE = "Compared with the healthy cluster of this run";

        /** Says all that in one line. */
        public String line() {
            String when =
                    count == 0
                            ? "stopped at " + time(seconds)
                            : count == 1 ? "new at " + time(seconds) : "new, " + count + " times";
            return when + ": " + node + (peer.isEmpty() ? " | " : " → " + peer + " ") + words;
        }
    }

    /** What happened to an entry of the log. */
    public record Life(long index, long term, String content, List<Line> events) {
        /** Names the entry. */
        public String title() {
            return "The life of entry "
                    + index
                    + " of term "
                    + term
                    + (content.isEmpty() ? "" : " (" + content + ")");
        }
    }

    /** Something that a node did or printed. */
    public record Line(double seconds, String node, String words) {}

    /**
     * @param arrived null if it was lost
     * @param words what it means
     * @param content its fields in the program's own words
     * @param isProof whether it shows the step
     */
    public record Message(
            double seconds,
            @Nullable Double arrived,
            String from,
            String to,
            String words,
            String content,
            boolean isProof) {
        private static final double LATE_SECONDS = 0.02;

        /** Returns a remark to put after the words, if the message was lost or came late. */
        public String fate() {
            if (arrived == null) {
                return " (lost)";
            }
            return arrived - seconds > LATE_SECONDS ? " (arrives " + time(arrived) + ")" : "";
        }
    }

    /**
     * An exception in the nodes' output.
     *
     * @param seconds when it first came; null if the output has no times
     * @param place file and line, or ""
     * @param isSuspicious whether it may have caused the failure
     */
    public record Trace(
            @Nullable Double seconds,
            String node,
            String words,
            String place,
            int count,
            boolean isSuspicious) {
        /** Says who threw it when and where. */
        public String origin() {
            return node
                    + " threw"
                    + (seconds == null ? "" : " at " + time(seconds))
                    + (place.isEmpty() ? "" : " in " + place)
                    + (count > 1 ? " (" + count + " times in the run)" : "");
        }
    }

    /**
     * Threads of one node that stand at the same place.
     *
     * @param holdsLock whether the source suggests that they hold a lock
     * @param frames those in the user's source, the innermost first
     */
    public record Stack(int count, boolean awaitsLock, boolean holdsLock, List<Pointer> frames) {
        /** Says how many threads stand where. */
        public String words() {
            return count + (awaitsLock ? " waiting for a lock at " : " at ") + chain(frames);
        }

        /** Names the first place and its callers. */
        static String chain(List<Pointer> frames) {
            return frames.getFirst().place()
                    + frames.stream()
                            .skip(1)
                            .filter(frame -> !frame.function().isEmpty())
                            .map(frame -> " ← " + frame.function() + "()")
                            .collect(Collectors.joining());
        }
    }

    /**
     * A place in the user's source that may have the mistake. It was observed, or is a guess from
     * names.
     *
     * @param reason what the code there does
     */
    public record Pointer(String file, int line, String function, String text, String reason) {
        Pointer because(String other) {
            return new Pointer(file, line, function, text, other);
        }

        /** Names the file, the line and the function. */
        public String place() {
            return file + ":" + line + (function.isEmpty() ? "" : " " + function + "()");
        }
    }

    /** Returns a moment as text. */
    public static String time(double seconds) {
        return SentenceFormat.time(Math.round(seconds * 1e9));
    }
}
