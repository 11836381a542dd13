package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.Evidence;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.judge.NodeLogs;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.Scrubber;
import raft.harness.support.files.Secrets;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Judges a session of the shell after its cluster was closed, and completes its folder. */
public final class SessionResults {
    /** An empty file. An attached shell puts it into the folder of a cluster before it writes. */
    public static final String OTHER_WRITERS = "guest-wrote";

    /** The gate that a session fails if a node has ended although no fault stopped it. */
    public static final String NODES_RAN = "nodes-ran";

    private final RunFolder folder;
    private final RunParameters parameters;
    private final RunOutput output;
    private final Secrets secrets;
    private final Consumer<String> warnings;

    /**
     * @param warnings gets a sentence for each file that cannot be written, or that was cut
     */
    public SessionResults(
            RunFolder folder,
            RunParameters parameters,
            RunOutput output,
            Secrets secrets,
            Consumer<String> warnings) {
        this.folder = folder;
        this.parameters = parameters;
        this.output = output;
        this.secrets = secrets;
        this.warnings = warnings;
    }

    /**
     * Writes results.json and the report, and adds the faults to test.json.
     *
     * @param history null if the history cannot be checked
     * @param policy null if the nodes' output is not judged
     */
    public Results save(
            SessionRecord session,
            @Nullable History history,
            @Nullable SubjectRunDefaults policy,
            SessionWaivers waivers) {
        // A mask could hide a crash, so the output is read first.
        NodeLogs logs = policy == null ? null : nodeLogs(session);
        Scrubber.scrub(folder.path(), SavedRun.EXACT, secrets, warnings);
        output.close();
        output.warnings().forEach(warnings);

        long startNanos = System.nanoTime();
        var evidence =
                new Evidence(history, session.run(), session.findings, logs, session.startMillis);
        var judges =
                new SessionJudges(policy == null ? List.of() : policy.judges(), session, history);

        Judges.Decision decision =
                judges.decide(evidence, waivers.excuses(session, otherWriters(history)));
        double checkSeconds = (System.nanoTime() - startNanos) / 1e9;

        var judged = new JudgedRun(evidence, decision, judges.gates(), null, checkSeconds);
        var facts =
                new RunResults.Facts(
                        folder.path(),
                        RunResults.tested(parameters.system(), session.version, parameters.image()),
                        RepeatCommand.of(new SavedRun(folder.path())),
                        history == null ? "" : history.header().model(),
                        Stream.concat(session.warnings.stream(), output.warnings().stream())
                                .toList(),
                        session.messages);
        Results results = new RunResults(judged, secrets).results(facts);
        write(session, results);
        return results;
    }

    /**
     * Says why other clients may have written, or returns "". Any client can reach nodes that
     * listen on ports.
     */
    private String otherWriters(@Nullable History history) {
        if (Files.exists(folder.path().resolve(OTHER_WRITERS))) {
            return "an attached shell wrote too, and this history lacks its writes";
        }
        boolean hasPorts = parameters.kind().hasPorts();
        return hasPorts && history != null && SessionJudges.hasUnwrittenValue(history)
                ? "another client may have written a value that this shell has only read"
                : "";
    }

    private @Nullable NodeLogs nodeLogs(SessionRecord session) {
        try {
            NodeLogs logs = output.finish(session.exits, Map.of());
            output.lookAtDeliveries().forEach(session::add);
            return logs;
        } catch (IOException | UncheckedIOException e) {
            session.add(Judgment.error("the nodes' logs could not be read: " + e.getMessage()));
            return null;
        }
    }

    private void write(SessionRecord session, Results results) {
        ObjectNode test = FileFormat.TEST.stamped(parameters);
        if (results.overlappedShare() > 0) {
            // The clients came and went, so the report must find their number itself.
            test.put("concurrency", 0);
        }
        ArrayNode kinds = test.putArray("faults");
        session.run().faults().stream()
                .filter(fault -> !fault.wasSkipped())
                .map(fault -> fault.resolved.kind())
                .distinct()
                .forEach(kinds::add);
        try {
            folder.save(SavedRun.TEST, FileFormat.TEST, test);
            folder.save(SavedRun.RESULTS, FileFormat.RESULTS, results);
            ReportPage.write(folder.path());
        } catch (IOException | RuntimeException e) {
            warnings.accept("the results of this session cannot be saved: " + e.getMessage());
        }
    }
}
