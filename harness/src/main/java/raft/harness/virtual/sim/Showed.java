package raft.harness.virtual.sim;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.ProgramFiles;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Simulation;

/**
 * What a scenario showed when it was saved.
 *
 * @param simulation {@link Simulation#name} of the lab that ran it, {@link #REAL_TIME}, or "" if
 *     that is unknown
 * @param verdict {@link Outcome#label}
 * @param rule the rule that was broken, or ""
 * @param digest fingerprint of all events in hexadecimal, or null if that is unknown
 * @param nodes what was tested, or null if that is unknown
 * @param program {@link ProgramFiles#fingerprint} of the user's program, or null if that is unknown
 * @param signature null if the run has passed, and in older files
 */
public record Showed(
        String simulation,
        String verdict,
        String rule,
        @Nullable String digest,
        @Nullable NodeImplementation nodes,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String program,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FindingSignature signature) {
    /** Stands for the simulation if the program ran in real time. */
    public static final String REAL_TIME = "none";

    /** For a scenario that has not run yet. */
    public static final Showed NOTHING = new Showed("", "", "", null, null, null, null);

    /** Returns the record of a test case that this simulation has planned for these nodes. */
    public static Showed notYet(NodeImplementation nodes) {
        return new Showed(Simulation.name(), "", "", null, nodes, null, null);
    }

    /** Returns the result of a run of this simulation. */
    public static Showed of(SimRun.Result result, NodeImplementation nodes) {
        return new Showed(
                Simulation.name(),
                result.judgment().outcome().label(),
                result.judgment().rule().name(),
                Long.toHexString(result.digest()),
                nodes,
                null,
                result.signature());
    }

    /** Returns the violation of a run whose events and nodes are unknown. */
    public static Showed violation(String simulation, @Nullable FindingSignature signature) {
        return violation(simulation, signature == null ? "" : signature.rule(), null, signature);
    }

    /** Returns the violation of a run whose nodes are unknown. */
    public static Showed violation(
            String simulation,
            String rule,
            @Nullable String digest,
            @Nullable FindingSignature signature) {
        return new Showed(
                simulation, Outcome.VIOLATION.label(), rule, digest, null, null, signature);
    }

    /** Returns this record with the fingerprint of the program that ran, if one did. */
    public Showed by(@Nullable ProgramFiles ran) {
        return ran == null || ran.fingerprint().isEmpty()
                ? this
                : new Showed(
                        simulation, verdict, rule, digest, nodes, ran.fingerprint(), signature);
    }

    /**
     * Compares a replay with the saved run.
     *
     * @param used the nodes of the replay
     * @return one sentence with cause and remedy; "" if the runs are the same, or if there is no
     *     {@link #digest}
     */
    public String difference(SimRun.Result replay, NodeImplementation used) {
        // The digest of our own node's run does not cover the answers to clients.
        boolean lostFailure = Rules.named(rule).isOfHistory() && !replay.failed();
        if (digest == null || (digest.equals(Long.toHexString(replay.digest())) && !lostFailure)) {
            return "";
        }
        if (nodes != null && !nodes.equals(used)) {
            return Divergence.ofOtherNodes(nodes);
        }
        return isRepeatable()
                ? Divergence.ofChange(used.bin() != null)
                : Divergence.ofOtherSimulation();
    }

    /** Returns null unless the run broke a known rule. */
    public @Nullable FindingSignature finding() {
        if (!hasFailed() || rule.isEmpty()) {
            return null;
        }
        return signature != null ? signature : FindingSignature.ofRule(rule, null);
    }

    /** Returns whether the scenario gives the same events here, if the nodes are the same. */
    public boolean isRepeatable() {
        return Simulation.name().equals(simulation);
    }

    /** Returns whether a replay can pass although the bug is still there. */
    public boolean isFailureElsewhere() {
        return hasFailed() && !isRepeatable();
    }

    public boolean hasFailed() {
        return Outcome.VIOLATION.label().equals(verdict);
    }

    /** Says that a replay passed although {@link #isFailureElsewhere}. */
    public String notReproduced() {
        return "This version of the simulator does not reproduce the failure"
                + (rule.isEmpty() ? "" : " (" + rule + ")")
                + (REAL_TIME.equals(simulation)
                        ? ", because the run was in real time."
                        : ", and another version saved the run.");
    }
}
