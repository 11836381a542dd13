package raft.harness.judge;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one command has seen, and what it still owes. No other class makes an exit status from that
 * (docs/verdicts.md). Thread-safe.
 *
 * <p>A new record is not valid. It becomes so only when its command says that it has come to its
 * {@link #end}, and nothing in it stands against that. So a command that forgets a step, or is
 * stopped half-way, cannot pass.
 */
public final class CommandRecord {

    /** The exit status for a wrong command, or for input that cannot be read. */
    public static final int REFUSED_STATUS = 254;

    /** The only reasons for which a violation stops counting. */
    public enum Dismissal {
        ACCEPTED,
        /** The store has not promised it, by {@code --waive} or by declaring nothing. */
        WAIVED,
        /** The lab may have caused it, and a repetition of its faults has passed. */
        REFUTED
    }

    /** Why a command is not valid. */
    public record Objection(Outcome outcome, String words) {}

    /**
     * A violation that a judge has seen. Until it is confirmed, it only puts the result in doubt.
     */
    public final class Sighting {
        private final String words;
        private boolean isConfirmed;
        private final Set<Dismissal> dismissals = EnumSet.noneOf(Dismissal.class);

        private Sighting(String words) {
            this.words = words;
        }

        /** Says that neither fast clocks nor a busy machine explain it. */
        public void confirm() {
            synchronized (CommandRecord.this) {
                isConfirmed = true;
            }
        }

        /** A repetition that passes does not refute a confirmed violation: the bug may be rare. */
        public void dismiss(Dismissal reason) {
            synchronized (CommandRecord.this) {
                dismissals.add(reason);
            }
        }

        private Stream<Objection> objection() {
            if (dismissals.stream()
                    .anyMatch(reason -> reason != Dismissal.REFUTED || !isConfirmed)) {
                return Stream.empty();
            }
            return Stream.of(
                    isConfirmed
                            ? new Objection(Outcome.VIOLATION, words)
                            : new Objection(
                                    Outcome.UNKNOWN,
                                    "no repetition has confirmed or refuted "
                                            + words
                                            + "; give it more time"));
        }
    }

    /** A piece of work that the command owes. */
    public final class Work {
        private final Objection unfinished;

        private Work(String shortfall) {
            this.unfinished = new Objection(Outcome.INSUFFICIENT_EVIDENCE, shortfall);
        }

        public void finish() {
            synchronized (CommandRecord.this) {
                owed.remove(this);
            }
        }
    }

    private final List<Sighting> sightings = new ArrayList<>();
    private final List<Work> owed = new ArrayList<>();
    private final List<Objection> others = new ArrayList<>();
    private final List<CommandRecord> parts = new ArrayList<>();
    private boolean hasRefusedInput;
    private boolean hasEnded;

    /** Returns the record of a command whose only work has had this outcome. */
    public static CommandRecord of(Outcome outcome) {
        var record = new CommandRecord();
        record.add(outcome, "");
        record.end();
        return record;
    }

    /** Takes a violation that the lab itself may have caused. */
    public synchronized Sighting suspect(String words) {
        var sighting = new Sighting(words);
        sightings.add(sighting);
        return sighting;
    }

    /**
     * @param shortfall what to say if the work stays unfinished
     */
    public synchronized Work owe(String shortfall) {
        var work = new Work(shortfall);
        owed.add(work);
        return work;
    }

    /** Takes an outcome that nothing can undo, such as that of a run or of a check. */
    public synchronized void add(Outcome outcome, String words) {
        var objection = new Objection(outcome, words);
        if (outcome != Outcome.VALID && !others.contains(objection)) {
            others.add(objection);
        }
    }

    /** Takes the exit status of a part, such as one command of a script. */
    public synchronized void addStatus(int status) {
        if (status == REFUSED_STATUS) {
            hasRefusedInput = true;
        } else {
            add(Outcome.ofStatus(status), "");
        }
    }

    /**
     * Returns the record of a part with a verdict of its own, such as one of several tests. All
     * that it has also counts here.
     */
    public synchronized CommandRecord part() {
        var part = new CommandRecord();
        parts.add(part);
        return part;
    }

    /** Says that the command has nothing more to do. */
    public synchronized void end() {
        hasEnded = true;
    }

    /** Returns all that stands against a valid verdict, the worst first. */
    public synchronized List<Objection> objections() {
        return Stream.of(
                        sightings.stream().flatMap(Sighting::objection),
                        others.stream(),
                        parts.stream().flatMap(part -> part.objections().stream()),
                        owed.stream().map(work -> work.unfinished))
                .flatMap(some -> some)
                .sorted(Comparator.comparing(Objection::outcome).reversed())
                .toList();
    }

    /** Returns the words of the objections with the worst outcome. */
    public synchronized List<String> reasons() {
        Outcome worst = outcome();
        return objections().stream()
                .filter(one -> one.outcome == worst && !one.words.isEmpty())
                .map(Objection::words)
                .distinct()
                .toList();
    }

    /** Returns the verdict so far. Input that was refused has not been judged. */
    public synchronized Outcome outcome() {
        Optional<Outcome> worst = objections().stream().findFirst().map(Objection::outcome);
        return worst.orElse(isWhole() ? Outcome.VALID : Outcome.INSUFFICIENT_EVIDENCE);
    }

    private synchronized boolean isWhole() {
        return hasEnded && !hasRefusedInput && parts.stream().allMatch(CommandRecord::isWhole);
    }

    public synchronized int exitStatus() {
        Outcome outcome = outcome();
        return hasRefusedInput && outcome.isInconclusive() ? REFUSED_STATUS : outcome.exitStatus();
    }
}
