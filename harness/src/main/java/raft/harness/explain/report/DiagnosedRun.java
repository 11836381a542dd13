package raft.harness.explain.report;

import com.google.common.collect.Lists;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.WrongAnswer;
import raft.checker.WrongAnswers;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.model.Invariant;
import raft.checker.model.Models;
import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ThreadDumps;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FailureDiagnoser;
import raft.harness.explain.why.LogOrVoteChange;
import raft.harness.explain.why.ObservedRole;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.explain.why.ReplayExperiment;
import raft.harness.explain.why.SentMessage;
import raft.harness.explain.why.StaleReader;
import raft.harness.explain.why.TriggeringEvent;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.judge.StaleReads;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A failed run with its diagnosis. This class reads the run's files for the {@link
 * FailureDiagnoser}.
 *
 * @param failures what the judges found; the one that the diagnosis starts from comes first
 * @param example the operations that show a wrong answer, or null
 * @param breakpoint where a replay in virtual time should take a stack, or null
 * @param trigger where a debugger should stop, or null
 * @param readers the roles of the nodes that gave wrong answers
 */
public record DiagnosedRun(
        Diagnosis diagnosis,
        List<DetectedFailure> failures,
        @Nullable Counterexample example,
        @Nullable Breakpoint breakpoint,
        @Nullable TriggeringEvent trigger,
        Set<StaleReader> readers) {
    /** About what an event or a message takes in memory, with all that is derived from it. */
    private static final long ITEM_BYTES = 2_000;

    /**
     * Explains a run as it was judged. Returns null if it has no failure or no readable history.
     */
    public static @Nullable DiagnosedRun of(Path runFolder) {
        SavedRun run = new SavedRun(runFolder);
        try (HistoryIndex history = HistoryIndex.open(run.history())) {
            return of(run, history, history.header(), Counterexample.of(run, history));
        } catch (IOException e) {
            return null;
        }
    }

    /**
     * Returns null if the run has no failure.
     *
     * @param header names the model by which the history was judged
     * @param example what the checker found, or null
     */
    public static @Nullable DiagnosedRun of(
            SavedRun run,
            HistoryIndex history,
            HistoryHeader header,
            @Nullable Counterexample example) {
        List<DetectedFailure> failures = failures(run, history, example);
        if (failures.isEmpty()) {
            return null;
        }
        RecordedFacts facts = facts(run, history, header, example, failures);
        FailureDiagnoser diagnosisBuilder = new FailureDiagnoser(facts);
        DetectedFailure first = diagnosisBuilder.failure();
        List<DetectedFailure> ordered = new ArrayList<>(List.of(first));
        failures.stream()
                .filter(one -> !one.equals(first) && !one.rule().equals(Rules.NONE))
                .forEach(ordered::add);
        boolean isOther =
                example != null
                        && !diagnosisBuilder.events().isEmpty()
                        && first.toNanos() != example.toNanos();
        return new DiagnosedRun(
                diagnosisBuilder.diagnosis(),
                ordered,
                example != null && isOther
                        ? example.instead(first, diagnosisBuilder.events(), history)
                        : example,
                diagnosisBuilder.breakpoint(run.beginUtcNanos()),
                diagnosisBuilder.trigger(),
                StaleReader.of(
                        facts.roles(), Lists.transform(facts.wrongAnswers(), WrongAnswer::first)));
    }

    /**
     * Returns the signatures of the run, beginning with the one that the diagnosis is about. That
     * one has its name. A broken rule stays first, because it causes the wrong answers after it.
     */
    public List<FindingSignature> named(List<FindingSignature> signatures) {
        Rule told = failures.getFirst().rule();
        FindingSignature first = signatures.getFirst();
        FindingSignature chief =
                signatures.stream()
                        .filter(one -> first.kind() != FindingKind.BROKEN_RULE)
                        .filter(one -> isOf(told, Rules.named(one.rule())))
                        .findFirst()
                        .orElse(first);
        // A signature knows more about a crash, a delivery or an anomaly than the diagnosis.
        boolean isPrecise =
                !chief.place().isEmpty()
                        || !chief.anomaly().isEmpty()
                        || chief.kind() == FindingKind.WRONG_DELIVERY;
        var name = new FindingSignature.Name(diagnosis.name(), diagnosis.blamesOnlyReads());
        return Stream.concat(
                        Stream.of(isPrecise ? chief : chief.named(name)),
                        signatures.stream().filter(one -> !one.equals(chief)))
                .toList();
    }

    private static boolean isOf(Rule told, Rule broken) {
        return told.equals(Rules.NONE) ? broken.isOfHistory() : broken.equals(told);
    }

    /** Returns the checker's proof in words, or "" if the diagnosis has said as much. */
    public String proof() {
        return example == null
                        || !diagnosis.words().equals(example.headline())
                        || !List.of(Diagnosis.Kind.WRONG_ANSWER, Diagnosis.Kind.APPLIED_TWICE)
                                .contains(diagnosis.kind())
                ? ""
                : example.summary().substring(example.headline().length()).strip();
    }

    /** Returns the first finding of each rule that the diagnosis only counts, one sentence each. */
    public List<String> otherFindings() {
        Set<Rule> told = new HashSet<>(Set.of(failures.getFirst().rule()));
        Diagnosis.WrongStep step = diagnosis.step();
        return failures.stream()
                .filter(one ->
                        told.add(one.rule()) && (step == null || !step.words().equals(one.claim())))
                .map(DetectedFailure::claim)
                .toList();
    }

    /** Returns what the judges of a run have found. */
    public static List<DetectedFailure> failures(
            SavedRun run, HistoryIndex history, @Nullable Counterexample example) {
        List<DetectedFailure> found = new ArrayList<>();
        // A broken rule without a recorded time is placed at the end of the history.
        long endNanos = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
        if (example != null) {
            found.add(
                    new DetectedFailure(
                            Rules.NONE,
                            example.headline(),
                            example.node(),
                            example.fromNanos(),
                            example.toNanos(),
                            List.of()));
        }
        for (Results.BrokenRule broken : run.results().brokenRules()) {
            Rule rule = Rules.named(broken.rule());
            long nanos = broken.millis() == -1 ? endNanos : broken.millis() * 1_000_000;
            found.add(
                    new DetectedFailure(
                            rule,
                            broken.finding(),
                            broken.nodes().isEmpty() ? "" : broken.nodes().getFirst(),
                            rule.equals(Rules.AVAILABILITY) ? 0 : nanos,
                            nanos,
                            broken.proof()));
        }
        return found;
    }

    /** Reads all that a run has recorded. */
    public static RecordedFacts facts(
            SavedRun run,
            HistoryIndex history,
            HistoryHeader header,
            @Nullable Counterexample example,
            List<DetectedFailure> failures) {
        int countMax =
                (int) Math.min(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory() / ITEM_BYTES);
        // The check of an invariant has already said all that the events show.
        List<HistoryEvent> events =
                history.size() > countMax || Invariant.named(header.model()) != null
                        ? List.of()
                        : IntStream.range(0, history.size()).mapToObj(history::event).toList();
        long failureMicros =
                failures.stream().mapToLong(DetectedFailure::toNanos).min().orElse(0) / 1000;
        List<RecordedNodeActivity> lanes =
                RecordedNodeActivity.read(run.folder(), failureMicros, Integer.MAX_VALUE, _ -> {});
        SortedMap<String, List<ObservedRole>> roles = new TreeMap<>();
        header.nodes().forEach(node -> roles.put(node, List.of()));
        Map<String, List<LogOrVoteChange>> changes = new TreeMap<>();
        Map<String, List<Long>> starts = new TreeMap<>();
        for (RecordedNodeActivity lane : lanes) {
            roles.put(lane.id(), lane.roles());
            starts.put(lane.id(), lane.startNanos());
            if (lane.changes().items().stream().anyMatch(change -> change.topic().equals("log"))) {
                changes.put(lane.id(), List.copyOf(lane.changes().items()));
            }
        }
        NearFailure<SentMessage> messages =
                NodeMessages.read(
                        run.folder(),
                        List.copyOf(roles.keySet()),
                        history,
                        new NearFailure<>(failureMicros, countMax),
                        _ -> {});
        List<SentMessage> sent = List.copyOf(messages.items());
        boolean isProgram = run.parameters().kind() == ClusterKind.BIN;
        boolean reportsLog =
                isProgram
                        && !changes.isEmpty()
                        && lanes.stream().allMatch(RecordedNodeActivity::reportsState);
        // Logs that a client has sampled are late and have gaps.
        boolean prefersMessages =
                !reportsLog
                        && sent.stream()
                                .anyMatch(
                                        one -> one.gist() != null && !one.gist().terms().isEmpty());
        long lastNanos = sent.isEmpty() ? 0 : sent.getLast().nanos();
        var raw =
                new TrafficAndDiskRecords(
                        run.folder(), RecordedNodeActivity.beginUtcMicros(run.folder()));
        // In a part, an answer that looks wrong may come from a missing write.
        boolean seeksWrongAnswers = example != null && history.part() == null;
        return new RecordedFacts(
                failures,
                events,
                seeksWrongAnswers ? wrongAnswers(run, events, header) : List.of(),
                example == null ? null : example.wrongAnswer(),
                run.faults(history),
                withoutLeader(run),
                roles,
                sent,
                prefersMessages ? Map.of() : changes,
                starts,
                lanes.stream()
                        .flatMap(lane ->
                                lane.logs().stream()
                                        .map(line ->
                                                new RecordedFacts.Printed(
                                                        line.micros() * 1000,
                                                        lane.id(),
                                                        line.text(),
                                                        line.isError())))
                        .toList(),
                lanes.stream().flatMap(lane -> lane.exceptions().stream()).toList(),
                ThreadDumps.read(run.folder(), roles.keySet()),
                raw.links(messages, isProgram),
                raw.fileChanges(roles.keySet()),
                FileFormat.EXPERIMENT_LINES.readLines(
                        run.folder().resolve(ReplayExperiment.FILE), ReplayExperiment.class),
                new RecordedFacts.Coverage(
                        !messages.startsLate() && lastNanos > failureMicros * 1000 - 1_000_000_000,
                        reportsLog,
                        !lanes.isEmpty(),
                        roles.keySet().stream()
                                .anyMatch(node ->
                                        NodeOutput.file(run.folder(), node).toFile().length() > 0),
                        lanes.stream()
                                .allMatch(lane ->
                                        lane.logs().size() < RecordedNodeActivity.LINES_MAX),
                        raw.isFull(messages)),
                SourceProjectFinder.of(run));
    }

    /** If old reads do not explain the violation, the answers that remain without them do. */
    private static List<WrongAnswer> wrongAnswers(
            SavedRun run, List<HistoryEvent> events, HistoryHeader header) {
        List<WrongAnswer> all = wrongAnswers(events, header);
        if (!Boolean.FALSE.equals(run.results().onlyStaleReads())
                || all.stream().anyMatch(one -> one.kind() != WrongAnswer.Kind.STALE_READ)) {
            return all;
        }
        List<WrongAnswer> inexcusable =
                wrongAnswers(StaleReads.without(new History(header, events)).events(), header);
        return inexcusable.isEmpty()
                ? all
                : inexcusable.stream().map(DiagnosedRun::asLasting).toList();
    }

    private static WrongAnswer asLasting(WrongAnswer wrong) {
        if (wrong.kind() != WrongAnswer.Kind.STALE_READ) {
            return wrong;
        }
        return wrong.as(
                wrong.seenAgain() == null
                        ? WrongAnswer.Kind.LOST_WRITE
                        : WrongAnswer.Kind.DISAGREEMENT);
    }

    private static List<WrongAnswer> wrongAnswers(List<HistoryEvent> events, HistoryHeader header) {
        try {
            return WrongAnswers.of(
                    events,
                    Models.startingWith(Models.named(header.model()), header.initial()),
                    Budget.DEFAULT);
        } catch (IllegalArgumentException e) {
            return List.of(); // The model is the user's own, or the history is damaged.
        }
    }

    /** Returns the faults that were meant for the leader, but began while no leader was known. */
    private static Set<String> withoutLeader(SavedRun run) {
        Set<String> names = new HashSet<>();
        for (Results.FaultResult fault : run.results().faults()) {
            String kind = fault.kind();
            boolean forLeader =
                    FaultKind.forLeader().stream().anyMatch(one -> one.label().equals(kind));
            if (forLeader && fault.leaderBefore() == null) {
                names.add(ActiveFault.name(kind, fault.id()));
            }
        }
        return names;
    }
}
