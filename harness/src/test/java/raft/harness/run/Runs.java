package raft.harness.run;

import raft.checker.Budget;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.plan.Policy;
import raft.harness.report.Results;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs tests with the workload that their parameters name. */
public final class Runs {
    private Runs() {}

    public static Results run(
            Parameters parameters,
            FaultPlan plan,
            Path root,
            TestRun.ClusterStarter starter,
            Budget budget,
            Consumer<String> progress,
            BooleanSupplier stop)
            throws IOException, InterruptedException {
        return run(
                parameters, FaultChoice.ofPlan(plan), plan, root, starter, budget, progress, stop);
    }

    public static Results run(
            Parameters parameters,
            FaultChoice choice,
            FaultPlan plan,
            Path root,
            TestRun.ClusterStarter starter,
            Budget budget,
            Consumer<String> progress,
            BooleanSupplier stop)
            throws IOException, InterruptedException {
        Policy policy =
                parameters.cluster().equals("bin")
                        ? Policy.PROGRAM
                        : parameters.system().equals("raft") ? Policy.SIMULATED : Policy.STORE;
        Workload workload =
                Workloads.parse(parameters.workload())
                        .make(parameters.seed(), parameters.concurrency(), parameters.rate());
        return TestRun.run(
                parameters,
                policy,
                workload,
                choice,
                plan,
                root,
                starter,
                TestRun.Tuning.NONE,
                budget,
                progress,
                stop);
    }
}
