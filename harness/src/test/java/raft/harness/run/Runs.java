package raft.harness.run;

import raft.checker.Budget;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Load;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.Secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs tests whose settings the lab has chosen, so that no rate can be missed. */
public final class Runs {
    /** All about a run except its faults. */
    public record Given(
            String cluster,
            String system,
            boolean selfTest,
            int nodes,
            Load load,
            long millis,
            long seed) {
        Settings settings(FaultChoice choice, FaultPlan plan, boolean namesRate) {
            var requestedSettings =
                    new RequestedSettings(
                            new RequestedSettings.Clients(
                                    null,
                                    namesRate ? load.rate() : null,
                                    null,
                                    null,
                                    Duration.ZERO,
                                    null),
                            new RequestedSettings.Faults(null, null, null, plan, null, null),
                            null,
                            null);
            return new Settings(
                    requestedSettings,
                    IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList(),
                    load,
                    new Settings.Faults(FaultChoice.NO_FAULTS, choice, null),
                    Duration.ofMillis(millis),
                    seed);
        }

        RunParameters.Origin origin() {
            return new RunParameters.Origin(
                    "t1",
                    cluster,
                    system,
                    null,
                    null,
                    null,
                    List.of(),
                    selfTest,
                    new RunParameters.Command(List.of("./raft", "test"), null, List.of()),
                    List.of(),
                    null);
        }
    }

    private Runs() {}

    public static Load load(String workload, double rate, int clients, long timeoutMillis) {
        return new Load(workload, rate, clients, Duration.ofMillis(timeoutMillis));
    }

    public static Results run(
            Given given,
            FaultPlan plan,
            Path root,
            TestRun.ClusterStarter starter,
            Budget budget,
            Consumer<String> progress,
            BooleanSupplier stop)
            throws IOException, InterruptedException {
        return run(given, FaultChoice.ofPlan(plan), plan, root, starter, budget, progress, stop);
    }

    public static Results run(
            Given given,
            FaultChoice choice,
            FaultPlan plan,
            Path root,
            TestRun.ClusterStarter starter,
            Budget budget,
            Consumer<String> progress,
            BooleanSupplier stop)
            throws IOException, InterruptedException {
        SubjectRunDefaults policy =
                given.cluster().equals("bin")
                        ? SubjectRunDefaults.PROGRAM
                        : given.system().equals("raft")
                                ? SubjectRunDefaults.SIMULATED
                                : SubjectRunDefaults.STORE;
        return TestRun.run(
                given.settings(choice, plan, false),
                policy,
                given.origin(),
                starter,
                new TestRun.Control(root, budget, progress, _ -> {}, stop, new Secrets(), null));
    }
}
