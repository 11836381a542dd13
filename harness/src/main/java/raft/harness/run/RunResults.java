package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.EventLine;
import raft.checker.Verdict;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.ViolationSignatures;
import raft.harness.faults.FaultOutcome;
import raft.harness.judge.Evidence;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.judge.NodeLogs;
import raft.harness.judge.Outage;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.judge.Silences;
import raft.harness.support.files.JsonStrings;
import raft.harness.support.files.Secrets;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Puts the verdict and the numbers of a run into the form of results.json. */
public final class RunResults {
    /** The annotations leave out empty lists, which would come back as null. */
    private static final JsonMapper COPIER =
            JsonMapper.builder().disable(MapperFeature.USE_ANNOTATIONS).build();

    private final JudgedRun judged;
    private final Evidence evidence;
    private final RunRecord record;
    private final Judges.Decision decision;
    private final Secrets secrets;

    /** What the results say besides the evidence and the verdict; see {@link Results}. */
    record Facts(
            Path folder,
            @Nullable String tested,
            String repeat,
            String model,
            List<String> functions,
            List<String> untestedFaults,
            List<String> warnings,
            List<String> selfTest,
            Overheard.@Nullable Reading messages,
            List<String> waived,
            Map<String, Long> situations,
            double secondsToFirstOperation) {
        /** For a run that nobody has asked for certain operations or faults. */
        Facts(
                Path folder,
                @Nullable String tested,
                String repeat,
                String model,
                List<String> warnings,
                Overheard.@Nullable Reading messages) {
            this(
                    folder, tested, repeat, model, List.of(), List.of(), warnings, List.of(),
                    messages, List.of(), Map.of(), -1);
        }
    }

    RunResults(JudgedRun judged, Secrets secrets) {
        this.secrets = secrets;
        this.judged = judged;
        this.evidence = judged.evidence();
        this.record = evidence.record();
        this.decision = judged.decision();
    }

    /** Returns the results of a run in memory, whose nodes have written into this folder. */
    public static Results ofMemory(
            JudgedRun judged, Path folder, Overheard.@Nullable Reading messages) {
        String model = Objects.requireNonNull(judged.evidence().history()).header().model();
        return new RunResults(judged, new Secrets())
                .results(new Facts(folder, null, "", model, List.of(), messages));
    }

    /** Returns the results with other signatures. */
    static Results with(Results results, List<FindingSignature> signatures) {
        ObjectNode json = COPIER.valueToTree(results);
        json.set("signatures", COPIER.valueToTree(signatures));
        return COPIER.treeToValue(json, Results.class);
    }

    /** Returns what was tested, for example "etcd 3.5.16" or the name of an image. */
    static @Nullable String tested(String system, String version, @Nullable String image) {
        return version.isEmpty() ? image : system + " " + version;
    }

    /** Returns the broken rules, except those of the history, which have their own explanation. */
    private List<Results.BrokenRule> brokenRules() {
        return decision.all().stream()
                .filter(one -> one.isViolation() && !one.rule().isOfHistory())
                .map(one -> Results.BrokenRule.of(one, millisOf(one)))
                .distinct()
                .toList();
    }

    private long millisOf(Judgment broken) {
        // A run whose cluster did not start has no times.
        if (broken.millis() >= 0 && (evidence.history() != null || evidence.startMillis() > 0)) {
            return broken.millis() - evidence.startMillis();
        }
        return broken.rule().equals(Rules.CRASH) ? millis(record.crashNanos) : -1;
    }

    /**
     * Returns the reasons for the verdict, the worst one first. Leaves out the checker's
     * explanation and the gates, because {@link Results} has separate fields for them.
     */
    private List<String> reasons() {
        return Judgment.worstFirst(decision.all()).stream()
                .filter(one -> one.outcome().compareTo(Outcome.INSUFFICIENT_EVIDENCE) > 0)
                .filter(one -> !one.isViolation() || !one.rule().isOfHistory())
                .map(Judgment::words)
                .distinct()
                .toList();
    }

    /** Returns the results, without the secrets that the judges have quoted. */
    Results results(Facts run) {
        Results results = unmasked(run);
        if (secrets.isEmpty()) {
            return results;
        }
        JsonNode clear = COPIER.valueToTree(results);
        // Programs read these, and the labels, which have no spaces.
        List<String> exact = new ArrayList<>(List.of(results.run(), results.repeat()));
        results.brokenRules().forEach(broken -> exact.add(broken.rule()));
        JsonNode masked =
                JsonStrings.map(
                        clear,
                        text ->
                                exact.contains(text) || !text.contains(" ")
                                        ? text
                                        : secrets.mask(text));
        return masked.equals(clear) ? results : COPIER.treeToValue(masked, Results.class);
    }

    private Results unmasked(Facts run) {
        Verdict verdict = decision.checked();
        Verdict.Explanation explanation =
                verdict instanceof Verdict.Violation violation ? violation.explanation() : null;
        return new Results(
                decision.verdict().outcome().label(),
                record.invokedCount(),
                record.totalNanos() / 1e9,
                run.secondsToFirstOperation,
                run.folder.toString(),
                run.tested,
                explanation == null ? null : explanation.summary(),
                explanation == null ? null : EventLine.all(explanation.events()),
                Results.eventsOf(explanation),
                Results.wrongAnswer(explanation),
                Results.isolation(run.model),
                null,
                Results.AnomalyResult.of(explanation),
                reasons(),
                brokenRules(),
                switch (verdict) {
                    case Verdict.Valid ignored -> "valid";
                    case Verdict.Violation ignored -> "violation";
                    case Verdict.Unknown unknown ->
                            unknown.operationCount() == 0 ? "not-checked" : "unknown";
                },
                judged.checkSeconds(),
                judged.gates().stream()
                        .map(gate ->
                                new Results.GateResult(gate.name(), gate.passed(), gate.words()))
                        .toList(),
                counts(),
                new TreeMap<>(record.errors()),
                record.overlappedShare(),
                record.faults().stream().map(this::faultResult).toList(),
                record.leaderChanges().stream()
                        .map(change ->
                                new Results.LeaderResult(
                                        millis(change.timeNanos()), change.leader(), change.term()))
                        .toList(),
                new Results.Availability(
                        millis(record.firstOkNanos()),
                        millis(record.outages().any().longestNanos()),
                        millis(record.outages().any().recoveryNanos()),
                        apart(record.outages().writes()),
                        apart(record.outages().reads())),
                run.repeat,
                run.functions.equals(List.of("read", "write")) ? List.of("cas") : List.of(),
                // Faults that did not run matter only to a verdict that found nothing.
                decision.verdict().outcome().compareTo(Outcome.INSUFFICIENT_EVIDENCE) <= 0
                        ? run.untestedFaults
                        : List.of(),
                Stream.of(logWarnings(), record.laggards().warnings(), run.warnings)
                        .flatMap(List::stream)
                        .toList(),
                stuckNodes(),
                run.selfTest,
                run.messages,
                run.waived,
                judged.onlyStaleReads(),
                run.situations,
                signatures(judged.onlyStaleReads()),
                FaultTotals.of(record));
    }

    /** A process may end without a stack trace. Its last output then names the place. */
    private List<FindingSignature> signatures(@Nullable Boolean onlyStaleReads) {
        NodeLogs logs = evidence.nodeLogs();
        boolean hasTrace = decision.all().stream().anyMatch(one -> !one.trace().isEmpty());
        String lastOutput = logs == null || hasTrace ? "" : logs.lastOutput();
        List<Judgment> masked = new ArrayList<>();
        for (Judgment one : decision.all()) {
            boolean lacksTrace = one.rule().equals(Rules.CRASH) && one.trace().isEmpty();
            masked.add(one.withTrace(secrets.mask(lacksTrace ? lastOutput : one.trace())));
        }
        return ViolationSignatures.of(masked, onlyStaleReads);
    }

    private Map<String, Map<String, Long>> counts() {
        Map<String, Map<String, Long>> counts = new LinkedHashMap<>();
        record.counts()
                .forEach((f, byType) -> {
                    Map<String, Long> byOutcome = new LinkedHashMap<>();
                    byType.forEach((type, count) ->
                            byOutcome.put(type.name().toLowerCase(Locale.ROOT), count));
                    counts.put(f, byOutcome);
                });
        return counts;
    }

    private Results.FaultResult faultResult(RunRecord.FaultRecord fault) {
        FaultOutcome injected = fault.reported();
        return new Results.FaultResult(
                fault.resolved.id(),
                fault.resolved.kind(),
                fault.resolved.action().toString(),
                fault.leaderBefore,
                millis(fault.askedNanos),
                millis(fault.installedNanos),
                millis(fault.healAskedNanos),
                millis(fault.healedNanos),
                status(injected),
                injected == null ? List.of() : injected.evidence(),
                status(fault.healed),
                fault.healed == null ? List.of() : fault.healed.evidence(),
                millis(fault.outages.any().longestNanos()),
                millis(fault.outages.any().recoveryNanos()),
                apart(fault.outages.writes()),
                apart(fault.outages.reads()),
                fault.successCount);
    }

    /** Returns the outage of writes or of reads, or null if the run had only one of the two. */
    private Results.@Nullable Outage apart(Outage outage) {
        return record.sentReadsAndWrites()
                ? new Results.Outage(millis(outage.longestNanos()), millis(outage.recoveryNanos()))
                : null;
    }

    private static String status(@Nullable FaultOutcome outcome) {
        return outcome == null ? "never" : outcome.status().name().toLowerCase(Locale.ROOT);
    }

    private static long millis(long nanos) {
        return nanos < 0 ? -1 : nanos / 1_000_000;
    }

    /** A cluster of programs reports its crashes itself, with their causes. */
    private List<String> logWarnings() {
        NodeLogs logs = evidence.nodeLogs();
        boolean crashed = decision.all().stream().anyMatch(one -> one.rule().equals(Rules.PROGRAM));
        return logs == null || crashed || record.invokedCount() == 0 ? List.of() : logs.warnings();
    }

    private List<String> stuckNodes() {
        NodeLogs logs = evidence.nodeLogs();
        boolean stuck =
                record.stuckNanos > 0
                        || decision.all().stream().anyMatch(one -> one.rule().isLiveness());
        // A node that has just served the final reads is not silent, even if it ignores writes.
        Silences silences =
                record.finalWrites.wanted() > 0 && !record.finalWrites.isComplete()
                        ? new Silences()
                        : record.silences();
        return logs != null && stuck ? silences.describe(logs.lastExceptions()) : List.of();
    }
}
