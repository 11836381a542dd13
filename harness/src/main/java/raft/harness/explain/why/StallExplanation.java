package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Difference;
import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a diagnosis that describes a stuck cluster, besides the {@link SuspectNodeAction}
 * that is to blame.
 *
 * @param situation what the clients got, and why stacks are missing
 * @param blocked where threads of the step's node are stuck
 */
record StallExplanation(
        String situation,
        List<Difference> differences,
        List<NonOccurrenceClaim> claims,
        List<Diagnosis.Stack> stacks,
        List<Pointer> blocked) {
    static final StallExplanation NONE =
            new StallExplanation("", List.of(), List.of(), List.of(), List.of());

    static StallExplanation of(
            IndexedEvidence evidence,
            StallPeriod stall,
            @Nullable SuspectNodeAction step,
            @Nullable SourceLocator source) {
        List<Difference> differences = new ArrayList<>();
        List<NonOccurrenceClaim> claims = new ArrayList<>();
        if (evidence.healthy().exists()) {
            var messages = new StallMessageDiff(evidence, stall, step);
            Stream.concat(
                            new StallOutputDiff(evidence, stall).differences(step),
                            messages.differences())
                    .sorted(Comparator.comparing(one -> one.count() == 0))
                    .forEach(differences::add);
            messages.claims().forEach(claims::add);
        }
        String situation = "";
        SentMessage led = stall.lastOfLeader();
        if (stall.clients.hasTried() && evidence.checker().confirms(stall.clients.claim())) {
            situation = stall.clients.words(led == null ? "" : led.from());
            claims.add(stall.clients.claim());
        }
        if (stall.endNanos < stall.failureNanos - FailureDiagnoser.JUDGES_LAG_NANOS) {
            situation =
                    (situation
                                    + " The record of messages ends at "
                                    + SentenceFormat.time(stall.endNanos)
                                    + ", and so do the counts.")
                            .strip();
        }
        boolean isSilent = step != null && step.behaviour() == Diagnosis.Behaviour.SILENT;
        if (step == null
                || source == null
                || !(isSilent || step.behaviour() == Diagnosis.Behaviour.STOPS)) {
            return new StallExplanation(situation, differences, claims, List.of(), List.of());
        }
        String dump = evidence.facts().threadDumps().getOrDefault(step.node(), "");
        List<Diagnosis.Stack> stacks = ThreadDumpParser.of(dump, source);
        List<Pointer> blocked =
                Stream.concat(
                                ThreadDumpParser.blockers(stacks).stream(),
                                ThreadDumpParser.stuck(dump, isSilent, source).stream())
                        .toList();
        // The threads of a node that still talks, or that nobody asks, are mostly just waiting for
        // work.
        boolean showsStacks =
                !blocked.isEmpty()
                        || (isSilent && !stall.recent.isEmpty())
                        || stacks.stream().anyMatch(Diagnosis.Stack::awaitsLock);
        return new StallExplanation(
                (situation + (isSilent ? withoutStacks(evidence.facts(), stall) : "")).strip(),
                differences,
                claims,
                showsStacks ? stacks : List.of(),
                blocked);
    }

    private static String withoutStacks(RecordedFacts facts, StallPeriod stall) {
        List<String> nodes =
                stall.present.stream()
                        .filter(node -> !facts.threadDumps().containsKey(node))
                        .toList();
        boolean hasSockets = !facts.links().traffic().isEmpty();
        return nodes.isEmpty() || !hasSockets
                ? ""
                : " "
                        + SentenceFormat.list(nodes)
                        + " gave no stacks. That needs Java, Go, or Python outside containers, and"
                        + " a command that neither redirects the output nor replaces PYTHONPATH.";
    }
}
