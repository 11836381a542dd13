package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Difference;
import raft.harness.explain.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The part of a diagnosis that describes a stuck cluster, besides the {@link Step} that is to
 * blame.
 *
 * @param situation what the clients got, and why stacks are missing
 * @param blocked where threads of the step's node are stuck
 */
record StallAccount(
        String situation,
        List<Difference> differences,
        List<Claim> claims,
        List<Diagnosis.Stack> stacks,
        List<Pointer> blocked) {
    static final StallAccount NONE =
            new StallAccount("", List.of(), List.of(), List.of(), List.of());

    static StallAccount of(
            Evidence evidence, Standstill stall, @Nullable Step step, @Nullable Pointers source) {
        List<Difference> differences = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        if (evidence.healthy().exists()) {
            var messages = new MessageContrast(evidence, stall, step);
            Stream.concat(
                            new OutputContrast(evidence, stall).differences(step),
                            messages.differences())
                    .sorted(Comparator.comparing(one -> one.count() == 0))
                    .forEach(differences::add);
            messages.claims().forEach(claims::add);
        }
        String situation = "";
        Sent led = stall.lastOfLeader();
        if (stall.clients.hasTried() && evidence.checker().confirms(stall.clients.claim())) {
            situation = stall.clients.words(led == null ? "" : led.from());
            claims.add(stall.clients.claim());
        }
        if (stall.endNanos < stall.failureNanos - Inquiry.JUDGES_LAG_NANOS) {
            situation =
                    (situation
                                    + " The record of messages ends at "
                                    + Words.time(stall.endNanos)
                                    + ", and so do the counts.")
                            .strip();
        }
        boolean isSilent = step != null && step.behaviour() == Diagnosis.Behaviour.SILENT;
        if (step == null
                || source == null
                || !(isSilent || step.behaviour() == Diagnosis.Behaviour.STOPS)) {
            return new StallAccount(situation, differences, claims, List.of(), List.of());
        }
        String dump = evidence.facts().threadDumps().getOrDefault(step.node(), "");
        List<Diagnosis.Stack> stacks = Stacks.of(dump, source);
        List<Pointer> blocked =
                Stream.concat(
                                Stacks.blockers(stacks).stream(),
                                Stacks.stuck(dump, isSilent, source).stream())
                        .toList();
        // The threads of a node that still talks, or that nobody asks, are mostly just waiting for
        // work.
        boolean showsStacks =
                !blocked.isEmpty()
                        || (isSilent && !stall.recent.isEmpty())
                        || stacks.stream().anyMatch(Diagnosis.Stack::awaitsLock);
        return new StallAccount(
                (situation + (isSilent ? withoutStacks(evidence.facts(), stall) : "")).strip(),
                differences,
                claims,
                showsStacks ? stacks : List.of(),
                blocked);
    }

    private static String withoutStacks(Facts facts, Standstill stall) {
        List<String> nodes =
                stall.present.stream()
                        .filter(node -> !facts.threadDumps().containsKey(node))
                        .toList();
        boolean hasSockets = !facts.links().traffic().isEmpty();
        return nodes.isEmpty() || !hasSockets
                ? ""
                : " "
                        + Words.list(nodes)
                        + " gave no stacks. That needs Java, Go, or Python outside containers, and"
                        + " a command that neither redirects the output nor replaces PYTHONPATH.";
    }
}
