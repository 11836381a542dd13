package raft.shell.timetravel;

import com.google.common.collect.ImmutableMap;

import raft.checker.Budget;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.RunTime;
import raft.harness.judge.Evidence;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.judge.RunRecord;
import raft.harness.subject.follow.EventCursor;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.Verb;
import raft.shell.history.HistoryCheck;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A shell command for time travel. It stops simulated time first, so that only the command changes
 * the cluster.
 */
public abstract class TravelCommand extends Verb {
    private static final String BROKEN = "BROKEN: ";
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);
    private static final long CHECK_BYTES = 256L << 20;

    /** Prints the current event and time. */
    protected final void here() throws InterruptedException {
        if (isJson()) {
            json(cluster().travel(TravelCommand::placeObject));
        } else {
            say(cluster().travel(TravelCommand::place));
        }
    }

    protected final void here(EventCursor cursor) {
        if (isJson()) {
            json(ImmutableMap.of("event", cursor.eventCount(), "seconds", cursor.nanos() / 1e9));
        } else {
            say("at #" + cursor.eventCount() + ", " + RunTime.millis(cursor.nanos()));
        }
    }

    /** Prints a line, unless the output format is JSON. */
    protected final void sayInText(String line) {
        if (!isJson()) {
            say(line);
        }
    }

    /**
     * Prints an event and what it changed.
     *
     * @param before text to print before the event; ignored if the output format is JSON
     */
    protected final void tell(String before, Moment moment) throws InterruptedException {
        String what = what(moment.occurrence());
        if (isJson()) {
            json(eventObject(moment, what));
            return;
        }
        say(wrap(before + event(moment, what)));
        changes(moment);
    }

    /**
     * Shortens the error message of a halted node. The dump of its state is left out, because
     * 'status' and 'log' show it better.
     */
    protected static String brief(String finding) {
        int state = finding.indexOf("; role ");
        return state < 0 ? finding : finding.substring(0, state);
    }

    private static List<String> broken(List<Judgment> judgments) {
        return judgments.stream().map(Judgment::words).toList();
    }

    /** Prints the rules that are broken at this event. Returns false if there are none. */
    protected final boolean tellBroken() throws InterruptedException {
        List<String> broken = broken(cluster().travel(Travel::brokenRules));
        for (String line : broken) {
            if (isJson()) {
                json(Map.of("broken", line));
            } else {
                List<String> lines = TextLines.wrap("", BROKEN + brief(line), width());
                say(paint().bad(BROKEN) + lines.getFirst().substring(BROKEN.length()));
                say(lines.subList(1, lines.size()));
            }
        }
        return !broken.isEmpty();
    }

    /** Checks the history of all clients so far. */
    protected final Verdict check() throws InterruptedException {
        History history = cluster().history();
        Judge judge =
                Judges.ofHistory(
                        HistoryCheck.model(history), new Budget(CHECK_TIMEOUT, CHECK_BYTES));
        Evidence evidence = new Evidence(history, new RunRecord(), List.of());
        Verdict verdict = Judges.decide(List.of(judge), evidence).checked();
        if (verdict instanceof Verdict.Violation) {
            cluster().sawViolation();
        }
        return verdict;
    }

    protected final void tellImpossible(Verdict.Violation violation) {
        String summary = violation.explanation().summary();
        if (isJson()) {
            json(Map.of("impossible", summary));
        } else {
            say(paint().bad("the answers to the clients contradict each other:"));
            say(TextLines.wrap("  ", summary, width()));
        }
    }

    /**
     * @param words description of the event
     */
    protected static Map<String, Object> eventObject(Moment moment, String words) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("event", moment.number());
        object.put("seconds", moment.occurrence().timeNanos() / 1e9);
        object.put("sort", moment.occurrence().sort().name().toLowerCase(Locale.ROOT));
        object.put("node", moment.occurrence().node());
        object.put("from", moment.occurrence().from());
        object.put("cause", moment.occurrence().cause());
        object.put("what", words);
        object.put("changes", moment.changes());
        return object;
    }

    /** Describes an event, with the name of its client. */
    protected final String what(Occurrence event) throws InterruptedException {
        return event.process() == null ? event.what() : event.what(cluster().clientNames());
    }

    private String event(Moment moment, String what) {
        StringBuilder line = new StringBuilder();
        line.append(
                String.format(
                        Locale.ROOT,
                        "#%-6d %s  %s",
                        moment.number(),
                        RunTime.millis(moment.occurrence().timeNanos()),
                        what));
        return line.toString();
    }

    protected final String fit(String line) {
        return TextLines.fit(line, width());
    }

    /** Wraps an event's line instead of cutting it, because any part of the line may matter. */
    protected final List<String> wrap(String line) {
        return TextLines.wrap("", line, width());
    }

    private void changes(Moment moment) {
        for (Moment.Change change : moment.changes()) {
            String line = fit("         " + change);
            say(
                    change.field().equals("role")
                            ? paint().role(change.after(), line)
                            : paint().dim(line));
        }
    }

    private void stop() throws InterruptedException {
        if (cluster().isSimulated() && cluster().speed() != 0) {
            cluster().setSpeed(0);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        stop();
        FollowedCluster played = cluster().played();
        if (played == null) {
            return go();
        }
        int status = goInRecord(played.cursor());
        cluster().lookAt(played);
        return status;
    }

    /** Runs the command on a run that is played from its files. Most commands refuse that. */
    protected int goInRecord(EventCursor cursor) throws IOException, InterruptedException {
        return go();
    }

    protected abstract int go() throws IOException, InterruptedException;

    private static Map<String, Object> placeObject(Travel travel) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("event", travel.eventCount());
        object.put("seconds", travel.nowNanos() / 1e9);
        object.put("broken", broken(travel.brokenRules()));
        object.put("digest", Long.toHexString(travel.digest()));
        return object;
    }

    private static String place(Travel travel) {
        List<String> broken = broken(travel.brokenRules());
        return String.format(
                Locale.ROOT,
                "at #%d, %s%s",
                travel.eventCount(),
                RunTime.millis(travel.nowNanos()),
                broken.isEmpty() ? "" : ": an invariant is broken");
    }
}
