package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.plan.SubjectRunDefaults;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Measures the timers of a program at the start of a search, which gives a {@link MeasuredTimers}.
 * It times some writes, counts the messages of the idle cluster, and then cuts the leader off. With
 * slow timers, the first election stands in for that cut.
 */
final class TimerCalibrator {
    private static final int WRITES = 8;
    private static final int CALM_EPISODES_MAX = 10;
    private static final long CALM_MILLIS = 200;

    /** A cut waits for an election of a few times this length. */
    private static final long ELECTION_MILLIS_GUESS = 5_000;

    /** A plan with shorter elections would be mostly the lab's own delays. */
    private static final long ELECTION_MILLIS_MIN = 100;

    private static final int CUTS_MAX = 3;

    private static final Trigger END_OF_CUT =
            new Trigger.After(new Trigger.WriteAcknowledged(), new Trigger.LeaderElected());

    /** A cut that has taken longer in true time is not repeated. */
    private static final long QUICK_CUT_MILLIS = 2_000;

    private static final long SLOW_ELECTION_MILLIS = 3_000;
    private static final int HEARTBEATS_PER_ELECTION_MAX = 20;

    private enum Phase {
        WRITING,
        IDLE,
        CUTTING
    }

    private final Cluster cluster;
    private final Scenario base;
    private final WriteLatencies writes;
    private final long firstElectionMillis;
    private Phase phase = Phase.WRITING;
    private RunRecord record = new RunRecord();
    private int calmCount;
    private long idleSinceNanos;
    private long messagesBeforeIdle;
    private long heartbeatMillis = Long.MAX_VALUE;

    /**
     * @param firstElectionMillis about how long the new cluster had no leader, in the nodes' time
     */
    TimerCalibrator(
            Cluster cluster, Scenario base, WriteLatencies writes, long firstElectionMillis) {
        this.cluster = cluster;
        this.base = base;
        this.writes = writes;
        this.firstElectionMillis = firstElectionMillis;
    }

    /** Returns null when all is measured. */
    @Nullable Scenario next(RunRecord record) {
        this.record = record;
        if (phase == Phase.WRITING) {
            if (writes.count() < WRITES && calmCount++ < CALM_EPISODES_MAX) {
                return calm(rate());
            }
            phase = Phase.IDLE;
            idleSinceNanos = cluster.nowNanos();
            messagesBeforeIdle = cluster.messages().progress().count();
            return calm(0);
        }
        if (phase == Phase.IDLE) {
            phase = Phase.CUTTING;
            measureHeartbeat();
        }
        List<Long> elections = elections(record);
        // A fault after a broken rule would only look like its cause.
        boolean canElect =
                cluster.nodes().size() >= 3
                        && cluster.whyNoLeader().isEmpty()
                        && !cluster.messages().progress().breaksRule();
        boolean wasSlow =
                !record.faults().isEmpty()
                        && (elections.isEmpty() || takesLong(elections.getFirst()));
        boolean agree = elections.size() >= 2 && elections.getLast() <= 2 * elections.getFirst();
        return canElect
                        && !wasSlow
                        && !agree
                        && !hasSlowTimers()
                        && record.faults().size() < CUTS_MAX
                ? cut()
                : null;
    }

    /**
     * Returns whether rare heartbeats confirm that the first write has waited for a long election,
     * and not for a slow boot.
     */
    private boolean hasSlowTimers() {
        return firstElectionMillis >= SLOW_ELECTION_MILLIS
                && cluster.messages().hearsRaft()
                && heartbeatMillis >= firstElectionMillis / HEARTBEATS_PER_ELECTION_MAX;
    }

    private boolean takesLong(long millis) {
        return millis / cluster.speed() > QUICK_CUT_MILLIS && !cluster.traits().usesScheduler();
    }

    /** Fast clocks must not multiply the true load. */
    private double rate() {
        return Math.min(base.rate(), SubjectRunDefaults.STORE.load().rate() / cluster.speed());
    }

    private Scenario at(double rate) {
        return base.with(
                new Load(base.workload(), rate, base.concurrency(), base.load().timeout()));
    }

    private Scenario calm(double rate) {
        return at(rate).lasting(CALM_MILLIS * cluster.speed() * 1_000_000);
    }

    private Scenario cut() {
        PlannedFault cut =
                new PlannedFault(
                        1,
                        FaultKind.PARTITION_ONE,
                        Target.LEADER,
                        Trigger.TIME,
                        2 * CALM_MILLIS,
                        END_OF_CUT,
                        2 * CALM_MILLIS + 1,
                        cluster.nodes(),
                        new TreeMap<>());
        long guess = Math.max(ELECTION_MILLIS_GUESS, firstElectionMillis);
        return at(rate() / 2)
                .with(new FaultPlan(List.of(cut), true, guess))
                .lasting(2 * FaultPlan.stallMillis(guess) * 1_000_000);
    }

    /**
     * Returns whether an episode is a cut that measures an election, so that its own length of one
     * is a guess.
     */
    static boolean isCut(FaultPlan plan) {
        return plan.electionMillis() >= ELECTION_MILLIS_GUESS
                && plan.faults().size() == 1
                && plan.faults().getFirst().startMillis() == 2 * CALM_MILLIS
                && END_OF_CUT.equals(plan.faults().getFirst().until());
    }

    /** Returns the longest election that the cuts of a run have shown so far, or else the guess. */
    static long electionMillis(RunRecord record, long guess) {
        List<Long> elections = elections(record);
        return elections.isEmpty() ? guess : Math.min(guess, elections.getLast());
    }

    /** Each heartbeat is a request to each follower, and its answer. */
    private void measureHeartbeat() {
        long perHeartbeat = 2L * (cluster.nodes().size() - 1);
        long count = cluster.messages().progress().count() - messagesBeforeIdle;
        // One round may belong to the last request.
        if (count > perHeartbeat && perHeartbeat > 0) {
            heartbeatMillis =
                    (cluster.nowNanos() - idleSinceNanos) / 1_000_000 * perHeartbeat / count;
        }
    }

    /**
     * The time from a cut to the next leader.
     *
     * @param terms more than one after a split vote
     */
    record Election(long millis, long terms) {}

    /** Returns the times of the elections that count, the shortest first. */
    private static List<Long> elections(RunRecord record) {
        List<Election> all = new ArrayList<>();
        for (RunRecord.FaultRecord cut : record.faults()) {
            long termBefore = 0;
            for (RunRecord.LeaderChange change : record.leaderChanges()) {
                if (change.timeNanos() > cut.askedNanos
                        && !change.leader().equals(cut.leaderBefore)) {
                    long millis = (change.timeNanos() - cut.askedNanos) / 1_000_000;
                    all.add(new Election(millis, change.term() - termBefore));
                    break;
                }
                termBefore = change.term();
            }
        }
        return withoutSplitVotes(all);
    }

    /**
     * Returns the sorted times of the elections that needed one term, or of all if none did. A
     * split vote doubles the time, and all episodes would be twice as long.
     */
    static List<Long> withoutSplitVotes(List<Election> all) {
        boolean hasPlain = all.stream().anyMatch(one -> one.terms == 1);
        return all.stream()
                .filter(one -> !hasPlain || one.terms == 1)
                .map(Election::millis)
                .sorted()
                .toList();
    }

    /**
     * Returns the lower median of sorted times. A long election may have needed two terms, and a
     * short one may have begun before its cut.
     */
    static long usualElection(List<Long> millis) {
        return Math.max(ELECTION_MILLIS_MIN, millis.get((millis.size() - 1) / 2));
    }

    /** Returns whether the cluster is so long without writes that nothing more can be measured. */
    boolean givesUp(long outageNanos) {
        return outageNanos / 1_000_000 > Math.max(ELECTION_MILLIS_GUESS, 2 * firstElectionMillis);
    }

    /** Guesses what was not measured, for example because the cluster has stalled. */
    MeasuredTimers result() {
        List<Long> elections = elections(record);
        long electionMillis =
                elections.isEmpty()
                        ? Math.max(FaultPlan.USUAL_ELECTION_MILLIS, firstElectionMillis)
                        : usualElection(elections);
        return new MeasuredTimers(
                electionMillis,
                Math.min(heartbeatMillis, electionMillis),
                writes.quickMillis(),
                base.load(),
                elections.isEmpty() && !hasSlowTimers());
    }
}
