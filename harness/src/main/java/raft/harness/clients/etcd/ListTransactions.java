package raft.harness.clients.etcd;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.StoredText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Runs a transaction on lists as one transaction of etcd. etcd cannot append to a value, so each
 * element is an entry of its own, {@code list/KEY/ELEMENT}, and a read is a range. The revision of
 * an entry gives its place in the list. The entries of one transaction share a revision, so each
 * has the number of its step as its value.
 */
final class ListTransactions {

    private ListTransactions() {}

    /**
     * Returns the body of a request to {@code /v3/kv/txn}. etcd ignores {@code serializableReads}
     * if a step appends.
     */
    static String request(List<TxnStep> steps, boolean serializableReads) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ArrayNode requests = body.putArray("success");
        for (TxnStep step : steps) {
            String list = list(step);
            if (step.isRead()) {
                // '0' is the character after '/'.
                requests.addObject()
                        .putObject("request_range")
                        .put("key", Gateway.encoded(list + "/"))
                        .put("range_end", Gateway.encoded(list + "0"))
                        .put("serializable", serializableReads);
            } else {
                String number = Integer.toString(requests.size());
                requests.addObject()
                        .putObject("request_put")
                        .put("key", Gateway.encoded(list + "/" + StoredText.of(step.value())))
                        .put("value", Gateway.encoded(number));
            }
        }
        return body.toString();
    }

    private static String list(TxnStep step) {
        return "list/" + StoredText.of(step.key());
    }

    /**
     * Returns the transaction with the lists that were read, or null if the answer does not fit its
     * steps.
     */
    static @Nullable Value answer(List<TxnStep> steps, JsonNode answer) {
        JsonNode responses = answer.path("responses");
        if (responses.size() != steps.size()) {
            return null;
        }
        List<TxnStep> answered = new ArrayList<>();
        for (TxnStep step : steps) {
            JsonNode range = responses.get(answered.size()).path("response_range");
            if (step.isRead() && range.isMissingNode()) {
                return null;
            }
            answered.add(step.isRead() ? step.answered(elements(step, range)) : step);
        }
        return TxnStep.value(answered);
    }

    private static List<Value> elements(TxnStep read, JsonNode range) {
        Comparator<JsonNode> byRevision =
                Comparator.comparingLong(
                        entry -> Long.parseLong(entry.path("mod_revision").asString("0")));
        return range.path("kvs")
                .valueStream()
                .sorted(
                        byRevision.thenComparingInt(
                                entry -> Integer.parseInt(text(entry, "value"))))
                .map(entry ->
                        StoredText.value(text(entry, "key").substring(list(read).length() + 1)))
                .toList();
    }

    private static String text(JsonNode entry, String field) {
        return Gateway.decoded(entry.path(field).asString(""));
    }
}
