package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * The writes, elections and restarts that one node misses while it is down or cut off.
 *
 * @param writes how many it misses
 * @param terms how many leaders it misses
 * @param elections how much longer it stays away
 * @param restartsOthers whether the others restart. Some stores keep a long log, but only in memory
 */
record EventsMissedWhileAbsent(int writes, int terms, int elections, boolean restartsOthers) {
    static EventsMissedWhileAbsent ofWrites(int writes) {
        return new EventsMissedWhileAbsent(writes, 0, 0, false);
    }

    EventsMissedWhileAbsent withTerms(int count) {
        return new EventsMissedWhileAbsent(writes, count, elections, restartsOthers);
    }

    /**
     * Plans all up to the node's return.
     *
     * @param away the fault that has taken the node away
     */
    void write(PlanBuilder plan, int away) {
        for (int term = 0; term < terms; term++) {
            plan.thenAwait(new Trigger.NewWrite());
            endTerm(plan, away);
        }
        plan.thenAwait(new Trigger.Writes(writes));
        if (elections > 0) {
            plan.thenAwait(plan.lapse(elections));
        }
        if (restartsOthers) {
            boolean areMajority = plan.cluster.members().size() <= 4;
            int restart =
                    plan.add(
                            areMajority ? FaultKind.KILL_MAJORITY : FaultKind.KILL_ALL,
                            Target.ANY,
                            0,
                            Trigger.TIME);
            plan.unlike(restart, away);
            plan.setClients(restart, ClientPattern.PROBE);
            plan.join(restart);
            plan.thenAwait(new Trigger.NewWrite());
        }
        plan.end(away);
    }

    /** A small cluster can elect only after its leader has returned. */
    private static void endTerm(PlanBuilder plan, int away) {
        int cut =
                plan.add(
                        FaultKind.PARTITION_ONE,
                        Target.LEADER,
                        plan.between(1.3, 2.2),
                        Trigger.TIME);
        plan.unlike(cut, away);
        plan.join(cut);
    }
}
