package raft.harness.explain.why;

import com.google.common.collect.Iterables;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.List;

/**
 * Ranks the places in the source code that may hold the bug. Observed places come first: stacks,
 * exceptions, and the statements that printed an error. One guess from names follows.
 */
final class SuspectRanking {
    private static final int POINTERS_MAX = 3;
    private static final int LINES_MAX = 20;

    /** Two places of one function count as one if they are about this close. */
    private static final int SAME_PLACE_LINES = 40;

    /** The duties that a server around a Raft library has itself. */
    private static final List<SourcePattern> OF_SERVERS =
            List.of(
                    SourcePattern.READ,
                    SourcePattern.APPLY,
                    SourcePattern.REFUSE_CLIENT,
                    SourcePattern.SNAPSHOT);

    private final RecordedFacts facts;
    private final SourceLocator source;
    private final DetectedFailure failure;
    private final @Nullable SuspectNodeAction step;
    private final ReplayEvidence replays;

    /** Whether the nodes run a Raft that is not in the source. */
    final boolean usesLibrary;

    SuspectRanking(
            RecordedFacts facts,
            SourceLocator source,
            DetectedFailure failure,
            @Nullable SuspectNodeAction step,
            ReplayEvidence replays) {
        this.facts = facts;
        this.source = source;
        this.failure = failure;
        this.step = step;
        this.replays = replays;
        this.usesLibrary =
                (!facts.messages().isEmpty()
                                || !LeadershipPeriod.upTo(facts.roles(), Long.MAX_VALUE).isEmpty())
                        && !source.hasRaft();
    }

    /**
     * @param blocked where the threads of a stuck node stand
     * @param differences those of a stall
     */
    List<Pointer> best(
            List<NodeExceptionTriage.Found> exceptions,
            List<Pointer> blocked,
            List<Diagnosis.Difference> differences) {
        List<Pointer> thrown =
                exceptions.stream()
                        .filter(one -> one.trace().isSuspicious())
                        .map(NodeExceptionTriage.Found::places)
                        .filter(places -> !places.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        List<Pointer> printed =
                differences.stream()
                        .filter(one ->
                                one.peer().isEmpty()
                                        && one.count() > 0
                                        && (step == null || step.node().equals(one.node())))
                        .limit(1)
                        .flatMap(one ->
                                source.printing(
                                        one.words(),
                                        "has the words that " + one.node() + " has printed"))
                        .toList();
        List<Pointer> errors =
                printed.stream()
                        .filter(place -> NodeOutputExcerpts.isAlarming(place.text()))
                        .toList();
        List<Pointer> changed = replays.placesOfChange(source);
        List<Pointer> guessed =
                blocked.isEmpty() && !(replays.blamesMissingSync() && !changed.isEmpty())
                        ? guess(printed)
                        : List.of();
        List<List<Pointer>> ranked =
                List.of(
                        replays.blamesMissingSync() ? changed : List.of(),
                        blocked,
                        stepPrecedes(exceptions) ? List.of() : thrown,
                        isOmission() ? List.of() : errors,
                        guessed,
                        changed,
                        thrown,
                        errors);
        List<Pointer> best = new ArrayList<>();
        for (Pointer place : Iterables.concat(ranked)) {
            if (best.size() < POINTERS_MAX
                    && best.stream().noneMatch(other -> isSame(place, other))) {
                best.add(place);
            }
        }
        return best;
    }

    private static boolean isSame(Pointer one, Pointer other) {
        return one.file().equals(other.file())
                && one.function().equals(other.function())
                && Math.abs(one.line() - other.line()) < SAME_PLACE_LINES;
    }

    /** Code that does not run prints nothing, so a printed line only shows a consequence. */
    private boolean isOmission() {
        return step != null && step.concerns().contains(SourcePattern.ELECTION_TIMER);
    }

    private List<Pointer> guess(List<Pointer> printed) {
        if (step == null) {
            return List.of();
        }
        RangeSet<Long> moments = NodeOutputExcerpts.momentsOf(step.node(), step.messages());
        FaultSpan ending = step.ending();
        if (ending != null && ending.healedNanos() > 0) {
            moments.add(
                    Range.closed(
                            ending.askedNanos(),
                            ending.healedNanos() + NodeOutputExcerpts.STAMP_NANOS));
        }
        List<Pointer> senders = replays.stackOfSend(source);
        List<Pointer> observed =
                Streams.concat(
                                printed.stream(),
                                senders.stream(),
                                NodeOutputExcerpts.plain(
                                                facts,
                                                line ->
                                                        line.node().equals(step.node())
                                                                && moments.contains(line.nanos()))
                                        .stream()
                                        .limit(LINES_MAX)
                                        .flatMap(line -> source.printing(line.text(), "")))
                        .toList();
        List<Pointer> places = new ArrayList<>();
        // Only a wrong term is sure to come from the function that sends. Other mistakes lie
        // earlier.
        if (step.concerns().indexOf(SourcePattern.UNCHECKED_SENDER) == 0 && !senders.isEmpty()) {
            places.add(senders.getFirst().because("sent this message"));
        }
        for (SourcePattern sourcePattern :
                replays.blamesMissingSync() ? List.of(SourcePattern.UNSYNCED) : step.concerns()) {
            boolean isPossible =
                    (!usesLibrary || OF_SERVERS.contains(sourcePattern))
                            && !(sourcePattern == SourcePattern.UNSYNCED
                                    && replays.excludesMissingSync());
            SourceLocator.Guess guess =
                    isPossible && places.isEmpty() ? source.of(sourcePattern, observed) : null;
            if (guess != null && guess.isClear()) {
                places.add(guess.place().because("probably " + guess.place().reason()));
            }
        }
        return List.copyOf(places);
    }

    /**
     * An exception is a better lead than a step that is only likely, unless it follows that step.
     */
    private boolean stepPrecedes(List<NodeExceptionTriage.Found> exceptions) {
        return step != null
                && !(failure.isOfProcess() && step.rule().equals(failure.rule()))
                && (step.isProven()
                        || failure.isOfProcess()
                        || exceptions.stream()
                                .map(NodeExceptionTriage.Found::trace)
                                .noneMatch(this::precedesStep));
    }

    private boolean precedesStep(Diagnosis.Trace trace) {
        Double seconds = trace.seconds();
        return trace.isSuspicious()
                && (seconds == null || step == null || seconds < step.nanos() / 1e9);
    }
}
