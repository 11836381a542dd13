package raft.harness.messages;

import raft.harness.messages.RaftMessages.Request;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/**
 * Pairs the {@code append_entries} requests of one leader with the answers of one follower process.
 * This is needed if the answers have no {@code in_reply_to}.
 *
 * <p>A program with several threads may answer in any order. So this class waits until it has seen
 * as many answers as requests. If these answers all have the same {@code term} and {@code success},
 * their order does not matter. Otherwise this class pairs none of them.
 */
final class Unanswered {
    private static final int REQUESTS_MAX = 10_000;

    private final List<Request> requests = new ArrayList<>();
    private final List<JsonNode> answers = new ArrayList<>();

    /** False once the program has sent an extra answer, or left very many requests unanswered. */
    private boolean pairs = true;

    void received(Request request) {
        pairs &= requests.size() < REQUESTS_MAX;
        if (pairs) {
            requests.add(request);
        }
    }

    /**
     * Records an answer. Returns all waiting requests if each now has an answer and these answers
     * agree; otherwise returns an empty list.
     */
    List<Request> answered(JsonNode answer) {
        pairs &= answers.size() < requests.size();
        if (!pairs) {
            return List.of();
        }
        answers.add(answer);
        if (answers.size() < requests.size()) {
            return List.of();
        }
        boolean agree = answers.stream().allMatch(other -> agree(answer, other));
        List<Request> answered = agree ? List.copyOf(requests) : List.of();
        requests.clear();
        answers.clear();
        return answered;
    }

    private static boolean agree(JsonNode one, JsonNode other) {
        return one.path("term").equals(other.path("term"))
                && one.path("success").equals(other.path("success"));
    }
}
