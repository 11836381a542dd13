package raft.harness.explain.why;

import com.google.common.collect.Streams;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the first stage at which the writes of a stuck cluster stop. In a healthy cluster, the
 * leader sends entries, the followers answer, the leader commits, and a client gets its answer.
 */
final class StalledWriteAnalysis {
    private final IndexedEvidence evidence;
    private final MessageIndex messages;
    private final StallPeriod stall;
    private final SentMessage led;
    private final String leader;
    private final long term;

    /**
     * @param led the leader's usual message
     */
    StalledWriteAnalysis(IndexedEvidence evidence, StallPeriod stall, SentMessage led) {
        this.evidence = evidence;
        this.messages = evidence.messages();
        this.stall = stall;
        this.led = led;
        this.leader = led.from();
        this.term = stall.ledTerm(leader);
    }

    /**
     * A majority has accepted an entry of the leader's term, so the leader waits for no follower.
     */
    Stream<SuspectNodeAction> uncommitted() {
        long commit = commitBy(stall.endNanos);
        List<SentMessage> telling =
                stall.all(sent ->
                        sent.from().equals(leader)
                                && sent.is(Kind.APPEND)
                                && sent.commit() == commit);
        if (commit == SentMessage.NONE || telling.size() < StallPeriod.REPEATS_MIN) {
            return Stream.empty();
        }
        SortedMap<String, MessageIndex.Exchange> accepted = new TreeMap<>();
        for (MessageIndex.Exchange one : messages.accepted()) {
            LogEntryId entry = one.request().last();
            if (entry != null
                    && entry.term() == term
                    && entry.index() > commit
                    && one.answer().arrivedNanos() < stall.fromNanos) {
                accepted.put(one.answer().from(), one);
            }
        }
        stall.loops(SentMessage::isNo).forEach(flow -> accepted.remove(flow.last().from()));
        // After a change of members, only all nodes are sure to be a majority.
        int others = evidence.facts().nodes().size() - 1;
        if (accepted.isEmpty()
                || accepted.size() < (telling.getLast().isSure() ? (others + 1) / 2 : others)) {
            return Stream.empty();
        }
        String words =
                "%s keeps sending the commit index %d, although %s had accepted later entries of its term."
                        .formatted(leader, commit, SentenceFormat.list(accepted.keySet()));
        return Stream.of(
                stall.step(
                                leader,
                                Rules.LIVENESS_OF_REPLICATION,
                                Behaviour.REPEATS,
                                words,
                                SourcePattern.COMMIT,
                                SourcePattern.APPEND_ANSWER)
                        .shownBy(accepted.firstEntry().getValue().both()));
    }

    private long commitBy(long nanos) {
        return messages.stream()
                .filter(sent ->
                        sent.from().equals(leader)
                                && sent.is(Kind.APPEND)
                                && sent.term() == term
                                && sent.nanos() <= nanos)
                .mapToLong(SentMessage::commit)
                .max()
                .orElse(SentMessage.NONE);
    }

    Stream<SuspectNodeAction> suspects() {
        List<String> followers =
                stall.present.stream().filter(node -> !node.equals(leader)).toList();
        // A repair that moves on may send no entries for long.
        if (stall.loops(sent -> sent.is(Kind.APPEND_ANSWER) && sent.isNo()).findAny().isPresent()) {
            return removedLeader();
        }
        return Streams.concat(
                removedLeader(),
                unansweredClients(),
                followers.stream().flatMap(this::unansweredEntries),
                followers.stream().flatMap(this::neglected),
                noEntries());
    }

    private Stream<SuspectNodeAction> removedLeader() {
        String words =
                "%s was to be removed, but still leads. No other node asks for votes."
                        .formatted(leader);
        return stall.leaving.contains(leader)
                ? Stream.of(
                        stall.step(leader, Rules.LIVENESS, Behaviour.REPEATS, words)
                                .shownBy(List.of(led))
                                .claiming(
                                        stall.claim(
                                                NonOccurrenceClaim.Kind.NO_CANDIDACY,
                                                "",
                                                "",
                                                stall.fromNanos)))
                : Stream.empty();
    }

    private Stream<SuspectNodeAction> unansweredClients() {
        long before = commitBy(stall.fromNanos);
        long after = commitBy(stall.endNanos);
        if (before == SentMessage.NONE
                || after < before + StallPeriod.REPEATS_MIN
                || !stall.clients.hasTried()) {
            return Stream.empty();
        }
        String words =
                "%s raised its commit index from %d to %d, but no %s succeeded meanwhile."
                        .formatted(
                                leader, before, after, stall.clients.isOfReads ? "read" : "write");
        SentMessage snapshot =
                messages.lastReceived(leader, stall.endNanos, sent -> sent.is(Kind.SNAPSHOT));
        SuspectNodeAction step =
                snapshot != null
                                && evidence.facts()
                                        .successes(snapshot.arrivedNanos(), stall.endNanos)
                                        .noneMatch(event -> leader.equals(event.node()))
                        ? stall.step(
                                        leader,
                                        Rules.LIVENESS,
                                        Behaviour.STOPS,
                                        words
                                                + " It has served no request since it got a"
                                                + " snapshot.",
                                        SourcePattern.INSTALL_SNAPSHOT,
                                        SourcePattern.APPLY)
                                .shownBy(List.of(snapshot))
                        : stall.step(
                                leader,
                                Rules.LIVENESS,
                                Behaviour.STOPS,
                                words,
                                SourcePattern.ANSWER_CLIENT,
                                SourcePattern.APPLY);
        return Stream.of(step.claiming(stall.clients.claim()));
    }

    private Stream<SuspectNodeAction> unansweredEntries(String follower) {
        SentMessage answer = lastAnswer(follower);
        long sinceNanos = answer == null ? stall.clients.sinceNanos : answer.nanos();
        List<SentMessage> data =
                messages.stream()
                        .filter(sent ->
                                sent.isOn(leader, follower)
                                        && sent.carriesData()
                                        && sent.nanos() > sinceNanos
                                        && sent.arrivedNanos() <= stall.endNanos)
                        .toList();
        boolean isAhead =
                messages.lastSent(
                                follower,
                                stall.endNanos,
                                sent -> !sent.is(Kind.PRE_VOTE) && sent.term() > term)
                        != null;
        if (data.size() < 2
                || sinceNanos > stall.fromNanos
                || data.getLast().nanos() < stall.fromNanos
                || isAhead) {
            return Stream.empty();
        }
        String words =
                "Since %s, %s has got entries or a snapshot from %s %d times, and has answered none."
                        .formatted(SentenceFormat.time(sinceNanos), follower, leader, data.size());
        return Stream.of(
                stops(
                                follower,
                                words,
                                data.getLast().is(Kind.SNAPSHOT)
                                        ? SourcePattern.INSTALL_SNAPSHOT
                                        : SourcePattern.MATCH_CHECK)
                        .shownBy(List.of(data.getLast()))
                        .claiming(
                                stall.claim(
                                        NonOccurrenceClaim.Kind.NO_ACKNOWLEDGEMENT,
                                        follower,
                                        leader,
                                        sinceNanos)));
    }

    private @Nullable SentMessage lastAnswer(String follower) {
        return messages.lastSent(
                follower,
                stall.endNanos,
                sent -> sent.to().equals(leader) && messages.mayAnswerData(sent));
    }

    /** The leader owes a follower data. Returns the most telling account first. */
    private Stream<SuspectNodeAction> neglected(String follower) {
        SentMessage data =
                messages.lastSent(
                        leader,
                        stall.endNanos,
                        sent -> sent.to().equals(follower) && sent.carriesData());
        long sinceNanos = data == null ? stall.clients.sinceNanos : data.nanos();
        if (sinceNanos > stall.fromNanos) {
            return Stream.empty();
        }
        SourcePattern handler =
                data != null && data.is(Kind.SNAPSHOT)
                        ? SourcePattern.SNAPSHOT_ANSWER
                        : SourcePattern.APPEND_ANSWER;
        List<SuspectNodeAction> accounts = new ArrayList<>();
        if (data != null && data.term() == term) {
            String words =
                    "%s sent %s to %s at %s. That was neither answered nor repeated, and no entries followed."
                            .formatted(
                                    leader,
                                    data.is(Kind.SNAPSHOT) ? "a snapshot" : "entries",
                                    follower,
                                    SentenceFormat.time(sinceNanos));
            accounts.add(
                    stops(
                                    leader,
                                    words,
                                    data.is(Kind.SNAPSHOT) ? handler : SourcePattern.SEND_APPEND,
                                    SourcePattern.APPEND_ANSWER)
                            .shownBy(List.of(data))
                            .claiming(
                                    stall.claim(
                                            NonOccurrenceClaim.Kind.NO_ACKNOWLEDGEMENT,
                                            follower,
                                            leader,
                                            sinceNanos - 1)));
        }
        SentMessage answer = lastAnswer(follower);
        long known = reachedIndex("");
        if (known > reachedIndex(follower) || (answer != null && answer.isNo())) {
            String words =
                    "%s has entries up to index %d, but has sent none to %s since %s."
                            .formatted(leader, known, follower, SentenceFormat.time(sinceNanos));
            accounts.add(
                    stops(leader, words, SourcePattern.SEND_APPEND, handler)
                            .shownBy(Stream.of(data, answer).filter(Objects::nonNull).toList()));
        }
        return accounts.stream()
                .map(step ->
                        step.claiming(
                                stall.claim(
                                        NonOccurrenceClaim.Kind.NO_ENTRIES,
                                        leader,
                                        follower,
                                        sinceNanos)));
    }

    /** Returns how far the leader's appends to a node have gone; for "", to any node. */
    private long reachedIndex(String node) {
        return messages.stream()
                .filter(sent ->
                        sent.from().equals(leader)
                                && sent.is(Kind.APPEND)
                                && sent.term() == term
                                && (node.isEmpty() || sent.to().equals(node)))
                .mapToLong(SentMessage::end)
                .reduce(0, Math::max);
    }

    private Stream<SuspectNodeAction> noEntries() {
        SentMessage data =
                messages.lastSent(
                        leader,
                        stall.endNanos,
                        sent -> sent.carriesData() && stall.present.contains(sent.to()));
        long sinceNanos = data == null ? stall.clients.sinceNanos : data.nanos();
        if (stall.clients.isOfReads || !stall.clients.hasTried() || sinceNanos > stall.fromNanos) {
            return Stream.empty();
        }
        List<String> followers =
                stall.present.stream().filter(node -> !node.equals(leader)).toList();
        String words =
                "%s still leads, but has sent no entries to %s since %s, although clients ask for writes."
                        .formatted(
                                leader,
                                SentenceFormat.list(followers),
                                SentenceFormat.time(sinceNanos));
        return Stream.of(
                stall.step(leader, Rules.LIVENESS, Behaviour.STOPS, words)
                        .shownBy(List.of(led))
                        .claiming(
                                followers.stream()
                                        .map(peer ->
                                                stall.claim(
                                                        NonOccurrenceClaim.Kind.NO_ENTRIES,
                                                        leader,
                                                        peer,
                                                        sinceNanos))
                                        .toArray(NonOccurrenceClaim[]::new)));
    }

    private SuspectNodeAction stops(String node, String words, SourcePattern... concerns) {
        return stall.step(node, Rules.LIVENESS_OF_REPLICATION, Behaviour.STOPS, words, concerns);
    }
}
