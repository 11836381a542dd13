package raft.harness.explain.why;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Joins the single events of Jepsen's nemesis into faults, by their names. For example,
 * "start-partition" lasts until "stop-partition". Jepsen records each event twice: when it begins,
 * and when it is done.
 */
final class NemesisIntervals {
    private NemesisIntervals() {}

    /** An event that nothing ends stays a single event. So do those that belong to no fault. */
    static List<FaultSpan> join(List<FaultSpan> events) {
        List<FaultSpan> faults = new ArrayList<>();
        var joined = new BitSet();
        Set<String> endless = new HashSet<>();
        for (int i = joined.nextClearBit(0); i < events.size(); i = joined.nextClearBit(i + 1)) {
            FaultSpan first = events.get(i);
            boolean mayEnd = first.isSingleEvent() && !endless.contains(first.kind());
            int end = mayEnd ? next(events, i, endings(first.kind())) : -1;
            if (end < 0) {
                endless.add(first.kind());
                faults.add(first);
                continue;
            }
            int done = isSecondRecord(events, end + 1) ? end + 1 : end;
            List<String> evidence = new ArrayList<>();
            for (int between = i; between < end; between++) {
                if (events.get(between).kind().equals(first.kind())) {
                    evidence.addAll(events.get(between).evidence());
                    joined.set(between);
                }
            }
            joined.set(end, done + 1);
            faults.add(interval(first, evidence, events.get(end), events.get(done)));
        }
        return faults;
    }

    private static List<String> endings(String name) {
        if (name.startsWith("start")) {
            return List.of("stop" + name.substring("start".length()));
        }
        return switch (name) {
            case "kill" -> List.of("start", "restart");
            case "pause" -> List.of("resume");
            default -> List.of();
        };
    }

    private static int next(List<FaultSpan> events, int after, List<String> names) {
        for (int i = after + 1; i < events.size(); i++) {
            if (events.get(i).isSingleEvent() && names.contains(events.get(i).kind())) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isSecondRecord(List<FaultSpan> events, int i) {
        return i < events.size() && events.get(i).kind().equals(events.get(i - 1).kind());
    }

    private static FaultSpan interval(
            FaultSpan first, List<String> evidence, FaultSpan ending, FaultSpan done) {
        return new FaultSpan(
                first.name(),
                first.action(),
                first.status(),
                first.askedNanos(),
                -1,
                ending.askedNanos(),
                done.askedNanos(),
                evidence,
                false,
                done.evidence(),
                false,
                first.effect());
    }
}
