package raft.harness.search.engine;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.FindingKind;
import raft.harness.plan.SimOptions;
import raft.harness.run.RunFolder;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Finding;
import raft.harness.search.SearchOptions;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.triage.Triage;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;

/**
 * Saves the plans of the findings of a {@link WarmClusterLoop}, so that later searches try them
 * first.
 */
record FailureSaver(SearchOptions options, CampaignFolder folder, Triage triage) {
    void save(WarmSearchResults result) throws IOException {

        for (Finding finding : result.findings()) {
            SimOptions cluster = finding.run().scenario().options();
            // A saved failure that came back may have the seed of a new one.
            long seed = cluster.seed();
            while (Files.exists(folder.plan(seed))) {
                seed += options.shard().of();
            }
            Files.copy(finding.run().folder().resolve(SavedRun.PLAN), folder.plan(seed));
            saveWhole(finding, seed);
            folder.failed(
                    new CampaignFolder.Failure(
                            seed,
                            finding.kind().words() + " on " + cluster.nodeCount() + " nodes",
                            finding.rule(),
                            finding.words(),
                            "",
                            RepeatCommand.of(finding.run().folder()),
                            RepeatCommand.explaining(finding.run().folder()),
                            Showed.REAL_TIME,
                            true,
                            finding.kind() == FindingKind.STALE_READ,
                            finding.signature()));
        }
        pointLatest(result);
    }

    private void pointLatest(WarmSearchResults result) throws IOException {
        if (!result.runs().isEmpty()) {
            RunFolder.pointLatest(
                    options.root().toAbsolutePath(),
                    result.runs().getFirst().folder().toAbsolutePath());
        }
    }

    private void saveWhole(Finding finding, long seed) throws IOException {
        ScenarioFile.write(
                folder.wholeScenario(seed),
                triage.unshrunk(finding),
                Showed.violation(Showed.REAL_TIME, finding.signature()));
    }
}
