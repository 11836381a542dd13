package raft.harness.traffic.messages;

import raft.harness.traffic.messages.DialectAssumption.RequiredFlag;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads whether an answer grants a vote or accepts entries. All its flags must say so, including
 * those that other answers of its type have: an encoding may leave out a flag that is false, and an
 * envelope may add its own.
 */
final class SuccessFlagReader {
    private static final Pattern BARE_VOTE =
            Pattern.compile("(request|vote|response|reply|granted)+");

    private final FieldNameGlossary glossary;
    private final List<RequiredFlag> required;
    private final DialectConfidence dialectConfidence;

    SuccessFlagReader(
            FieldNameGlossary glossary, Dialect dialect, DialectConfidence dialectConfidence) {
        this.glossary = glossary;
        this.required = dialect.all(RequiredFlag.class);
        this.dialectConfidence = dialectConfidence;
    }

    /** Sets {@link Rpc#yes} and {@link Rpc#isImplied}. */
    void read(Rpc answer, ConsumableMessageFields values, MessageTypeMeaning type) {
        boolean isVote = answer.kind != RpcKind.APPEND_ANSWER;
        RaftFieldName name =
                isVote && values.has(RaftFieldName.VOTE_GRANTED)
                        ? RaftFieldName.VOTE_GRANTED
                        : RaftFieldName.SUCCESS;
        Map<String, Boolean> flags = values.takeFlags(name);
        UserFieldNames.Source source = glossary.names.source(name);
        if (source == null || (source.value() == null && !source.isNegated())) {
            learn(answer, flags);
        }
        boolean lacksFlag = lacksFlag(answer, flags.keySet());
        if (source == null) {
            flags.putAll(values.takeRefusals());
        }
        if (flags.containsValue(false) || lacksFlag || (source == null && type.refuses())) {
            answer.yes = false;
            answer.isImplied = flags.isEmpty() || flags.containsValue(true);
        } else if (!flags.isEmpty()) {
            // A vote without a term or a flag of its own may only say that the request has arrived.
            boolean isReceipt = isVote && name == RaftFieldName.SUCCESS && answer.term == Rpc.NONE;
            answer.yes = isReceipt ? null : true;
        } else if (impliesYes(answer, values, type)) {
            answer.yes = true;
            answer.isImplied = true;
        }
    }

    private void learn(Rpc answer, Map<String, Boolean> flags) {
        flags.forEach((path, isYes) -> {
            RequiredFlag flag = new RequiredFlag(answer.kind, answer.type, path);
            if (isYes && !required.contains(flag)) {
                dialectConfidence.correct(flag);
            }
        });
    }

    private boolean lacksFlag(Rpc answer, Set<String> paths) {
        for (RequiredFlag flag : required) {
            if (flag.kind() == answer.kind
                    && flag.type().equals(answer.type)
                    && !paths.contains(flag.path())) {
                return true;
            }
        }
        return false;
    }

    private boolean impliesYes(
            Rpc answer, ConsumableMessageFields values, MessageTypeMeaning type) {
        boolean isVote = answer.kind != RpcKind.APPEND_ANSWER;
        UserFieldNames.Source source =
                glossary.names.source(isVote ? RaftFieldName.VOTE_GRANTED : RaftFieldName.SUCCESS);
        if (source != null) {
            return source.isNegated();
        }
        if (isVote && answer.term == Rpc.NONE) {
            return false;
        }
        return type.accepts()
                || values.text(FieldNameGlossary.Role.RESULT).equalsIgnoreCase("success")
                || (answer.kind == RpcKind.VOTE_ANSWER && isBareVote(answer, values));
    }

    /** Some programs answer only if they grant their vote. Nothing in such an answer can refuse. */
    private static boolean isBareVote(Rpc answer, ConsumableMessageFields values) {
        return !values.hasUnexplained()
                && !answer.isAnswer
                && BARE_VOTE.matcher(FieldFlattener.plain(answer.type)).matches();
    }
}
