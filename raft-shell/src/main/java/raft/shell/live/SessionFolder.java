package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.Judgment;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.run.RunFolder;
import raft.harness.run.RunOutput;
import raft.harness.run.SessionRecord;
import raft.harness.run.SessionResults;
import raft.harness.run.SessionWaivers;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** The folder of one cluster of the shell, from its test.json to its results. */
final class SessionFolder {
    private static final String SCRIPT = "session.raft";

    private final RunFolder folder;
    private final Session.Origin origin;
    private final RunParameters parameters;
    private final RunOutput output;
    private final Secrets secrets;
    private final Consumer<String> warnings;

    /**
     * Creates the folder below {@code root}.
     *
     * @param version the version of the lab
     * @param kind "docker", "sim" or "bin"
     */
    SessionFolder(
            Path root,
            String version,
            String kind,
            int nodeCount,
            long seed,
            Session.Origin origin,
            Consumer<String> warnings)
            throws IOException {
        Subject subject = origin.subject();
        this.folder = RunFolder.create(root, "shell", seed, Instant.now());
        this.origin = origin;
        this.parameters = RunParameters.ofSession(described(version, kind), nodeCount, seed);
        this.secrets = subject == null ? new Secrets() : subject.choice().nodes().newSecrets();
        this.warnings = warnings;
        folder.save(SavedRun.TEST, FileFormat.TEST, parameters);
        this.output =
                new RunOutput(
                        path(),
                        parameters.logFailures(),
                        subject == null ? null : subject.policy());
        // A simulation may go back in time, which undoes what its nodes have printed.
        if (hasRealNodes()) {
            output.startJudging();
        }
    }

    private RunParameters.Origin described(String version, String kind) {
        Subject subject = origin.subject();
        String withoutSubject = origin.program() == null ? "raft" : "bin";
        List<String> repeat =
                List.of(ShellWords.LAB, "shell", "-f", path().resolve(SCRIPT).toString());
        return new RunParameters.Origin(
                "s" + Long.toString(System.currentTimeMillis(), 36),
                kind,
                subject == null ? withoutSubject : subject.system(),
                subject == null ? null : subject.choice().image(),
                origin.program(),
                origin.bug(),
                List.of(),
                true,
                RunParameters.Command.whole(repeat),
                List.of(version, "java " + Runtime.version()),
                subject == null ? null : RunParameters.Source.here(subject.arguments()));
    }

    Path path() {
        return folder.path();
    }

    String runId() {
        return parameters.run();
    }

    Secrets secrets() {
        return secrets;
    }

    /** Tells other processes whether they can follow the cluster, if its nodes are real. */
    void setRunning(boolean running) {
        try {
            if (hasRealNodes()) {
                folder.setRunning(running);
            }
        } catch (IOException e) {
            warnings.accept("the run's folder cannot be written: " + e.getMessage());
        }
    }

    private boolean hasRealNodes() {
        return origin.subject() != null && !origin.subject().mode().runsInMemory();
    }

    /** Appends a command line to the script that repeats the session. */
    void note(String line) {
        try {
            Path script = path().resolve(SCRIPT);
            FileTools.writeText(
                    script,
                    (Files.exists(script) ? "" : FileFormat.SCRIPT.comment() + "\n") + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            warnings.accept("your commands cannot be recorded: " + e.getMessage());
        }
    }

    /** Saves how to repeat a simulated session, for {@code load} and {@code replay}. */
    void saveJourney(LiveCluster up) {
        if (!up.isSimulated()) {
            return;
        }
        try {
            Journey journey =
                    up.travel(travel -> {
                        travel.goToFurthest();
                        return Journey.of(origin.bug(), travel);
                    });
            JourneyFile.write(path().resolve(Session.JOURNEY), journey);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | UsageException e) {
            warnings.accept("this session cannot be saved for replay: " + e.getMessage());
        }
    }

    /**
     * Judges a cluster that was closed.
     *
     * @param history null if it cannot be checked
     */
    Results saveResults(SessionRecord record, @Nullable History history) {
        Subject subject = origin.subject();
        SubjectRunDefaults policy = subject == null ? null : subject.policy();
        try {
            return results().save(record, history, policy, origin.waivers());
        } catch (RuntimeException | OutOfMemoryError e) {
            // The verdict must not change the exit status of the shell.
            return saveFailure("the session could not be judged: " + e);
        }
    }

    /** Saves why the cluster has no verdict. */
    Results saveFailure(String reason) {
        SessionRecord record = new SessionRecord(List.of());
        record.add(Judgment.error(reason));
        return results().save(record, null, null, SessionWaivers.NONE);
    }

    private SessionResults results() {
        return new SessionResults(folder, parameters, output, secrets, warnings);
    }
}
