package raft.harness.virtual.sim.travel;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Transition;
import raft.harness.virtual.sim.Steppable;
import raft.harness.virtual.sim.Steppable.NodeView;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.virtual.sim.travel.Moment.Change;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/** The events of a run up to the current one, with what each of them changed in the nodes. */
final class PastEvents {
    private final List<Moment> moments = new ArrayList<>();

    /** The digest after each event, by its number. */
    private final List<Long> digests = new ArrayList<>();

    /** The nodes' states at the last look. */
    private final TreeMap<String, NodeView> views = new TreeMap<>();

    /** Begins with a simulation in which no event has happened. */
    PastEvents(Steppable world) {
        digests.add(world.digest());
        look(world);
    }

    /** Records the event that has just happened in {@code world}. */
    Moment add(Occurrence happened, Steppable world) {
        Moment moment = new Moment(world.eventCount(), happened, look(world));
        moments.add(moment);
        digests.add(world.digest());
        return moment;
    }

    /**
     * Returns what changed in the nodes since the last look. The next event will not include it.
     */
    List<Change> look(Steppable world) {
        List<Change> changes = new ArrayList<>();
        for (String node : world.everyNode()) {
            NodeView now = world.view(node);
            NodeView before = views.put(node, now);
            if (before != null && !before.equals(now)) {
                changes.addAll(NodeFields.changes(before, now));
            }
        }
        return changes;
    }

    /** Forgets the events that have not happened in {@code earlier}. */
    void rewindTo(Steppable earlier) {
        int number = (int) earlier.eventCount();
        moments.subList(number, moments.size()).clear();
        digests.subList(number + 1, digests.size()).clear();
        views.clear();
        look(earlier);
    }

    long digestAfter(long number) {
        return digests.get((int) number);
    }

    /** Returns all events that happened, newest last. */
    List<Moment> all() {
        return Collections.unmodifiableList(moments);
    }

    /** Returns an event that happened; null for 0 and for future events. */
    @Nullable Moment moment(long number) {
        return number < 1 || number > moments.size() ? null : moments.get((int) number - 1);
    }

    /** Returns the last event that changed a field of a node, or null if it never changed. */
    @Nullable Moment lastChange(String node, String field) {
        for (int i = moments.size() - 1; i >= 0; i--) {
            Moment moment = moments.get(i);
            boolean writes =
                    moment.changes().stream()
                            .anyMatch(change ->
                                    change.node().equals(node) && change.field().equals(field));
            if (writes) {
                return moment;
            }
        }
        return null;
    }

    /** Returns how many events had happened at a point in virtual time. */
    long countUpTo(long nanos) {
        int low = 0;
        int high = moments.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (moments.get(middle).occurrence().timeNanos() <= nanos) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the term of a node after an event; 0 if the term had never changed by then. */
    long termAt(String node, Moment moment) {
        for (int i = (int) moment.number() - 1; i >= 0; i--) {
            for (Change change : moments.get(i).changes()) {
                if (change.node().equals(node) && change.field().equals("term")) {
                    return number(change.after());
                }
            }
        }
        return 0;
    }

    /** Returns the changes of all events after this one. */
    List<Transition> transitionsAfter(long last) {
        List<Transition> found = new ArrayList<>();
        for (Moment moment :
                moments.subList((int) Math.min(last, moments.size()), moments.size())) {
            moment.changes().forEach(change -> found.add(transition(moment, change)));
        }
        return found;
    }

    private Transition transition(Moment moment, Change change) {
        String from = change.before();
        String to = change.after();
        String topic =
                switch (change.field()) {
                    case "votedFor" -> "vote";
                    case "members" -> "config";
                    case "last" -> isShorter(change) ? "truncate" : "log";
                    default -> change.field();
                };
        String words =
                switch (topic) {
                    case "vote" -> to.equals("none") ? "has not voted" : "votes for " + to;
                    case "term" -> "term " + to;
                    case "commit" -> "committed up to " + to;
                    case "log" -> "log up to " + to;
                    case "truncate" -> "truncates its log after " + to;
                    case "config" -> "configuration: " + to;
                    case "snapshot" -> "has a snapshot up to " + to;
                    default -> from + " -> " + to;
                };
        return new Transition(
                change.node(),
                moment.number(),
                moment.occurrence().timeNanos() / 1_000_000,
                topic,
                topic.equals("role") ? termAt(change.node(), moment) : 0,
                "",
                words,
                from,
                to,
                "");
    }

    private static boolean isShorter(Change change) {
        return number(change.after()) < number(change.before());
    }

    private static long number(String words) {
        String digits = words.replaceFirst("[^0-9].*", "");
        return digits.isEmpty() ? 0 : Long.parseLong(digits);
    }
}
