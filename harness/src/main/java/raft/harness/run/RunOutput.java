package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Exit;
import raft.harness.cluster.ThreadDumps;
import raft.harness.judge.DeliveryRules;
import raft.harness.judge.Judgment;
import raft.harness.judge.NodeLogs;
import raft.harness.judge.OutputScan;
import raft.harness.judge.Rules;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hands the nodes' output to its judges while a run goes on. Open it before the nodes start, and
 * close it after the run's secrets are masked.
 */
public final class RunOutput implements AutoCloseable {
    private final Path folder;
    private final OutputWatch watch;
    private final OutputScan scan;
    private final boolean hasDeliveries;
    private final boolean isStrict;

    /** Guarded by itself. */
    private final DeliveryRules deliveries = new DeliveryRules();

    private boolean isJudging;
    private boolean hasBrokenDelivery;
    private boolean hasSeenViolation;

    /**
     * @param logFailures regular expressions for lines that count as violations
     * @param policy null if the output is not judged
     */
    public RunOutput(Path folder, List<String> logFailures, @Nullable SubjectRunDefaults policy) {
        this.folder = folder;
        this.scan = new OutputScan(logFailures);
        this.hasDeliveries = policy != null && policy.has(Trait.REPORTS_DELIVERIES);
        this.isStrict = policy != null && policy.has(Trait.NEEDS_ALL_THREADS);
        this.watch = OutputWatch.open(folder);
    }

    /** Lets the judges read each line at once. Otherwise they read the files at the end. */
    public void startJudging() {
        if (isJudging) {
            return;
        }
        isJudging = true;
        watch.add(scan);
        if (hasDeliveries) {
            watch.add((node, _) -> (line, _) -> see(node, line));
        }
    }

    private void see(String node, String line) {
        synchronized (deliveries) {
            deliveries.see(node, line);
        }
    }

    /** Keeps what led to the first violation, because a long run goes on after it. */
    void sawViolation() {
        if (!hasSeenViolation) {
            hasSeenViolation = true;
            watch.keepPresent();
        }
    }

    /** See {@link OutputScan#offenders}. */
    Set<String> offenders() throws IOException {
        if (scan.hasPatterns()) {
            watch.catchUp();
        }
        return scan.offenders();
    }

    NodeLogTail newTail() {
        return new NodeLogTail(watch);
    }

    /** Returns the {@link DeliveryRules} that the nodes have broken so far. */
    List<Judgment> lookAtDeliveries() throws IOException {
        if (!hasDeliveries) {
            return List.of();
        }
        watch.catchUp();
        List<Judgment> broken;
        synchronized (deliveries) {
            broken = deliveries.broken();
        }
        // After a delivery out of order, the run can still show a worse finding.
        hasBrokenDelivery = broken.stream().anyMatch(one -> !one.rule().equals(Rules.DELIVERY));
        return broken;
    }

    /** Returns whether the last look has shown that the states of the nodes differ. */
    boolean hasBrokenDelivery() {
        return hasBrokenDelivery;
    }

    /**
     * Judges the output of nodes that have ended.
     *
     * @param stackStarts what {@link ThreadDumps#request} has returned, if it was called
     */
    NodeLogs finish(List<Exit> exits, Map<String, Long> stackStarts) throws IOException {
        startJudging();
        watch.finish();
        ThreadDumps.separate(folder, stackStarts);
        return NodeLogs.of(scan, exits, stackStarts, isStrict);
    }

    /** See {@link OutputWatch#warnings}. */
    List<String> warnings() {
        return watch.warnings();
    }

    @Override
    public void close() {
        watch.close();
    }
}
