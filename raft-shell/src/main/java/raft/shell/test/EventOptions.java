package raft.shell.test;

import picocli.CommandLine.Option;

import raft.harness.plan.Scenario;
import raft.harness.search.SelfCheck;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;

/** The options of {@code replay} that look at the single events of a run in the simulator. */
final class EventOptions {
    @Option(names = "--events", description = "in the simulator: print every event")
    boolean prints;

    @Option(
            names = "--check",
            description = "in the simulator: check that repeating the run gives the same events")
    boolean checks;

    /** Returns false if the run was checked, and does not repeat. */
    boolean show(ReplayTarget target, PrintWriter out) throws IOException, InterruptedException {
        if (!prints && !checks) {
            return true;
        }
        Subject subject = target.subject();
        if (target.source().scenarioFile() != null) {
            subject.prepare(Scenario.members(target.source().scenario().options()));
        }
        if (target.source().scenarioFile() == null || !subject.mode().runsInMemory()) {
            throw new UsageException(
                    "--events and --check need a run in the simulator; leave them out");
        }
        Scenario scenario = target.source().scenario();
        NodeCode code = subject.code();
        if (prints) {
            SimRun.run(
                    scenario,
                    code,
                    (number, nanos, digest, words) ->
                            out.printf(
                                    Locale.ROOT,
                                    "%7d %11.6f %016x %s%n",
                                    number,
                                    nanos / 1e9,
                                    digest,
                                    words));
            out.flush();
        }
        if (!checks) {
            return true;
        }
        String difference = SelfCheck.check(scenario, code);
        SimOutput.print(
                out, difference.isEmpty() ? "the repeated run had the same events" : difference);
        return difference.isEmpty();
    }
}
