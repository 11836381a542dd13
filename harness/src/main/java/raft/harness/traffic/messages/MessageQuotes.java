package raft.harness.traffic.messages;

import raft.harness.support.files.JsonQuote;

import java.util.Comparator;
import java.util.List;

/** Quotes messages in the program's own words, with every field but without long data. */
final class MessageQuotes {
    private MessageQuotes() {}

    /** Returns a line for each message, in the order in which the lab saw them. */
    static List<String> of(List<Rpc> proof) {
        return proof.stream()
                .distinct()
                .sorted(Comparator.comparingLong(rpc -> rpc.seenAt))
                .map(rpc -> rpc.from + " to " + rpc.to + ": " + of(rpc))
                .toList();
    }

    static String of(Rpc rpc) {
        return JsonQuote.of(rpc.label, rpc.body);
    }
}
