package raft.harness.explain.why;

import com.google.common.collect.RangeSet;
import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Ranks the places in the source. What was observed comes first: stacks, exceptions, and the
 * statements that printed an error. A guess from names follows, and a second one only if it is
 * clear and nothing was observed.
 */
final class Leads {
    private static final int POINTERS_MAX = 3;
    private static final int LINES_MAX = 20;

    /** Two places of one function count as one if they are about this close. */
    private static final int SAME_PLACE_LINES = 40;

    /** The duties that a server around a Raft library has itself. */
    private static final List<Concern> OF_SERVERS =
            List.of(Concern.READ, Concern.APPLY, Concern.REFUSE_CLIENT, Concern.SNAPSHOT);

    private final Facts facts;
    private final Pointers source;
    private final Failure failure;
    private final @Nullable Step step;
    private final ReplayFindings replays;

    /** Whether the nodes run a Raft that is not in the source. */
    final boolean usesLibrary;

    Leads(
            Facts facts,
            Pointers source,
            Failure failure,
            @Nullable Step step,
            ReplayFindings replays) {
        this.facts = facts;
        this.source = source;
        this.failure = failure;
        this.step = step;
        this.replays = replays;
        this.usesLibrary =
                (!facts.messages().isEmpty()
                                || !Leadership.upTo(facts.roles(), Long.MAX_VALUE).isEmpty())
                        && !source.hasRaft();
    }

    /**
     * @param blocked where the threads of a stuck node stand
     * @param differences those of a stall
     */
    List<Pointer> best(
            List<Exceptions.Found> exceptions,
            List<Pointer> blocked,
            List<Diagnosis.Difference> differences) {
        List<Pointer> thrown =
                exceptions.stream()
                        .filter(one -> one.trace().isSuspicious())
                        .map(Exceptions.Found::places)
                        .filter(places -> !places.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        List<Pointer> printed =
                differences.stream()
                        .filter(
                                one ->
                                        one.peer().isEmpty()
                                                && one.count() > 0
                                                && (step == null || step.node().equals(one.node())))
                        .limit(1)
                        .flatMap(
                                one ->
                                        source.printing(
                                                one.words(),
                                                "has the words that "
                                                        + one.node()
                                                        + " keeps printing"))
                        .toList();
        List<Pointer> changed = replays.placesOfChange(source);
        // The place of a crash is often only where a wrong value was used.
        boolean isObserved =
                !((thrown.isEmpty() || failure.isOfProcess())
                        && printed.isEmpty()
                        && changed.isEmpty());
        List<Pointer> guessed =
                blocked.isEmpty() && !(replays.needsDataLoss() && !changed.isEmpty())
                        ? guesses(printed, isObserved ? 1 : 2)
                        : List.of();
        List<List<Pointer>> ranked =
                List.of(
                        replays.needsDataLoss() ? changed : List.of(),
                        blocked,
                        stepPrecedes(exceptions) ? List.of() : thrown,
                        printed.stream()
                                .filter(place -> OwnWords.isAlarming(place.text()))
                                .toList(),
                        guessed,
                        changed,
                        thrown,
                        printed);
        Set<List<Object>> functions = new HashSet<>();
        return ranked.stream()
                .flatMap(List::stream)
                .filter(
                        place ->
                                functions.add(
                                        List.of(
                                                place.file(),
                                                place.function(),
                                                place.line() / SAME_PLACE_LINES)))
                .limit(POINTERS_MAX)
                .toList();
    }

    private List<Pointer> guesses(List<Pointer> printed, int countMax) {
        if (step == null) {
            return List.of();
        }
        RangeSet<Long> moments = OwnWords.momentsOf(step.node(), step.messages());
        List<Pointer> senders = replays.stackOfSend(source);
        List<Pointer> observed =
                Streams.concat(
                                printed.stream(),
                                senders.stream(),
                                OwnWords.plain(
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
        if (step.concerns().indexOf(Concern.UNCHECKED_SENDER) == 0 && !senders.isEmpty()) {
            places.add(senders.getFirst().because("sent this message"));
        }
        for (Concern concern :
                replays.needsDataLoss() ? List.of(Concern.UNSYNCED) : step.concerns()) {
            boolean isPossible =
                    (!usesLibrary || OF_SERVERS.contains(concern))
                            && !(concern == Concern.UNSYNCED && replays.needsOnlyKill());
            Pointers.Guess guess =
                    isPossible && places.size() < countMax ? source.of(concern, observed) : null;
            if (guess != null
                    && (guess.isClear()
                            || ((places.isEmpty() || failure.isOfProcess()) && !usesLibrary))) {
                places.add(guess.place());
            }
        }
        return places;
    }

    /**
     * An exception is a better lead than a step that is only likely, unless it follows that step.
     */
    private boolean stepPrecedes(List<Exceptions.Found> exceptions) {
        return step != null
                && !(failure.isOfProcess() && step.rule().equals(failure.rule()))
                && (step.isProven()
                        || failure.isOfProcess()
                        || exceptions.stream()
                                .map(Exceptions.Found::trace)
                                .noneMatch(this::precedesStep));
    }

    private boolean precedesStep(Diagnosis.Trace trace) {
        Double seconds = trace.seconds();
        return trace.isSuspicious()
                && (seconds == null || step == null || seconds < step.nanos() / 1e9);
    }
}
