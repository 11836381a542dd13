package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.faults.Promise;
import raft.harness.plan.Asked;
import raft.harness.plan.Scenario;
import raft.harness.search.Campaign;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Showed;
import raft.harness.storms.Finding;
import raft.harness.storms.StormSearch;
import raft.harness.storms.Trial;
import raft.harness.subject.Subject;
import raft.harness.workload.Workloads;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.live.Session;
import raft.shell.subject.ProgramOptions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * {@code ./raft sim run} for nodes in real time. It saves its results as the other searches do, so
 * shards can be merged.
 */
final class StormCampaign {
    static final Duration BUDGET = Duration.ofMinutes(2);

    private final Subject subject;
    private final Path root;
    private final CommandLine command;
    private volatile int status = ExitStatus.FAILURE;

    StormCampaign(Subject subject, Path root, CommandLine command) {
        this.subject = subject;
        this.root = root;
        this.command = command;
    }

    /**
     * Returns why these options allow no search, or "".
     *
     * @param nodeCount 0 unless the user has chosen it
     */
    static String whyNot(
            Subject subject,
            ShardOptions shards,
            int nodeCount,
            @Nullable String workload,
            Set<Promise> waived) {
        if (shards.image != null) {
            return "fast clocks need nodes on this machine; leave --image out, or use"
                    + " './raft test --test-count'";
        }
        if (nodeCount < 0 || nodeCount > 9) {
            return "--nodes must be between 1 and 9, got " + nodeCount;
        }
        String name =
                ProgramOptions.ownName(Objects.requireNonNullElse(workload, Scenario.REGISTER));
        String refusal = workload == null ? "" : subject.whyNot(name);
        return refusal.isEmpty()
                ? Asked.whyNotWaived(waived, Workloads.parse(name).make(1, 1, 1))
                : refusal;
    }

    /** Returns the exit status. */
    int run(StormSearch.Asked asked, ShardOptions shards, @Nullable Session session)
            throws IOException, InterruptedException {
        try (Stopping stop = new Stopping(session, () -> status)) {
            StormSearching searching = new StormSearching(subject, root, command, stop);
            StormSearch.Totals totals = searching.run(asked);
            status = totals.verdict().outcome().exitStatus();
            searching.print(totals);
            return shards.ended(save(asked, totals), status);
        }
    }

    private Path save(StormSearch.Asked asked, StormSearch.Totals totals) throws IOException {
        CampaignFolder folder = CampaignFolder.create(root, asked.firstSeed(), Instant.now());
        for (Finding finding : totals.findings()) {
            Trial trial = finding.run().trial();
            Files.copy(
                    finding.run().folder().resolve("plan.json"),
                    folder.plan(trial.seed()),
                    StandardCopyOption.REPLACE_EXISTING);
            folder.failed(
                    new CampaignFolder.Failure(
                            trial.seed(),
                            finding.kind().words() + " on " + trial.members().size() + " nodes",
                            finding.rule(),
                            finding.words(),
                            "",
                            StormSearching.repeat(finding),
                            StormSearching.explain(finding),
                            Showed.REAL_TIME));
        }
        folder.ended(
                new CampaignFolder.Parameters(
                        asked.firstSeed(),
                        Math.toIntExact(asked.count()),
                        0,
                        null,
                        asked.workload(),
                        subject.choice().bin(),
                        asked.shard(),
                        Home.commit(),
                        Runtime.version().toString()),
                new Campaign.Totals(
                        totals.stormCount(),
                        totals.findings().size(),
                        totals.verdict().isInconclusive() ? List.of(asked.firstSeed()) : List.of(),
                        totals.nodeSeconds(),
                        totals.seconds(),
                        0,
                        null,
                        totals.messages()),
                new TreeMap<>(
                        Map.of(
                                "leaderChanges",
                                totals.leaderCount(),
                                "constellations",
                                totals.constellationCount())));
        return folder.path();
    }
}
