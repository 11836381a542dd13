package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.stream.Stream;

/**
 * An action of a node that broke an invariant, or is suspected of it.
 *
 * @param words what the node did, in sentences that the records prove
 * @param isProven whether these facts break the rule. Otherwise they only suggest it
 * @param messages those that show it
 * @param concerns the parts of a Raft that can have this mistake, the most likely first
 * @param entry the entry in question, if there is one
 * @param ending a fault after which the node had forgotten something
 * @param behaviour null unless a stuck cluster waits for the node
 * @param claims what the words say has not happened
 */
record SuspectNodeAction(
        String node,
        long nanos,
        Rule rule,
        String words,
        boolean isProven,
        List<SentMessage> messages,
        List<SourcePattern> concerns,
        @Nullable LogEntryId entry,
        @Nullable FaultSpan ending,
        Diagnosis.@Nullable Behaviour behaviour,
        List<NonOccurrenceClaim> claims) {
    static SuspectNodeAction likely(
            String node, long nanos, Rule rule, String words, SourcePattern... concerns) {
        return new SuspectNodeAction(
                node,
                nanos,
                rule,
                words,
                false,
                List.of(),
                List.of(concerns),
                null,
                null,
                null,
                List.of());
    }

    SuspectNodeAction stalling(Diagnosis.Behaviour instead) {
        return new SuspectNodeAction(
                node, nanos, rule, words, isProven, messages, concerns, entry, ending, instead,
                claims);
    }

    /** For such a step, the node's role and the faults say more than its log. */
    boolean isAboutClient() {
        return List.of(Rules.READS, Rules.ANSWERS_AFTER_COMMIT, Rules.REFUSED_MEANS_NEVER)
                .contains(rule);
    }

    SuspectNodeAction proven() {
        return new SuspectNodeAction(
                node, nanos, rule, words, true, messages, concerns, entry, ending, behaviour,
                claims);
    }

    SuspectNodeAction shownBy(List<SentMessage> shown) {
        return new SuspectNodeAction(
                node, nanos, rule, words, isProven, shown, concerns, entry, ending, behaviour,
                claims);
    }

    SuspectNodeAction about(@Nullable LogEntryId other) {
        return new SuspectNodeAction(
                node, nanos, rule, words, isProven, messages, concerns, other, ending, behaviour,
                claims);
    }

    SuspectNodeAction after(@Nullable FaultSpan fault) {
        return new SuspectNodeAction(
                node, nanos, rule, words, isProven, messages, concerns, entry, fault, behaviour,
                claims);
    }

    SuspectNodeAction claiming(NonOccurrenceClaim... more) {
        return new SuspectNodeAction(
                node,
                nanos,
                rule,
                words,
                isProven,
                messages,
                concerns,
                entry,
                ending,
                behaviour,
                Stream.concat(claims.stream(), Stream.of(more)).toList());
    }
}
