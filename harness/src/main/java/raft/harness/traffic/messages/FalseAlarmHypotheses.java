package raft.harness.traffic.messages;

import com.google.common.collect.Sets;

import raft.harness.traffic.messages.DialectAssumption.FieldChoice;
import raft.harness.traffic.messages.DialectAssumption.Habit;
import raft.harness.traffic.messages.DialectAssumption.NoPromise;
import raft.harness.traffic.messages.DialectAssumption.Opaque;
import raft.harness.traffic.messages.MessageFieldPredicate.Sort;
import raft.harness.traffic.messages.MessageShapeStatistics.Sign;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Lists the other interpretations of the messages that could excuse a suspected violation. They
 * come from what the lab does not understand: in the messages that show the violation, and, if the
 * violation is that something never happened, in all others. What the user has settled in
 * raft.names is not questioned.
 */
final class FalseAlarmHypotheses {
    /** A voter that tells the end of its log may leave the comparison to the candidate. */
    private static final Pattern OWN_LOG = Pattern.compile("(?i).*(last|log).*");

    private static final int VOTERS_MIN = 3;
    private static final int LEARNER_SETS_MAX = 24;

    /** Beside such a number, indexes may count from the end of a snapshot. */
    private static final Pattern OFFSET =
            Pattern.compile("(?i).*(snap|includ|compact|offset|base).*");

    /**
     * @param isConfirmed whether the program behaves as the assumption says
     * @param words for the user, with the line of raft.names that settles it
     */
    record Hypothesis(DialectAssumption assumption, boolean isConfirmed, String words) {}

    private final RuleCheck check;
    private final MessageShapeStatistics census;
    private final UserFieldNames names;
    private final Map<DialectAssumption, Boolean> found = new LinkedHashMap<>();

    private FalseAlarmHypotheses(RuleCheck check) {
        this.check = check;
        this.census = check.census;
        this.names = check.names;
    }

    /** Returns the confirmed hypotheses first. */
    static List<Hypothesis> about(RuleCheck check, List<SuspectedViolation> breaches) {
        FalseAlarmHypotheses all = new FalseAlarmHypotheses(check);
        breaches.forEach(all::question);
        return all.found.entrySet().stream()
                .filter(one -> !check.dialect.has(one.getKey()))
                .map(one ->
                        new Hypothesis(
                                one.getKey(),
                                one.getValue(),
                                AssumptionAdvice.words(one.getKey(), check)))
                .sorted(Comparator.comparing(one -> !one.isConfirmed))
                .toList();
    }

    private void add(DialectAssumption assumption) {
        add(assumption, false);
    }

    private void add(DialectAssumption assumption, boolean isConfirmed) {
        found.merge(assumption, isConfirmed, Boolean::logicalOr);
    }

    private void question(SuspectedViolation suspectedViolation) {
        check.dialectConfidence.corrections().forEach(correction -> add(correction, true));
        List<Rpc> evidence = new ArrayList<>(suspectedViolation.proof());
        suspectedViolation.proof().forEach(rpc -> evidence.addAll(rpc.companions));
        for (Rpc rpc : evidence) {

            for (MessageFieldPredicate trait : census.traitsOf(rpc)) {
                if (trait.isOfField() || !rpc.isNamedByUser) {
                    questionTrait(trait, rpc);
                }
            }
        }
        evidence.forEach(rpc -> questionNumbers(rpc, suspectedViolation));
        check.rpcParser.rivals().stream()
                .filter(rival -> names.source(rival.name()) == null)
                .forEach(this::add);
        if (suspectedViolation.needs().contains(RulePrerequisite.MEMBERS)) {
            questionVoters();
        }
        if (suspectedViolation.needs().contains(RulePrerequisite.COMPLETE)) {
            questionOtherMessages();
        }
        if (suspectedViolation.needs().contains(RulePrerequisite.EXACT_COMMITS)
                && !check.calibration.knowsCommitIsIndex()
                && !names.givesShift(RaftFieldName.LEADER_COMMIT)) {
            add(Habit.COMMIT_IS_COUNT);
        }
        if (suspectedViolation.needs().contains(RulePrerequisite.LOGS)
                && !check.calibration.knowsHeartbeatsAreExact()
                && !names.assumes(UserFieldNames.EXACT_HEARTBEATS)) {
            add(Habit.LOOSE_HEARTBEATS);
        }
    }

    // ---- The messages of the proof ----

    private void questionTrait(MessageFieldPredicate trait, Rpc rpc) {
        if (rpc.isNo()) {
            questionRefusal(trait, rpc.isImplied);
            return;
        }
        if (census.isUniversal(trait)) {
            return;
        }
        if (rpc.kind == RpcKind.APPEND) {
            questionAppend(trait);
        } else {
            long back = census.countOf(trait, Sign.STEPPED_BACK);
            add(new NoPromise(trait), back > 1 && back > 2 * census.countOf(trait, Sign.WENT_ON));
        }
        if (rpc.kind == RpcKind.APPEND_ANSWER) {
            add(new DialectAssumption.Receipt(trait));
        }
        if (2 * census.countOf(trait, Sign.CONTRADICTED) > census.countOf(trait, Sign.SEEN)) {
            add(new Opaque(trait));
        }
    }

    private void questionAppend(MessageFieldPredicate trait) {
        if (census.countOf(trait, Sign.IN_SEQUENCE) == 0) {
            add(new Opaque(trait));
        }
    }

    /** A refusal shows that the logs differ only if it is plain, or if leaders take it that way. */
    private void questionRefusal(MessageFieldPredicate trait, boolean isImplied) {
        MessageFieldPredicate ofSuccess =
                new MessageFieldPredicate(
                        new Sort(trait.sort().kind(), true),
                        trait.path(),
                        trait.value(),
                        trait.isNegated());
        boolean isPlain =
                census.countOf(ofSuccess, Sign.SEEN) > 0 || !(isImplied || trait.isOfField());
        if (!isPlain && census.countOf(trait, Sign.STEPPED_BACK) == 0) {
            add(new Opaque(trait));
        }
    }

    private static boolean concernsLogs(Rpc rpc, String path) {
        return (rpc.kind == RpcKind.VOTE_REQUEST && OFFSET.matcher(path).matches())
                || (rpc.kind == RpcKind.VOTE_ANSWER && OWN_LOG.matcher(path).matches());
    }

    private void questionNumbers(Rpc rpc, SuspectedViolation suspectedViolation) {
        for (String path : rpc.numbers.keySet()) {
            if (suspectedViolation.needs().contains(RulePrerequisite.CANDIDATES)
                    && concernsLogs(rpc, path)) {
                add(
                        new Opaque(
                                new MessageFieldPredicate(
                                        Sort.of(rpc), path, MessageFieldPredicate.ANY, false)));
            } else if (rpc.kind == RpcKind.VOTE_ANSWER
                    && names.source(RaftFieldName.TERM) == null) {
                add(new FieldChoice(rpc.kind, RaftFieldName.TERM, path, 0));
            }
        }
        if (rpc.kind == RpcKind.APPEND_ANSWER && rpc.isYes()) {
            questionSuccess(rpc);
        }
    }

    /**
     * A success may cover less than its append. If a reading covers too little, commits show it.
     */
    private void questionSuccess(Rpc success) {
        if (names.givesShift(RaftFieldName.MATCH_INDEX)) {
            return;
        }
        boolean isRefutable = check.dialectConfidence.isOn(RulePrerequisite.COMMITS);
        Map<DialectAssumption, Boolean> readings = check.matchIndexInference.fitting();
        Rpc append = success.paired;
        success.numbers.forEach((path, value) -> {
            if (append != null && value <= append.end() && (value > 0 || isRefutable)) {
                readings.putIfAbsent(MatchIndexFieldInference.index(path, 0), false);
                readings.putIfAbsent(MatchIndexFieldInference.index(path, -1), false);
            }
        });
        if (success.match == Rpc.NONE && !names.assumes(UserFieldNames.WHOLE_APPENDS)) {
            readings.put(
                    new DialectAssumption.AppendLimit(check.appendAnswerInference.longestStep()),
                    false);
        }
        readings.keySet().removeIf(reading -> coversAll(reading, success));
        readings.forEach((reading, fitsWell) -> add(reading, fitsWell && isRefutable));
    }

    /** Returns whether a success surely covers its whole append in this reading too. */
    private static boolean coversAll(DialectAssumption reading, Rpc success) {
        Rpc append = success.paired;
        if (append == null || !success.companions.isEmpty()) {
            return false;
        }
        return switch (reading) {
            case FieldChoice field ->
                    success.numbers.getOrDefault(field.path(), 0L) + field.shift() >= append.end();
            case DialectAssumption.AppendLimit limit -> limit.count() >= append.entryTerms.length;
            default -> false;
        };
    }

    // ---- What seems not to have happened ----

    /**
     * A vote, an acknowledgement or entries may have travelled in a form that the lab overlooked.
     */
    private void questionOtherMessages() {
        check.unknown.traits().forEach(trait -> add(new Opaque(trait)));
        if (!check.unreadChannels.doubt().isEmpty()) {
            add(Habit.UNREAD_MESSAGES);
        }
        for (MessageFieldPredicate trait : census.traitsOf(new Sort(RpcKind.APPEND, null))) {
            if (mayHideEntries(trait)) {
                add(new Opaque(trait));
            }
        }
        for (MessageFieldPredicate trait :
                census.traitsOf(new Sort(RpcKind.APPEND_ANSWER, false))) {
            if (trait.isOfField()
                    ? trait.value().equals(MessageFieldPredicate.ANY)
                    : census.countOf(trait, Sign.WENT_ON) > 0) {
                questionRefusal(trait, true);
            }
        }
        if (check.dialect.field(RpcKind.APPEND_ANSWER, RaftFieldName.MATCH_INDEX) != null) {
            add(MatchIndexFieldInference.index("", 0));
        }
    }

    private boolean mayHideEntries(MessageFieldPredicate trait) {
        if (!trait.isOfField() || trait.isNegated() || census.isUniversal(trait)) {
            return false;
        }
        return trait.value().equals(MessageFieldPredicate.BULK)
                || census.countOf(trait, Sign.OVERSHOT) > 0;
    }

    private void questionVoters() {
        check.entries.unexplained().forEach(this::add);
        Set<ObservedNode> voters = check.leaderTerms.voters;
        int smallest = Math.max(2, voters.size() - check.elections.fewestVotes() + 1);
        if (smallest < CommitRules.quorum(voters.size())
                && !names.assumes(UserFieldNames.MAJORITIES)) {
            add(new DialectAssumption.CommitQuorum(smallest));
        }
        // A program that reports its state has accepted that all nodes vote (docs/programs.md).
        if (!names.namesLearners()
                && check.dialect.all(DialectAssumption.Learners.class).isEmpty()
                && voters.stream().noneMatch(node -> node.state.reports())) {
            questionLearners(voters);
        }
    }

    /** A learner may be asked for its vote, and may even grant it. But it is never a candidate. */
    private void questionLearners(Set<ObservedNode> voters) {
        Set<String> unasked = new TreeSet<>();
        Sets.difference(check.nodes(), voters).forEach(node -> unasked.add(node.name));
        if (!unasked.isEmpty()) {
            add(new DialectAssumption.Learners(unasked));
        }
        Set<String> quiet = new TreeSet<>(Comparator.reverseOrder());
        voters.stream().filter(node -> !check.hasStood(node)).forEach(node -> quiet.add(node.name));
        // An even number of voters needs as many votes as one more voter would.
        for (int count = voters.size() - VOTERS_MIN; count > 0; count -= 2) {
            if (count > quiet.size()) {
                continue;
            }
            Sets.combinations(quiet, count).stream()
                    .limit(LEARNER_SETS_MAX)
                    .forEach(nodes -> add(new DialectAssumption.Learners(new TreeSet<>(nodes))));
        }
    }
}
