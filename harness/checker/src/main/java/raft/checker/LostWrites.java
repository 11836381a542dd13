package raft.checker;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Distinguishes a lost write from a stale read. In both cases, a read that follows a write returns
 * an older value.
 *
 * <p>After a stale read, the new value still exists, but the node that answered had not applied the
 * write yet. So a write counts as lost only if
 *
 * <ul>
 *   <li>clients saw neither its value nor a value that may have replaced it;
 *   <li>the node that returned the older value was up to date: in an earlier read, it had returned
 *       the value of a second write. That write went to another key through another node, and began
 *       after the lost write was acknowledged;
 *   <li>no fault began or ended between that earlier read and the read of the older value, so the
 *       node did not restart with an older state.
 * </ul>
 *
 * <p>In a store with one log for all keys, a node that has applied the second write must have
 * applied the lost one too.
 */
final class LostWrites {
    private LostWrites() {}

    /** A value of a key. */
    private record Written(Value key, Value value) {}

    /**
     * @param write the index of a write or cas among the operations of {@code part}
     * @param read the index of a read that began after the write and returned an older value
     */
    static boolean isLost(List<HistoryEvent> events, Part part, int write, int read) {
        int acknowledged = part.completions()[write];
        return acknowledged >= 0
                && events.get(acknowledged).type() == Type.OK
                && !wasSeen(events, part, write)
                && isUpToDate(events, acknowledged, part, read);
    }

    private static boolean wasSeen(List<HistoryEvent> events, Part part, int write) {
        int began = part.invocations()[write];
        Set<Value> newer = new HashSet<>();
        for (int i = 0; i < part.operationCount(); i++) {
            HistoryEvent call = events.get(part.invocations()[i]);
            int end = part.completions()[i];
            if (!Mistake.isRead(call) && (end < 0 || end > began)) {
                newer.add(Mistake.written(call));
            }
        }
        Value value = Mistake.written(events.get(began));
        for (int i = 0; i < part.operationCount(); i++) {
            HistoryEvent call = events.get(part.invocations()[i]);
            int end = part.completions()[i];
            if (end < 0 || events.get(end).type() != Type.OK) {
                continue;
            }
            Value seen =
                    switch (call.f()) {
                        case "read", "get" -> events.get(end).value();
                        case "cas" -> ((Value.Seq) call.value()).values().getFirst();
                        case "write", "put" -> null;
                        // An append or a delete may hide the value, so count it as seen.
                        default -> value;
                    };
            if (value.equals(seen) || (end > began && newer.contains(seen))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUpToDate(
            List<HistoryEvent> events, int acknowledged, Part part, int read) {
        String node = events.get(part.completions()[read]).node();
        Map<Long, HistoryEvent> open = new HashMap<>();
        Set<Written> earlier = new HashSet<>();
        Map<Written, String> later = new HashMap<>();
        boolean upToDate = false;
        for (int i = 0; node != null && i < part.invocations()[read]; i++) {
            HistoryEvent event = events.get(i);
            if (event.process() == HistoryEvent.NEMESIS) {
                upToDate = false;
            } else if (event.type() == Type.INVOKE) {
                open.put(event.process(), event);
                if (i < acknowledged && !Mistake.isRead(event)) {
                    earlier.add(new Written(event.key(), Mistake.written(event)));
                }
            } else {
                HistoryEvent call = open.remove(event.process());
                if (call == null || event.type() != Type.OK || event.node() == null) {
                    continue;
                }
                if (!Mistake.isRead(call)) {
                    later.put(new Written(call.key(), Mistake.written(call)), event.node());
                } else if (event.node().equals(node)) {
                    var seen = new Written(call.key(), event.value());
                    upToDate |=
                            !earlier.contains(seen) && !node.equals(later.getOrDefault(seen, node));
                }
            }
        }
        return upToDate;
    }
}
