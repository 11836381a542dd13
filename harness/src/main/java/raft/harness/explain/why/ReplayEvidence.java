package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.FileChange;
import raft.harness.cluster.LossSeverity;
import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The evidence that deterministic replays add to a diagnosis: the file changes that a fault has
 * hit, and the results of {@link ReplayExperiment}s.
 */
final class ReplayEvidence {
    private static final long MILLI = 1_000_000;
    private static final int FILES_MAX = 2;
    private static final int FRAMES_MAX = 3;
    private static final String ONLY_SIMULATED = "Only virtual time has shown this: ";

    /** These functions only move bytes. */
    private static final Pattern SENDER = Pattern.compile("(?i)_*(?:send|write|flush|call|encode)");

    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final @Nullable SuspectNodeAction step;

    /** Those of one end of one node, oldest first. Minor ones come last. */
    private final List<FileChange> changes;

    /**
     * @param ending the fault after which a node may have forgotten something
     */
    ReplayEvidence(
            IndexedEvidence evidence,
            DetectedFailure failure,
            @Nullable SuspectNodeAction step,
            @Nullable FaultSpan ending) {
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.step = step;
        long untilNanos = step == null ? failure.toNanos() : step.nanos();
        List<FileChange> relevant =
                facts.fileChanges().stream()
                        .filter(change ->
                                change.endMicros() * 1000 <= untilNanos + MILLI
                                        && isRelevant(change, ending))
                        .toList();
        FileChange last =
                relevant.stream().max(Comparator.comparingLong(FileChange::endMicros)).orElse(null);
        this.changes =
                relevant.stream()
                        .filter(change ->
                                last != null
                                        && change.node().equals(last.node())
                                        && change.endMicros() == last.endMicros())
                        .sorted(
                                Comparator.comparing(ReplayEvidence::isMinor)
                                        .thenComparingLong(FileChange::micros)
                                        .thenComparingLong(FileChange::number))
                        .toList();
    }

    /** Nodes often create and delete files that do not matter, such as locks. */
    private static boolean isMinor(FileChange change) {
        return change.fate() == FileChange.Fate.UNDONE
                && !List.of("write", "rename").contains(change.verb());
    }

    private boolean isOfStep(FileChange change) {
        return step != null && step.node().equals(change.node());
    }

    private boolean isRelevant(FileChange change, @Nullable FaultSpan ending) {
        boolean isUndone = change.fate() == FileChange.Fate.UNDONE;
        // What another node loses may only set the scene. So may a loss long before a stall.
        if (needsDataLoss() && (step == null || step.behaviour() == null || ending != null)) {
            return isUndone && (step == null || isOfStep(change));
        }
        long nanos = change.endMicros() * 1000;
        return ending != null
                && isOfStep(change)
                && nanos >= ending.askedNanos() - MILLI
                && nanos <= ending.installedNanos() + MILLI
                && !(isUndone && needsOnlyKill());
    }

    private Stream<ReplayExperiment> experiments(ReplayExperiment.Kind kind) {
        return facts.experiments().stream().filter(one -> one.kind() == kind);
    }

    /**
     * Returns whether the failure needs the loss of data, and the node in question has lost some.
     */
    boolean blamesMissingSync() {
        return needsDataLoss() && !changes.isEmpty();
    }

    /** In virtual time, the lab knows each loss. */
    boolean excludesMissingSync() {
        return needsOnlyKill() || (needsDataLoss() && changes.isEmpty());
    }

    private boolean needsDataLoss() {
        return experiments(ReplayExperiment.Kind.WITHOUT_DATA_LOSS)
                .anyMatch(one -> !one.hasFailed());
    }

    private boolean needsOnlyKill() {
        return experiments(ReplayExperiment.Kind.WITHOUT_DATA_LOSS)
                .anyMatch(ReplayExperiment::hasFailed);
    }

    /** Returns the change whose stack would tell most, or null. */
    @Nullable FileChange suspect() {
        return changes.stream()
                .filter(change -> change.fate() != FileChange.Fate.BEGUN)
                .findFirst()
                .orElse(null);
    }

    /** Returns where a replay should take a stack, or null. */
    @Nullable Breakpoint breakpoint(long beginNanos) {
        FileChange change = suspect();
        if (change != null) {
            // A write to mapped memory is no call, so nothing can stop at it.
            return change.number() == 0
                    ? null
                    : new Breakpoint(
                            change.node(),
                            Set.of(Breakpoint.Call.CHANGE),
                            Breakpoint.ANY_NODE,
                            0,
                            change.number(),
                            change.micros() * 1000);
        }
        SentMessage sent = wrongMessage();
        // The start of a cluster is over before it takes an intervention.
        if (sent == null || sent.nanos() <= MILLI) {
            return null;
        }
        // The lab stamps a message a little late, so only one that is alone can be found again.
        long earlierNanos = Math.max(sent.nanos() - MILLI, messages.previousNanos(sent));
        return earlierNanos >= sent.nanos()
                ? null
                : new Breakpoint(
                        sent.from(),
                        Set.of(Breakpoint.Call.SEND),
                        sent.to(),
                        beginNanos + earlierNanos + 1_000,
                        0,
                        earlierNanos);
    }

    private @Nullable SentMessage wrongMessage() {
        return step == null
                ? null
                : step.messages().reversed().stream()
                        .filter(sent -> sent.from().equals(step.node()))
                        .findFirst()
                        .orElse(null);
    }

    /** Names the files and their changes, or returns "". */
    String files() {
        FileChange first = suspect();
        if (first == null) {
            return "";
        }
        if (first.fate() == FileChange.Fate.PREVENTED) {
            return "%s ended before it could %s %s.%s"
                    .formatted(
                            first.node(),
                            first.verb(),
                            file(first),
                            changes.getFirst().equals(first)
                                    ? ""
                                    : " Its previous change was to %s %s."
                                            .formatted(
                                                    changes.getFirst().verb(),
                                                    file(changes.getFirst())));
        }
        List<String> undone =
                changes.stream()
                        .filter(change -> change.fate() == FileChange.Fate.UNDONE)
                        .map(this::undone)
                        .toList();
        return "At the power loss, %s had not synced %s%s.%s"
                .formatted(
                        first.node(),
                        SentenceFormat.list(undone.stream().limit(FILES_MAX).toList()),
                        undone.size() > FILES_MAX ? ", among others" : "",
                        whatWasKept());
    }

    /** Says nothing if a plain loss fails too. */
    private String whatWasKept() {
        if (MildestPowerLoss.of(facts.experiments()) == LossSeverity.WHOLE) {
            return "";
        }
        for (FileChange change : changes) {
            if (change.loss() == LossSeverity.TORN) {
                return " The disk kept only the start of a write to %s.".formatted(file(change));
            }
            if (change.loss() == LossSeverity.REORDERED) {
                return " %s has a gap: the disk kept later data or a later size."
                        .formatted(file(change));
            }
        }
        return "";
    }

    private String file(FileChange change) {
        SourceProject project = facts.project();
        return SentenceFormat.harmless(
                project == null ? change.path() : change.path().replace(project.root() + "/", ""));
    }

    private String undone(FileChange change) {
        // Times count from the first request.
        boolean isEarly = change.micros() < 0;
        String time = SentenceFormat.time(Math.max(0, change.micros()) * 1000);
        if (change.verb().equals("write")) {
            return "its writes to %s since %s"
                    .formatted(file(change), isEarly ? "the cluster started" : time);
        }
        return "its %s of %s %s"
                .formatted(
                        noun(change),
                        file(change),
                        isEarly ? "while the cluster started" : "at " + time);
    }

    private static String noun(FileChange change) {
        return switch (change.verb()) {
            case "create" -> "creation";
            case "delete" -> "deletion";
            case "truncate" -> "truncation";
            case "extend" -> "extension";
            default -> change.verb();
        };
    }

    /**
     * Returns the frames in the user's source at which the step's message was sent, above its
     * transport.
     */
    List<Pointer> stackOfSend(SourceLocator source) {
        SentMessage sent = wrongMessage();
        return sent == null
                ? List.of()
                : source
                        .all(frames(ReplayExperiment.Kind.STACK_AT_SEND, sent.from(), source))
                        .stream()
                        .dropWhile(place ->
                                RaftFunctionNamePatterns.isTransport(place.file())
                                        || SENDER.matcher(place.function()).matches())
                        .toList();
    }

    /** Returns the places that made the change which {@link #files} names first. */
    List<Pointer> placesOfChange(SourceLocator source) {
        FileChange change = suspect();
        if (change == null) {
            return List.of();
        }
        String deed =
                change.fate() == FileChange.Fate.UNDONE
                        ? "made the " + noun(change) + " that was lost"
                        : "was about to " + change.verb() + " that file";
        List<Pointer> places =
                source.of(frames(ReplayExperiment.Kind.STACK_AT_CHANGE, change.node(), source));
        return Stream.concat(
                        places.stream().limit(1).map(place -> place.because(deed)),
                        places.stream().skip(1))
                .toList();
    }

    private List<StackTraceParser.Frame> frames(
            ReplayExperiment.Kind kind, String node, SourceLocator source) {
        return experiments(kind)
                .filter(one -> one.subject().equals(node))
                .findFirst()
                .map(one -> ThreadDumpParser.ofWriter(one.stacks(), source))
                .orElse(List.of());
    }

    /** Says what the experiments have shown, one sentence each. */
    List<String> sentences(@Nullable SourceLocator source) {
        List<String> all = new ArrayList<>();
        experiments(ReplayExperiment.Kind.REAL_TIME)
                .forEach(one ->
                        all.add(
                                one.hasFailed()
                                        ? "The same schedule also fails in real time."
                                        : passInRealTime()));
        experiments(ReplayExperiment.Kind.REAL_TIME_UNFINISHED)
                .forEach(_ ->
                        all.add(
                                ONLY_SIMULATED
                                        + "a run in real time lacked one of its faults, or"
                                        + " ended in another way."));
        experiments(ReplayExperiment.Kind.WITHOUT_DATA_LOSS)
                .forEach(one ->
                        all.add(
                                "With a plain kill in place of each power loss, the run "
                                        + (one.hasFailed() ? "fails too." : "passes.")));
        LossSeverity mildest = MildestPowerLoss.of(facts.experiments());
        if (mildest != null) {
            all.add(MildestPowerLoss.sentence(mildest));
        }
        List<String> needed = faults(false);
        if (!needed.isEmpty()) {
            all.add(
                    "The run passes without "
                            + (needed.size() > 1 ? "any one of " : "")
                            + SentenceFormat.list(needed)
                            + ".");
        }
        List<String> needless = faults(true);
        if (!needless.isEmpty()) {
            all.add(
                    "It still fails without "
                            + (needless.size() > 1 ? "any one of " : "")
                            + SentenceFormat.list(needless)
                            + ".");
        }
        List<Pointer> stack = source == null ? List.of() : stackOfSend(source);
        SentMessage sent = wrongMessage();
        if (sent != null && !stack.isEmpty()) {
            all.add(
                    "%s sent its %s from %s."
                            .formatted(
                                    sent.from(),
                                    SentenceFormat.harmless(sent.label()),
                                    Diagnosis.Stack.chain(
                                            stack.stream().limit(FRAMES_MAX).toList())));
        }
        return all;
    }

    private String passInRealTime() {
        LossSeverity mildest = MildestPowerLoss.of(facts.experiments());
        return ONLY_SIMULATED
                + "the same schedule passed one run in real time"
                + (mildest == null || mildest == LossSeverity.WHOLE
                        ? ". It may need rare timing, or virtual time may differ from a real"
                                + " machine."
                        : ", where the lab tears no write.");
    }

    private List<String> faults(boolean hasFailed) {
        return facts.faults().stream()
                .filter(fault ->
                        experiments(ReplayExperiment.Kind.WITHOUT_FAULT)
                                .anyMatch(one ->
                                        one.subject().equals(fault.name())
                                                && one.hasFailed() == hasFailed))
                .map(fault ->
                        String.format(
                                Locale.ROOT, "%s (%.1f s)", fault.kind(), fault.askedNanos() / 1e9))
                .toList();
    }
}
