package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Explains small runs of a store whose messages the lab cannot read. */
final class WhyTest {
    private static final long BEGIN_MILLIS = 1_800_000_000_000L;

    private final List<String> events = new ArrayList<>();

    @TempDir private Path folder;
    private Path run;

    @BeforeEach
    void beginRun() throws IOException {
        run = Files.createDirectories(folder.resolve("run"));
        Files.writeString(
                run.resolve("test.json"),
                "{\"cluster\":\"run\",\"source\":{\"arguments\":[\"--run\",\"python3"
                        + " node.py\"],\"folder\":\""
                        + folder
                        + "\"}}");
        for (String node : List.of("n1", "n2", "n3")) {
            role(0, node, node.equals("n1") ? "leader" : "follower", 1);
        }
    }

    private void append(String node, String file, String text) throws IOException {
        Path home = Files.createDirectories(run.resolve("nodes").resolve(node));
        Files.writeString(
                home.resolve(file),
                text + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private void role(long millis, String node, String role, long term) throws IOException {
        append(
                node,
                "status.jsonl",
                "{\"time\":%d,\"utc\":%d,\"status\":{\"role\":\"%s\",\"term\":%d}}"
                        .formatted(millis * 1_000_000, BEGIN_MILLIS + millis, role, term));
    }

    private void print(long millis, String node, String text) throws IOException {
        append(node, "node.log", text);
        append(
                node,
                "output.jsonl",
                "{\"bytes\":%d,\"utc\":%d}"
                        .formatted(
                                Files.size(run.resolve("nodes/" + node + "/node.log")),
                                (BEGIN_MILLIS + millis) * 1000));
    }

    private void pair(long millis, String process, String fields, String asked, String answered) {
        String form = "{\"index\":%d,\"time\":%d,\"process\":%s,\"type\":\"%s\",%s,\"value\":%s}";
        events.add(
                form.formatted(
                        events.size(), millis * 1_000_000, process, "invoke", fields, asked));
        events.add(
                form.formatted(
                        events.size(), (millis + 2) * 1_000_000, process, "ok", fields, answered));
    }

    private void operation(long millis, String node, String f, String value) {
        pair(
                millis,
                "0",
                "\"f\":\"" + f + "\",\"key\":1,\"node\":\"" + node + "\"",
                f.equals("read") ? "null" : value,
                value);
    }

    private void fault(long millis, String f, String name, String action) {
        pair(
                millis,
                "\"nemesis\"",
                "\"f\":\"" + f + "\",\"key\":\"" + name + " #1\"",
                "[\"" + action + "\"]",
                "[]");
    }

    private String why() throws IOException {
        events.addFirst(
                "{\"schema\":1,\"model\":\"cas-register\",\"nodes\":[\"n1\",\"n2\",\"n3\"]}");
        Files.write(run.resolve("history.jsonl"), events);
        Commands.Ended why = new Commands(folder).run("why", run.toString());
        assertThat(why.status()).as("%s", why).isOne();
        return why.out().replaceAll("\\s+", " ");
    }

    @Test
    void aWriteThatAnIsolatedLeaderAcknowledgedIsLost() throws IOException {
        fault(1_000, "inject", "partition-leader-alone", "cut [n1->n2, n1->n3, n2->n1, n3->n1]");
        operation(1_100, "n1", "write", "5");
        role(1_500, "n2", "leader", 2);
        operation(1_600, "n2", "read", "null");
        operation(1_700, "n1", "read", "5");

        assertThat(why())
                .startsWith("Lost write of key 1: n1 acknowledged 5")
                .contains(
                        "Likely cause: n1 at 1.102 s; probably broken: answers (§5.3)",
                        "could not reach a majority");
    }

    @Test
    void twoOfFourNodesMayBeAMajorityWhileAMemberIsAway() throws IOException {
        role(0, "n4", "follower", 1);
        fault(900, "inject", "membership-remove-leader", "remove n1");
        fault(1_000, "inject", "partition-halves", "cut [n1->n3, n1->n4, n2->n3, n2->n4]");
        operation(1_100, "n4", "write", "5");
        operation(1_600, "n2", "read", "null");

        assertThat(why()).startsWith("Stale read").doesNotContain("could not reach a majority");
    }

    @Test
    void aReadOfAnIsolatedLeaderIsStale() throws IOException {
        fault(1_000, "inject", "partition-leader-alone", "cut [n1->n2, n1->n3, n2->n1, n3->n1]");
        role(1_500, "n2", "leader", 2);
        operation(1_600, "n2", "write", "5");
        operation(1_700, "n1", "read", "null");

        assertThat(why())
                .startsWith("Stale read")
                .contains("Likely cause: n1 at 1.702 s; probably broken: reads are linearizable");
    }

    @Test
    void aPowerLossBetweenAWriteAndItsLossIsNamedWithAllItsNodes() throws IOException {
        operation(900, "n1", "write", "5");
        fault(1_000, "inject", "power-loss-all", "power loss on [n1, n2, n3]");
        fault(2_000, "heal", "power-loss-all", "");
        operation(2_500, "n1", "read", "null");
        operation(2_600, "n1", "write", "6");

        assertThat(why())
                .startsWith("Lost write")
                .contains(
                        "durability (Figure 2)",
                        "By 1.002 s, power-loss-all had cut the power of n1, n2 and n3.");
    }

    @Test
    void anExceptionIsShownWithItsLineAndALaterFaultIsNot() throws IOException {
        Files.writeString(
                folder.resolve("node.py"), "def lead(self):\n    self.leader = open(self.name)\n");
        print(300, "n3", "\u001b[31mbecome follower\u001b[0m");
        print(
                500,
                "n3",
"""
Exception in thread Thread-1:
Traceback (most recent call last):
  File "/app/node.py", line 2, in lead
    self.leader = open(self.name)
TypeError: expected str\
""");
        operation(900, "n1", "write", "5");
        operation(1_000, "n3", "read", "null");
        operation(1_100, "n1", "read", "5");
        fault(1_200, "inject", "partition-ring", "cut [n1->n3]");
        operation(1_900, "n3", "read", "null");

        assertThat(why())
                .contains(
                        "n3 threw at 0.500 s in node.py:2: TypeError: expected str",
                        "node.py:2 lead() threw the exception",
                        "0.300 s n3 | become follower",
                        "Also: 1 more stale read.")
                .doesNotContain("partition-ring", "Traceback", "\u001b");
    }

    private void message(long millis, String from, String to, String raft) throws IOException {
        Files.writeString(
                run.resolve("messages.jsonl"),
                "{\"sent\":%d,\"arrives\":[%1$d],\"message\":{\"src\":\"%s\",\"dest\":\"%s\"},\"raft\":{\"number\":%1$d,\"isSure\":true,%s}}\n"
                        .formatted(BEGIN_MILLIS + millis, from, to, raft),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    @Test
    void aLostWriteThatWasAcknowledgedAtASnapshotIsBlamedOnThatStep() throws IOException {
        fault(1_000, "inject", "partition-leader-mute", "cut [n1->n2, n1->n3]");
        message(1_101, "n2", "n1", "\"kind\":\"SNAPSHOT\",\"term\":2");
        operation(1_100, "n1", "write", "5");
        operation(1_600, "n2", "read", "null");

        assertThat(why())
                .contains(
                        "n1 at 1.102 s; probably broken: answers",
                        "just after it got a snapshot of n2");
    }

    @Test
    void aLeaderThatServesAloneAfterTwoRemovalsIsNamed() throws IOException {
        fault(1_000, "inject", "partition-one", "cut [n1->n2, n1->n3]");
        fault(1_010, "inject", "membership-ask-remove", "ask n1 to remove n2");
        fault(1_050, "inject", "second", "ask n1 to remove n3");
        operation(1_100, "n1", "write", "5");
        operation(1_600, "n2", "read", "null");

        assertThat(why())
                .contains("configurations", "n1 was asked to remove n2, and 40 ms later n3 too.");
    }

    @Test
    void aReadRightAfterAKillMayOnlyBeEarly() throws IOException {
        operation(900, "n1", "write", "5");
        fault(1_000, "inject", "kill-all", "kill [n1, n2, n3]");
        fault(2_000, "heal", "kill-all", "");
        operation(2_500, "n1", "read", "null");
        operation(2_600, "n1", "write", "6");

        assertThat(why()).contains("or it read before it had applied its log.");
    }

    @Test
    void aStallIsBlamedNeitherOnTheCutOffNodeNorOnARoutineException() throws IOException {
        print(100, "n2", "Exception in thread \"stats\" java.lang.ArithmeticException");
        operation(500, "n2", "write", "5");
        message(600, "n1", "n2", "\"kind\":\"VOTE_REQUEST\",\"term\":1");
        fault(1_000, "inject", "partition-bare-majority", "cut [n1->n2, n1->n3]");
        Files.writeString(
                run.resolve("results.json"),
"""
{"verdict": "violation", "brokenRules": [
  {"rule": "liveness", "finding": "Stuck without n1", "millis": 31000}]}
""");

        String why = why();
        assertThat(why)
                .startsWith("Stuck without n1. The records do not show which node")
                .contains("Exceptions: n2 threw");
    }
}
