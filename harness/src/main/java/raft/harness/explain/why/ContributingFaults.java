package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.faults.FaultKind;
import raft.harness.judge.Rules;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the faults that contributed to a node's mistake. Most mistakes are wrong whatever the
 * network does, so it often names none.
 */
final class ContributingFaults {
    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final DetectedFailure failure;
    private final @Nullable SuspectNodeAction step;

    ContributingFaults(
            IndexedEvidence evidence, DetectedFailure failure, @Nullable SuspectNodeAction step) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.failure = failure;
        this.step = step;
    }

    /** Returns a few sentences, or "". */
    String words() {
        if (step != null && step.nanos() < 0) {
            return FailureDiagnoser.DURING_START;
        }
        if (!failure.hasMoment()) {
            return "";
        }
        return Stream.of(failedDisk(), ofNode(), ofMembers())
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Returns the fault after which a node may have forgotten something, or null. */
    @Nullable FaultSpan ending() {
        if (step == null) {
            return failure.rule().isLiveness()
                    ? null
                    : facts.ending(failure.node(), failure.fromNanos(), failure.toNanos());
        }
        LogEntryId entry = step.entry();
        if (step.ending() != null
                || entry == null
                || !BrokenRuleCauseFinder.mayBeConsequence(step.rule())) {
            return step.ending();
        }
        long nanos = step.nanos();
        return evidence.logs().of(entry).stream()
                .limit(1)
                .flatMap(birth ->
                        facts.nodes().stream()
                                .map(node -> facts.ending(node, birth.nanos(), nanos)))
                .filter(fault -> fault != null && fault.isPowerLoss())
                .findFirst()
                .orElse(null);
    }

    private String ofNode() {
        FaultSpan ending = ending();
        if (ending != null) {
            boolean isVote = step != null && step.rule().equals(Rules.UP_TO_DATE);
            return ending.words()
                    + (isVote
                            ? ". So the node either lost the entry then, or compares logs wrongly."
                            : ".");
        }
        if (step != null) {
            return step.isAboutClient()
                    ? WrongAnswerContext.of(
                            facts.roles(), facts.faults(), step.node(), step.nanos())
                    : "";
        }
        if (failure.rule().isLiveness()) {
            return "";
        }
        return failure.node().isEmpty()
                ? ""
                : WrongAnswerContext.of(
                        facts.roles(), facts.faults(), failure.node(), failure.toNanos());
    }

    /** A failed write can leave damage that only the next start meets. */
    private String failedDisk() {
        if (!failure.isOfProcess() || ending() == null) {
            return "";
        }
        return facts.faults().reversed().stream()
                .filter(fault ->
                        fault.tookEffect(failure.toNanos())
                                && fault.isOf(FaultKind.Family.DISK)
                                && !fault.isPowerLoss())
                .filter(fault ->
                        !fault.kind().startsWith(FaultKind.DISK_SLOW.label())
                                && fault.effect().disks().contains(failure.node()))
                .findFirst()
                .map(fault ->
                        "At %s, %s hit %s."
                                .formatted(
                                        SentenceFormat.time(fault.askedNanos()),
                                        fault.kind(),
                                        failure.node()))
                .orElse("");
    }

    private String ofMembers() {
        if (step == null) {
            return new MembershipChanges(evidence, failure.fromNanos(), failure.toNanos()).words();
        }
        MembershipChanges members = new MembershipChanges(evidence, step.nanos(), step.nanos());
        if (!members.isChanging() || step.rule().equals(Rules.CONFIGURATIONS)) {
            return "";
        }
        boolean isAboutLeaders =
                step.rule().equals(Rules.ONE_LEADER)
                        || BrokenRuleCauseFinder.mayBeConsequence(step.rule());
        Stream<String> electors =
                step.messages().stream()
                        .filter(sent -> isAboutLeaders && sent.is(Kind.APPEND))
                        .map(members::electors);
        return Stream.concat(Stream.of(members.words()), electors)
                .filter(part -> !part.isEmpty())
                .distinct()
                .collect(Collectors.joining(" "));
    }
}
