package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.judge.SelfChecking;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Saves what the nodes tell about themselves during a run, and collects the rules that they break.
 */
public final class Witness implements AutoCloseable {
    private final Cluster cluster;
    private final Path folder;
    private final StatusSamples samples;
    private final @Nullable TransitionWatch transitions;

    /** Such a cluster checks Raft's rules itself, because it knows more than the nodes report. */
    private final @Nullable SelfChecking checked;

    private Overheard.@Nullable Reading reading;
    private ClusterReport report = ClusterReport.EMPTY;

    public Witness(Cluster cluster, Path folder) throws IOException {
        this.cluster = cluster;
        this.folder = folder;
        this.samples = new StatusSamples(folder, cluster::utcMillis);
        this.transitions =
                cluster instanceof Inspection nodes
                        ? new TransitionWatch(nodes, folder, cluster::utcMillis)
                        : null;
        this.checked = cluster instanceof SelfChecking self ? self : null;
    }

    /**
     * @param timeNanos since the workload began
     */
    public void observed(RunRecord record, long timeNanos, List<NodeStatus> statuses)
            throws IOException {
        samples.observed(timeNanos, statuses);
        saveTransitions(record, timeNanos);
    }

    /** Saves the changes that the nodes have reported since the last call. Never blocks. */
    public void saveTransitions(RunRecord record, long timeNanos) throws IOException {
        if (transitions != null) {
            transitions.look(record, timeNanos);
        }
    }

    /**
     * Asks the nodes for their changes now.
     *
     * @return completes when {@link #saveTransitions} can save the answers
     */
    public CompletableFuture<?> askForTransitions(
            RunRecord record, long timeNanos, long timeoutMillis) throws IOException {
        return transitions == null
                ? CompletableFuture.completedFuture(true)
                : transitions.ask(record, timeNanos, timeoutMillis);
    }

    /** Returns whether a rule is known to be broken, so that later results would mean nothing. */
    boolean isBroken() {
        return checked != null && !checked.brokenRules().isEmpty();
    }

    /** Lets a cluster that checks itself show that it recovers. */
    void demandLiveness() throws InterruptedException {
        if (checked != null && !isBroken()) {
            checked.demandLiveness();
        }
    }

    /** Returns the broken rules and the crashes. Call it once, at the end of the run. */
    List<Judgment> findings(RunRecord record) {
        return findings(record, TransitionWatch.TIMEOUT_MILLIS);
    }

    /**
     * @param timeoutMillis for each of the last questions to the nodes
     */
    List<Judgment> findings(RunRecord record, long timeoutMillis) {
        List<Judgment> found = new ArrayList<>();
        List<Judgment> reported = List.of();
        try {
            reported = transitions == null ? List.of() : transitions.finish(record, timeoutMillis);
        } catch (IOException e) {
            found.add(
                    Judgment.error(
                            "the nodes' state transitions could not be saved: " + e.getMessage()));
        }
        Overheard.Source listening = cluster instanceof Overheard.Source source ? source : null;
        Overheard overheard = listening == null ? null : listening.overheard();
        if (checked != null) {
            checked.conclude();
            found.addAll(checked.brokenRules());
        } else {
            found.addAll(overheard == null ? List.of() : overheard.broken());
            found.addAll(
                    listening != null && listening.derivesTransitions() ? List.of() : reported);
        }
        if (overheard != null) {
            reading = overheard.reading();
            saveDraft(overheard.draft(), found);
        }

        report = cluster.report();
        report.hindrances()
                .forEach(line -> found.addFirst(new Judgment(Outcome.ERROR, Rules.ROOM, line)));
        report.crashes().stream().map(Judgment::of).forEach(found::add);
        return found;
    }

    private void saveDraft(String draft, List<Judgment> found) {
        try {
            if (!draft.isEmpty()) {
                FileTools.writeText(folder.resolve(Overheard.DRAFT_FILE), draft);
            }
        } catch (IOException e) {
            found.add(Judgment.error("the draft of names could not be saved: " + e.getMessage()));
        }
    }

    /** Returns the cluster's report, after {@link #findings}. */
    ClusterReport report() {
        return report;
    }

    /** Returns how well the messages between nodes were understood, after {@link #findings}. */
    Overheard.@Nullable Reading reading() {
        return reading;
    }

    /**
     * Adds the elections that a closed cluster has written to its file. Other clusters tell them
     * during the run.
     */
    void readElections(RunRecord record, long startMillis) throws IOException {
        if (transitions != null) {
            return;
        }
        for (Transition change : TransitionFile.read(folder)) {
            if (change.topic().equals("role") && change.value().equals("leader")) {
                record.elected(
                        (change.millis() - startMillis) * 1_000_000, change.node(), change.term());
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (transitions != null) {
            transitions.close();
        }
    }
}
