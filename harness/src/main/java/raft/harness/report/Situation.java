package raft.harness.report;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultEffect;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * Explains in a few sentences the situation of a node that gave a wrong answer: who was the leader,
 * and which fault kept the node from talking to the others.
 */
final class Situation {
    /**
     * @param toNanos when the node stopped acting as the leader; Long.MAX_VALUE if it never did
     */
    private record Leadership(long fromNanos, long toNanos, String node, long term) {}

    private final List<Leadership> leaderships = new ArrayList<>();
    private final List<FaultSpan> faults;
    private final List<String> nodes;

    private Situation(List<NodeLane> lanes, List<FaultSpan> faults) {
        this.faults = faults;
        this.nodes = lanes.stream().map(NodeLane::id).toList();
        for (NodeLane lane : lanes) {
            for (int i = 0; i < lane.roles().size(); i++) {
                NodeLane.Role role = lane.roles().get(i);
                boolean last = i + 1 == lane.roles().size();
                if (role.role().equals("leader")) {
                    leaderships.add(
                            new Leadership(
                                    role.micros() * 1000,
                                    last ? Long.MAX_VALUE : lane.roles().get(i + 1).micros() * 1000,
                                    lane.id(),
                                    role.term()));
                }
            }
        }
        leaderships.sort(Comparator.comparingLong(Leadership::term));
    }

    /**
     * Describes the situation of a node.
     *
     * @return "" if the run recorded no leader up to {@code nanos} and no fault that hindered the
     *     node
     */
    static String of(List<NodeLane> lanes, List<FaultSpan> faults, String node, long nanos) {
        Situation situation = new Situation(lanes, faults);
        String role = situation.role(node, nanos);
        String hindrance = situation.hindrance(node, nanos);
        if (role.isEmpty() || hindrance.isEmpty()) {
            return role + (hindrance.isEmpty() ? "" : capital(hindrance) + ".");
        }
        return role
                + " "
                + (situation.wasReplaced(node, nanos)
                        ? node + " did not know, because " + hindrance
                        : capital(hindrance))
                + ".";
    }

    private static String capital(String words) {
        return words.substring(0, 1).toUpperCase(Locale.ROOT) + words.substring(1);
    }

    private boolean wasReplaced(String node, long nanos) {
        Leadership newest = newest(nanos, null);
        return newest != null && !newest.node.equals(node) && newest(nanos, node) != null;
    }

    /**
     * Returns the leadership with the highest term that had begun by {@code nanos}. If {@code node}
     * is not null, only that node counts.
     */
    private @Nullable Leadership newest(long nanos, @Nullable String node) {
        Leadership newest = null;
        for (Leadership one : leaderships) {
            if (one.fromNanos <= nanos && (node == null || node.equals(one.node))) {
                newest = one;
            }
        }
        return newest;
    }

    private String role(String node, long nanos) {
        Leadership newest = newest(nanos, null);
        if (newest == null) {
            return "";
        }
        if (newest.toNanos <= nanos && !wasReplaced(node, nanos)) {
            long ago = nanos - newest.toNanos;
            return "No node was the leader. "
                    + newest.node
                    + " had led term "
                    + newest.term
                    + " until "
                    + (ago < 1_000_000 ? "that moment." : duration(ago) + " earlier.");
        }
        String since = duration(nanos - newest.fromNanos);
        if (newest.node.equals(node)) {
            return node + " had been the leader of term " + newest.term + " for " + since + ".";
        }
        return newest(nanos, node) == null
                ? node
                        + " was not the leader. "
                        + newest.node
                        + " had led term "
                        + newest.term
                        + " for "
                        + since
                        + "."
                : newest.node + " had replaced " + node + " as leader " + since + " earlier.";
    }

    /**
     * Returns a clause that names the fault that kept a node from talking to the others, or "" if
     * there is no such fault.
     */
    private String hindrance(String node, long nanos) {
        for (FaultSpan fault : faults) {
            boolean over = fault.healedNanos() >= 0 && fault.healedNanos() < nanos;
            if (fault.askedNanos() > nanos || over || fault.status().equals("skipped")) {
                continue;
            }
            FaultEffect effect = new FaultEffect(fault.action());
            List<String> unheard = others(node, other -> effect.cuts(other, node));
            List<String> unreached = others(node, other -> effect.cuts(node, other));
            String lasted = duration(nanos - fault.askedNanos());
            String since = " for " + lasted;
            if (!unheard.isEmpty()) {
                return fault.kind()
                        + (unheard.equals(unreached)
                                ? " had cut " + node + " off from " + list(unheard)
                                : " had dropped all messages from " + list(unheard) + " to " + node)
                        + since;
            }
            if (!unreached.isEmpty()) {
                return fault.kind()
                        + " had dropped all messages from "
                        + node
                        + " to "
                        + list(unreached)
                        + since;
            }
            if (!effect.holds(node).isEmpty()) {
                return fault.kind()
                        + " had "
                        + effect.holds(node)
                        + " "
                        + node
                        + " "
                        + lasted
                        + " earlier";
            }
        }
        return "";
    }

    private List<String> others(String node, Predicate<String> which) {
        return nodes.stream().filter(other -> !other.equals(node)).filter(which).toList();
    }

    /** Joins names, for example "n1, n2 and n3". */
    static String list(List<String> names) {
        int last = names.size() - 1;
        return last < 1
                ? String.join("", names)
                : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    static String duration(long nanos) {
        if (nanos < 1_000_000) {
            return "less than 1 ms";
        }
        return nanos < 1_000_000_000
                ? Math.round(nanos / 1e6) + " ms"
                : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
