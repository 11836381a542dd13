package raft.harness.traffic.messages;

import com.google.common.primitives.Longs;

import raft.harness.cluster.Invocation;
import raft.harness.traffic.messages.FieldFlattener.Field;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells the requests of the lab's own clients, which a follower passes on, from Raft's messages.
 * Such a request has no term, and names a key that a client has just used. Or its type has carried
 * the key of a probe to the leader: that number is too long to be anything else.
 */
final class ForwardedRequestDetector {

    private static final int KEYS_MAX = 1_000;
    private static final int TYPES_MAX = 24;
    private static final Pattern NUMBER_OR_WORD = Pattern.compile("[0-9]+|[A-Za-z]+");

    private final FieldNameGlossary glossary;
    private final SequencedSet<String> keys = new LinkedHashSet<>();
    private final Set<String> types = new HashSet<>();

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
    boolean isForwarded(Rpc rpc, List<Field> fields, boolean senderLeads, boolean receiverLeads) {
        Rpc request = rpc.request;
        if (request != null && request.isForwarded) {
            return rpc.isAnswer || rpc.kind.answer() == RpcKind.OTHER;
        }
        if (rpc.kind != RpcKind.OTHER || rpc.isAnswer || senderLeads) {
            return false;
        }
        if (receiverLeads
                && !rpc.type.isEmpty()
                && types.size() < TYPES_MAX
                && namesProbeKey(fields)) {
            types.add(rpc.type);
        }
        return types.contains(rpc.type)
                || (rpc.term == Rpc.NONE
                        && (namesKey(rpc.label) || fields.stream().anyMatch(this::namesKey)));
    }

    private static boolean namesProbeKey(List<Field> fields) {
        return fields.stream()
                .filter(field -> !field.value().isContainer())
                .flatMap(field -> words(field.value().asString("")))
                .anyMatch(ForwardedRequestDetector::isProbeKey);
    }

    private boolean namesKey(Field field) {
        return glossary.meaning(field).role() == FieldNameGlossary.Role.DATA
                && !field.value().isContainer()
                && namesKey(field.value().asString(""));
    }

    /** A client may put a prefix before the key. The version in "/v1/status" is no key. */
    private boolean namesKey(String text) {
        return words(text.replaceFirst("/v[0-9]+/", "/"))
                .anyMatch(word -> keys.contains(word) || isProbeKey(word));
    }

    private static Stream<String> words(String text) {
        return NUMBER_OR_WORD.matcher(text).results().map(MatchResult::group);
    }

    private static boolean isProbeKey(String word) {
        Long number = Longs.tryParse(word);
        return number != null && Invocation.isProbeKey(number);
    }
}
