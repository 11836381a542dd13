package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Promise;
import raft.harness.plan.Scenario;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which violations of a search count, and owns its findings. A new violation is confirmed
 * if it must be, announced, shrunk and reported. If a waiver takes it out of the way, the search
 * goes on with that waiver.
 */
final class Triage {
    /** Shrinking gets the time of this many starts, but at most twice its usual time. */
    private static final int STARTS_PER_SHRINKING = 10;

    private static final long SHRINK_SECONDS = 30;

    private final SearchOptions options;
    private final RunPool pool;
    private final SearchListener observer;
    private final Deque<Finding> certain = new ArrayDeque<>();
    private final List<Confirmation> confirmations = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private final Map<Finding.Kind, ClusterResults.Unconfirmed> unconfirmed =
            new EnumMap<>(Finding.Kind.class);
    private final Set<Promise> waived = EnumSet.noneOf(Promise.class);
    private final IdentityHashMap<Finding, Scenario> unshrunk = new IdentityHashMap<>();
    private boolean endsSearch;

    Triage(SearchOptions options, RunPool pool, SearchListener observer) {
        this.options = options;
        this.pool = pool;
        this.observer = observer;
        waived.addAll(options.waived);
    }

    /** Takes the violation of a run. */
    void saw(Finding seen, Deadline budget) throws IOException {
        // An abort can look like a crash or a stall.
        if (!isNews(seen)
                || (seen.run().wasAborted()
                        && !seen.kind().countsAtAnySpeed
                        && seen.run().results().explanation() == null)) {
            return;
        }
        if (seen.isCertain()) {
            certain.add(seen);
            return;
        }
        boolean isRepeated = unconfirmed.containsKey(seen.kind());
        unconfirmed.putIfAbsent(seen.kind(), new ClusterResults.Unconfirmed(seen, false));
        if (confirmations.size() < (pool.startsCheaply() ? 2 : 1)
                && (seen.kind() == Finding.Kind.STALL
                        || confirmations.stream().noneMatch(one -> seen.isSame(one.suspicion)))
                && !budget.hasPassed()
                && !seen.run().wasAborted()) {
            double seconds =
                    isRepeated
                            ? Math.min(
                                    budget.secondsLeft(), Math.ceil(seen.run().results().seconds()))
                            : 0;
            Confirmation one = new Confirmation(seen, pool, Duration.ofSeconds((long) seconds));
            confirmations.add(one);
            double limit =
                    Math.min(one.deadline.secondsLeft(), budget.plus(RealLoop.GRACE).secondsLeft());
            observer.tell(
                    "saw %s; trying it at true speed for up to %d s"
                            .formatted(seen.kind().words(), Math.round(limit)));
        }
    }

    private boolean isNews(Finding seen) {
        Promise needed = neededPromise(seen);
        return !endsSearch
                && findings.stream().noneMatch(seen::isSame)
                && (needed == null || !waived.contains(needed));
    }

    /**
     * Returns the promise that a finding breaks, so that a waiver takes it out of the way; or null.
     */
    private static @Nullable Promise excuse(Finding finding) {
        Promise needed = neededPromise(finding);
        return needed != Promise.DURABILITY || finding.showsForgetting() ? needed : null;
    }

    /** Returns the promise without which the search would not have had this run, or null. */
    private static @Nullable Promise neededPromise(Finding finding) {
        return switch (finding.kind()) {
            case STALE_READ -> Promise.FRESH_READS;
            case STALL -> Promise.PROGRESS;
            default ->
                    finding.run().scenario().plan().faults().stream()
                                    .anyMatch(fault -> fault.kind().restarts())
                            ? Promise.DURABILITY
                            : null;
        };
    }

    void advanceConfirmations() {
        for (Confirmation one : List.copyOf(confirmations)) {
            if (one.advance()) {
                confirmations.remove(one);
                Finding sure = one.confirmed();
                if (sure != null) {
                    certain.add(sure);
                } else {
                    unconfirmed.put(one.suspicion.kind(), one.unconfirmed());
                }
            }
        }
    }

    /** Returns a finding that counts and is not reported yet, or null. */
    @Nullable Finding nextCertain() {
        certain.removeIf(one -> !isNews(one));
        return certain.pollFirst();
    }

    /**
     * No other run may be under way.
     *
     * @param hasBegun whether the search has had a storm. Before that, a finding does not end it
     */
    void report(Finding sure, int width, boolean hasBegun)
            throws IOException, InterruptedException {
        Finding best = sure;
        long usual = options.shrinking == null ? SHRINK_SECONDS : options.shrinking.toSeconds();
        if (usual > 0
                && !sure.run().scenario().plan().faults().isEmpty()
                && !observer.isStopped()) {
            long seconds =
                    Math.clamp(
                            Math.round(STARTS_PER_SHRINKING * pool.startSeconds()),
                            usual,
                            2 * usual);
            observer.tell(
                    "shrinking its plan for up to " + seconds + " s; Ctrl-C keeps the finding");
            best =
                    new ClusterOracle(sure, pool, width, Duration.ofSeconds(seconds), observer)
                            .smallest();
        }
        findings.add(best);
        unshrunk.put(best, sure.scenario());
        observer.found(best);
        Promise excuse = excuse(best);
        boolean isDeep = excuse == null && best.kind() != Finding.Kind.WRONG_DELIVERY;
        endsSearch = options.failsFast || (!options.hasLimit() && isDeep && hasBegun);
        if (excuse != null && !endsSearch && !observer.isStopped()) {
            waived.add(excuse);
            observer.tell("the search goes on as with --waive " + Promise.labels(waived));
        }
    }

    /** Returns the scenario in which the search first saw a finding. That run is not kept. */
    Scenario unshrunk(Finding reported) {
        return Objects.requireNonNull(unshrunk.get(reported));
    }

    boolean endsSearch() {
        return endsSearch;
    }

    boolean isConfirming() {
        return !confirmations.isEmpty();
    }

    /** A lease that fast clocks break would otherwise end every cluster. */
    boolean endsRunsAtWrongAnswers() {
        return !unconfirmed.containsKey(Finding.Kind.STALE_READ)
                || waived.contains(Promise.FRESH_READS);
    }

    Set<Promise> waived() {
        return Set.copyOf(waived);
    }

    List<Finding> findings() {
        return findings.stream().sorted(Comparator.comparing(Finding::kind)).toList();
    }

    List<ClusterResults.Unconfirmed> unconfirmed() {
        return unconfirmed.values().stream()
                .filter(
                        one ->
                                findings.stream()
                                        .noneMatch(sure -> sure.kind() == one.suspicion().kind()))
                .toList();
    }

    /** Returns the runs that may still become part of the result. */
    Stream<RunResult> undecided() {
        return Stream.concat(
                        certain.stream(),
                        confirmations.stream()
                                .flatMap(one -> Stream.of(one.suspicion, one.confirmed())))
                .filter(Objects::nonNull)
                .map(Finding::run);
    }
}
