package raft.harness.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.program.Message;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Says where the progress of a stuck cluster ended, and what it has done since. It says only what
 * states and messages show.
 */
final class Standstill {
    /** Fewer repetitions may be chance. */
    private static final int REPEATS_MIN = 10;

    /**
     * For each follower, its answers since its last success, and the leader's messages since the
     * last one with entries.
     */
    private final Map<ObservedNode, Long> refusals = new HashMap<>();

    private final Map<ObservedNode, Long> emptyAppends = new HashMap<>();
    private String lastCommit = "";
    private long commit;
    private long termAtCommit;

    /** Takes each message that a node sends, after its state has been updated. */
    void sent(ObservedNode from, @Nullable ObservedNode to, Message message, long nowNanos) {
        if (from.state.commit() > commit) {
            commit = from.state.commit();
            termAtCommit = from.state.term();
            lastCommit =
                    from
                            + " committed index "
                            + commit
                            + " in term "
                            + termAtCommit
                            + " at "
                            + nowNanos / 1_000_000
                            + " ms";
        }
        JsonNode body = message.body();
        if (to != null
                && message.type().equals("append_entries_res")
                && body.path("success").isBoolean()) {
            refusals.compute(
                    from,
                    (_, count) ->
                            body.path("success").asBoolean() ? 0 : count == null ? 1 : count + 1);
        } else if (to != null
                && message.type().equals("append_entries")
                && body.path("entries").isArray()) {
            emptyAppends.compute(
                    to,
                    (_, count) ->
                            !body.path("entries").isEmpty() ? 0 : count == null ? 1 : count + 1);
        }
    }

    /**
     * Returns a few sentences, or "" if nothing is known.
     *
     * @param present the nodes that no fault keeps away
     */
    String words(List<ObservedNode> present) {
        List<String> sentences = new ArrayList<>();
        if (!lastCommit.isEmpty()) {
            sentences.add("Its last progress: " + lastCommit);
        }
        long term = present.stream().mapToLong(node -> node.state.term()).max().orElse(0);
        ObservedNode leader =
                present.stream()
                        .filter(
                                node ->
                                        node.state.role().equals("leader")
                                                && node.state.term() == term)
                        .findFirst()
                        .orElse(null);
        if (leader == null && term > 0) {
            sentences.add(
                    term - termAtCommit >= REPEATS_MIN
                            ? "Since then, "
                                    + (term - termAtCommit)
                                    + " terms have passed, and no node leads"
                            : "No node leads, and the term stays at " + term);
        }
        for (ObservedNode node : present) {
            if (leader == null || node.equals(leader)) {
                continue;
            }
            if (refusals.getOrDefault(node, 0L) >= REPEATS_MIN) {
                sentences.add(
                        node
                                + " has refused the last "
                                + refusals.get(node)
                                + " append_entries of "
                                + leader
                                + " (Figure 2, Rules for Leaders: nextIndex)");
            } else if (emptyAppends.getOrDefault(node, 0L) >= REPEATS_MIN
                    && node.state.knowsLog()
                    && node.state.lastIndex() < leader.state.lastIndex()) {
                sentences.add(
                        node
                                + " lacks entries of "
                                + leader
                                + ", but the last "
                                + emptyAppends.get(node)
                                + " append_entries had none");
            }
        }
        return String.join(". ", sentences);
    }
}
