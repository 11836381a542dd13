package raft.checker;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Names an answer of a counter, a queue, a set or a list that lacks something. The missing change
 * is called lost only if no later answer has it. {@link LostWrites} decides the same for registers.
 */
final class Losses {
    private Losses() {}

    /**
     * @param culprits a dequeue that found nothing, and the enqueues that it missed
     */
    static String ofQueue(List<HistoryEvent> events, Part part, int[] culprits) {
        Set<Value> taken = new HashSet<>();
        for (int i = 0; i < part.operationCount(); i++) {
            if (!events.get(part.invocations()[i]).f().equals("dequeue")) {
                continue;
            }
            if (part.crashed(i)) {
                // It may have taken the element.
                return "Missed element";
            }
            taken.add(events.get(part.completions()[i]).value());
        }
        boolean allTaken =
                Arrays.stream(culprits)
                        .skip(1)
                        .allMatch(enqueue ->
                                taken.contains(events.get(part.invocations()[enqueue]).value()));
        return allTaken ? "Missed element" : "Lost element";
    }

    /**
     * @param added an addition to a set or a list, or a read that showed an element
     * @param read a later read that lacks the element
     */
    static String ofElement(List<HistoryEvent> events, Part part, int added, int read) {
        HistoryEvent addition = events.get(part.invocations()[added]);
        List<HistoryEvent> later =
                IntStream.range(read, part.operationCount())
                        .filter(i -> !part.crashed(i))
                        .map(i -> part.completions()[i])
                        .mapToObj(events::get)
                        .filter(Mistake::isRead)
                        .toList();
        Set<Value> newer =
                IntStream.range(added + 1, part.operationCount())
                        .filter(i -> part.invocations()[i] > part.completions()[added])
                        .mapToObj(i -> events.get(part.invocations()[i]).value())
                        .collect(Collectors.toSet());
        // A node that shows a newer element does not merely lag.
        boolean isLost =
                !Mistake.isRead(addition)
                        && later.stream().noneMatch(one -> shown(one).contains(addition.value()))
                        && later.stream()
                                .anyMatch(one -> shown(one).stream().anyMatch(newer::contains));
        return isLost ? "Lost element" : "Stale read";
    }

    private static List<Value> shown(HistoryEvent answer) {
        return answer.value() instanceof Value.Seq(List<Value> elements) ? elements : List.of();
    }

    /**
     * A total does not show which changes it includes. So if later totals are high enough, but lack
     * changes themselves, the name leaves open what happened.
     *
     * @param culprit an operation whose total lacks changes
     * @param down whether the changes are negative
     */
    static String ofCounter(List<HistoryEvent> events, Part part, int culprit, boolean down) {
        if (!Mistake.isRead(events.get(part.invocations()[culprit]))) {
            return "Lost update";
        }
        // For each operation: the total that the answers before its invocation demand.
        long[] due = new long[part.operationCount()];
        long acknowledged = 0;
        long read = 0;
        boolean reached = false;
        for (int event : part.events()) {
            int operation = event >> 1;
            HistoryEvent call = events.get(part.invocations()[operation]);
            if ((event & 1) == 0) {
                due[operation] = Math.max(acknowledged, read);
            } else if (!Mistake.isRead(call)) {
                acknowledged +=
                        call.value() instanceof Value.Int(long amount) ? Math.abs(amount) : 1;
            } else {
                Value answer = events.get(part.completions()[operation]).value();
                long total =
                        answer instanceof Value.Int(long number) ? (down ? -number : number) : 0;
                read = Math.max(read, total);
                if (operation > culprit && total >= due[operation]) {
                    return "Stale read";
                }
                reached |= operation > culprit && total >= due[culprit];
            }
        }
        return reached ? "Missing update" : "Lost update";
    }
}
