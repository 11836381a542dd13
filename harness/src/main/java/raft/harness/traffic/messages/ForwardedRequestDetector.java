package raft.harness.traffic.messages;

import com.google.common.primitives.Longs;

import raft.harness.cluster.Invocation;
import raft.harness.traffic.messages.FieldFlattener.Field;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Tells the requests of the lab's own clients, which a follower passes on, from Raft's messages.
 * Such a request has no term, and names a key that a client has just used.
 */
final class ForwardedRequestDetector {

    private static final int KEYS_MAX = 1_000;
    private static final Pattern NUMBER_OR_WORD = Pattern.compile("[0-9]+|[A-Za-z]+");

    private final FieldNameGlossary glossary;
    private final SequencedSet<String> keys = new LinkedHashSet<>();

    ForwardedRequestDetector(FieldNameGlossary glossary) {
        this.glossary = glossary;
    }

    boolean knows(String key) {
        return keys.contains(key);
    }

    void requested(String key) {
        keys.addLast(key);
        if (keys.size() > KEYS_MAX) {
            keys.removeFirst();
        }
    }

    /**
     * Returns whether a message is a client's request, or the answer to one.
     *
     * @param senderLeads a leader may send a key inside an entry
     */
    boolean isForwarded(Rpc rpc, List<Field> fields, boolean senderLeads) {
        Rpc request = rpc.request;
        if (request != null && request.isForwarded) {
            return rpc.isAnswer || rpc.kind.answer() == RpcKind.OTHER;
        }
        return rpc.kind == RpcKind.OTHER
                && rpc.term == Rpc.NONE
                && !rpc.isAnswer
                && !senderLeads
                && (namesKey(rpc.label) || fields.stream().anyMatch(this::namesKey));
    }

    private boolean namesKey(Field field) {
        return glossary.meaning(field).role() == FieldNameGlossary.Role.DATA
                && !field.value().isContainer()
                && namesKey(field.value().asString(""));
    }

    /** A client may put a prefix before the key. The version in "/v1/status" is no key. */
    private boolean namesKey(String text) {
        return NUMBER_OR_WORD
                .matcher(text.replaceFirst("/v[0-9]+/", "/"))
                .results()
                .map(MatchResult::group)
                .anyMatch(word -> keys.contains(word) || isProbeKey(word));
    }

    private static boolean isProbeKey(String word) {
        Long number = Longs.tryParse(word);
        return number != null && Invocation.isProbeKey(number);
    }
}
