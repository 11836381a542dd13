package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Ranks the places in the source that a step, the exceptions and the stacks point to. */
final class Leads {
    private static final int POINTERS_MAX = 3;

    /** Two places of one function count as one if they are about this close. */
    private static final int SAME_PLACE_LINES = 40;

    /** The duties that a server around a Raft library has itself. */
    private static final List<Concern> OF_SERVERS =
            List.of(Concern.READ, Concern.APPLY, Concern.REFUSE_CLIENT, Concern.SNAPSHOT);

    private final Pointers source;
    private final Failure failure;
    private final @Nullable Step step;
    private final boolean usesLibrary;

    /**
     * @param usesLibrary whether the nodes run a Raft that is not in the source
     */
    Leads(Pointers source, Failure failure, @Nullable Step step, boolean usesLibrary) {
        this.source = source;
        this.failure = failure;
        this.step = step;
        this.usesLibrary = usesLibrary;
    }

    /**
     * An exception is a better lead than a step that is only likely, unless it follows that step.
     */
    List<Pointer> best(List<Exceptions.Found> exceptions, List<Diagnosis.Stack> stacks) {
        List<Pointer> blockers = Stacks.blockers(stacks);
        List<Pointer> ofStep =
                step == null || !blockers.isEmpty()
                        ? List.of()
                        : step.concerns().stream()
                                .map(this::place)
                                .filter(Objects::nonNull)
                                .toList();
        List<Pointer> thrown =
                exceptions.stream()
                        .filter(one -> one.trace().isSuspicious())
                        .map(Exceptions.Found::places)
                        .filter(places -> !places.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        boolean stepLeads =
                step != null
                        && !(failure.isOfProcess() && step.rule().equals(failure.rule()))
                        && (step.isProven()
                                || failure.isOfProcess()
                                || exceptions.stream()
                                        .map(Exceptions.Found::trace)
                                        .noneMatch(this::precedesStep));
        Set<List<Object>> functions = new HashSet<>();
        return Stream.of(
                        blockers.stream(),
                        ofStep.stream().limit(stepLeads ? POINTERS_MAX - 1 : 0),
                        thrown.stream(),
                        ofStep.stream())
                .flatMap(some -> some)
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

    private @Nullable Pointer place(Concern concern) {
        Pointer place = !usesLibrary || OF_SERVERS.contains(concern) ? source.of(concern) : null;
        return place != null && usesLibrary
                ? place.because(place.reason() + ", perhaps through a library")
                : place;
    }

    private boolean precedesStep(Diagnosis.Trace trace) {
        Double seconds = trace.seconds();
        return trace.isSuspicious()
                && (seconds == null || step == null || seconds < step.nanos() / 1e9);
    }
}
