package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Finding;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SeedRecorder;
import raft.harness.search.ShrunkScenario;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.ShrunkSightings;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Finds the failed seeds of a search in memory that show an accepted finding. Each seed is
 * diagnosed by itself, because two bugs may have one signature.
 */
final class AcceptedSeeds {
    private final NodeCode code;
    private final NodeImplementation nodes;
    private final SearchOptions options;
    private final Path file;
    private final SeedRecorder recorder;
    private final SearchListener listener;
    private final ShrunkSightings shrunk;

    /** The search has failed for these already, so it need not shrink them again. */
    private final Set<ShrunkSightings.Look> rejected = new HashSet<>();

    private final Set<AcceptedFinding> shown = new LinkedHashSet<>();
    private final List<Failure> otherFailures = new ArrayList<>();

    record Failure(Scenario scenario, SimRun.Result result) {}

    AcceptedSeeds(
            Subject subject,
            NodeCode code,
            SearchOptions options,
            CampaignFolder folder,
            SeedRecorder recorder,
            SearchListener listener) {
        this.code = code;
        this.nodes = subject.choice().simulatedNodes();
        this.options = options;
        this.file = folder.path().resolve("candidate.json");
        this.recorder = recorder;
        this.shrunk = new ShrunkSightings(options.kept());
        this.listener = listener;
    }

    /**
     * Returns the failures that have shown while a seed was shrunk, and that no acceptance can
     * cover. Each comes once.
     */
    List<Failure> takeOtherFailures() {
        List<Failure> all = List.copyOf(otherFailures);
        otherFailures.clear();
        return all;
    }

    List<AcceptedFinding> shown() {
        return List.copyOf(shown);
    }

    /** Keeps the first run of each accepted finding. */
    boolean covers(Scenario scenario, SimRun.Result failure)
            throws IOException, InterruptedException {
        FindingSignature signature = Objects.requireNonNull(failure.signature());
        if (!options.kept().mayCover(signature)
                || failure.judgment().rule().equals(Rules.SIMULATOR)) {
            return false;
        }
        try {
            ScenarioFile.write(file, scenario, Showed.of(failure, nodes).by(code.program()));
            Finding whole = recorder.record(file, signature);
            if (whole == null) {
                return false;
            }
            Path run = whole.run().folder();
            AcceptedFinding accepted = options.kept().covering(run);
            if (accepted == null) {
                accepted = coveringWithFewerFaults(run, scenario, failure);
            }
            if (accepted != null && shown.add(accepted)) {
                listener.tell(accepted.sighting());
            } else {
                FileTools.deleteTree(run);
            }
            return accepted != null;
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** A long run has faults that its bug does not need. */
    private @Nullable AcceptedFinding coveringWithFewerFaults(
            Path run, Scenario scenario, SimRun.Result failure)
            throws IOException, InterruptedException {
        ShrunkSightings.Look look = shrunk.lookOf(run);
        if (look == null || rejected.contains(look)) {
            return null;
        }
        AcceptedFinding accepted = shrunk.covering(look);
        if (accepted != null) {
            return accepted;
        }
        ShrunkScenario smallest =
                ShrunkScenario.of(
                        scenario,
                        failure,
                        code,
                        nodes,
                        FailingSeedGroups.SHRINK_SECONDS,
                        listener::isStopped,
                        file);
        for (var other : smallest.others().entrySet()) {
            if (!options.kept().mayCover(Objects.requireNonNull(other.getValue().signature()))) {
                otherFailures.add(new Failure(other.getKey(), other.getValue()));
            }
        }
        Finding small = recorder.record(file, Objects.requireNonNull(failure.signature()));
        if (small != null) {
            accepted = shrunk.add(look, small.run().folder());
            FileTools.deleteTree(small.run().folder());
        }
        if (accepted == null) {
            rejected.add(look);
        }
        return accepted;
    }
}
