package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The leaders of the most recent terms, and the nodes that vote. */
final class LeaderTerms {
    /** How many terms the rules remember. */
    static final int TERMS_MAX = 1_000;

    /** The nodes that were asked for a vote, or asked for one. A learner is neither. */
    final Set<ObservedNode> voters = new LinkedHashSet<>();

    private final TreeMap<Long, List<LeaderTerm>> byTerm = new TreeMap<>();

    private final Predicate<String> learners;

    /**
     * @param learners the nodes that do not count, even if they are asked for a vote
     */
    LeaderTerms(Predicate<String> learners) {
        this.learners = learners;
    }

    boolean mayVote(ObservedNode node) {
        return !learners.test(node.name);
    }

    /** Returns the leaders of a term. There are several only if a rule is broken. */
    List<LeaderTerm> of(long term) {
        return byTerm.getOrDefault(term, List.of());
    }

    @Nullable LeaderTerm of(ObservedNode leader, long term) {
        for (LeaderTerm leaderTerm : of(term)) {
            if (leaderTerm.leader.equals(leader)) {
                return leaderTerm;
            }
        }
        return null;
    }

    LeaderTerm begin(Rpc append) {
        trim(byTerm);
        LeaderTerm leaderTerm = new LeaderTerm(append);
        byTerm.computeIfAbsent(append.term, _ -> new ArrayList<>()).add(leaderTerm);
        voters.add(append.from);
        return leaderTerm;
    }

    int majority() {
        return voters.size() / 2 + 1;
    }

    /** Forgets the oldest terms of a map. */
    static void trim(NavigableMap<Long, ?> byTerm) {
        while (byTerm.size() > TERMS_MAX) {
            byTerm.pollFirstEntry();
        }
    }
}
