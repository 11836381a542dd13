package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Pointer;
import raft.harness.explain.why.Diagnosis.Trace;
import raft.harness.explain.why.RecordedFacts.Thrown;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups the exceptions of the nodes, and decides which of them may have caused a failure. */
public final class NodeExceptionTriage {

    private static final int EXCEPTIONS_MAX = 20;

    /** Faults provoke these in every program. */
    private static final Pattern OF_NETWORK =
            Pattern.compile(
                    "(?i)connect|socket|broken ?pipe|timeout|timed"
                        + " out|EOF|unavailable|unreachable|refused|deadline|cancel|interrupt|ECONN");

    /** These are mistakes even if they name a socket or a timeout. */
    private static final Pattern OF_CODE =
            Pattern.compile("(?:Attribute|Name|Type|Key|Reference|UnboundLocal)Error|NullPointer");

    /**
     * @param places its frames in the user's source, the innermost first
     */
    record Found(Trace trace, List<Pointer> places) {}

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final DetectedFailure failure;

    /** The node in question, or "". */
    private final String node;

    NodeExceptionTriage(IndexedEvidence evidence, DetectedFailure failure, String node) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.failure = failure;
        this.node = node;
    }

    /** Returns the different exceptions of a run without a verdict, the suspicious ones first. */
    public static List<Trace> withoutVerdict(List<Thrown> all, @Nullable SourceProject project) {
        SourceLocator source =
                project == null || all.isEmpty() ? null : new SourceLocator(project, Map.of());
        return grouped(
                        all,
                        same ->
                                same.stream()
                                        .filter(one -> one.isUncaught() && !isOfNetwork(one))
                                        .findFirst(),
                        source)
                .stream()
                .map(Found::trace)
                .toList();
    }

    /**
     * Returns the different exceptions. Suspicious ones come first, above all those of the node in
     * question.
     *
     * @param source null if there is none
     */
    List<Found> all(@Nullable SourceLocator source) {
        List<Thrown> ordered =
                RemoteExceptionFilter.own(facts.exceptions()).stream()
                        .sorted(
                                Comparator.comparing((Thrown one) -> !one.node().equals(node))
                                        .thenComparing(one -> !isFatal(one))
                                        .thenComparingLong(Thrown::nanos))
                        .toList();
        return grouped(
                ordered,
                same ->
                        same.stream()
                                .filter(this::mayBeCause)
                                .findFirst()
                                .filter(one -> isFatal(one) || !isRoutine(same)),
                source);
    }

    /**
     * @param suspect picks the exception that may be a cause, among those that are alike
     */
    private static List<Found> grouped(
            List<Thrown> all,
            Function<List<Thrown>, Optional<Thrown>> suspect,
            @Nullable SourceLocator source) {
        return all.stream()
                .collect(
                        Collectors.groupingBy(
                                NodeExceptionTriage::likeness,
                                LinkedHashMap::new,
                                Collectors.toList()))
                .values()
                .stream()
                .map(same -> found(same, suspect.apply(same).orElse(null), source))
                .sorted(Comparator.comparing(found -> !found.trace.isSuspicious()))
                .limit(EXCEPTIONS_MAX)
                .toList();
    }

    private static List<Object> likeness(Thrown thrown) {
        return List.of(
                thrown.words().replaceAll("\\d+", ""),
                StackTraceParser.of(thrown.trace()).stream().limit(1).toList());
    }

    private static boolean isOfNetwork(Thrown thrown) {
        return OF_NETWORK.matcher(thrown.words()).find() && !OF_CODE.matcher(thrown.words()).find();
    }

    /** A judge quotes the exception that has ended a process. */
    private boolean isFatal(Thrown thrown) {
        return failure.isOfProcess()
                && facts.failures().stream()
                        .anyMatch(
                                one -> one.isOfProcess() && one.finding().contains(thrown.words()));
    }

    private boolean mayHaveEndedProcess(Thrown thrown) {
        return failure.isOfProcess()
                && thrown.isUncaught()
                && thrown.nanos() > failure.toNanos() - FailureDiagnoser.JUDGES_LAG_NANOS;
    }

    private boolean mayBeCause(Thrown thrown) {
        if (isFatal(thrown)) {
            return true;
        }
        long nanos = thrown.nanos();
        if (nanos > failure.toNanos() + NodeOutputExcerpts.AFTER_NANOS
                || (isOfNetwork(thrown) && !mayHaveEndedProcess(thrown))) {
            return false;
        }
        if (nanos == Thrown.UNKNOWN_TIME
                || !(failure.isOfProcess() || failure.rule().isLiveness())) {
            return thrown.isUncaught();
        }
        // A restart brings a dead thread back.
        if (!(node.isEmpty() || node.equals(thrown.node()))
                || facts.restarted(thrown.node(), nanos, failure.toNanos())) {
            return false;
        }
        return thrown.isUncaught()
                || (!node.isEmpty()
                        && !evidence.wasWell(
                                node,
                                nanos + BrokenRuleCauseFinder.DELIVERY_LAG_NANOS,
                                failure.toNanos()));
    }

    /**
     * Returns whether such an exception also came while all was well: before the first fault, or
     * again and again.
     */
    private boolean isRoutine(List<Thrown> same) {
        long calmNanos =
                facts.faults().stream()
                        .mapToLong(FaultSpan::askedNanos)
                        .reduce(failure.fromNanos(), Math::min);
        for (String one : facts.nodes()) {
            LongSummaryStatistics times =
                    same.stream()
                            .filter(thrown ->
                                    thrown.node().equals(one)
                                            && thrown.nanos() != Thrown.UNKNOWN_TIME)
                            .mapToLong(Thrown::nanos)
                            .summaryStatistics();
            if (times.getCount() == 0) {
                continue;
            }
            boolean recurs = !facts.restarted(one, times.getMin(), times.getMax());
            long untilNanos =
                    recurs
                            ? Math.max(calmNanos, Math.min(times.getMax(), failure.fromNanos()))
                            : calmNanos;
            if (evidence.wasWell(
                    one, times.getMin() + NodeOutputExcerpts.AFTER_NANOS, untilNanos)) {
                return true;
            }
        }
        return false;
    }

    private static Found found(
            List<Thrown> same, @Nullable Thrown suspect, @Nullable SourceLocator source) {
        Thrown first = suspect == null ? same.getFirst() : suspect;
        List<StackTraceParser.Frame> frames =
                StackTraceParser.withoutLogging(StackTraceParser.of(first.trace()));
        List<Pointer> own = source == null ? List.of() : source.of(frames);
        StackTraceParser.Frame inner =
                frames.stream()
                        .min(
                                Comparator.comparing((StackTraceParser.Frame frame) ->
                                        frame.isOfLibrary() && !frame.isOfRaft()))
                        .orElse(null);
        // The frame of a Raft library says more than the line that has called it.
        boolean lacksSource =
                inner != null
                        && source != null
                        && !inner.function().isEmpty()
                        && source.all(List.of(inner)).isEmpty()
                        && inner.isOfRaft();
        List<Pointer> places =
                inner != null && lacksSource
                        ? Stream.concat(
                                        Stream.of(inner.pointer(SourceLocator.THREW)),
                                        own.stream()
                                                .limit(1)
                                                .map(place ->
                                                        place.because("is further up its stack")))
                                .toList()
                        : own;
        // The folders in a stack are those of a build or a container, and may not exist here.
        String place =
                !places.isEmpty()
                        ? places.getFirst().file() + ":" + places.getFirst().line()
                        : Objects.toString(inner, "").replaceFirst(".*/", "");
        Double seconds = first.nanos() == Thrown.UNKNOWN_TIME ? null : first.nanos() / 1e9;
        return new Found(
                new Trace(
                        seconds,
                        first.node(),
                        SentenceFormat.harmless(first.words()),
                        SentenceFormat.harmless(place),
                        same.size(),
                        suspect != null),
                places);
    }
}
