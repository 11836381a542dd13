package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.faults.Promise;
import raft.harness.plan.Asked;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.search.Campaign;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Showed;
import raft.harness.storms.Finding;
import raft.harness.storms.SearchOptions;
import raft.harness.storms.SearchResult;
import raft.harness.storms.SearchStatistics;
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
    int run(SearchOptions asked, ShardOptions shards, @Nullable Session session)
            throws IOException, InterruptedException {
        try (Stopping stop = new Stopping(session, () -> status)) {
            StormSearching searching = new StormSearching(subject, root, command, stop, true);
            SearchResult totals = searching.run(asked);
            status = totals.verdict().outcome().exitStatus();
            SearchReport.print(totals, command.getOut());
            return shards.ended(save(asked, totals), status);
        }
    }

    private Path save(SearchOptions asked, SearchResult totals) throws IOException {
        CampaignFolder folder = CampaignFolder.create(root, asked.firstSeed(), Instant.now());
        for (Finding finding : totals.findings()) {
            SimOptions cluster = finding.run().scenario().options();
            Files.copy(
                    finding.run().folder().resolve("plan.json"),
                    folder.plan(cluster.seed()),
                    StandardCopyOption.REPLACE_EXISTING);
            folder.failed(
                    new CampaignFolder.Failure(
                            cluster.seed(),
                            finding.kind().words() + " on " + cluster.nodeCount() + " nodes",
                            finding.rule(),
                            finding.words(),
                            "",
                            SearchReport.repeat(finding),
                            SearchReport.explain(finding),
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
                        totals.statistics().stormCount(),
                        totals.findings().size(),
                        totals.verdict().isInconclusive() ? List.of(asked.firstSeed()) : List.of(),
                        totals.statistics().nodeSeconds(),
                        totals.seconds(),
                        0,
                        null,
                        totals.messages()),
                figures(totals));
        return folder.path();
    }

    private static Map<String, Object> figures(SearchResult result) {
        SearchStatistics sums = result.statistics();
        Map<String, Object> figures = new TreeMap<>();
        figures.put("leaderChanges", sums.leaderCount());
        figures.put("constellations", result.constellationCount());
        figures.put("clusters", sums.clusterCount());
        figures.put("episodes", sums.episodeCount());
        figures.put("secondsToFirstStorm", sums.firstStormSeconds());
        figures.put("clusterSeconds", sums.cost().seconds());
        figures.put("startSeconds", sums.cost().startSeconds());
        figures.put("restartSeconds", sums.cost().restartSeconds());
        return figures;
    }
}
