package raft.harness.judge;

/**
 * Something that a run must keep. {@link Rules} has all rules.
 *
 * @param name as in results and messages, for example "terms (§5.1)"
 * @param requirement what the rule asks for, in full sentences
 * @param isLiveness whether the rule is about progress, and not about safety
 */
public record Rule(String name, String requirement, boolean isLiveness) {
    /**
     * Returns which kind of check finds that this rule is broken; "nobody" for {@link Rules#NONE}.
     */
    public String finder() {
        return equals(Rules.NONE)
                ? "nobody"
                : isOfHistory() ? "checker" : isLiveness ? "liveness" : "invariant";
    }

    /** Returns whether the checker decides this rule, from the history alone. */
    public boolean isOfHistory() {
        return equals(Rules.LINEARIZABILITY) || equals(Rules.ISOLATION);
    }

    @Override
    public String toString() {
        return name;
    }
}
