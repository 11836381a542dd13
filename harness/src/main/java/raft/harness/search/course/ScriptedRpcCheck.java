package raft.harness.search.course;

import raft.harness.clients.program.Init;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.Program;
import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.support.text.PackagedText;
import raft.harness.virtual.bin.LiveSteps;
import raft.harness.virtual.bin.StepNode;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tests a single node with scripted RPCs: the lab plays the other nodes and checks each answer. The
 * scripts are in the files log.txt, commit.txt and votes.txt.
 */
final class ScriptedRpcCheck {
    private static final String NODE = "n2";
    private static final String LEADER = "n1";
    private static final List<String> NODES = List.of(LEADER, NODE, "n3");

    /**
     * One line of a conversation: a request, the expected answer, and the reason for that answer.
     * "10/6" means index 10, term 6; "add" lists the terms of new entries. For example: {@code term
     * 8 after 10/6 add 8 8: no, its log ends at index 9}, or {@code term 9 vote for n3 with 10/6:
     * yes, its log is as up to date}.
     */
    private static final Pattern LINE =
            Pattern.compile(
                    "term (?<term>\\d+) (?:after|vote for (?<candidate>n\\d) with)"
                            + " (?<index>\\d+)/(?<last>\\d+)(?: add (?<entries>\\d[\\d ]*\\b))?"
                            + "(?: commit (?<commit>\\d+))?:"
                            + " (?<answer>yes|no), (?<reason>.+)");

    private ScriptedRpcCheck() {}

    /**
     * Runs all conversations of a file, each with a new process.
     *
     * @param rule the rule that a wrong answer breaks
     * @return the first mistake, or VALID
     */
    static Judgment firstMistake(Program program, String file, Rule rule, Path folder)
            throws IOException {
        String text = PackagedText.of(ScriptedRpcCheck.class, file);
        int number = 0;
        for (String conversation : text.split("\n\n", -1)) {
            List<String> lines =
                    conversation.lines().filter(line -> !line.startsWith("#")).toList();
            if (lines.isEmpty()) {
                continue;
            }
            Path own = folder.resolve("conversation" + ++number);
            Files.createDirectories(own);
            LiveSteps node = new LiveSteps(program, NODE, own);
            try {
                Judgment mistake = mistake(node, lines, rule);
                if (mistake.isViolation()) {
                    return mistake;
                }
            } finally {
                node.close();
            }
        }
        return Judgment.VALID;
    }

    private static Judgment mistake(LiveSteps node, List<String> lines, Rule rule) {
        String title = lines.getFirst();
        StepNode.Answer hello = node.start(new Init(NODE, NODES, 0, 1, true).message().line());
        if (!hello.problem().isEmpty()) {
            return Judgment.violation(Rules.PROGRAM, NODE + " " + hello.problem());
        }
        for (String line : lines.subList(1, lines.size())) {
            Matcher parts = LINE.matcher(line);
            if (!parts.matches()) {
                throw new IllegalStateException("not a line of a conversation: " + line);
            }
            StepNode.Answer answer = node.step(request(parts).at(1));
            if (!answer.problem().isEmpty()) {
                return Judgment.violation(
                        Rules.PROGRAM, title + ": " + NODE + " " + answer.problem());
            }
            String wrong = wrong(parts, answer.messages());
            if (!wrong.isEmpty()) {
                return Judgment.violation(rule, title + ": " + NODE + " " + wrong);
            }
        }
        return Judgment.VALID;
    }

    private static Message request(Matcher parts) {
        ObjectNode body = Message.JSON.createObjectNode();
        String candidate = parts.group("candidate");
        body.put("type", candidate == null ? "append_entries" : "request_vote");
        body.put("term", Long.parseLong(parts.group("term")));
        long index = Long.parseLong(parts.group("index"));
        long last = Long.parseLong(parts.group("last"));
        if (candidate != null) {
            body.put("last_log_index", index);
            body.put("last_log_term", last);
            return Message.of(candidate, NODE, body);
        }
        body.put("prev_log_index", index);
        body.put("prev_log_term", last);
        var entries = body.putArray("entries");
        String terms = parts.group("entries");
        if (terms != null) {
            for (String term : terms.split(" ", -1)) {
                entries.addObject().put("term", Long.parseLong(term)).putNull("op");
            }
        }
        String commit = parts.group("commit");
        body.put("leader_commit", commit == null ? 0 : Long.parseLong(commit));
        return Message.of(LEADER, NODE, body);
    }

    private static String wrong(Matcher parts, List<Message> answers) {
        long compared = Long.parseLong(parts.group("index"));
        String terms = parts.group("entries");
        compared += terms == null ? 0 : terms.split(" ", -1).length;
        for (Message answer : answers) {
            long commit = answer.body().path("commit").asLong(0);
            if (LiveSteps.isStep(answer) && parts.group("commit") != null && commit > compared) {
                return "committed up to index "
                        + commit
                        + ", but the leader's message covers the log only up to index "
                        + compared;
            }
        }
        String candidate = parts.group("candidate");
        String type = candidate == null ? "append_entries_res" : "request_vote_res";
        String field = candidate == null ? "success" : "vote_granted";
        for (Message answer : answers) {
            if (answer.type().equals(type)) {
                boolean said = answer.body().path(field).asBoolean(false);
                boolean right = parts.group("answer").equals("yes");
                return said == right
                        ? ""
                        : (candidate == null ? appended(parts, said) : voted(parts, said))
                                + (right ? ", although " : ", but ")
                                + parts.group("reason");
            }
        }
        return "did not answer with " + type;
    }

    private static String appended(Matcher parts, boolean accepted) {
        return (accepted ? "accepted" : "rejected")
                + (parts.group("entries") == null ? " a heartbeat" : " entries")
                + " after index "
                + parts.group("index")
                + " of term "
                + parts.group("last");
    }

    private static String voted(Matcher parts, boolean granted) {
        return (granted ? "voted for " : "did not vote for ")
                + parts.group("candidate")
                + " in term "
                + parts.group("term");
    }
}
