package raft.harness.cluster;

import raft.checker.history.TxnStep;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The operations that a client program can serve. */
public record Offer(Set<String> operations) {
    /** A read of one node's own copy, which may be old. It is in no history. */
    public static final String LOCAL_READ = "read_local";

    /** The operations that the protocol for client programs has. */
    public static final Offer ALL =
            new Offer(
                    Set.of("read", "write", "cas", TxnStep.FUNCTION, Workload.DELETE, LOCAL_READ));

    /** The user has chosen a workload that the client cannot serve. */
    public static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public RefusedException(String sentence) {
            super(sentence);
        }
    }

    public Offer {
        operations = Set.copyOf(operations);
    }

    /** Like {@link Workload#needs}, for a client program. It cannot compare a missing key. */
    public static List<String> sentBy(Workload workload) {
        List<String> sent = new ArrayList<>(workload.needs());
        if (sent.contains("cas") && !sent.contains("write")) {
            sent.add("write");
        }
        return sent;
    }

    /** Names something that a workload needs, for a sentence about a store that lacks it. */
    public static String words(String needed) {
        return needed.equals(Workload.VERSIONS) ? "versions of keys" : "operation '" + needed + "'";
    }

    public boolean has(String operation) {
        return operations.contains(operation);
    }

    /**
     * Makes a workload leave out what the client lacks, if it can do without that.
     *
     * @return why the client still cannot serve the workload, or ""
     */
    public String fit(Workload workload) {
        if (!has("cas")) {
            workload.dropCas();
        }
        return sentBy(workload).stream()
                .filter(needed -> !has(needed))
                .findFirst()
                .map(needed ->
                        "the client has no %s, which the workload %s needs; %s"
                                .formatted(words(needed), workload.name(), remedy(needed)))
                .orElse("");
    }

    /** Returns whether the client would serve a workload if it had a compare-and-set. */
    public boolean lacksOnlyCas(Workload workload) {
        return sentBy(workload).stream().allMatch(needed -> has(needed) || needed.equals("cas"));
    }

    private String remedy(String needed) {
        String other =
                has("read") && has("write")
                        ? "register" + (has("cas") ? "" : ":cas=off")
                        : has(TxnStep.FUNCTION) ? Workloads.TRANSACTIONS : "";
        List<String> remedies = new ArrayList<>();
        if (!other.isEmpty()) {
            remedies.add("use --workload " + other);
        }
        if (ALL.has(needed) || other.isEmpty()) {
            remedies.add(
                    "extend the client"
                            + (needed.equals("cas") ? ", for example with --http-cas" : "")
                            + " (docs/clients.md)");
        }
        return String.join(", or ", remedies);
    }
}
