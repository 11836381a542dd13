package raft.harness.judge;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Outcomes.Ending;

import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Set;

/** Checks that the cluster served a share of the requests. */
public final class Availability {
    private Availability() {}

    /**
     * A request counts as served if it succeeded, or if it is a compare-and-set that found another
     * value: the workload sends those on purpose. Requests that the protocol or the store does not
     * have are left out.
     *
     * @param share from 0 to 1
     * @param endNanos the end of the workload; the final phase after it does not count
     */
    public static Judgment judge(History history, double share, long endNanos) {
        long asked = 0;
        long served = 0;
        Set<Long> waiting = new HashSet<>();
        for (HistoryEvent event : history.events()) {
            if (event.type() != HistoryEvent.Type.INVOKE) {
                boolean counts = waiting.remove(event.process());
                if (counts && (event.type() == HistoryEvent.Type.OK || event.refusedCas())) {
                    served++;
                } else if (counts && Ending.NOT_SUPPORTED.isIn(event.error())) {
                    asked--;
                }
            } else if (event.process() != HistoryEvent.NEMESIS && event.timeNanos() < endNanos) {
                waiting.add(event.process());
                asked++;
            }
        }
        // A request that is still open, because the run was cut short, says nothing.
        asked -= waiting.size();
        if (asked == 0 || (double) served / asked >= share) {
            return Judgment.VALID;
        }
        return Judgment.violation(
                        Rules.AVAILABILITY,
                        "The cluster served "
                                + served
                                + " of "
                                + asked
                                + " requests, but --availability asks for "
                                + BigDecimal.valueOf(share)
                                        .movePointRight(2)
                                        .stripTrailingZeros()
                                        .toPlainString()
                                + " %")
                .named();
    }
}
