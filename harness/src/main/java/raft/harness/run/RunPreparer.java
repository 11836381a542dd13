package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Offer;
import raft.harness.cluster.SlowStep;
import raft.harness.explain.report.ShortPath;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.Gate;
import raft.harness.judge.Judgment;
import raft.harness.plan.ClusterSpeed;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.run.PreparedRun.Obstacle;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The first stage of a test: fits the load and the faults to a cluster, and tests its client. */
record RunPreparer(RunContext context, Cluster cluster) {
    private static final String SELF_TEST_FILE = "self-test.jsonl";

    PreparedRun prepare(Settings settings) throws InterruptedException {
        PreparedRun run = PreparedRun.of(settings, cluster.traits().version());
        try {
            run = fitToClient(run);
            Gate noFault = run.canBegin() ? planner(run).noFaultIsPossible() : null;
            run = noFault == null ? run : run.with(Obstacle.of(noFault));
            if (!run.canBegin()) {
                return run;
            }
            try (var _ = new SlowStep("starting the client programs", context::tell)) {
                cluster.clientSide().startFor(settings.load().clients());
            }
            ClusterSpeed clusterSpeed = measure(run);
            run = clusterSpeed == null ? run : adapt(run, clusterSpeed);
            run = run.drawsPlan() ? drawPlan(run, clusterSpeed) : run;
            return run.with(testClient(run));
        } catch (IOException | RuntimeException e) {
            return run.with(Obstacle.of(List.of(RunContext.errorOf(e))));
        }
    }

    private Planner planner(PreparedRun run) {
        return new Planner(run.settings(), context.policy(), cluster, context::tell);
    }

    private PreparedRun fitToClient(PreparedRun run) {
        Offer offer = cluster.clientSide().offer();
        String lack = offer == null ? "" : offer.fit(run.workload());
        if (offer == null || lack.isEmpty()) {
            return run;
        }
        return run.with(
                offer.lacksOnlyCas(run.workload()) && !context.isOfSearch()
                        ? Obstacle.of(new Gate("cas-succeeded", false, lack))
                        : new Obstacle(List.of(Judgment.error(lack)), List.of(), List.of(), lack));
    }

    /** Returns the operations that the run will send. */
    private List<String> operations(PreparedRun run) {
        return cluster.clientSide().offer() == null
                ? run.workload().needs()
                : Offer.sentBy(run.workload());
    }

    private @Nullable ClusterSpeed measure(PreparedRun run) throws InterruptedException {
        // The plan of a search comes with a load that fits the nodes. But an exact replay needs the
        // same first writes.
        boolean isFitted =
                run.plan().isPaced()
                        && run.settings().asked().clients().timeout() != null
                        && !context.policy().has(Trait.IS_SCHEDULED);
        if (isFitted || !context.policy().has(Trait.MEASURES_PACE)) {
            return null;
        }
        try (var _ = new SlowStep("measuring how long writes take", context::tell)) {
            return PaceMeter.measure(cluster, operations(run));
        }
    }

    private PreparedRun adapt(PreparedRun run, ClusterSpeed clusterSpeed) throws IOException {
        Settings adapted = run.settings().adaptedTo(clusterSpeed);
        List<String> changes = adapted.changesSince(run.settings());
        if (changes.isEmpty()) {
            return run;
        }
        if (!context.isOfSearch()) {
            context.tell(
                    String.format(
                            Locale.ROOT,
                            "the first election took %.1f s and a write takes %.2f s, so the run"
                                    + " uses %s",
                            clusterSpeed.electionMillis() / 1e3,
                            clusterSpeed.writeMillis() / 1e3,
                            ShellWords.line(changes)));
        }
        context.saveParameters(adapted);
        return fitToClient(PreparedRun.of(adapted, run.version()).with(run.plan(), run.choice()));
    }

    private PreparedRun drawPlan(PreparedRun run, @Nullable ClusterSpeed clusterSpeed)
            throws IOException {
        long electionMillis =
                Math.max(
                        FaultPlan.USUAL_ELECTION_MILLIS,
                        clusterSpeed == null ? 0 : clusterSpeed.electionMillis());
        Planner.Drawn drawn = planner(run).draw(electionMillis);
        context.savePlan(drawn.plan(), null, null);
        return run.with(drawn.plan(), drawn.choice());
    }

    /**
     * Tests the client of another system, so that the system is not blamed for a bug in the client.
     * Our node and the user's programs are tested with the lab's clients, which have their own
     * tests.
     */
    private Obstacle testClient(PreparedRun run) throws InterruptedException, IOException {
        if (!context.origin().selfTest() || !context.policy().has(Trait.TESTS_CLIENT)) {
            return Obstacle.NONE;
        }
        ClientSelfTest.Result result;
        try (var _ = new SlowStep("testing the client", context::tell)) {
            result =
                    ClientSelfTest.run(
                            cluster,
                            Set.copyOf(operations(run)),
                            run.settings().load().timeout().toMillis() * 1_000_000,
                            run.recoveryNanos(context.policy()) / 2);
        }
        // If the nodes have broken a rule, the client is not the suspect.
        if (result.wrong().isEmpty() || cluster.messages().progress().breaksRule()) {
            return Obstacle.NONE;
        }
        Path saved = context.path().resolve(SELF_TEST_FILE);
        HistoryWriter.write(
                saved, new History(run.header(context.origin(), cluster), result.events()));
        if (result.isSlow()) {
            return Obstacle.of(
                    context.failedStart(result.wrong(), "the self-test got no answer in time"));
        }
        Stream<String> reasons =
                Stream.of(
                        "the self-test before the run failed, so either the client or the store "
                                + context.origin().system()
                                + " is wrong: "
                                + result.wrong(),
                        "its operations are saved in " + ShortPath.of(saved),
                        "if the client is right, add --no-self-test to test the store anyway");
        return new Obstacle(
                reasons.map(Judgment::error).toList(), List.of(), result.lastLines(), "");
    }
}
