package raft.harness.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Tests how the lab asks nodes whether they lead. The shell commands tell nodes apart by port. */
final class LeaderQuestionTest {
    @TempDir private Path folder;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Map<String, InetSocketAddress> nodes = new TreeMap<>();

    LeaderQuestionTest() {
        for (int port = 1; port <= 3; port++) {
            nodes.put("db" + port, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
    }

    private LeaderQuestion.Answer ask(LeaderQuestion question, String node) {
        return question.ask(http, node, nodes.get(node), 100).join();
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void leaderIsFoundByASlowCommandAndKnownWhileItIsAskedAgain() throws Exception {
        // No command ends before all three have begun.
        var question =
                new LeaderQuestion(
                        "cd FOLDER; touch {address}; until [ $(ls | wc -l) = 3 ]; do sleep .1; done;"
                                        .replace("FOLDER", folder.toString())
                                + " sleep .5; case {address} in *:2) ;; *) exit 1; esac");
        question.awaitLeader(nodes, 10_000);
        assertThat(ask(question, "db2").role()).isEqualTo("leader");
        assertThat(ask(question, "db1").role()).isEqualTo("follower");
        assertThat(ask(question, "db1").term()).isEqualTo(1);
    }

    /** The term matters: the lab waits for a leader only if some node reports a term above 0. */
    @Test
    void nodeWithoutAnswerStillHasATerm() throws Exception {
        var question = new LeaderQuestion("case {address} in *:2) ;; *) sleep 9; esac");
        var slow = question.ask(http, "db3", nodes.get("db3"), 60_000);
        question.awaitLeader(nodes, 10_000);
        assertThat(slow.join().words()).isEqualTo("took longer than 3 s");
        assertThat(ask(question, "db3").role()).isEmpty();
        assertThat(ask(question, "db3").term()).isEqualTo(1);
    }

    @Test
    void withoutALeaderTheLastAnswerOfEachNodeIsShown() throws IOException {
        var question =
                new LeaderQuestion(
                        "case {address} in *:1) exit 2;; *:2) exit 1; esac;"
                                + " echo first >&2; echo no such module >&2; exit 7");
        assertThatThrownBy(() -> question.awaitLeader(nodes, 0))
                .hasMessageEndingWith(
                        "db1: exit status 2; db2: exit status 1;"
                                + " db3: exit status 7, no such module");
    }

    @Test
    void invalidUrlIsRefusedBeforeTheRun() throws IOException {
        for (String url : List.of("http://{host}:{port}/", "http:///leader")) {
            assertThatThrownBy(() -> new LeaderQuestion(url))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll("--leader", url, "{address}");
        }
        assertThat(ask(new LeaderQuestion("http://{address}/{host}"), "db1").leads()).isFalse();
    }
}
