package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeImplementation;
import raft.harness.search.replay.ReplayResult;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.Divergence;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Reenactment;
import raft.shell.command.Consent;
import raft.shell.subject.SavedSubject;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Repeats a session that was saved in the shell, and prints its verdict.
 *
 * @param events whether to print every event
 * @param check whether to repeat it twice, and compare
 */
public record SessionReplay(boolean events, boolean check) {

    /**
     * @param isSame whether the replay had the events of the session
     */
    public record Ending(Outcome outcome, boolean isSame) {

        /**
         * Returns the last line of {@code raft replay}. A session has no plan for other seeds, so
         * it cannot show a fix.
         */
        String lastLine() {
            if (outcome == Outcome.VIOLATION) {
                return ReplayResult.Kind.CAME_BACK.heading() + ": the session has a violation.";
            }
            return isSame
                    ? (outcome == Outcome.VALID
                                            ? ReplayResult.Kind.PASSED
                                            : ReplayResult.Kind.NOT_SHOWN)
                                    .heading()
                            + ": the session has no violation."
                    : ReplayResult.Kind.DIVERGED.heading() + ": this is not the original session.";
        }
    }

    /**
     * @param given replaces the session's nodes, unless it is null
     */
    public Ending play(
            Path file, @Nullable NodeImplementation given, Consent consent, PrintWriter out)
            throws IOException, InterruptedException {
        Journey saved = JourneyFile.read(file);
        NodeImplementation nodes = given != null ? given : savedNodes(file, saved, consent);
        return play(saved, SavedSubject.inSimulator(SavedSubject.of(nodes)), out);
    }

    /** A session names only its mutant. The run in whose folder it lies also names a program. */
    private static NodeImplementation savedNodes(Path file, Journey saved, Consent consent) {
        RunParameters run = new SavedRun(file.resolveSibling("")).parameters();
        if (run.bin() != null || run.plantedBug() != null) {
            var nodes = new NodeImplementation(run.bin(), run.plantedBug());
            consent.require(nodes, file.resolveSibling(SavedRun.TEST));
            return nodes;
        }
        var nodes = new NodeImplementation(null, saved.plant());
        consent.require(nodes, file);
        return nodes;
    }

    private Ending play(Journey saved, Subject subject, PrintWriter out)
            throws IOException, InterruptedException {
        NodeCode code = subject.code();
        Reenactment.Result repeated = Reenactment.of(saved, code);
        SimOutput.note(out, repeated.note());
        Journey journey = repeated.journey();
        Journey.Result result = journey.replay(code, events ? moments(out) : moment -> {});
        if (check) {
            Journey.Result again = journey.replay(code, moment -> {});
            boolean equal = again.equals(result);
            SimOutput.print(
                    out,
                    equal
                            ? "the repeated run had the same events"
                            : "the repeated run was NOT the same");
            if (!equal) {
                return new Ending(Outcome.UNKNOWN, false);
            }
        }
        // Other events may miss a violation that the session showed.
        boolean same = result.same() && !repeated.reenacted();
        Outcome outcome =
                same || result.judgment().isViolation()
                        ? result.judgment().outcome()
                        : Outcome.UNKNOWN;
        SimOutput.print(
                out,
                String.format(
                        Locale.ROOT,
                        "%s after %d events, %.3f simulated seconds, digest %016x",
                        outcome.label().toUpperCase(Locale.ROOT),
                        result.eventCount(),
                        result.nanos() / 1e9,
                        result.digest()));
        SimOutput.print(
                out,
                same
                        ? "the replay matches the recording up to event #" + saved.eventCount()
                        : "the replay does NOT match the recording up to event #"
                                + saved.eventCount());
        if (!result.same()) {
            SimOutput.note(out, Divergence.ofSession(code.program() != null));
        }
        if (!result.judgment().words().isEmpty()) {
            SimOutput.print(out, result.judgment().words());
        }
        return new Ending(outcome, same);
    }

    private static Consumer<Moment> moments(PrintWriter out) {
        return moment -> {
            out.printf(
                    Locale.ROOT,
                    "%7d %11.6f %s%n",
                    moment.number(),
                    moment.occurrence().timeNanos() / 1e9,
                    moment.occurrence().what());
            moment.changes().forEach(change -> out.println("                    " + change));
        };
    }
}
