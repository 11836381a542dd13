package raft.harness.search.kept;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers which long runs of a search were accepted after shrinking. Shrinking is slow, so they
 * speak for later runs that look the same.
 */
public final class ShrunkSightings {
    /** Without a proven step, two bugs may look the same, so one run is too few. */
    private static final int ENOUGH_IF_VAGUE = 3;

    /**
     * A long run, which only its faults keep from being accepted.
     *
     * @param candidates see {@link KeptFindings#candidates}
     */
    public record Look(List<AcceptedFinding> candidates, Set<FaultNeed> recentFaults) {}

    private final KeptFindings kept;
    private final Map<Look, Multiset<AcceptedFinding>> accepted = new HashMap<>();

    public ShrunkSightings(KeptFindings kept) {
        this.kept = kept;
    }

    /** Returns null if no acceptance can cover this run, however it shrinks. */
    public @Nullable Look lookOf(Path run) throws IOException {
        List<AcceptedFinding> candidates = kept.candidates(run);
        return candidates.isEmpty() ? null : new Look(candidates, Violation.of(run).recentNeeds());
    }

    /** Returns the acceptance that enough runs with this look had after shrinking, or null. */
    public @Nullable AcceptedFinding covering(Look look) {
        Multiset<AcceptedFinding> seen = accepted.getOrDefault(look, ImmutableMultiset.of());
        return seen.stream()
                .filter(one ->
                        seen.count(one) >= (kept.named(one.name()).isVague() ? ENOUGH_IF_VAGUE : 1))
                .findFirst()
                .orElse(null);
    }

    /** Takes the shrunk run of a long one. Returns the acceptance that covers both, or null. */
    public @Nullable AcceptedFinding add(Look look, Path shrunk) throws IOException {
        AcceptedFinding covering = kept.covering(shrunk);
        if (covering == null || !look.candidates.contains(covering)) {
            return null;
        }
        accepted.computeIfAbsent(look, _ -> HashMultiset.create()).add(covering);
        return covering;
    }
}
