package raft.harness.search.warm;

import raft.harness.plan.ClusterSpeed;
import raft.harness.plan.Load;

import java.time.Duration;

/**
 * The measured times of a program, in the nodes' time, and the load that follows from them. A load
 * that slow nodes cannot serve would look like a stall.
 *
 * @param electionMillis how long the nodes need to replace a leader
 * @param heartbeatMillis the time between two messages on an idle link, which is the shortest timer
 *     that the lab can see
 * @param writeMillis how long a write takes without faults
 * @param fitted the load that a single test would use
 * @param isElectionGuessed whether the lab has seen no change of leader
 */
public record MeasuredTimers(
        long electionMillis,
        long heartbeatMillis,
        double writeMillis,
        Load fitted,
        boolean isElectionGuessed) {
    /** With less true time for these timers, the work of the nodes causes most elections. */
    private static final long TRUE_ELECTION_MILLIS_MIN = 60;

    private static final long TRUE_HEARTBEAT_MILLIS_MIN = 2;

    /** The launcher and the client act within a tenth of this time. */
    private static final long EXACT_ELECTION_MILLIS_MIN = 300;

    private static final int SPEED_MAX = 500;
    private static final int PATIENT_ELECTIONS = 4;
    private static final int WRITES_PER_TIMEOUT = 8;

    /** Returns the highest speed at which a fault can hit a small part of an election. */
    int exactSpeedMax() {
        return Math.clamp(
                Math.round((double) electionMillis / EXACT_ELECTION_MILLIS_MIN), 1, SPEED_MAX);
    }

    int speedMax() {
        return Math.clamp(
                Math.min(
                        heartbeatMillis / TRUE_HEARTBEAT_MILLIS_MIN,
                        electionMillis / TRUE_ELECTION_MILLIS_MIN),
                1,
                SPEED_MAX);
    }

    /**
     * @param isPatient whether clients wait for an answer through several elections
     */
    public Load load(int requestsPerElection, boolean isPatient) {
        double rate = Math.max(1, Math.round(requestsPerElection * 1e5 / electionMillis)) / 100.0;
        long timeoutMillis = Math.max(electionMillis, Math.round(WRITES_PER_TIMEOUT * writeMillis));
        if (2 * writeMillis >= ClusterSpeed.FAST_WRITE_MILLIS) {
            timeoutMillis = Math.max(timeoutMillis, fitted.timeout().toMillis());
        }
        Load plain =
                new Load(
                        fitted.workload(),
                        Math.min(rate, fitted.rate()),
                        fitted.clients(),
                        Duration.ofMillis(timeoutMillis));
        return isPatient ? patient(plain, electionMillis) : plain;
    }

    public static Load patient(Load load, long electionMillis) {
        long millis = Math.max(load.timeout().toMillis(), PATIENT_ELECTIONS * electionMillis);
        return new Load(load.workload(), load.rate(), load.clients(), Duration.ofMillis(millis));
    }
}
