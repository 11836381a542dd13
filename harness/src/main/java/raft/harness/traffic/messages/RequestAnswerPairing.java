package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Pairs answers with their requests, on the link from one node to another.
 *
 * <p>The transport or an ID may tell. Otherwise a program with several threads may answer in any
 * order, so this class waits until it has seen as many answers as appends. If these answers agree,
 * their order does not matter. If not, it pairs none of them.
 */
final class RequestAnswerPairing {
    private static final int REQUESTS_MAX = 500;

    /** Answered requests stay too, because a second answer can follow. */
    private final Map<String, Rpc> byId = new LinkedHashMap<>();

    private boolean idsAreUnique = true;
    private boolean reusesIds;

    // The appends of one term that have reached one process, and its answers.
    private final List<Rpc> requests = new ArrayList<>();
    private final List<Rpc> answers = new ArrayList<>();
    private long term = Rpc.NONE;
    private int life;

    /** False once there was an extra answer, or very many requests got none. */
    private boolean counts = true;

    /** Unanswered requests of earlier terms. A rejection may be meant for one of them. */
    private int staleCount;

    /** The newest appends with entries that have arrived, by the index at which they end. */
    private final Map<Long, Rpc> byEnd = new LinkedHashMap<>();

    /** How often the index in a success was so much higher than the end of its request. */
    private final Map<Long, Integer> matchShifts = new HashMap<>();

    /** The most by which the index in a success was higher than the end of its heartbeat. */
    private long heartbeatShift = Rpc.NONE;

    /** Notes a message of the asking node. */
    void sent(Rpc request) {
        if (!request.id.isEmpty()) {
            // A new process may use the IDs of an old one, but asks in a higher term.
            Rpc before = byId.remove(request.id);
            idsAreUnique &=
                    before == null
                            || before.term != request.term
                            || before.body.equals(request.body);
            reusesIds |= before != null && before.term != request.term;
            put(byId, request.id, request);
        }
    }

    private static <K> void put(Map<K, Rpc> newest, K key, Rpc request) {
        newest.put(key, request);
        if (newest.size() > REQUESTS_MAX) {
            newest.remove(newest.keySet().iterator().next());
        }
    }

    /** Returns the request that an answer names by its ID. */
    @Nullable Rpc named(Rpc answer) {
        Rpc request = idsAreUnique ? byId.get(answer.repliesTo) : null;
        boolean fits =
                request != null
                        && request.arrivedAt > 0
                        && (answer.term == Rpc.NONE
                                || !answer.isYes()
                                || answer.term == request.term
                                || (answer.term < request.term && !reusesIds));
        return fits ? request : null;
    }

    /** Notes the arrival of a message that may get the answer of an append. */
    void arrived(Rpc request) {
        if (request.lifeAtArrival != life || request.term > term) {
            staleCount =
                    request.lifeAtArrival == life
                            ? staleCount + requests.size() - answers.size()
                            : 0;
            life = request.lifeAtArrival;
            term = request.term;
            counts = true;
            requests.clear();
            answers.clear();
            byEnd.clear();
        }
        if (request.term < term) {
            staleCount++;
            return;
        }
        counts &= requests.size() < REQUESTS_MAX;
        if (counts) {
            requests.add(request);
        }
        if (request.hasEntries()) {
            put(byEnd, request.end(), request);
        }
    }

    /** Returns the appends that are now known to have got an answer like this one. */
    List<Rpc> answered(Rpc answer) {
        Rpc named = answer.request;
        List<Rpc> settled = named == null ? counted(answer) : List.of(named);
        if (named != null && requests.remove(named)) {
            counts &= answers.size() <= requests.size();
        }
        if (answer.isYes() && answer.match != Rpc.NONE) {
            if (settled.size() == 1 && settled.getFirst().hasEntries() && matchShifts.size() < 2) {
                matchShifts.merge(answer.match - settled.getFirst().end(), 1, Integer::sum);
            }
            if (settled.size() == 1 && isHeartbeat(settled.getFirst())) {
                heartbeatShift = Math.max(heartbeatShift, answer.match - settled.getFirst().end());
            }
        }
        return settled.stream().filter(request -> request.kind == RpcKind.APPEND).toList();
    }

    /**
     * Returns an append whose entries a success acknowledges by its index; it may answer another.
     */
    @Nullable Rpc matched(Rpc answer) {
        boolean isOfTerm = answer.term == term || (answer.term == Rpc.NONE && staleCount == 0);
        Rpc request =
                answer.isYes() && isOfTerm && answer.life == life
                        ? byEnd.get(matchedIndex(answer))
                        : null;
        return request == null || mayAnswerHeartbeat(answer, request) ? null : request;
    }

    /**
     * Some programs answer entries with their last index, but a heartbeat with the next one. A slow
     * follower's answer to an earlier heartbeat then looks like one to this request.
     */
    private boolean mayAnswerHeartbeat(Rpc answer, Rpc request) {
        if (heartbeatShift != Rpc.NONE) {
            return heartbeatShift > answer.match - request.end();
        }
        return requests.stream()
                .anyMatch(other -> isHeartbeat(other) && other.end() == request.end() - 1);
    }

    private static boolean isHeartbeat(Rpc request) {
        return request.prevIndex != Rpc.NONE && !request.hasEntries();
    }

    /**
     * Returns the index up to which a success says that the logs match, or {@link Rpc#NONE} if its
     * index has not always been the end of the request.
     */
    long matchedIndex(Rpc answer) {
        if (answer.match == Rpc.NONE || matchShifts.size() != 1) {
            return Rpc.NONE;
        }
        var shift = matchShifts.entrySet().iterator().next();
        return shift.getValue() >= 2 ? answer.match - shift.getKey() : Rpc.NONE;
    }

    private List<Rpc> counted(Rpc answer) {
        boolean hasTerm = answer.term != Rpc.NONE;
        counts &= !answer.mayBeVote;
        if (answer.life != life) {
            counts &= answer.lifeWhenSeen != life;
            return List.of();
        }
        if (staleCount > 0 && (!hasTerm || answer.term < term || !answer.isYes())) {
            staleCount--;
            return List.of();
        }
        counts &= answers.size() < requests.size() && !(hasTerm && answer.term < term);
        if (!counts) {
            return List.of();
        }
        answers.add(answer);
        if (answers.size() < requests.size()) {
            return List.of();
        }
        boolean agree =
                answers.stream()
                        .allMatch(other ->
                                other.term == answer.term
                                        && other.kind == answer.kind
                                        && Objects.equals(other.yes, answer.yes)
                                        && other.isVoid == answer.isVoid);
        answer.companions = List.copyOf(answers.subList(0, answers.size() - 1));
        List<Rpc> settled = agree ? List.copyOf(requests) : List.of();
        requests.clear();
        answers.clear();
        return settled;
    }
}
