package raft.harness.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.system.BlockingClients.RequestException;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests {@link BlockingClients} with a fake client library that blocks, fails and answers late. */
final class BlockingClientsTest {
    private static final long SECOND = 1_000_000_000;

    /** What the library does in one call. */
    private interface Behavior {
        void run() throws Exception;
    }

    /** A session of an in-memory store. Its number shows which session served a write. */
    private final class FakeSession implements BlockingClients.Session {
        private final int number = opened.incrementAndGet();

        @Override
        public String read(String key) throws Exception {
            onRequest.run();
            return store.get(key);
        }

        @Override
        public void write(String key, String value) throws Exception {
            usedSessions.add(number);
            onRequest.run();
            store.put(key, value);
        }

        @Override
        public boolean cas(String key, String expected, String next) {
            return expected == null
                    ? store.putIfAbsent(key, next) == null
                    : store.replace(key, expected, next);
        }

        @Override
        public void close() {
            closedSessions.add(number);
        }
    }

    private final Map<String, String> store = new ConcurrentHashMap<>();
    private final AtomicInteger opened = new AtomicInteger();
    private final BlockingQueue<Integer> usedSessions = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> closedSessions = new LinkedBlockingQueue<>();
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile Behavior onOpen = () -> {};
    private volatile Behavior onRequest = () -> {};

    private final BlockingClients clients =
            new BlockingClients(
                    Map.of("n1", new InetSocketAddress(1), "n2", new InetSocketAddress(2)),
                    (address, timeoutMillis) -> {
                        onOpen.run();
                        return new FakeSession();
                    },
                    completions::add);

    @AfterEach
    void release() {
        released.countDown();
        clients.close();
    }

    /** Blocks until the test ends, even if the thread is interrupted. */
    private void hang() {
        while (released.getCount() > 0) {
            try {
                released.await();
            } catch (InterruptedException e) {
                // A bad library ignores interrupts.
            }
        }
    }

    private static Invocation invocation(String node, String f, Value value, long timeoutNanos) {
        return new Invocation(3, node, f, Value.of(7), value, timeoutNanos);
    }

    private Completion.Operation run(String f, Value value) throws InterruptedException {
        return run(invocation("n1", f, value, 20 * SECOND));
    }

    private Completion.Operation run(Invocation invocation) throws InterruptedException {
        clients.invoke(invocation);
        return next();
    }

    private Completion.Operation next() throws InterruptedException {
        return (Completion.Operation) completions.poll(20, TimeUnit.SECONDS);
    }

    @Test
    void operationsOfOneProcessShareASession() throws Exception {
        assertThat(run("read", Value.NIL).value()).isEqualTo(Value.NIL);
        assertThat(run("write", Value.of(5)).type()).isEqualTo(Type.OK);
        Completion.Operation read = run("read", Value.NIL);
        assertThat(read.value()).isEqualTo(Value.of(5));
        assertThat(read.node()).isEqualTo("n1");
        assertThat(run("cas", Value.of(Value.of(5), Value.of(6))).type()).isEqualTo(Type.OK);
        assertThat(run("cas", Value.of(Value.of(5), Value.of(7))).error())
                .isEqualTo("compare-failed");
        assertThat(opened.get()).isEqualTo(1);
        assertThat(run(invocation("n2", "read", Value.NIL, 20 * SECOND)).node()).isEqualTo("n2");
        assertThat(opened.get()).as("another node needs another session").isEqualTo(2);
        assertThat(closedSessions.poll(20, TimeUnit.SECONDS)).isEqualTo(1);
    }

    @Test
    void aRequestThatHangsTimesOutAndItsSessionIsReplaced() throws Exception {
        onRequest = this::hang;
        // Two seconds are enough to open the session, so the timeout hits the request.
        Completion.Operation ended = run(invocation("n1", "write", Value.of(5), 2 * SECOND));
        assertThat(ended.type()).isEqualTo(Type.INFO);
        assertThat(ended.error()).isEqualTo("timeout");
        assertThat(closedSessions.poll(20, TimeUnit.SECONDS)).isEqualTo(1);

        onRequest = () -> {};
        assertThat(run("write", Value.of(6)).type()).isEqualTo(Type.OK);
        assertThat(usedSessions).containsExactly(1, 2);
        released.countDown();
        assertThat(completions.poll(200, TimeUnit.MILLISECONDS))
                .as("the late answer is ignored")
                .isNull();
    }

    @Test
    void aRequestIsNotSentAfterItsTimeout() throws Exception {
        onOpen = this::hang;
        Completion.Operation ended = run(invocation("n1", "write", Value.of(5), SECOND / 10));
        assertThat(ended.type()).isEqualTo(Type.FAIL);
        assertThat(ended.error()).isEqualTo("timeout-before-sending");
        released.countDown();
        assertThat(closedSessions.poll(20, TimeUnit.SECONDS)).isEqualTo(1);
        assertThat(usedSessions).isEmpty();
    }

    @Test
    void exceptionsAreCertainOnlyIfNothingWasSentOrTheSessionSaysSo() throws Exception {
        onOpen =
                () -> {
                    throw new IOException("refused");
                };
        Completion.Operation notConnected = run("write", Value.of(5));
        assertThat(notConnected.type()).isEqualTo(Type.FAIL);
        assertThat(notConnected.error()).isEqualTo("not-connected: refused");

        onOpen = () -> {};
        onRequest =
                () -> {
                    throw new IOException("reset");
                };
        Completion.Operation lost = run("write", Value.of(5));
        assertThat(lost.type()).isEqualTo(Type.INFO);
        assertThat(lost.error()).isEqualTo("unknown: reset");
        assertThat(lost.node()).isNull();
        assertThat(run("read", Value.NIL).type()).isEqualTo(Type.FAIL);
        assertThat(opened.get()).as("each lost session is replaced").isEqualTo(2);

        onRequest =
                () -> {
                    throw new RequestException(Ending.REFUSED, "read-only");
                };
        Completion.Operation refused = run("write", Value.of(5));
        assertThat(refused.type()).isEqualTo(Type.FAIL);
        assertThat(refused.error()).isEqualTo("refused: read-only");
        assertThat(run("write", Value.of(5)).error()).isEqualTo("refused: read-only");
        assertThat(opened.get()).as("a refusal keeps the session").isEqualTo(3);
    }

    @Test
    void unsupportedOperationsCertainlyDidNotHappen() throws Exception {
        assertThat(run("append", Value.of(5)).error())
                .isEqualTo("not-supported: no operation 'append'");
        assertThat(run("delete", Value.NIL).error()).isEqualTo("not-supported: delete");
        assertThat(run("cas", Value.of(5)).type()).isEqualTo(Type.FAIL);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> clients.invoke(invocation("n9", "read", Value.NIL, SECOND)))
                .withMessageContaining("no node n9");
    }

    @Test
    void closingEndsWhatIsInProgressAndClosesIdleSessions() throws Exception {
        clients.invoke(new Invocation(4, "n1", "read", Value.of(7), Value.NIL, 20 * SECOND));
        assertThat(next().type()).isEqualTo(Type.OK);
        onRequest = this::hang;
        clients.invoke(invocation("n1", "write", Value.of(5), 20 * SECOND));
        assertThat(usedSessions.poll(20, TimeUnit.SECONDS)).isEqualTo(2);
        assertThatIllegalStateException()
                .isThrownBy(() -> clients.invoke(invocation("n1", "read", Value.NIL, SECOND)));
        clients.close();
        assertThat(next().error()).isEqualTo("closed");
        assertThat(closedSessions.poll(20, TimeUnit.SECONDS)).isNotNull();
        assertThat(closedSessions.poll(20, TimeUnit.SECONDS)).isNotNull();
        assertThat(run("write", Value.of(5)).error()).isEqualTo("closed-before-sending");
    }
}
