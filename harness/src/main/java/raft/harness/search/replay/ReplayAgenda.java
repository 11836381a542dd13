package raft.harness.search.replay;

import org.jspecify.annotations.Nullable;

/**
 * Shares the work of a {@link FixConfirmationQuota} among the runs of a replay. A run takes a turn
 * before it plays that, and gives it back if it has not counted. Thread-safe.
 */
final class ReplayAgenda {

    /** If so many rounds were no occasion, and hardly any was one, more would not help. */
    private static final int VAIN_ROUNDS_MAX = 10;

    /**
     * One round of the saved faults, or one variant.
     *
     * @param number each of the two kinds counts from 0
     */
    record Turn(boolean isRound, int number) {
        FixEvidence evidence() {
            return isRound ? FixEvidence.OCCASION : FixEvidence.VARIANT;
        }
    }

    private final FixConfirmationQuota quota;

    /** What has counted, or is under way. The exact run is the first round. */
    private FixEvidence taken = FixEvidence.OCCASION;

    private int roundCount = 1;
    private int variantCount;

    ReplayAgenda(FixConfirmationQuota quota) {
        this.quota = quota;
    }

    /**
     * Takes the next turn. Returns null if none is wanted now.
     *
     * @param mayBeRound whether the caller can play the saved faults
     */
    synchronized @Nullable Turn take(boolean mayBeRound) {
        Turn turn = null;
        if (mayBeRound && wantsRound() && (isRoundDue() || !wantsVariant())) {
            turn = new Turn(true, roundCount++);
        } else if (wantsVariant() && !(wantsRound() && lacksOnlyRounds())) {
            turn = new Turn(false, variantCount++);
        }
        taken = turn == null ? taken : taken.plus(turn.evidence());
        return turn;
    }

    synchronized void giveBack(FixEvidence uncounted) {
        taken = taken.minus(uncounted);
    }

    synchronized boolean hasTurn() {
        return wantsRound() || wantsVariant();
    }

    /** Returns how many turns the counts still ask for; all if a budget is to be filled. */
    synchronized int turnsLeft() {
        FixEvidence missing = quota.needed().minus(taken);
        return fillsBudget()
                ? Integer.MAX_VALUE
                : (wantsRound() ? missing.occasions() : 0) + Math.max(0, missing.variants());
    }

    synchronized FixEvidence taken() {
        return taken;
    }

    /** The many rounds of a rare failure come last, so that half a fix fails early. */
    private boolean isRoundDue() {
        FixEvidence mix = quota.least();
        return lacksOnlyRounds()
                || (long) taken.occasions() * mix.variants()
                        <= (long) taken.variants() * mix.occasions();
    }

    private boolean lacksOnlyRounds() {
        return taken.occasions() < quota.needed().occasions()
                && taken.variants() >= quota.needed().variants();
    }

    private boolean wantsRound() {
        boolean isInVain =
                roundCount - taken.occasions() >= VAIN_ROUNDS_MAX * (taken.occasions() + 1);
        boolean isNeeded =
                taken.occasions() < quota.needed().occasions() && roundCount < quota.roundsMax();
        return !isInVain && wants(isNeeded);
    }

    private boolean wantsVariant() {
        return quota.checksFix() && wants(taken.variants() < quota.needed().variants());
    }

    private boolean wants(boolean isNeeded) {
        FixConfirmationQuota.TimeLimit budget = quota.budget();
        return (isNeeded || fillsBudget()) && (budget == null || budget.hasTime().getAsBoolean());
    }

    private boolean fillsBudget() {
        return quota.budget() != null && quota.budget().isFilled();
    }
}
