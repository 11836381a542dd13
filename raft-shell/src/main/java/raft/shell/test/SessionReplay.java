package raft.shell.test;

import raft.harness.judge.Outcome;
import raft.harness.search.replay.ReplayResult;
import raft.harness.virtual.sim.Divergence;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Reenactment;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Repeats a session that was saved in the shell, and prints its verdict.
 *
 * @param events whether to print every event
 * @param check whether to repeat it twice, and compare
 * @param isProgram whether its nodes are a program of the user
 */
record SessionReplay(boolean events, boolean check, boolean isProgram) {

    /**
     * @param isSame whether the replay had the events of the session
     */
    record Ending(Outcome outcome, boolean isSame) {

        /**
         * Returns the last line of {@code raft replay}. A session has no plan for other seeds, so
         * it cannot show a fix.
         */
        String lastLine() {
            if (outcome == Outcome.VIOLATION) {
                return ReplayResult.Kind.CAME_BACK.heading() + ": the session has a violation.";
            }
            return isSame
                    ? ReplayResult.Kind.NOT_SHOWN.heading() + ": the session has no violation."
                    : ReplayResult.Kind.DIVERGED.heading() + ": this is not the original session.";
        }
    }

    Ending play(Journey saved, NodeCode code, PrintWriter out)
            throws IOException, InterruptedException {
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
                return new Ending(Outcome.VIOLATION, false);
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
            SimOutput.note(out, Divergence.ofSession(isProgram));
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
