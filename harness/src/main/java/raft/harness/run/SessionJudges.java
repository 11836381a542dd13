package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Successes;
import raft.checker.Verdict;
import raft.checker.WrongAnswer;
import raft.checker.WrongAnswers;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.harness.cluster.Exit;
import raft.harness.cluster.Outcomes;
import raft.harness.judge.Evidence;
import raft.harness.judge.Gate;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.run.SessionWaivers.Excuse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The judges and gates of a session of the shell.
 *
 * <p>They judge only safety. The user may keep a majority down for as long as they like, so no
 * judge demands progress, healed faults or equal final states.
 */
final class SessionJudges {
    /** The user waits for this check. The command 'check' can try for longer. */
    private static final Budget BUDGET = new Budget(Duration.ofSeconds(5), 256L << 20);

    private final List<Judge> ofSubject;
    private final List<Gate> gates = new ArrayList<>();

    /**
     * @param ofSubject the judges that a test of these nodes would add
     */
    SessionJudges(List<Judge> ofSubject, SessionRecord session, @Nullable History history) {
        this.ofSubject = ofSubject;
        gates.addAll(session.gates);
        if (history != null) {
            gates.add(succeeded(session, history));
        }
        Set<String> ended = endedByThemselves(session.exits);
        if (!ended.isEmpty()) {
            // The user may have ended them from another terminal, so this is no violation.
            String words = " ended without a fault of this shell; see node.log in nodes/";
            gates.add(
                    new Gate(SessionResults.NODES_RAN, false, String.join(" and ", ended) + words));
        }
    }

    private static Gate succeeded(SessionRecord session, History history) {
        String lack =
                session.run().invokedCount() == 0
                        ? "no client sent an operation, so there was no answer to check"
                        : Successes.of(history.events()).lack();
        return new Gate(
                "operation-succeeded",
                lack == null,
                lack == null ? "an operation succeeded" : lack);
    }

    private static Set<String> endedByThemselves(List<Exit> exits) {
        Set<String> nodes = new TreeSet<>();
        exits.forEach(exit -> nodes.add(exit.node()));
        exits.stream().filter(Exit::provoked).forEach(exit -> nodes.remove(exit.node()));
        return nodes;
    }

    /** Returns all gates, after {@link #decide}. */
    List<Gate> gates() {
        return List.copyOf(gates);
    }

    /** Decides. A violation counts only if the evidence shows one without its excused parts. */
    Judges.Decision decide(Evidence all, List<Excuse> excuses) {
        Judges.Decision decision = decide(all);
        Evidence rest = all;
        for (Excuse excuse : excuses) {
            Judgment violation = decision.verdict();
            if (!violation.isViolation()) {
                break;
            }
            rest = excuse.rest().apply(rest);
            decision = decide(rest);
            if (!decision.verdict().isViolation()) {
                gates.add(excused(violation, excuse));
                // The checker's verdict on a part must not be taken for one on the whole history.
                return decide(SessionWaivers.withoutHistory(rest));
            }
        }
        return decision;
    }

    private static Gate excused(Judgment violation, Excuse excuse) {
        String words =
                "the invariant \"%s\" was broken, but that proves no bug, because %s"
                        .formatted(violation.rule().name(), excuse.cause());
        return new Gate("violation-counts", false, words);
    }

    private Judges.Decision decide(Evidence evidence) {
        List<Judge> judges = new ArrayList<>(List.of(Judges.SEEN_LIVE, SessionJudges::ofHistory));
        if (ofSubject.contains(Judges.ACKNOWLEDGED)) {
            judges.add(run -> Judges.ACKNOWLEDGED.judge(withoutReads(run)));
        }
        if (ofSubject.contains(Judges.NODE_LOGS)) {
            judges.add(Judges.NODE_LOGS);
        }
        judges.add(Judges.ofGates(gates));
        return Judges.decide(judges, evidence);
    }

    private static List<Judgment> ofHistory(Evidence run) {
        History history = run.history();
        if (history == null || run.record().invokedCount() == 0) {
            return List.of();
        }
        try {
            return Judges.ofHistory(model(history), BUDGET).judge(run);
        } catch (IllegalArgumentException e) {
            // The user has typed an operation that the model of a loaded run lacks.
            return List.of(Judgment.of(new Verdict.Unknown(0, String.valueOf(e.getMessage()))));
        }
    }

    private static Model model(History history) {
        Set<String> functions =
                history.events().stream()
                        .filter(event -> event.process() != HistoryEvent.NEMESIS)
                        .map(HistoryEvent::f)
                        .collect(Collectors.toSet());
        return Models.narrowest(Models.named(history.header().model()), functions);
    }

    /** Returns whether an answer has a value that no operation of the history has written. */
    static boolean hasUnwrittenValue(History history) {
        try {
            return WrongAnswers.of(history.events(), model(history), BUDGET).stream()
                    .anyMatch(wrong -> wrong.kind() == WrongAnswer.Kind.INVENTED_VALUE);
        } catch (IllegalArgumentException e) {
            return false; // The check of the history says what is wrong with it.
        }
    }

    /** The shell has more kinds of reads than a test, and each reports the index of a write. */
    private static Evidence withoutReads(Evidence run) {
        History history = run.history();
        if (history == null) {
            return run;
        }
        List<HistoryEvent> writes =
                history.events().stream().filter(event -> !Outcomes.isRead(event.f())).toList();
        return new Evidence(
                new History(history.header(), writes),
                run.record(),
                run.seenLive(),
                run.nodeLogs(),
                run.startMillis());
    }
}
