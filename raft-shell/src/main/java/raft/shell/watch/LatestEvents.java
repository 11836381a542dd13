package raft.shell.watch;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Transition;
import raft.harness.explain.why.FaultSpan;
import raft.harness.virtual.sim.travel.NodeFields;
import raft.shell.live.RecordedFault;
import raft.shell.watch.Snapshot.Event;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Collects the faults and the changes of the nodes that the screen lists. Not thread-safe. */
final class LatestEvents {
    private static final Set<String> TOPICS = Set.of("role", "state", "truncate", "config");

    /** More events than the largest screen shows. */
    private static final int KEPT = 200;

    /** So many of the newest events are shown even if they are not milestones. */
    private static final int NEWEST = 3;

    private List<Event> ofNodes = new ArrayList<>();

    void clear() {
        ofNodes.clear();
    }

    /**
     * @param nanos the time of the change on the run's clock
     */
    void add(long nanos, Transition change) {
        Event event = event(nanos, change);
        if (event != null) {
            ofNodes.add(event);
        }
    }

    /** Returns the events up to a time of the run, newest last. */
    List<Event> with(List<RecordedFault> faults, long untilNanos) {
        // A node that was paused reports its changes late.
        ofNodes = ordered(ofNodes);
        List<Event> all = new ArrayList<>(ofNodes);
        for (RecordedFault fault : faults) {
            FaultSpan span = fault.span();
            if (span.isSkipped()) {
                continue;
            }
            all.add(event(span.askedNanos(), "injected", fault, fault.proof()));
            long endNanos = span.endNanos(untilNanos);
            if (span.hasEnded() && !span.isActiveAt(untilNanos)) {
                all.add(event(endNanos, "healed", fault, span.healed() ? "" : "not proven"));
            }
        }
        return ordered(all);
    }

    /** Sorts events, and drops those that only repeat the one before. */
    private static List<Event> ordered(List<Event> events) {
        events.sort(Comparator.comparingLong(Event::nanos));
        List<Event> distinct = new ArrayList<>();
        for (Event event : events) {
            if (distinct.isEmpty() || !distinct.getLast().words().equals(event.words())) {
                distinct.add(event);
            }
        }
        return new ArrayList<>(chosen(distinct, KEPT));
    }

    /**
     * Returns at most {@code count} events, in their order. The steps of one election would fill a
     * small screen, so they give way to older milestones.
     */
    static List<Event> chosen(List<Event> events, int count) {
        int firstNewest = events.size() - NEWEST;
        Comparator<Integer> byImportance =
                Comparator.comparing(at -> at >= firstNewest || events.get(at).isMilestone());
        return IntStream.range(0, events.size())
                .boxed()
                .sorted(byImportance)
                .skip(Math.max(0, events.size() - count))
                .sorted()
                .map(events::get)
                .toList();
    }

    private static Event event(long nanos, String verb, RecordedFault fault, String proof) {
        String details = "#" + fault.id() + (proof.isEmpty() ? "" : ", " + proof);
        return new Event(nanos, verb + ": " + fault.words() + " (" + details + ")", "", true);
    }

    /** Describes a change of a node, or returns null if the change is not worth showing. */
    private static @Nullable Event event(long nanos, Transition change) {
        String node = change.node();
        if (!TOPICS.contains(change.topic())) {
            return null;
        }
        if (change.topic().equals("config") && change.after().equals(NodeFields.UNKNOWN_MEMBERS)) {
            return null; // This only means that the node has stopped.
        }
        if (change.topic().equals("state") && !change.after().isEmpty()) {
            return new Event(nanos, node + " is " + change.after(), "", false);
        }
        if (!change.topic().equals("role")) {
            return new Event(nanos, node + " " + change.words(), "", false);
        }
        String role = change.after();
        String words =
                switch (role) {
                    case "leader" -> " became leader in term " + change.term();
                    case "candidate" -> " starts an election in term " + change.term();
                    case "pre-candidate" -> " hears no leader";
                    case "follower" -> change.before().equals("leader") ? " stops leading" : "";
                    default -> "";
                };
        return words.isEmpty() ? null : new Event(nanos, node + words, role, role.equals("leader"));
    }
}
