package raft.harness.clients.program;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.Value;
import raft.harness.clients.program.ClientPool.Reply;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.virtual.bin.Python;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

@Tag("slow")
final class ClientPoolTest {
    private static final long LONG_MILLIS = 60_000;

    /** Logs its start. A write takes as many milliseconds as its value says. */
    private static final String CLIENT =
            """
            import json, sys, time
            print("started", file=sys.stderr, flush=True)
            time.sleep(START)
            for line in sys.stdin:
                message = json.loads(line)
                body = message["body"]
                time.sleep(body.get("value", 0) / 1000)
                answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": body.get("timeout")}
                print(json.dumps({"dest": message["src"], "body": answer}), flush=True)
            """;

    @TempDir private Path folder;
    private final List<String> problems = new CopyOnWriteArrayList<>();

    private ClientPool pool(int startSeconds, long initMillis) throws IOException {
        Path script =
                Files.writeString(
                        folder.resolve("client.py"),
                        CLIENT.replace("START", String.valueOf(startSeconds)));
        return new ClientPool(
                new ClientLauncher(
                        Python.program(script),
                        Map.of(
                                "n1",
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 8000))),
                folder,
                initMillis,
                problems::add);
    }

    private static CompletableFuture<Reply> ask(
            ClientPool pool, String f, long takesMillis, long timeoutMillis) {
        var reply = new CompletableFuture<Reply>();
        pool.ask(
                "n1",
                new Invocation(
                        0, "n1", f, Value.of(1), Value.of(takesMillis), timeoutMillis * 1_000_000),
                reply::complete);
        return reply;
    }

    private static List<Reply> write(ClientPool pool, int count, long takes, long timeoutMillis) {
        return Stream.generate(() -> ask(pool, "write", takes, timeoutMillis))
                .limit(count)
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private int startCount() throws IOException {
        return Files.readAllLines(folder.resolve("n1.log")).size();
    }

    @Test
    void programsAreReadyBeforeTheLoad() throws Exception {
        try (ClientPool pool = pool(1, LONG_MILLIS)) {
            pool.startFor(20, _ -> 3);
            assertThat(pool.idleCount("n1")).isEqualTo(3);
        }
    }

    @Test
    void startOfAProgramDoesNotCountAgainstTheTimeout() throws Exception {
        try (ClientPool pool = pool(1, LONG_MILLIS)) {
            assertThat(ask(pool, "read", 0, 300).join().node()).isEqualTo("n1");
        }
    }

    @Test
    void hangingNodeGetsNoMorePrograms() throws Exception {
        try (ClientPool pool = pool(0, LONG_MILLIS)) {
            pool.startFor(20, _ -> 2);
            List<Reply> replies = write(pool, 20, LONG_MILLIS, 1_000);

            assertThat(replies.subList(0, 2))
                    .allMatch(reply -> reply.answer().ending() == Ending.TIMED_OUT);
            assertThat(replies.subList(2, 20))
                    .allMatch(reply -> reply.answer().ending() == Ending.TIMED_OUT_UNSENT)
                    .allMatch(reply -> reply.node() == null);
            assertThat(startCount()).isLessThanOrEqualTo(4);
        }
    }

    @Test
    void hangingWritesLeaveAProgramToReads() throws Exception {
        try (ClientPool pool = pool(0, LONG_MILLIS)) {
            pool.startFor(20, _ -> 2);
            pool.expectReads();
            var _ = ask(pool, "write", 10 * LONG_MILLIS, LONG_MILLIS);
            var _ = ask(pool, "write", 10 * LONG_MILLIS, LONG_MILLIS);

            assertThat(ask(pool, "read", 0, LONG_MILLIS / 2).join().answer().ending())
                    .isEqualTo(Ending.DONE);
        }
    }

    @Test
    void nodeThatAnswersSlowlyGetsMoreProgramsUpToALimit() throws Exception {
        try (ClientPool pool = pool(0, LONG_MILLIS)) {
            pool.startFor(2, _ -> 2);
            for (int round = 0; round < 10 && startCount() < 6; round++) {
                assertThat(write(pool, 80, 50, LONG_MILLIS))
                        .allMatch(reply -> reply.answer().ending() == Ending.DONE);
            }
            var _ = write(pool, 80, 20, LONG_MILLIS);
            assertThat(startCount()).isBetween(3, 6);
        }
    }

    @Test
    void labSaysThatItEndedAProgramThatNeverStarted() throws Exception {
        try (ClientPool pool = pool(600, 1_000)) {
            pool.startOneEach();
            assertThat(problems)
                    .singleElement()
                    .asString()
                    .startsWith("did not answer init within 1 s, so the lab ended it");
        }
    }
}
