package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Checks terms, votes and leaders (§5.1, §5.2). No check depends on the order of the messages. */
final class ElectionRules {
    /** One candidate in one term. */
    private static final class Candidacy {
        final Rpc request;

        /** The request that has reached each node. */
        final Map<ObservedNode, Rpc> asked = new HashMap<>();

        /** The votes that are surely for this term. */
        final Map<ObservedNode, Rpc> granted = new HashMap<>();

        /** The votes that may be for this term, and that have arrived. */
        final Map<ObservedNode, Rpc> counted = new LinkedHashMap<>();

        Candidacy(Rpc request) {
            this.request = request;
        }
    }

    private final DialectConfidence dialectConfidence;
    private final LeaderTerms leaderTerms;
    private final NodesAllowedToLoseState durabilityExpectations;
    private final Map<ObservedNode, TreeMap<Long, Candidacy>> candidacies = new HashMap<>();

    /** The votes of each node by term, with their requests. */
    private final Map<ObservedNode, TreeMap<Long, Rpc>> votes = new HashMap<>();

    /** For each node, its first vote or success in its highest term, with the request. */
    private final Map<ObservedNode, List<Rpc>> promises = new HashMap<>();

    /**
     * The requests that each voter has not surely answered, by candidate and voter, then by term.
     */
    private final Map<List<ObservedNode>, TreeMap<Long, Rpc>> unanswered = new HashMap<>();

    private final boolean hasOlderTerms;
    private int fewestVotes = Integer.MAX_VALUE;

    ElectionRules(
            DialectConfidence dialectConfidence,
            LeaderTerms leaderTerms,
            NodesAllowedToLoseState durabilityExpectations,
            Dialect dialect) {
        this.hasOlderTerms = dialect.has(DialectAssumption.Habit.OLDER_TERMS);
        this.dialectConfidence = dialectConfidence;
        this.leaderTerms = leaderTerms;
        this.durabilityExpectations = durabilityExpectations;
    }

    private NavigableMap<Long, Candidacy> candidacies(ObservedNode node) {
        return candidacies.computeIfAbsent(node, _ -> new TreeMap<>());
    }

    /** Returns a node's request for votes in a term. */
    @Nullable Rpc requestOf(ObservedNode candidate, long term) {
        Candidacy candidacy = candidacies(candidate).get(term);
        return candidacy == null ? null : candidacy.request;
    }

    void asks(Rpc request) {
        leaderTerms.voters.add(request.from);
        if (leaderTerms.mayVote(request.to)) {
            leaderTerms.voters.add(request.to);
        }
        candidacies(request.from).putIfAbsent(request.term, new Candidacy(request));
        LeaderTerms.trim(candidacies(request.from));
        // A candidate may ask again after a restart, but not in a term that it had left.
        keepsTerm(request, request.term, "asks for votes");
    }

    /**
     * @param term the highest one in which its sender can be
     */
    void asksPreVote(Rpc request, long term) {
        keepsTerm(request, term, "asks for pre-votes");
    }

    private void keepsTerm(Rpc request, long term, String deed) {
        List<Rpc> promise = promises.get(request.from);
        if (promise != null
                && term < promise.getFirst().term
                && NodesAllowedToLoseState.restartedBetween(promise.getLast(), request)
                && durabilityExpectations.bind(promise.getLast(), request)) {
            wentBack(promise, term, deed, List.of(request));
        }
    }

    void requestArrived(Rpc request) {
        Candidacy candidacy = candidacies(request.from).get(request.term);
        if (candidacy != null) {
            candidacy.asked.putIfAbsent(request.to, request);
        }
        unanswered(request.from, request.to).putIfAbsent(request.term, request);
        LeaderTerms.trim(unanswered(request.from, request.to));
    }

    private NavigableMap<Long, Rpc> unanswered(ObservedNode candidate, ObservedNode voter) {
        return unanswered.computeIfAbsent(List.of(candidate, voter), _ -> new TreeMap<>());
    }

    /** Returns the request that a vote or a refusal answers, if that is certain. */
    private @Nullable Rpc requestOf(Rpc answer) {
        NavigableMap<Long, Rpc> open = unanswered(answer.to, answer.from);
        open.headMap(answer.term).clear();
        Rpc request = answer.request;
        if (request == null && hasOlderTerms) {
            return open.size() == 1 ? open.pollFirstEntry().getValue() : null;
        }
        if (request == null) {
            Candidacy candidacy = candidacies(answer.to).get(answer.term);
            request = candidacy == null ? null : candidacy.asked.get(answer.from);
        }
        boolean isOlder =
                request == null
                        ? !open.isEmpty() && dialectConfidence.isOn(RulePrerequisite.COMPLETE)
                        : answer.term < request.term;
        if (isOlder && !hasOlderTerms && answer.isYes() && answer.term != Rpc.NONE) {
            dialectConfidence.correct(DialectAssumption.Habit.OLDER_TERMS);
        }
        return request;
    }

    /** Returns the fewest votes with which a node has become leader, including its own. */
    int fewestVotes() {
        return fewestVotes;
    }

    boolean hasVoted(ObservedNode node) {
        return votes.containsKey(node);
    }

    /** Checks the answer to a candidate. Returns its request, if it surely grants that one. */
    @Nullable Rpc grants(Rpc vote) {
        Rpc request = requestOf(vote);
        if (!vote.isYes() || !leaderTerms.mayVote(vote.from)) {
            return null;
        }
        if (request == null) {
            if (dialectConfidence.isCalm()
                    && candidacies(vote.to).isEmpty()
                    && dialectConfidence.isOn(RulePrerequisite.COMPLETE)) {
                dialectConfidence.doubt(
                        RulePrerequisite.VOTES, "votes go to nodes that did not ask for them");
            }
            return null;
        }
        vote.request = request;
        dialectConfidence.judged(Rules.ONE_VOTE);
        TreeMap<Long, Rpc> own = votes.computeIfAbsent(vote.from, _ -> new TreeMap<>());
        Rpc before = own.put(request.term, vote);
        LeaderTerms.trim(own);
        if (before != null
                && !before.to.equals(vote.to)
                && durabilityExpectations.bind(before, vote)) {
            dialectConfidence.found(
                    Rules.ONE_VOTE,
                    vote.from,
                    "%s voted for %s in term %d%s, and then voted for %s"
                            .formatted(
                                    vote.from,
                                    before.to,
                                    request.term,
                                    NodesAllowedToLoseState.killed(before, vote),
                                    vote.to),
                    List.of(
                            before.request == null ? before : before.request,
                            before,
                            request,
                            vote),
                    RulePrerequisite.VOTES);
        }
        LeaderTerm leaderTerm = leaderTerms.of(vote.from, request.term);
        if (leaderTerm != null) {
            checkOwnVote(leaderTerm, vote);
        }
        agrees(request, vote);
        Candidacy candidacy = candidacies(vote.to).get(request.term);
        if (candidacy != null) {
            candidacy.granted.put(vote.from, vote);
            confirm(vote.to, request.term);
        }
        return request;
    }

    /**
     * A candidacy is a vote for oneself. A candidate may give that vote up, but not one that leads.
     */
    private void checkOwnVote(LeaderTerm leaderTerm, Rpc vote) {
        Rpc candidacy = requestOf(leaderTerm.leader, leaderTerm.term);
        if (candidacy != null
                && vote.request != null
                && durabilityExpectations.bind(candidacy, vote)) {
            dialectConfidence.found(
                    Rules.ONE_VOTE,
                    leaderTerm.leader,
                    "%s voted for itself in term %d and became its leader%s, but then voted for %s"
                            .formatted(
                                    leaderTerm.leader,
                                    leaderTerm.term,
                                    NodesAllowedToLoseState.killed(leaderTerm.first, vote),
                                    vote.to),
                    List.of(candidacy, leaderTerm.first, vote.request, vote),
                    RulePrerequisite.VOTES);
        }
    }

    void voteArrived(Rpc vote) {
        NavigableMap<Long, Candidacy> all = candidacies(vote.to);
        Rpc request = vote.request;
        // A vote whose term is in doubt counts for the newest election.
        Candidacy candidacy =
                request != null
                        ? all.get(request.term)
                        : all.isEmpty() ? null : all.lastEntry().getValue();
        if (candidacy != null && leaderTerms.mayVote(vote.from)) {
            candidacy.counted.putIfAbsent(vote.from, vote);
        }
    }

    /** Checks a vote or a success: the node must not have been in a higher term before. */
    void agrees(Rpc request, Rpc answer) {
        List<Rpc> promise = promises.get(answer.from);
        if (promise != null) {
            dialectConfidence.judged(Rules.TERMS);
        }
        if (promise == null
                || request.term > promise.getFirst().term
                || !durabilityExpectations.bind(promise.getLast(), answer)) {
            promises.put(answer.from, List.of(request, answer));
        } else if (request.term < promise.getFirst().term
                && request.seenAt > promise.getLast().seenAt) {
            String deed = request.kind == RpcKind.APPEND ? "accepts an append" : "grants a vote";
            wentBack(promise, request.term, deed, List.of(request, answer));
        }
    }

    private void wentBack(List<Rpc> promise, long term, String deed, List<Rpc> now) {
        Rpc last = now.getLast();
        List<Rpc> proof = new ArrayList<>(promise);
        proof.addAll(now);
        dialectConfidence.found(
                Rules.TERMS,
                last.from,
                "%s was in term %d%s, but now %s in term %d"
                        .formatted(
                                last.from,
                                promise.getFirst().term,
                                NodesAllowedToLoseState.killed(promise.getLast(), last),
                                deed,
                                term),
                proof,
                proof.stream()
                        .map(rpc ->
                                rpc.kind == RpcKind.APPEND || rpc.kind == RpcKind.APPEND_ANSWER
                                        ? RulePrerequisite.LOGS
                                        : RulePrerequisite.VOTES)
                        .toArray(RulePrerequisite[]::new));
    }

    /** Checks the first append of a leader. */
    void begins(LeaderTerm leaderTerm) {
        Candidacy candidacy = candidacies(leaderTerm.leader).get(leaderTerm.term);
        fewestVotes = Math.min(fewestVotes, 1 + (candidacy == null ? 0 : candidacy.counted.size()));
        countVotes(leaderTerm);
        // A second leader follows from a wrong vote or count, so it comes last.
        dialectConfidence.judged(Rules.ONE_LEADER);
        LeaderTerm rival = leaderTerms.of(leaderTerm.term).getFirst();
        if (!rival.leader.equals(leaderTerm.leader)) {
            dialectConfidence.found(
                    Rules.ONE_LEADER,
                    leaderTerm.leader,
                    rival.leader
                            + " and "
                            + leaderTerm.leader
                            + " both led term "
                            + leaderTerm.term,
                    List.of(rival.first, leaderTerm.first),
                    RulePrerequisite.LEADERS,
                    RulePrerequisite.MEMORY);
        }
        confirm(leaderTerm.leader, leaderTerm.term);
    }

    private void countVotes(LeaderTerm leaderTerm) {
        // Before the first election, a cluster may still be collecting its members.
        boolean knowsVoters = dialectConfidence.isOn(RulePrerequisite.VOTES);
        if (knowsVoters) {
            dialectConfidence.judged(Rules.ELECTION);
        }
        Candidacy candidacy = candidacies(leaderTerm.leader).get(leaderTerm.term);
        Map<ObservedNode, Rpc> others = candidacy == null ? Map.of() : candidacy.counted;
        if (others.size() >= leaderTerms.majority()) {
            return;
        }
        List<Rpc> proof = new ArrayList<>(others.values());
        proof.add(leaderTerm.first);
        Rpc own = votes.getOrDefault(leaderTerm.leader, new TreeMap<>()).get(leaderTerm.term);
        if (knowsVoters && others.size() + 1 < leaderTerms.majority()) {
            String voters =
                    others.keySet().stream()
                            .map(ObservedNode::name)
                            .collect(Collectors.joining(" and "));
            dialectConfidence.found(
                    Rules.ELECTION,
                    leaderTerm.leader,
                    candidacy == null
                            ? "%s sends appends in term %d, in which it was no candidate"
                                    .formatted(leaderTerm.leader, leaderTerm.term)
                            : "%s leads term %d with the votes of only %d of %d nodes: its own%s"
                                    .formatted(
                                            leaderTerm.leader,
                                            leaderTerm.term,
                                            others.size() + 1,
                                            leaderTerms.voters.size(),
                                            others.isEmpty() ? "" : ", and that of " + voters),
                    proof,
                    RulePrerequisite.VOTES,
                    RulePrerequisite.COMPLETE,
                    RulePrerequisite.MEMBERS);
        } else if (own != null && durabilityExpectations.bind(own, leaderTerm.first)) {
            proof.add(own);
            if (own.request != null) {
                proof.add(own.request);
            }
            dialectConfidence.found(
                    Rules.ONE_VOTE,
                    leaderTerm.leader,
                    "%s voted for %s in term %d, but leads that term with its own vote"
                            .formatted(leaderTerm.leader, own.to, leaderTerm.term),
                    proof,
                    RulePrerequisite.VOTES,
                    RulePrerequisite.COMPLETE,
                    RulePrerequisite.MEMBERS);
        }
    }

    /** The votes are read correctly if a majority voted for a node that then leads. */
    private void confirm(ObservedNode candidate, long term) {
        Candidacy candidacy = candidacies(candidate).get(term);
        if (candidacy != null
                && leaderTerms.of(candidate, term) != null
                && !candidacy.granted.isEmpty()
                && candidacy.granted.size() + 1 >= leaderTerms.majority()) {
            dialectConfidence.confirm(RulePrerequisite.LEADERS);
            dialectConfidence.confirm(RulePrerequisite.VOTES);
        }
    }
}
