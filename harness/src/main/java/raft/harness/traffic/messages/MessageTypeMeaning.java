package raft.harness.traffic.messages;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The meaning that the lab reads from the name of a message's type, for example "RequestVoteReply"
 * or "/raft/append".
 *
 * @param topic the kind of the request that it is or answers; OTHER if the words do not tell
 * @param isForClients whether it passes on a client's request or its result
 * @param accepts whether the type itself says yes
 * @param refuses whether the type itself says no
 */
record MessageTypeMeaning(
        RpcKind topic, boolean isAnswer, boolean isForClients, boolean accepts, boolean refuses) {
    private static final Pattern YES = Pattern.compile("success|succeeded|accepted|granted");
    private static final Pattern NO =
            Pattern.compile(
                    "reject(ed|ion)?|refus(e|ed|al)|den(y|ied|ial)|fail(ed|ure)?|nack|not|conflict|mismatch");
    private static final Pattern BETWEEN_WORDS =
            Pattern.compile("[^A-Za-z0-9]+|(?<=[a-z0-9])(?=[A-Z])");
    private static final Pattern ANSWER =
            Pattern.compile(".*(response|reply|result|answer)|re?|res|resp|rsp|rep|ack|nack|ok");
    private static final Pattern PRE_VOTE = Pattern.compile(".*pre(request)?(vot|elect).*");
    private static final Pattern VOTE =
            Pattern.compile(
                    ".*((request|req|ask|response|reply)(for)?vote|vote(req|res|rep|rsp|ack|arg)).*");
    private static final Pattern APPEND =
            Pattern.compile(".*(appendentr|appendlog|appendre|heartbeat).*|(raft)?append");

    private static final Pattern FOR_CLIENTS =
            Pattern.compile(
                    "forward(ed)?|fwd|client|relay|redirect|proxy|propos(e|al)|submit|apply|get|put|set|read|write|cas|txn");

    static MessageTypeMeaning of(String type) {
        List<String> words =
                BETWEEN_WORDS
                        .splitAsStream(type)
                        .map(word -> word.toLowerCase(Locale.ROOT))
                        .toList();
        String all = String.join("", words);
        boolean refuses = words.stream().anyMatch(NO.asMatchPredicate());
        boolean decides = refuses || words.stream().anyMatch(YES.asMatchPredicate());
        RpcKind topic = RpcKind.OTHER;
        if (PRE_VOTE.matcher(all).matches()) {
            topic = RpcKind.PRE_VOTE;
        } else if (all.contains("snap")) {
            topic = RpcKind.SNAPSHOT;
        } else if (VOTE.matcher(all).matches() || (decides && words.contains("vote"))) {
            topic = RpcKind.VOTE_REQUEST;
        } else if (APPEND.matcher(all).matches() || (decides && words.contains("append"))) {
            topic = RpcKind.APPEND;
        }
        return new MessageTypeMeaning(
                topic,
                decides || words.stream().anyMatch(word -> ANSWER.matcher(word).matches()),
                words.stream().anyMatch(word -> FOR_CLIENTS.matcher(word).matches()),
                decides && !refuses,
                refuses);
    }

    MessageTypeMeaning ofAnswer() {
        return new MessageTypeMeaning(topic, true, isForClients, accepts, refuses);
    }
}
