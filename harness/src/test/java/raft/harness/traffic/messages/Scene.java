package raft.harness.traffic.messages;

import raft.harness.clients.program.Message;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.RaftRules;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Five nodes whose messages a test makes up. Nodes are numbered from 1. */
@SuppressWarnings("AnnotateFormatMethod")
final class Scene {
    /** A scene is too short for the program to refute other readings. */
    static final String SETTLED =
            """
            learners = none
            assume = majorities, whole-appends, plain-messages
            ignore = msg_id, in_reply_to
            """;

    final RaftMessages messages;
    private final List<ObservedNode> nodes =
            IntStream.range(0, 5)
                    .mapToObj(i -> new ObservedNode("n" + (i + 1), i, new RaftRules()))
                    .toList();
    private long millis;

    Scene(String names, boolean rejectsOnlyMismatches) {
        this(names, rejectsOnlyMismatches, Integer.MAX_VALUE);
    }

    Scene(String names, boolean rejectsOnlyMismatches, long traceBytesMax) {
        try {
            messages =
                    new RaftMessages(
                            UserFieldNames.parse(names, "test"),
                            rejectsOnlyMismatches,
                            traceBytesMax);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a cluster in which n1 leads term 1, and all nodes have committed three entries. */
    static Scene calm(boolean rejectsOnlyMismatches) {
        Scene scene = new Scene(SETTLED, rejectsOnlyMismatches);
        scene.beginCalmly();
        scene.messages.endCalm();
        return scene;
    }

    void beginCalmly() {
        beginCalmly(5);
    }

    void beginCalmly(int voterCount) {
        elect(1, 1, 0, 0, IntStream.rangeClosed(2, voterCount).toArray());
        for (int step = 0; step < 5; step++) {
            int before = Math.min(step, 3);
            for (int follower = 2; follower <= voterCount; follower++) {
                accept(
                        append(
                                1,
                                follower,
                                1,
                                before,
                                Math.min(before, 1),
                                step < 3 ? 1 : 0,
                                before));
            }
        }
    }

    ObservedNode node(int number) {
        return nodes.get(number - 1);
    }

    void restart(int number) {
        node(number).started(millis);
    }

    /** Writes a message, which the lab does not see yet. */
    Said write(int from, int to, String body, Object... values) {
        var tree = Message.JSON.readTree(body.formatted(values).replace('\'', '"'));
        return new Said(node(from), node(to), node(from).life(), "", tree, ++millis);
    }

    Said lose(Said said) {
        messages.sent(said);
        return said;
    }

    Said deliver(Said said) {
        messages.arrived(lose(said));
        return said;
    }

    Said say(int from, int to, String body, Object... values) {
        return deliver(write(from, to, body, values));
    }

    /** Writes an answer that the transport pairs with its request. */
    Said answer(Said request, String body, Object... values) {
        Said answer = write(request.to.number() + 1, request.from.number() + 1, body, values);
        answer.answers(request);
        return answer;
    }

    static Rpc read(Said said) {
        return said.rpcs.getFirst();
    }

    Said ask(int candidate, int voter, int term, int lastIndex, int lastTerm) {
        return say(
                candidate,
                voter,
                "{'term':%d,'lastLogIndex':%d,'lastLogTerm':%d}",
                term,
                lastIndex,
                lastTerm);
    }

    void grant(Said request) {
        deliver(answer(request, "{'term':%d,'voteGranted':true}", read(request).term));
    }

    void elect(int candidate, int term, int lastIndex, int lastTerm, int... voters) {
        for (int voter : voters) {
            grant(ask(candidate, voter, term, lastIndex, lastTerm));
        }
    }

    /** Writes an append whose entries have the leader's term. */
    Said writeAppend(
            int leader, int follower, int term, int before, int beforeTerm, int count, int commit) {
        return write(
                leader,
                follower,
                "{'term':%d,'prevLogIndex':%d,'prevLogTerm':%d,'entries':[%s],'leaderCommit':%d}",
                term,
                before,
                beforeTerm,
                String.join(",", Collections.nCopies(count, "{'term':" + term + "}")),
                commit);
    }

    Said append(
            int leader, int follower, int term, int before, int beforeTerm, int count, int commit) {
        return deliver(writeAppend(leader, follower, term, before, beforeTerm, count, commit));
    }

    void accept(Said append) {
        deliver(answer(append, "{'term':%d,'success':true}", read(append).term));
    }

    void reject(Said append) {
        deliver(answer(append, "{'term':%d,'success':false}", read(append).term));
    }

    /** Returns the first line of each finding. */
    List<String> broken() {
        return messages.broken().stream()
                .map(Judgment::words)
                .map(words -> words.lines().findFirst().orElseThrow())
                .toList();
    }

    Overheard.Reading summary() {
        return messages.overheard(List.of(), "").reading();
    }

    String reading() {
        return summary().words();
    }

    /** Returns all lines of the warnings. */
    String warnings() {
        return summary().warnings().stream()
                .flatMap(warning -> warning.lines().stream())
                .collect(Collectors.joining("\n"));
    }
}
