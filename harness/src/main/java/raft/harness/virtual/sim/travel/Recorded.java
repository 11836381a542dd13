package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.MessageView;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.judge.Judgment;
import raft.harness.plan.Scenario;
import raft.harness.plan.SimOptions;
import raft.harness.plan.coverage.Coverage;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.harness.virtual.sim.SimulatedCluster;
import raft.harness.virtual.sim.travel.Decision.Act;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A recording of a whole simulated run. It lists every request to the cluster, with its time.
 *
 * <p>Each such request, for example a client operation or a fault, is a {@link Decision}. Repeating
 * the decisions repeats the run, event by event.
 *
 * @param endNanos when the recording ends: after the workload and the final reads, unless {@code
 *     endedEarly}
 * @param digest fingerprint of all events up to that time
 * @param eventCount number of events up to that time
 * @param endedEarly whether the run stopped because a rule broke
 * @param digests fingerprints of the run so far, by event number; only some events have one
 */
public record Recorded(
        SimOptions options,
        List<Decision> decisions,
        long endNanos,
        long digest,
        long eventCount,
        SimRun.Result result,
        boolean endedEarly,
        Map<Long, Long> digests) {
    public Recorded {
        decisions = List.copyOf(decisions);
        digests = Map.copyOf(digests);
    }

    /** Returns whether a replay differs from this run, as far as its newest event shows. */
    boolean contradicts(SimulatedCluster replay) {
        Long expected = digests.get(replay.eventCount());
        return (expected != null && expected != replay.digest())
                || (replay.eventCount() < eventCount && !replay.brokenRules().isEmpty());
    }

    /**
     * Returns whether a violation occurs by {@link #endNanos}, so that a user can go to that
     * moment.
     */
    public boolean isSeenToFail() {
        return endedEarly || result.judgment().rule().isOfHistory();
    }

    /** Runs a scenario once and records its decisions. */
    public static Recorded of(Scenario scenario, NodeCode code) {
        Scribe[] scribe = new Scribe[1];
        SimRun.Result result =
                SimRun.run(scenario, code.around(cluster -> scribe[0] = new Scribe(cluster)), null);
        Scribe written = scribe[0];
        return new Recorded(
                scenario.options(),
                written.decisions,
                written.endNanos < 0 ? written.nowNanos() : written.endNanos,
                written.endNanos < 0 ? written.digest() : written.endDigest,
                written.endNanos < 0 ? written.eventCount() : written.endEvents,
                result,
                written.endNanos < 0,
                written.digests);
    }

    /** Passes every call on to the cluster, and records the requests. */
    private static final class Scribe implements SimulatedCluster {
        private final SimulatedCluster inner;
        private final List<Decision> decisions = new ArrayList<>();
        private final Map<Long, Long> digests = new HashMap<>();
        private long endNanos = -1;
        private long endDigest;
        private long endEvents;

        Scribe(SimulatedCluster inner) {
            this.inner = inner;
            digests.put(inner.eventCount(), inner.digest());
        }

        private void write(Act act) {
            if (endNanos < 0) {
                decisions.add(new Decision(inner.eventCount(), inner.nowNanos(), false, "", act));
            }
        }

        @Override
        public void invoke(Invocation invocation) {
            write(new Act.Invoke(invocation));
            inner.invoke(invocation);
        }

        @Override
        public void inject(ActiveFault fault) {
            write(new Act.Inject(fault));
            inner.inject(fault);
        }

        @Override
        public void heal(ActiveFault fault) {
            write(new Act.Heal(fault));
            inner.heal(fault);
        }

        @Override
        public void observe() {
            write(new Act.Observe());
            inner.observe();
        }

        @Override
        public void healAll() {
            write(new Act.HealAll());
            inner.healAll();
        }

        @Override
        public void conclude() {
            inner.conclude();
        }

        @Override
        public MessageView messages() {
            return inner.messages();
        }

        @Override
        public void await(Set<Cue> cues) {
            inner.await(cues);
        }

        @Override
        public void demandLiveness() throws InterruptedException {
            endNanos = inner.nowNanos();
            endDigest = inner.digest();
            endEvents = inner.eventCount();
            inner.demandLiveness();
        }

        @Override
        public @Nullable Completion poll(long deadlineNanos) throws InterruptedException {
            Completion completion = inner.poll(deadlineNanos);
            // A decision can change the digest too, so the first one after an event counts.
            digests.putIfAbsent(inner.eventCount(), inner.digest());
            return completion;
        }

        @Override
        public ClusterTraits traits() {
            return inner.traits();
        }

        @Override
        public List<String> nodes() {
            return inner.nodes();
        }

        @Override
        public long nowNanos() {
            return inner.nowNanos();
        }

        @Override
        public long digest() {
            return inner.digest();
        }

        @Override
        public long eventCount() {
            return inner.eventCount();
        }

        @Override
        public void trace(@Nullable Trace trace) {
            inner.trace(trace);
        }

        @Override
        public void nodeLog(NodeLog log) {
            inner.nodeLog(log);
        }

        @Override
        public long utcMillis() {
            return inner.utcMillis();
        }

        @Override
        public List<Judgment> brokenRules() {
            return inner.brokenRules();
        }

        @Override
        public Coverage coverage() {
            return inner.coverage();
        }

        @Override
        public void close() {
            inner.close();
        }
    }
}
