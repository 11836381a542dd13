package raft.harness.search;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.ReplayDivergence;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReplayMetadata;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.subject.ProgramDigest;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.FileWarnings;
import raft.harness.virtual.sim.ScenarioFile;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Saves with a finished run what it has tested, so that a replay knows what has changed since. */
public final class ReplayMetadataSaver {

    /** The checksum of each part of the program. The plan has only one for all. */
    private static final String FILE = "program.json";

    private ReplayMetadataSaver() {}

    /** Saves the recording of a test, if a replay can use it. */
    public static void keepOfTest(Subject subject, Results results, FailureRate rate) {
        if (Outcome.of(results.verdict()) == Outcome.VIOLATION || subject.mode().usesScheduler()) {
            keep(
                    subject,
                    Path.of(results.run()),
                    Iterables.getFirst(results.signatures(), null),
                    rate,
                    originOfTest(subject, results),
                    null);
        }
    }

    /** Returns in which episode a storm under the scheduler has failed. */
    private static FindingOrigin originOfTest(Subject subject, Results results) {
        if (!subject.mode().usesScheduler() || results.signatures().isEmpty()) {
            return FindingOrigin.UNKNOWN;
        }
        try {
            FaultPlan plan = PlanFile.content(Path.of(results.run(), SavedRun.PLAN)).plan();
            if (!plan.isPaced() || !plan.isStorm()) {
                return FindingOrigin.UNKNOWN;
            }
            Scenario played =
                    Scenario.ofRealNodes(0, plan.faults().getFirst().order(), plan, Load.USUAL);
            Finding seen =
                    Finding.withoutPreconditions(
                            RunResult.ofTest(played, Set.of(), results, subject.mode()));
            return seen == null
                    ? FindingOrigin.UNKNOWN
                    : FindingOrigin.of(seen.episodes(), Map.of());
        } catch (IOException e) {
            // Its replay then plays the whole test.
            return FindingOrigin.UNKNOWN;
        }
    }

    /**
     * The program is read now. If the user has edited it during the run, it counts as unchanged
     * later, which cannot fake a fix.
     *
     * @param replayOf the run or file that this run has replayed, or null
     */
    public static void keep(
            Subject subject,
            Path folder,
            @Nullable FindingSignature finding,
            FailureRate rate,
            FindingOrigin origin,
            @Nullable Path replayOf) {
        try {
            write(subject, folder, finding, rate, origin, replayOf);
        } catch (IOException | RuntimeException e) {
            // The run's verdict must not depend on this.
            FileWarnings.warn(
                    "%s does not say which program it has tested (%s), so its replay cannot confirm a fix"
                            .formatted(ShortPath.of(folder), e.getMessage()));
        }
    }

    private static void write(
            Subject subject,
            Path folder,
            @Nullable FindingSignature finding,
            FailureRate rate,
            FindingOrigin origin,
            @Nullable Path replayOf)
            throws IOException {
        SavedRun run = new SavedRun(folder);
        Path plan = folder.resolve(SavedRun.PLAN);
        Path scenario = folder.resolve(ScenarioFile.NAME);
        // A full disk may have prevented the plan, and the run has said so.
        if (!Files.exists(plan)) {
            return;
        }
        ProgramDigest program = ProgramDigest.of(subject);
        PlanFile.Content saved = PlanFile.content(plan);
        boolean isTest = saved.reproducer() == null && !Files.exists(scenario);
        PlanFile.keep(
                new ReplayMetadata(
                        program.checksum(),
                        program.options(),
                        program.checksumWithoutGit(subject.parts()),
                        FileFormat.PROGRAM.version(),
                        subject.mode().usesScheduler() && run.isWhole()
                                ? ReplayDivergence.historyChecksum(run)
                                : null,
                        rate,
                        run.results().waived(),
                        run.parameters().maxOutageMillis(),
                        isTest ? run.settings(saved.plan()) : null,
                        subject.environment(),
                        replayOf == null
                                ? null
                                : folder.toRealPath().relativize(replayOf.toRealPath()).toString(),
                        origin.equals(FindingOrigin.UNKNOWN) ? null : origin),
                finding,
                plan);
        if (Files.exists(scenario)) {
            ScenarioFile.keepProject(scenario, program.checksum());
        }
        FileTools.replace(
                folder.resolve(FILE), FileFormat.PROGRAM.stamped(program).toPrettyString() + "\n");
    }

    /** The content of program.json. */
    public record SavedProgram(long version, ProgramDigest digest) {}

    /** Returns the program of a saved run, or null if the run does not list it. */
    public static @Nullable SavedProgram program(Path folder) {
        Path file = folder.resolve(FILE);
        try {
            JsonNode saved =
                    FileFormat.PROGRAM.known(
                            JsonMapper.shared().readTree(Files.readString(file)), file);
            SortedMap<String, String> parts = new TreeMap<>();
            saved.path("parts")
                    .forEachEntry((name, checksum) -> parts.put(name, checksum.asString("")));
            return parts.isEmpty()
                    ? null
                    : new SavedProgram(FileFormat.of(saved), new ProgramDigest(parts));
        } catch (IOException | JacksonException e) {
            return null;
        }
    }
}
