package raft.harness.faults;

import java.util.List;
import java.util.stream.Stream;

/**
 * Whether injecting or healing a fault really worked, and the evidence for it.
 *
 * @param evidence observations, each a complete statement
 * @param wasIgnored whether the store has kept confirming a change of members, without any effect
 */
public record FaultOutcome(Status status, List<String> evidence, boolean wasIgnored) {

    public FaultOutcome(Status status, List<String> evidence) {
        this(status, evidence, false);
    }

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

    /** The error in a history of a fault that is not proven only because no leader was known. */
    public static final String NO_LEADER = "no-leader";

    /** Returns this outcome for a fault that was meant for the leader, although none was known. */
    public FaultOutcome withoutLeader() {
        return new FaultOutcome(
                Status.INDETERMINATE,
                Stream.concat(
                                evidence.stream(),
                                Stream.of("no leader was known, so the fault hit a random node"))
                        .toList());
    }
}
