package raft.harness.virtual.sim.travel;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Travel.Listener;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Passes decisions, completions and changes to a {@link Listener}, and keeps them in order. After
 * going back, it tells the listener the earlier ones again.
 */
final class ListenerJournal {
    /** An item of the journal, and the number of events before it. */
    sealed interface Told {
        /**
         * @param diverged value of {@link DecisionSchedule#hasDiverged} from then on
         * @param skipped whether the decision was left out, see {@link ListenerJournal#isWaiting};
         *     it may be needed again after going back
         */
        record Decided(long afterEvent, Decision decision, boolean diverged, boolean skipped)
                implements Told {}

        record Completed(long afterEvent, Completion completion, long nowNanos) implements Told {}

        record Changed(Moment moment) implements Told {}
    }

    private final Listener listener;

    /**
     * What the listener received, and the skipped decisions, in order. Going back removes the later
     * items.
     */
    private final List<Told> told = new ArrayList<>();

    ListenerJournal(Listener listener) {
        this.listener = listener;
    }

    /** Tells the listener of a decision before it is tried. Only {@link #made} records it. */
    void announce(Decision decision) {
        listener.decided(decision);
    }

    void made(long afterEvent, Decision decision, boolean diverged) {
        told.add(new Told.Decided(afterEvent, decision, diverged, false));
    }

    /** Records a decision that was left out. The listener does not learn of it. */
    void skipped(long afterEvent, Decision decision, boolean diverged) {
        told.add(new Told.Decided(afterEvent, decision, diverged, true));
    }

    void completed(long afterEvent, Completion completion, long nowNanos) {
        listener.completed(completion, nowNanos);
        told.add(new Told.Completed(afterEvent, completion, nowNanos));
    }

    void changed(Moment moment) {
        listener.changed(moment);
        told.add(new Told.Changed(moment));
    }

    /** Returns all decisions so far, including the skipped ones. */
    List<Told.Decided> decided() {
        return decided(told);
    }

    /** Returns the decisions that came before event {@code number}, including the skipped ones. */
    List<Told.Decided> decidedBefore(long number) {
        return decided(upTo(number));
    }

    private static List<Told.Decided> decided(List<Told> told) {
        return told.stream()
                .filter(Told.Decided.class::isInstance)
                .map(Told.Decided.class::cast)
                .toList();
    }

    /** Forgets what followed event {@code number}, and tells the listener all the rest again. */
    void rewindTo(long number) {
        told.subList(upTo(number).size(), told.size()).clear();
        listener.restarted();
        for (Told each : told) {
            switch (each) {
                case Told.Decided(long _, Decision decision, boolean _, boolean skipped) -> {
                    if (!skipped) {
                        listener.decided(decision);
                    }
                }
                case Told.Completed(long _, Completion completion, long nowNanos) ->
                        listener.completed(completion, nowNanos);
                case Told.Changed(Moment moment) -> listener.changed(moment);
            }
        }
    }

    private List<Told> upTo(long number) {
        return told.stream().takeWhile(each -> isBefore(each, number)).toList();
    }

    /**
     * Returns whether {@code told} had happened by the end of event {@code number}. Decisions made
     * right after that event do not count.
     */
    private static boolean isBefore(Told told, long number) {
        return switch (told) {
            case Told.Decided decided -> decided.afterEvent < number;
            case Told.Completed completed -> completed.afterEvent <= number;
            case Told.Changed(Moment moment) -> moment.number() <= number;
        };
    }

    /**
     * Returns whether a client still waits for an answer. After a change by hand or of the nodes'
     * code, an answer can come later than in the loaded run. The client skips its requests until
     * then.
     */
    boolean isWaiting(long process) {
        for (Told each : told.reversed()) {
            if (each instanceof Told.Completed(long _, Completion.Operation ended, long _)
                    && ended.invocation().process() == process) {
                return false;
            }
            if (each instanceof Told.Decided(long _, Decision made, boolean _, boolean skipped)
                    && !skipped
                    && made.act() instanceof Act.Invoke(Invocation request)
                    && request.process() == process) {
                return true;
            }
        }
        return false;
    }

    /** Returns how each typed request ended, by its position in {@link #decided()}. */
    Map<Integer, HistoryEvent.Type> typedAnswers() {
        Map<Integer, HistoryEvent.Type> answers = new TreeMap<>();
        Map<Long, Integer> waiting = new HashMap<>();
        int position = 0;
        for (Told each : told) {
            if (each instanceof Told.Decided decided) {
                if (decided.decision.isTyped()
                        && decided.decision.act() instanceof Act.Invoke(Invocation request)) {
                    waiting.put(request.process(), position);
                }
                position++;
            } else if (each instanceof Told.Completed(long _, Completion.Operation ended, long _)) {
                Integer asked = waiting.remove(ended.invocation().process());
                if (asked != null) {
                    answers.put(asked, ended.type());
                }
            }
        }
        return answers;
    }
}
