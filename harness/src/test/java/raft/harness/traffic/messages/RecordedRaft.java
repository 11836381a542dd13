package raft.harness.traffic.messages;

import raft.harness.clients.program.Message;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** A small Raft that goes through a seeded storm, and records all that the lab would see. */
final class RecordedRaft {
    enum Bug {
        NONE,
        UNSAVED_VOTE,
        VOTES_IGNORE_LOG,
        UNCHECKED_PREVIOUS_TERM,
        UNSAVED_ENTRIES,
        COMMIT_WITH_MINORITY,
        ELECTION_WITH_MINORITY
    }

    sealed interface Event {}

    /**
     * The messages that a node writes to another in one tick. They arrive together, or not at all.
     */
    record Packet(int from, int to, List<Letter> letters) implements Event {}

    record Arrival(Packet packet) implements Event {}

    record Restart(int node) implements Event {}

    record Fault() implements Event {}

    /**
     * @param request the ID of the request that it answers, or 0
     */
    record Letter(int id, int request, ObjectNode body) {}

    private static final int TICKS = 700;
    private static final int CALM_TICKS = 90;
    private static final int ELECTION_TICKS = 12;
    private static final int ENTRIES_MAX = 5;

    final int size;
    final List<Event> events = new ArrayList<>();
    private final Bug bug;
    private final Random random;
    private final boolean pipelines;
    private final boolean takesPart;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<List<Integer>, Packet> outgoing = new LinkedHashMap<>();
    private final Map<Integer, List<Packet>> underWay = new HashMap<>();
    private final Set<Integer> away = new HashSet<>();
    private int now;
    private int letterCount;

    RecordedRaft(long seed, Bug bug) {
        this.bug = bug;
        this.random = new Random(seed);
        this.size = seed % 2 == 0 ? 3 : 5;
        this.pipelines = seed % 3 == 1;
        this.takesPart = seed % 5 == 2;
        IntStream.range(0, size).forEach(number -> nodes.add(new Node(number)));
        for (now = 0; now < TICKS; now++) {
            if (now >= CALM_TICKS) {
                disturb();
            }
            for (Packet packet : underWay.getOrDefault(now, List.of())) {
                events.add(new Arrival(packet));
                packet.letters.forEach(letter -> nodes.get(packet.to).receive(packet.from, letter));
            }
            nodes.forEach(Node::tick);
            outgoing.values().forEach(this::send);
            outgoing.clear();
        }
    }

    private void disturb() {
        if (now % 45 == 0) {
            events.add(new Fault());
            away.clear();
            nodes.stream().filter(node -> node.leads).limit(1).forEach(node -> away.add(node.me));
            away.add(random.nextInt(size));
        }
        for (Node node : nodes) {
            if (random.nextInt(node.votedAt == now - 1 ? 2 : 200) == 0) {
                node.restart();
            }
        }
    }

    private void send(Packet packet) {
        events.add(packet);
        boolean isCalm = now < CALM_TICKS;
        if (away.contains(packet.from) == away.contains(packet.to)
                && (isCalm || random.nextInt(25) > 0)) {
            int delay = 1 + random.nextInt(isCalm ? 1 : random.nextInt(20) == 0 ? 30 : 3);
            underWay.computeIfAbsent(now + delay, _ -> new ArrayList<>()).add(packet);
        }
    }

    private final class Node {
        final int me;
        final List<JsonNode> log = new ArrayList<>();
        final Set<Integer> votes = new HashSet<>();
        final int[] next = new int[size];
        final int[] match = new int[size];
        int term;
        int vote = -1;
        int votedAt = -1;
        int commit;
        int deadline;
        boolean leads;

        Node(int me) {
            this.me = me;
            resetTimer();
        }

        void resetTimer() {
            deadline = now + ELECTION_TICKS + random.nextInt(ELECTION_TICKS);
        }

        void stepDown() {
            leads = false;
            votes.clear();
        }

        void restart() {
            events.add(new Restart(me));
            stepDown();
            commit = 0;
            vote = bug == Bug.UNSAVED_VOTE ? -1 : vote;
            if (bug == Bug.UNSAVED_ENTRIES) {
                log.subList(log.size() / 2, log.size()).clear();
            }
        }

        int termAt(int index) {
            return index == 0 ? 0 : log.get(index - 1).get("term").asInt();
        }

        IntStream others() {
            return IntStream.range(0, size).filter(other -> other != me);
        }

        ObjectNode write(int to, int request, String type) {
            ObjectNode body = Message.JSON.createObjectNode().put("type", type).put("term", term);
            outgoing.computeIfAbsent(List.of(me, to), _ -> new Packet(me, to, new ArrayList<>()))
                    .letters
                    .add(new Letter(++letterCount, request, body));
            return body;
        }

        void tick() {
            if (leads) {
                while (random.nextInt(6) == 0) {
                    ObjectNode entry = Message.JSON.createObjectNode().put("term", term);
                    entry.putObject("op")
                            .put("type", "write")
                            .put("key", random.nextInt(3))
                            .put("value", now);
                    log.add(entry);
                    others().forEach(this::replicate);
                }
                if (now % 5 == 0) {
                    others().forEach(this::replicate);
                }
            } else if (now >= deadline) {
                term++;
                vote = me;
                votes.clear();
                votes.add(me);
                resetTimer();
                others().forEach(this::askForVote);
            }
        }

        void askForVote(int to) {
            write(to, 0, "request_vote")
                    .put("last_log_index", log.size())
                    .put("last_log_term", termAt(log.size()));
        }

        void replicate(int to) {
            int before = Math.min(next[to] - 1, log.size());
            int end = Math.min(log.size(), before + ENTRIES_MAX);
            write(to, 0, "append_entries")
                    .put("prev_log_index", before)
                    .put("prev_log_term", termAt(before))
                    .put("leader_commit", commit)
                    .putArray("entries")
                    .addAll(log.subList(before, end));
            next[to] = pipelines ? end + 1 : next[to];
        }

        void receive(int from, Letter letter) {
            int sentTerm = letter.body.get("term").asInt();
            if (sentTerm > term) {
                term = sentTerm;
                vote = -1;
                stepDown();
            }
            boolean isCurrent = sentTerm == term;
            switch (letter.body.get("type").asString()) {
                case "request_vote" -> decide(from, letter, isCurrent);
                case "append_entries" -> append(from, letter, isCurrent);
                case "request_vote_reply" -> {
                    if (isCurrent
                            && !leads
                            && !votes.isEmpty()
                            && letter.body.get("vote_granted").asBoolean()) {
                        count(from);
                    }
                }
                default -> {
                    if (isCurrent && leads) {
                        advance(from, letter.body);
                    }
                }
            }
        }

        void decide(int from, Letter request, boolean isCurrent) {
            int newer = request.body.get("last_log_term").asInt() - termAt(log.size());
            boolean isFresh =
                    newer > 0
                            || (newer == 0
                                    && request.body.get("last_log_index").asInt() >= log.size());
            boolean grants =
                    isCurrent
                            && (vote < 0 || vote == from)
                            && (isFresh || bug == Bug.VOTES_IGNORE_LOG);
            if (grants) {
                vote = from;
                votedAt = now;
                resetTimer();
            }
            write(from, request.id, "request_vote_reply").put("vote_granted", grants);
        }

        void count(int voter) {
            votes.add(voter);
            if (votes.size() > size / 2
                    || (bug == Bug.ELECTION_WITH_MINORITY && now > CALM_TICKS)) {
                leads = true;
                Arrays.fill(next, log.size() + 1);
                Arrays.fill(match, 0);
                others().forEach(this::replicate);
            }
        }

        void append(int from, Letter request, boolean isCurrent) {
            int index = request.body.get("prev_log_index").asInt();
            boolean fits =
                    isCurrent
                            && index <= log.size()
                            && (termAt(index) == request.body.get("prev_log_term").asInt()
                                    || bug == Bug.UNCHECKED_PREVIOUS_TERM);
            if (isCurrent) {
                stepDown();
                resetTimer();
            }
            ObjectNode answer =
                    write(from, request.id, "append_entries_reply").put("success", fits);
            if (!fits) {
                answer.put("conflict_index", Math.clamp(index - 3, 0, log.size()));
                return;
            }
            for (JsonNode entry :
                    request.body
                            .get("entries")
                            .valueStream()
                            .limit(takesPart ? 3 : ENTRIES_MAX)
                            .toList()) {
                if (index == log.size() || termAt(index + 1) != entry.get("term").asInt()) {
                    log.subList(index, log.size()).clear();
                    log.add(entry);
                }
                index++;
            }
            commit = Math.max(commit, Math.min(index, request.body.get("leader_commit").asInt()));
            answer.put("match_index", index);
        }

        void advance(int from, JsonNode answer) {
            if (!answer.get("success").asBoolean()) {
                next[from] = answer.get("conflict_index").asInt() + 1;
                return;
            }
            match[from] = Math.max(match[from], answer.get("match_index").asInt());
            next[from] = Math.max(next[from], match[from] + 1);
            match[me] = log.size();
            int quorum = size / 2 + (bug == Bug.COMMIT_WITH_MINORITY ? 0 : 1);
            int held = Math.min(log.size(), IntStream.of(match).sorted().toArray()[size - quorum]);
            commit = termAt(held) == term ? Math.max(commit, held) : commit;
        }
    }
}
