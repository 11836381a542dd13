package raft.shell.live;

import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.Outcome;
import raft.harness.run.SessionResults;
import raft.harness.support.text.Plural;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The lines that tell the user that a cluster has ended, with its verdict and its report. */
final class SessionEnd {
    private SessionEnd() {}

    /**
     * @param isReplaced whether another cluster takes its place
     */
    static List<String> lines(LiveCluster ended, boolean isReplaced, Results results) {
        Outcome verdict = Outcome.of(results.verdict());
        long faultCount =
                results.faults().stream().filter(one -> !one.injected().equals("skipped")).count();
        String summary =
                "%s: %s (%s, %s)"
                        .formatted(
                                what(ended, isReplaced),
                                verdict.heading(),
                                Plural.of(results.operations(), "operation"),
                                Plural.of(faultCount, "fault"));
        Path report = ended.folder().resolve(ReportPage.FILE);
        if (!Files.exists(report)) {
            return List.of(summary, "its run is saved in " + ShortPath.of(ended.folder()));
        }
        String what = verdict == Outcome.VALID ? "its report is " : "the reason is in ";
        return List.of(summary, what + ShortPath.of(report));
    }

    private static String what(LiveCluster ended, boolean isReplaced) {
        String cluster = isReplaced ? "the previous cluster" : "the cluster";
        return ended.host() == null ? cluster + " is down" : "you left " + cluster;
    }

    /**
     * Returns what a session adds to the shell's exit status. The user chooses how much to try, so
     * too little is no shortfall; but a node that has ended by itself is a doubt.
     */
    static Outcome forStatus(Results results) {
        Outcome verdict = Outcome.of(results.verdict());
        boolean hasLostNode =
                results.gates().stream()
                        .anyMatch(gate -> gate.name().equals(SessionResults.NODES_RAN));
        return verdict == Outcome.INSUFFICIENT_EVIDENCE && !hasLostNode ? Outcome.VALID : verdict;
    }
}
