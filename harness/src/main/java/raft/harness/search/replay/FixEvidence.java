package raft.harness.search.replay;

/**
 * An amount of testing that speaks for a fix.
 *
 * @param occasions how often the old program could have failed: the saved faults were injected at
 *     their triggers, and the finding's check was on
 * @param variants how many other episodes or plans were aimed at the finding
 */
public record FixEvidence(int occasions, int variants) {

    static final FixEvidence NONE = new FixEvidence(0, 0);
    static final FixEvidence OCCASION = new FixEvidence(1, 0);
    static final FixEvidence VARIANT = new FixEvidence(0, 1);

    FixEvidence plus(FixEvidence other) {
        return new FixEvidence(occasions + other.occasions, variants + other.variants);
    }

    FixEvidence minus(FixEvidence other) {
        return new FixEvidence(occasions - other.occasions, variants - other.variants);
    }

    boolean covers(FixEvidence needed) {
        return occasions >= needed.occasions && variants >= needed.variants;
    }
}
