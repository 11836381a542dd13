package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.search.SavedFailure;
import raft.harness.search.SelfCheck;
import raft.harness.search.replay.OlderSimulationReplay;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.RecordedReplay;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;
import raft.harness.virtual.sim.SimulatedCluster;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.view.ExplanationView;
import raft.shell.view.TerminalSize;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code ./raft sim replay}: repeats a run or a saved session, and explains its failure. */
@Command(
        name = "replay",
        mixinStandardHelpOptions = true,
        description = "Repeat a run, and show what led to its failure",
        footer = {"Examples:", "  ./raft sim replay 42", "  ./raft sim replay found.json"})
public class SimReplayCommand implements Callable<Integer> {

    @Mixin ChosenRun chosen = new ChosenRun();

    @Mixin Consent consent = new Consent();

    @Option(names = "--events", description = "print every event")
    boolean events;

    @Option(names = "--check", description = "check that repeating the run gives the same events")
    boolean check;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** The run that 'why' asks about; null for the command itself. */
    private @Nullable Showed asked;

    private boolean wasOtherRun;
    private @Nullable DiagnosedRun diagnosedRun;

    /** Makes this command explain only the given run, and no other that the replay gives. */
    public void explainOnly(Showed original) {
        asked = original;
    }

    /** Returns the nodes that the command line names. */
    public NodeImplementation nodes() {
        return chosen.nodeChoice();
    }

    /** Returns the explanation of the replay, or null if it did not fail or was another run. */
    public @Nullable DiagnosedRun explained() {
        return diagnosedRun;
    }

    /** Returns whether the replay was not the run of {@link #explainOnly}. */
    public boolean wasOtherRun() {
        return wasOtherRun;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        chosen.useNodesOfItsRun(out, consent);
        if (JourneyFile.isOne(Path.of(chosen.what))) {
            return journey(JourneyFile.read(Path.of(chosen.what)), out);
        }
        SavedFailure original = chosen.original(spec, asked);
        Scenario scenario = original.scenario();
        SimOutput.print(out, chosen.programs.words(scenario));
        NodeCode code = chosen.code(spec);
        if (check) {
            String difference = SelfCheck.check(scenario, code);
            SimOutput.print(
                    out,
                    difference.isEmpty() ? "the repeated run had the same events" : difference);
            if (!difference.isEmpty()) {
                return ExitStatus.VIOLATION;
            }
        }
        OlderSimulationReplay found = OlderSimulationReplay.of(original, code);
        if (events) {
            SimRun.Result result = SimRun.run(found.scenario(), code, told(out));
            SimOutput.note(out, found.note(result, chosen.nodeChoice()));
            return verdict(out, found, result);
        }
        try (RecordedReplay replay = new RecordedReplay(code)) {
            SimRun.Result result = SimRun.run(found.scenario(), replay.code(), null);
            String note = found.note(result, chosen.nodeChoice());
            SimOutput.note(out, note);
            wasOtherRun = asked != null && !note.isEmpty();
            if (wasOtherRun && result.failed()) {
                return ExitStatus.VIOLATION;
            }
            diagnosedRun = replay.explain(result);
            return verdict(out, found, result);
        }
    }

    private static SimulatedCluster.Trace told(PrintWriter out) {
        return (number, nanos, digest, words) ->
                out.printf(
                        Locale.ROOT, "%7d %11.6f %016x %s%n", number, nanos / 1e9, digest, words);
    }

    private int verdict(PrintWriter out, OlderSimulationReplay found, SimRun.Result result) {
        if (result.messages() != null) {
            SimOutput.printWrapped(out, result.messages().lines());
        }
        Outcome outcome = found.outcome(result, result.judgment().outcome());
        SimOutput.print(
                out,
                String.format(
                        Locale.ROOT,
                        "%s after %d events, %.3f simulated seconds, digest %016x",
                        outcome.heading(),
                        result.eventCount(),
                        result.simulatedNanos() / 1e9,
                        result.digest()));
        // The diagnosis shows the messages that a broken rule quotes in its other lines.
        boolean isOfHistory = result.judgment().rule().isOfHistory();
        result.judgment()
                .words()
                .lines()
                .limit(diagnosedRun == null ? Long.MAX_VALUE : isOfHistory ? 0 : 1)
                .forEach(line -> SimOutput.print(out, line));
        if (diagnosedRun != null) {
            ExplanationView.lines(diagnosedRun, isOfHistory, List.of(), TerminalSize.columns())
                    .forEach(line -> SimOutput.print(out, line));
        }
        SimOutput.note(out, outcome == Outcome.VALID ? found.seedCaveat() : "");
        return outcome.exitStatus();
    }

    /** Repeats a session that was saved in the shell. */
    private int journey(Journey saved, PrintWriter out) throws IOException, InterruptedException {
        boolean isNamed = chosen.bug != null || chosen.programs.isGiven();
        if (!isNamed) {
            consent.require(new NodeImplementation(null, saved.plant()), Path.of(chosen.what));
        }
        NodeCode code = isNamed ? chosen.code(spec) : SimArguments.code(spec, saved.plant());
        return new SessionReplay(events, check, chosen.programs.isGiven())
                .play(saved, code, out)
                .outcome()
                .exitStatus();
    }
}
