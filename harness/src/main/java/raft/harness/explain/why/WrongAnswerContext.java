package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultEffect;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Explains in a few sentences the situation of a node that gave a wrong answer: who was the leader,
 * and which fault kept the node from talking to the others. It uses only what was recorded up to
 * that answer, and leaves out what is not known.
 */
final class WrongAnswerContext {
    private final String node;
    private final long nanos;
    private final List<LeadershipPeriod> leaderships;
    private final List<FaultSpan> faults;
    private final List<String> nodes;

    /** The node's latest role, or null if none is known. */
    private final @Nullable ObservedRole ownRole;

    /** Whether every node reports each change of its role. */
    private final boolean complete;

    private WrongAnswerContext(
            Map<String, List<ObservedRole>> lanes,
            List<FaultSpan> faults,
            String node,
            long nanos) {
        this.node = node;
        this.nanos = nanos;
        this.faults = faults;
        nodes = List.copyOf(lanes.keySet());
        leaderships = LeadershipPeriod.upTo(lanes, nanos / 1000);
        ownRole = latestRole(lanes.getOrDefault(node, List.of()));
        complete =
                lanes.values().stream()
                        .map(this::latestRole)
                        .allMatch(role -> role != null && !role.sampled());
    }

    private @Nullable ObservedRole latestRole(List<ObservedRole> roles) {
        return roles.reversed().stream()
                .filter(role -> role.micros() <= nanos / 1000)
                .findFirst()
                .orElse(null);
    }

    /**
     * Describes the situation of a node.
     *
     * @return "" if the run recorded no leader up to {@code nanos} and no fault that hindered the
     *     node
     */
    static String of(
            Map<String, List<ObservedRole>> lanes,
            List<FaultSpan> faults,
            String node,
            long nanos) {
        WrongAnswerContext wrongAnswerContext = new WrongAnswerContext(lanes, faults, node, nanos);
        return (wrongAnswerContext.words() + " " + wrongAnswerContext.clock()).strip();
    }

    /**
     * Names the fault that made the node's clock wrong, or returns "". Its proof may have come
     * after the answer.
     */
    private String clock() {
        for (FaultSpan fault : faults.reversed()) {
            FaultEffect.Skew skew = fault.effect().skew();
            if (skew != null
                    && skew.nodes().contains(node)
                    && fault.isProven()
                    && fault.mayBeActive(nanos, nanos)) {
                return "%s's clock was skewed: %s %s.".formatted(node, fault.kind(), change(skew));
            }
        }
        return "";
    }

    private static String change(FaultEffect.Skew skew) {
        if (skew.ratePercent() != 100) {
            return "made it run at " + skew.ratePercent() + " %";
        }
        String direction =
                skew.isRepeated() ? "back and forth" : skew.offsetMillis() < 0 ? "back" : "ahead";
        return "had set it "
                + direction
                + " by "
                + SentenceFormat.duration(Math.abs(skew.offsetMillis()) * 1_000_000);
    }

    private String words() {
        LeadershipPeriod own = believed();
        LeadershipPeriod successor = own == null ? null : successor(own);
        String roles =
                own == null ? asOther() : successor == null ? asLeader(own) : replaced(successor);
        // What a node knew at the moment of its answer is certain only if it reports each change.
        if (own != null && successor != null && !own.began().sampled()) {
            String cause = hindrance(fault -> hides(fault, successor));
            if (!cause.isEmpty()) {
                return roles + " " + node + " did not know, because " + cause + ".";
            }
        }
        String hindrance = hindrance(fault -> !fault.isHealedAt(nanos));
        return hindrance.isEmpty()
                ? roles
                : (roles + " " + SentenceFormat.capital(hindrance) + ".").strip();
    }

    /** Returns the leadership that the node still held in its own view, or null. */
    private @Nullable LeadershipPeriod believed() {
        for (LeadershipPeriod one : leaderships) {
            if (one.node().equals(node) && one.ended() == null) {
                // A silent node keeps its role through a pause, but not through a restart.
                boolean kept =
                        one.silent() == null
                                || faults.stream()
                                        .anyMatch(fault -> held(fault, one).equals("paused"));
                boolean restarted =
                        faults.stream()
                                .map(fault -> held(fault, one))
                                .anyMatch(how -> !how.isEmpty() && !how.equals("paused"));
                return kept && !restarted ? one : null;
            }
        }
        return null;
    }

    /** Returns how a fault held the node during its leadership, as {@link FaultEffect#holds}. */
    private String held(FaultSpan fault, LeadershipPeriod own) {
        boolean during =
                fault.askedNanos() <= nanos && !fault.isHealedAt(own.began().micros() * 1000);
        return during && !fault.status().equals("skipped") ? fault.effect().holds(node) : "";
    }

    /** Returns the first leadership of a later term, or null. Without terms, none is known. */
    private @Nullable LeadershipPeriod successor(LeadershipPeriod own) {
        return leaderships.stream()
                .filter(one ->
                        own.term() > 0 && one.term() > own.term() && !one.node().equals(node))
                .findFirst()
                .orElse(null);
    }

    private String replaced(LeadershipPeriod successor) {
        return successor.node()
                + " had replaced "
                + node
                + " as leader "
                + since(successor)
                + " earlier.";
    }

    private String asLeader(LeadershipPeriod own) {
        if (!own.began().sampled()) {
            return node + " had been the leader" + own.ofTerm() + " for " + since(own) + ".";
        }
        return node
                + " had claimed to be the leader"
                + own.ofTerm()
                + " for "
                + since(own)
                + "."
                + claims(" too");
    }

    /** Describes the leaders if the node was none, or if its role is unknown. */
    private String asOther() {
        if (leaderships.isEmpty()) {
            return "";
        }
        LeadershipPeriod newest = leaderships.getLast();
        if (complete && leaderships.stream().noneMatch(LeadershipPeriod::isCurrent)) {
            long ago = nanos - newest.lastMicros() * 1000;
            return "No node was the leader. "
                    + newest.node()
                    + " had led term "
                    + newest.term()
                    + " until "
                    + (ago < 1_000_000
                            ? "that moment."
                            : SentenceFormat.duration(ago) + " earlier.");
        }
        String own =
                ownRole == null
                                || ownRole.isLeader()
                                || List.of("", "down").contains(ownRole.role())
                        ? ""
                        : node
                                + (ownRole.sampled()
                                        ? " was not the leader when it was last asked."
                                        : " was not the leader.");
        boolean leads =
                newest.isCurrent() && !newest.began().sampled() && !newest.node().equals(node);
        return (own
                        + (leads
                                ? " "
                                        + newest.node()
                                        + " had led term "
                                        + newest.term()
                                        + " for "
                                        + since(newest)
                                        + "."
                                : claims("")))
                .strip();
    }

    /** Returns a sentence for each other node that last said that it leads. */
    private String claims(String too) {
        return leaderships.stream()
                .filter(one -> one.isCurrent() && !one.node().equals(node))
                .map(one ->
                        " "
                                + one.node()
                                + " had claimed to be the leader"
                                + one.ofTerm()
                                + too
                                + (too.isEmpty() ? "" : ",")
                                + " for "
                                + since(one)
                                + ".")
                .collect(Collectors.joining());
    }

    private String since(LeadershipPeriod one) {
        long lasted = nanos - one.began().micros() * 1000;
        return (one.began().sampled() && lasted >= 1_000_000 ? "at least " : "")
                + SentenceFormat.duration(lasted);
    }

    /** Returns whether a fault kept the news of a successor's election from the node. */
    private boolean hides(FaultSpan fault, LeadershipPeriod successor) {
        FaultEffect effect = fault.effect();
        return !fault.isHealedAt(nanos)
                && (effect.cuts(successor.node(), node) || effect.holds(node).equals("paused"));
    }

    /**
     * Returns a clause that names a proven fault that kept the node from talking to the others, or
     * "" if there is no such fault.
     */
    private String hindrance(Predicate<FaultSpan> wanted) {
        for (FaultSpan fault : faults) {
            if (!fault.tookEffect(nanos) || !wanted.test(fault)) {
                continue;
            }
            FaultEffect effect = fault.effect();
            List<String> unheard = others(other -> effect.cuts(other, node));
            List<String> unreached = others(other -> effect.cuts(node, other));
            String lasted =
                    " for "
                            + SentenceFormat.duration(
                                    fault.activeUntil(nanos) - fault.askedNanos());
            if (!unheard.isEmpty()) {
                return fault.kind()
                        + (unheard.equals(unreached)
                                ? " had cut " + node + " off from " + SentenceFormat.list(unheard)
                                : " had dropped all messages from "
                                        + SentenceFormat.list(unheard)
                                        + " to "
                                        + node)
                        + lasted;
            }
            if (!unreached.isEmpty()) {
                return fault.kind()
                        + " had dropped all messages from "
                        + node
                        + " to "
                        + SentenceFormat.list(unreached)
                        + lasted;
            }
            if (!effect.holds(node).isEmpty()) {
                return fault.kind()
                        + " had "
                        + effect.holds(node)
                        + " "
                        + SentenceFormat.list(new TreeSet<>(effect.nodes()))
                        + " "
                        + SentenceFormat.duration(nanos - fault.askedNanos())
                        + " earlier";
            }
        }
        return "";
    }

    private List<String> others(Predicate<String> which) {
        return nodes.stream().filter(other -> !other.equals(node)).filter(which).toList();
    }
}
