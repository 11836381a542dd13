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
final class Reigns {
    /** How many terms the rules remember. */
    static final int TERMS_MAX = 1_000;

    /** The nodes that were asked for a vote, or asked for one. A learner is neither. */
    final Set<ObservedNode> voters = new LinkedHashSet<>();

    private final TreeMap<Long, List<Reign>> byTerm = new TreeMap<>();

    private final Predicate<String> learners;

    /**
     * @param learners the nodes that do not count, even if they are asked for a vote
     */
    Reigns(Predicate<String> learners) {
        this.learners = learners;
    }

    boolean mayVote(ObservedNode node) {
        return !learners.test(node.name);
    }

    /** Returns the leaders of a term. There are several only if a rule is broken. */
    List<Reign> of(long term) {
        return byTerm.getOrDefault(term, List.of());
    }

    @Nullable Reign of(ObservedNode leader, long term) {
        for (Reign reign : of(term)) {
            if (reign.leader.equals(leader)) {
                return reign;
            }
        }
        return null;
    }

    Reign begin(Rpc append) {
        trim(byTerm);
        Reign reign = new Reign(append);
        byTerm.computeIfAbsent(append.term, _ -> new ArrayList<>()).add(reign);
        voters.add(append.from);
        return reign;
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
