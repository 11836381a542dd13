package raft.harness.search.triage;

import com.google.common.collect.Iterables;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.FindingKind;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.SearchListener;
import raft.harness.search.WarmSearchResults;
import raft.harness.search.replay.RealTimeConfirmation;
import raft.harness.search.warm.ProcessRunPool;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The violations of a search that fast clocks, a busy machine or the scheduler may have caused. It
 * repeats their faults at true speed. Each one keeps the search in doubt until that has confirmed
 * or refuted it.
 */
final class Suspicions {

    /** Takes a violation that a repetition has shown. */
    @FunctionalInterface
    interface Receiver {
        void shown(Finding finding) throws IOException;
    }

    private final ProcessRunPool pool;
    private final Sightings sightings;
    private final SearchListener listener;
    private final Receiver receiver;
    private final List<Finding> waiting = new ArrayList<>();
    private final List<RealTimeConfirmation> running = new ArrayList<>();
    private final List<Finding> open = new ArrayList<>();
    private final List<Finding> refuted = new ArrayList<>();

    Suspicions(
            ProcessRunPool pool, Sightings sightings, SearchListener listener, Receiver receiver) {
        this.pool = pool;
        this.sightings = sightings;
        this.listener = listener;
        this.receiver = receiver;
    }

    /** If one like it has been refuted, it gets a longer try only while there is time. */
    void add(Finding seen) {
        if (refuted.stream().anyMatch(one -> areAlike(one, seen))) {
            sightings.dismiss(seen.run(), CommandRecord.Dismissal.REFUTED);
        } else {
            open.add(seen);
        }
        waiting.removeIf(one -> areAlike(one, seen));
        waiting.add(seen);
    }

    /** All stalls have one signature, so the faults of one say nothing about another. */
    private static boolean areAlike(Finding one, Finding other) {
        return one.kind() != FindingKind.STALL && one.explains(other) && other.explains(one);
    }

    /**
     * Starts the next repetition, if there is room.
     *
     * @param budget after it, only the open ones are repeated
     * @param isNews false for those that a finding explains
     */
    void startNext(Deadline budget, Predicate<Finding> isNews) throws IOException {
        waiting.removeIf(one -> !isNews.test(one) || (budget.hasPassed() && !open.contains(one)));
        Finding seen = waiting.stream().filter(this::hasRoomFor).findFirst().orElse(null);
        if (seen == null) {
            return;
        }
        waiting.remove(seen);
        boolean isAgain = refuted.stream().anyMatch(one -> one.kind() == seen.kind());
        double patience =
                isAgain
                        ? Math.min(budget.secondsLeft(), Math.ceil(seen.run().results().seconds()))
                        : 0;
        var one =
                new RealTimeConfirmation(
                        seen, pool, Duration.ofSeconds((long) Math.max(0, patience)));
        running.add(one);
        listener.tell(
                "saw %s; trying it at normal speed for up to %d s"
                        .formatted(seen.title(), Math.round(one.deadline.secondsLeft())));
    }

    private boolean hasRoomFor(Finding seen) {
        return running.size() < (pool.startsCheaply() ? 2 : 1)
                && (seen.kind() == FindingKind.STALL
                        || running.stream().noneMatch(one -> one.suspicion.explains(seen)));
    }

    void advance() throws IOException {
        for (RealTimeConfirmation one : List.copyOf(running)) {
            if (one.advance()) {
                running.remove(one);
                settle(one);
            }
        }
    }

    private void settle(RealTimeConfirmation tried) throws IOException {
        Finding sure = tried.confirmed();
        if (sure == null && !tried.hasRefuted()) {
            return;
        }
        for (Finding one : List.copyOf(open)) {
            if (one.equals(tried.suspicion) || areAlike(one, tried.suspicion)) {
                open.remove(one);
                if (sure == null) {
                    sightings.dismiss(one.run(), CommandRecord.Dismissal.REFUTED);
                } else {
                    sightings.repeated(one.run(), sure.run());
                }
            }
        }
        if (sure == null) {
            refuted.removeIf(one -> areAlike(one, tried.suspicion));
            refuted.add(tried.suspicion);
        } else {
            receiver.shown(sure);
        }
    }

    boolean isBusy() {
        return !running.isEmpty() || !waiting.isEmpty();
    }

    /** Returns whether a repetition is to come on which the verdict depends. */
    boolean decidesVerdict() {
        return Stream.concat(waiting.stream(), running.stream().map(one -> one.suspicion))
                .anyMatch(open::contains);
    }

    /** Returns one of each kind; an open one if there is any. */
    List<WarmSearchResults.Unconfirmed> unconfirmed() {
        Map<FindingKind, WarmSearchResults.Unconfirmed> byKind = new EnumMap<>(FindingKind.class);
        for (Finding one : Iterables.concat(open, refuted)) {
            byKind.putIfAbsent(
                    one.kind(), new WarmSearchResults.Unconfirmed(one, !open.contains(one)));
        }
        return List.copyOf(byKind.values());
    }

    /** Returns those whose runs must stay. */
    Stream<Finding> undecided() {
        return Stream.of(
                        waiting.stream(),
                        open.stream(),
                        refuted.stream(),
                        running.stream().flatMap(one -> Stream.of(one.suspicion, one.confirmed())))
                .flatMap(some -> some)
                .filter(Objects::nonNull);
    }
}
