package raft.checker.invariant;

import raft.checker.history.Value;

import java.util.List;

/** The result of the check of an invariant. */
public sealed interface Finding {
    /**
     * The invariant holds.
     *
     * @param remarks sentences about what was not judged, or is allowed but suspicious
     */
    record Holds(List<String> remarks) implements Finding {}

    /**
     * The history lacks what the invariant is about.
     *
     * @param reason a clause
     */
    record NoEvidence(String reason) implements Finding {}

    /**
     * The invariant is broken.
     *
     * @param kind for example "Lost element"
     * @param claim the rest of the first sentence
     * @param details more sentences
     * @param wrong the operation with the wrong answer
     * @param witnesses the few operations that contradict it
     */
    record Broken(String kind, String claim, List<String> details, Call wrong, List<Call> witnesses)
            implements Finding {
        /** Returns the first sentence as one line, and the details as another. */
        public String summary() {
            String key =
                    wrong.key() instanceof Value.Nil ? "" : " of key " + Value.shown(wrong.key());
            return (kind + key + ": " + claim + ".\n" + String.join(" ", details)).strip();
        }
    }
}
