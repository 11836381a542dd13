package raft.shell.test;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.judge.Outcome;
import raft.harness.plan.Scenario;
import raft.harness.search.SavedFailure;
import raft.harness.search.Shrinker;
import raft.harness.search.ShrunkScenario;
import raft.harness.search.replay.OlderSimulationReplay;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.shell.command.Consent;
import raft.shell.command.ExitStatus;
import raft.shell.command.SecondsOption;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** {@code ./raft sim shrink}: makes a failing run smaller, and saves it. */
@Command(
        name = "shrink",
        mixinStandardHelpOptions = true,
        description = "Make a failing run of the simulator smaller, and save it",
        footer = {"Example: raft sim shrink 8 --bug M1"})
final class SimShrinkCommand implements Callable<Integer> {
    @Mixin ChosenRun chosen = new ChosenRun();

    @Mixin Consent consent = new Consent();

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "60",
            description = "real time for shrinking (default: 60s)")
    int budget;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            defaultValue = "small.json",
            description = "file to write (default: small.json)")
    Path file = Path.of("small.json");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Path input = Path.of(chosen.what);
        if (Files.exists(input) && Files.exists(file) && Files.isSameFile(input, file)) {
            throw new UsageException(
                    "shrinking would overwrite " + input + "; name another file with --file");
        }
        chosen.useNodesOfItsRun(out, consent);
        NodeCode code = chosen.code(spec);
        SavedFailure original = chosen.original(spec, null);
        OlderSimulationReplay found = OlderSimulationReplay.of(original, code);
        Scenario scenario = found.scenario();
        SimRun.Result first = SimRun.run(scenario, code, null);
        SimOutput.note(out, found.note(first, chosen.nodeChoice()));
        if (!first.failed()) {
            SimOutput.print(out, "this run does not fail, so there is nothing to shrink");
            SimOutput.note(out, found.seedCaveat());
            return found.outcome(first, Outcome.VALID).exitStatus();
        }
        Files.createDirectories(file.toAbsolutePath().getParent());
        SimOutput.print(
                spec.commandLine().getErr(),
                "shrinking for up to " + budget + " s; " + file + " holds the smallest run so far");
        ShrunkScenario small =
                ShrunkScenario.of(
                        scenario, first, code, chosen.nodeChoice(), budget, () -> false, file);

        SimRun.Result last = small.result();
        SimOutput.print(
                out,
                "broken invariant: "
                        + first.judgment().rule()
                        + "; number of events: "
                        + first.eventCount()
                        + " -> "
                        + last.eventCount());
        SimOutput.print(out, Shrinker.size(scenario) + " -> " + Shrinker.size(small.scenario()));
        SimOutput.print(out, last.judgment().words());
        SimOutput.print(out, small.secondRun());
        SimOutput.print(out, "Repeat it: " + RepeatCommand.of(file));
        return ExitStatus.VIOLATION;
    }
}
