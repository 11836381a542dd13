package raft.harness.faults;

import java.util.List;

/**
 * Whether injecting or healing a fault really worked, and the evidence for it.
 *
 * @param evidence observations, each a complete statement
 */
public record FaultOutcome(Status status, List<String> evidence) {
    public FaultOutcome {
        evidence = List.copyOf(evidence);
    }

    /** Only a fault with the status INSTALLED counts as proven. */
    public enum Status {
        /** Proven: the fault is active after it was injected, or gone after it was healed. */
        INSTALLED,
        /** The fault could not be injected, or there was nothing to heal. The evidence says why. */
        SKIPPED,
        /** The lab tried to inject or heal the fault, but could not prove that it worked. */
        INDETERMINATE
    }
}
