package raft.harness.storms;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.harness.cluster.Cluster;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Needs;
import raft.harness.judge.Outcome;
import raft.harness.report.Results;
import raft.harness.report.RunFiles;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a trial has shown.
 *
 * @param constellations see {@link raft.harness.judge.Overheard#constellations}
 */
public record Tried(Trial trial, Results results, Start start, Set<String> constellations) {
    /**
     * What was known when the cluster had started.
     *
     * @param impossible the faults that no cluster of these nodes can have
     * @param millis the true time that the start took
     * @param firstWriteMillis the part of it in which the nodes ran, but took no write yet
     */
    public record Start(
            Set<FaultKind> impossible,
            boolean isRaft,
            boolean knowsLeader,
            long millis,
            long firstWriteMillis) {
        public static final Start FAILED = new Start(Set.of(), false, false, 0, 0);

        /** Returns this for a cluster whose messages turned out to be Raft's only later. */
        public Start ofRaft() {
            return new Start(impossible, true, true, millis, firstWriteMillis);
        }

        public static Start of(Cluster cluster, long millis) {
            Map<FaultKind, String> impossible = new HashMap<>(cluster.impossible());
            impossible.values().removeIf(Needs.UNPREPARED::equals);
            return new Start(
                    impossible.keySet(),
                    cluster.hearsRaft(),
                    cluster.whyNoLeader().isEmpty(),
                    millis,
                    cluster.firstWriteMillis());
        }
    }

    public Path folder() {
        return Path.of(results.run());
    }

    List<HistoryEvent> events() throws IOException {
        Path file = folder().resolve("history.jsonl");
        return results.operations() == 0 ? List.of() : HistoryReader.read(file).events();
    }

    /** Returns the run's test.json. */
    JsonNode parameters() {
        return new RunFiles(folder()).test();
    }

    /** See {@link Writes#quickMillis}. */
    long writeMillis() throws IOException {
        Writes writes = new Writes();
        events().forEach(writes);
        return writes.quickMillis();
    }

    Outcome outcome() {
        return Outcome.of(results.verdict());
    }

    /** Returns whether the cluster served all requests after the last heal. */
    boolean isComplete() {
        return outcome() != Outcome.ERROR
                && outcome() != Outcome.UNKNOWN
                && results.gates().stream()
                        .filter(gate -> gate.name().startsWith("final-"))
                        .allMatch(Results.GateResult::passed);
    }
}
