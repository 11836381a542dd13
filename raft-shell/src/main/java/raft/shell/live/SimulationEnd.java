package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Gate;
import raft.harness.judge.Judgment;
import raft.harness.run.SessionRecord;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Travel;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Ends a simulated cluster in a state that can be judged.
 *
 * <p>A change in the past deletes the later part of the history. If that part had a violation, the
 * nodes are still wrong. So the cluster returns to the violation before it is judged, and the
 * report can explain it. Only the owner of the cluster may use this class.
 */
final class SimulationEnd {
    /** The report needs a replay. Without a violation, that may take about a second. */
    private static final long REPLAYED_EVENTS_MAX = 100_000;

    private final Travel travel;
    private Session.@Nullable Kept violation;
    private List<Judgment> broken = List.of();
    private boolean isUndone;
    private boolean hasReturned;

    SimulationEnd(Travel travel) {
        this.travel = travel;
    }

    /** Remembers the present moment, because a rule is broken or the history is wrong. */
    void sawViolation() {
        violation = new Session.Kept(travel.decisions(), travel.eventCount());
        broken = List.copyOf(travel.brokenRules());
        isUndone = false;
    }

    /** Remembers the present moment if a rule has just broken. */
    void look() {
        if (!travel.brokenRules().isEmpty() && (broken.isEmpty() || isUndone)) {
            sawViolation();
        }
    }

    void wentBack() {
        isUndone = true;
    }

    /** Returns whether the present run has come through a moment. */
    private boolean includes(Session.Kept moment) {
        List<Decision> all = travel.decisions();
        return travel.eventCount() >= moment.event()
                && Collections.indexOfSubList(all, moment.decisions()) == 0
                && all.stream()
                        .skip(moment.decisions().size())
                        .allMatch(later -> later.afterEvent() >= moment.event());
    }

    /**
     * Returns from a look at the past, or to a violation that a change has undone. That rewrites
     * the history.
     */
    void returnFromPast() {
        travel.goToFurthest();
        if (violation != null && isUndone && !includes(violation)) {
            hasReturned = true;
            travel.restore(violation.decisions());
            var _ = travel.goTo(violation.event());
        }
    }

    /** Adds what the simulation knows to the record, and saves what its nodes did. */
    void conclude(SessionRecord record, Path folder) {
        travel.conclude();
        (travel.brokenRules().isEmpty() ? broken : travel.brokenRules()).forEach(record::add);
        if (hasReturned) {
            record.warn(
                    "you went back in time after the violation; these results show the run that"
                            + " led to it, and "
                            + Session.JOURNEY
                            + " has the run as you left it");
        }
        if (violation == null && travel.repeatsFailedRun()) {
            String words = "the loaded run fails, but this session did not come to that failure";
            record.add(new Gate("failure-reached", false, words));
        }
        saveNodes(travel, folder, violation != null, record::warn);
    }

    /**
     * Saves what the nodes did so far, unless that takes too long for a run without a violation.
     */
    static void saveNodes(
            Travel travel, Path folder, boolean hasViolation, Consumer<String> warnings) {
        String missing = "the report lacks the nodes' states and messages: ";
        if (!hasViolation && travel.eventCount() > REPLAYED_EVENTS_MAX) {
            warnings.accept(missing + "the session is too long to replay");
            return;
        }
        try {
            travel.saveNodes(folder);
        } catch (IOException | RuntimeException e) {
            warnings.accept(missing + e.getMessage());
        }
    }
}
