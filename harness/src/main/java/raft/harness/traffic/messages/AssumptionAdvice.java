package raft.harness.traffic.messages;

import raft.harness.traffic.messages.DialectAssumption.FieldChoice;
import raft.harness.traffic.messages.DialectAssumption.Habit;

import java.util.Set;
import java.util.stream.Collectors;

/**
 * Writes the advice for a {@link DialectAssumption} that would excuse a suspected violation: what
 * the lab is unsure of, and the lines for raft.names that would settle it.
 */
final class AssumptionAdvice {
    private AssumptionAdvice() {}

    static String words(DialectAssumption assumption, RuleCheck check) {
        return switch (assumption) {
            case FieldChoice choice -> field(choice, check);
            case DialectAssumption.AcceptedCount(String path) ->
                    doubt(
                            "'" + path + "' may count the entries that a follower took",
                            "",
                            "ignore = " + path);
            case DialectAssumption.RequiredFlag(RpcKind kind, String _, String path) ->
                    doubt(
                            "An answer without '" + path + "' may be a refusal",
                            flagOf(kind) + " = " + path,
                            "ignore = " + path);
            case DialectAssumption.AppendLimit(long count) ->
                    doubt(
                            "A follower may take at most " + count + " of the entries in an append",
                            "",
                            "assume = " + UserFieldNames.WHOLE_APPENDS);
            case DialectAssumption.Receipt(MessageFieldPredicate trait) -> noPromise(trait, check);
            case DialectAssumption.NoPromise(MessageFieldPredicate trait) ->
                    noPromise(trait, check);
            case DialectAssumption.Opaque(MessageFieldPredicate trait) ->
                    doubt(
                            subject(trait)
                                    + " may have a meaning for Raft that the lab does not know",
                            "",
                            denial(trait, check));
            case DialectAssumption.Learners(Set<String> nodes) ->
                    doubt(
                            "The majority may leave out " + String.join(" and ", nodes),
                            "learners = " + String.join(", ", nodes),
                            "learners = none");
            case DialectAssumption.CommitQuorum(int size) ->
                    doubt(
                            size
                                    + " nodes may be allowed to commit, since each leader had more"
                                    + " votes than a majority",
                            "assume = " + UserFieldNames.OTHER_QUORUMS,
                            "assume = " + UserFieldNames.MAJORITIES);
            case DialectAssumption.MembershipEntry(Set<String> words) -> {
                String word = check.entries.ownWords(words).getFirst();
                yield doubt(
                        "An entry with '" + word + "' may change the members",
                        "membership = " + word,
                        "ignore = " + word);
            }
            case Habit habit -> habit(habit, check);
        };
    }

    /**
     * @param ifTrue "" if the lab could not check the rule then
     */
    private static String doubt(String claim, String ifTrue, String ifFalse) {
        return "%s. If not, write '%s' in %s%s."
                .formatted(
                        claim,
                        ifFalse,
                        UserFieldNames.FILE,
                        ifTrue.isEmpty() ? "" : "; if so, '" + ifTrue + "'");
    }

    private static String field(FieldChoice choice, RuleCheck check) {
        String word = choice.name().word;
        FieldChoice adopted = check.dialect.field(choice.kind(), choice.name());
        if (choice.path().isEmpty() && adopted != null) {
            return doubt(
                    "'%s' may be something else than %s".formatted(adopted.path(), word),
                    "ignore = " + adopted.path(),
                    line(adopted));
        }
        return doubt(
                "'%s' may be the %s of %s".formatted(choice.path(), word, choice.kind().word),
                line(choice),
                "ignore = " + choice.path());
    }

    private static String line(FieldChoice choice) {
        return "%s = %s %s %d"
                .formatted(
                        choice.name().word,
                        choice.path(),
                        choice.shift() < 0 ? "-" : "+",
                        Math.abs(choice.shift()));
    }

    private static String noPromise(MessageFieldPredicate trait, RuleCheck check) {
        RpcKind kind = trait.sort().kind();
        boolean isLiteral = !trait.isNegated() && !trait.value().startsWith("(");
        String test = trait.isOfField() ? trait.path() + " is " + trait.value() : trait.value();
        return kind == RpcKind.VOTE_REQUEST
                ? doubt(
                        subject(trait) + " may be a pre-vote",
                        isLiteral && !trait.path().equals(MessageFieldPredicate.FIELDS)
                                ? "preVote = " + test
                                : "",
                        denial(trait, check))
                : doubt(subject(trait) + " may promise nothing", "", denial(trait, check));
    }

    private static String subject(MessageFieldPredicate trait) {
        String noun =
                switch (trait.sort().kind()) {
                    case VOTE_REQUEST -> "A request for a vote";
                    case VOTE_ANSWER -> "A vote";
                    case APPEND -> "An append";
                    case APPEND_ANSWER -> trait.sort().isNo() ? "A refusal" : "A success";
                    default -> "A message";
                };
        return noun + " " + trait.words();
    }

    /** Returns the line which says that messages with a trait are what they seem. */
    private static String denial(MessageFieldPredicate trait, RuleCheck check) {
        if (trait.isOfField()) {
            return "ignore = " + trait.path();
        }
        String types =
                check.census.traitsOf(trait.sort()).stream()
                        .filter(one ->
                                one.path().equals(MessageFieldPredicate.TYPE) && !one.isNegated())
                        .filter(one ->
                                one.equals(trait)
                                        || trait.path().equals(MessageFieldPredicate.FIELDS))
                        .map(MessageFieldPredicate::value)
                        .filter(type -> !type.isEmpty())
                        .collect(Collectors.joining(", "));
        return types.isEmpty()
                ? "assume = " + UserFieldNames.PLAIN_MESSAGES
                : trait.sort().kind().word + " = " + types;
    }

    private static String flagOf(RpcKind kind) {
        return (kind == RpcKind.APPEND_ANSWER ? RaftFieldName.SUCCESS : RaftFieldName.VOTE_GRANTED)
                .word;
    }

    private static String habit(Habit habit, RuleCheck check) {
        String commit = "leaderCommit = " + check.calibration.commitField();
        return switch (habit) {
            case COMMIT_IS_COUNT ->
                    doubt(
                            "The commit index may be a count of entries",
                            commit + " - 1",
                            commit + " + 0");
            case OLDER_TERMS ->
                    "Answers may carry an older term than their requests. A shorter run would"
                            + " settle it.";
            case UNREAD_MESSAGES ->
                    "Messages of Raft may be missing, because "
                            + check.unreadChannels.doubt()
                            + ". A function 'decode' in the client settles that"
                            + " (docs/messages.md).";
            case LOOSE_HEARTBEATS ->
                    doubt(
                            "Followers may ignore the previous term in a heartbeat",
                            "",
                            "assume = " + UserFieldNames.EXACT_HEARTBEATS);
        };
    }
}
