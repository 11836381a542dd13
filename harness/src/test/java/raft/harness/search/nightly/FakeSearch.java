package raft.harness.search.nightly;

import raft.harness.faults.GoalCounts;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.coverage.Coverage;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Leaves the folder of a search, as the process that a nightly run starts does. */
final class FakeSearch {
    static final NightOptions.Tested SEARCHING =
            new NightOptions.Tested(List.of(), "", true, List.of(), List.of(), List.of());

    private final Path store;
    private final CampaignFolder folder;

    /**
     * @param arguments those of its command
     */
    FakeSearch(List<String> arguments) throws IOException {
        this.store = Path.of(arguments.get(arguments.indexOf("--store") + 1));
        this.folder = CampaignFolder.create(store, 1, Instant.EPOCH);
    }

    static boolean isOne(List<String> arguments) {
        return arguments.getFirst().equals("search");
    }

    /** Adds a finding that five seeds have shown, and returns the folder of its run. */
    Path found(String signature) throws IOException {
        Path run =
                Files.createTempDirectory(Files.createDirectories(store.resolve("retries")), "run");
        Files.writeString(run.resolve("report.html"), "");
        Files.writeString(
                run.resolve("test.json"),
                "{\"workload\":\"retries\",\"nodes\":3,\"seed\":77,\"faults\":[\"kill\"]}");
        FindingSignature read = FindingSignature.read(NightFolder.JSON.readTree(signature));
        folder.findings().add(new SavedFinding(read, List.of(), "", 5, run), 1);
        return run;
    }

    FakeSearch reached(Map<String, Long> situations) throws IOException {
        Coverage coverage = new Coverage();
        coverage.goals().addAll(GoalCounts.of(situations));
        CampaignFolder.keep(coverage, folder.path());
        return this;
    }

    Night.Finished ended() throws IOException {
        return ended("{}", 0);
    }

    /**
     * @param fields replace those of a search with nine valid seeds in the simulator
     */
    Night.Finished ended(String fields, int exitStatus) throws IOException {
        var record =
                (ObjectNode) NightFolder.JSON.readTree("{\"seeds\":9,\"time\":{\"virtual\":true}}");
        record.setAll((ObjectNode) NightFolder.JSON.readTree(fields));
        Files.writeString(folder.path().resolve(CampaignFolder.RECORD), record.toString());
        return new Night.Finished(
                NightFolder.JSON.writeValueAsString(Map.of("search", folder.path().toString())),
                exitStatus);
    }
}
