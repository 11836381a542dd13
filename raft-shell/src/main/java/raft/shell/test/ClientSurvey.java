package raft.shell.test;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Offer;
import raft.harness.cluster.ScaledClock;
import raft.harness.explain.report.RunParameters;
import raft.harness.faults.Needs;
import raft.harness.plan.SimOptions;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.shell.command.ExitStatus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Finds out before a night what the user's client can do. That needs a running cluster: a client
 * may connect as soon as it starts, and only the store can tell whether it has a compare-and-set.
 */
final class ClientSurvey {
    private ClientSurvey() {}

    /**
     * Starts a cluster and ends it again.
     *
     * @param functions the operations to try if the client declares nothing
     * @param root the folder of all runs
     * @return null if the cluster does not start; the night's tests then report why
     */
    static @Nullable Offer ask(
            Subject subject,
            int nodeCount,
            List<String> functions,
            Path root,
            Consumer<String> progress)
            throws IOException {
        progress.accept("Starting the nodes once, to see what the client can do.");
        List<String> members =
                subject.nodes().isEmpty()
                        ? IntStream.rangeClosed(1, nodeCount).mapToObj(n -> "n" + n).toList()
                        : subject.nodes();
        try (Stopping stop = new Stopping(null, () -> ExitStatus.FAILURE)) {
            Path folder = Files.createTempDirectory(Files.createDirectories(root), ".survey-");
            var setup =
                    new Setup(
                            RunParameters.newRunId(),
                            members,
                            0,
                            SimOptions.defaults(1, members.size()),
                            false,
                            functions,
                            Needs.NONE,
                            Map.of(),
                            folder,
                            _ -> {},
                            ScaledClock.TRUE,
                            Long.MAX_VALUE,
                            subject.choice().nodes().newSecrets());
            try (Cluster cluster = start(subject, setup, stop)) {
                return cluster.clientSide().offer();
            } catch (IOException e) {
                progress.accept(
                        "That failed: " + setup.secrets().mask(String.valueOf(e.getMessage())));
                return null;
            } finally {
                FileTools.deleteTree(folder);
            }
        }
    }

    private static Cluster start(Subject subject, Setup setup, Stopping stop) throws IOException {
        try (var _ = stop.starting.enter()) {
            return subject.start(setup);
        }
    }
}
