package raftlab;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** One client of the lab. It gets one request at a time, and decides what an exception means. */
final class Session {
    static final int NOT_SUPPORTED = 10;
    static final int OTHER_VALUE = 22;
    private static final int DID_NOT_HAPPEN = 11;
    private static final int MAY_HAVE_HAPPENED = 13;
    private static final int ABORTED = 30;
    private static final long TIMEOUT_MILLIS = 2_000;
    private static final int CAUSES_MAX = 10;

    private final Cluster cluster;
    private final ExecutorService threads;
    private volatile Node node;
    private volatile boolean wasRefused;

    Session(Map<?, ?> init, ExecutorService threads) {
        this.threads = threads;
        this.cluster =
                new Cluster(list(init.get("node_ids")).stream().map(String::valueOf).toList());
        this.node =
                new Node(
                        cluster,
                        String.valueOf(init.get("node_id")),
                        String.valueOf(init.get("address")));
    }

    /**
     * Returns the body of the answer, at the latest when the request's time is up.
     *
     * @throws Error a mistake in the client, which no retry can mend
     */
    Map<?, ?> answer(RaftLab.Handler handler, Map<?, ?> request) throws InterruptedException {
        cluster.learn(request);
        Node asked = node;
        asked.beginRequest();
        long millis =
                request.get("timeout") instanceof Number told ? told.longValue() : TIMEOUT_MILLIS;
        Future<Map<?, ?>> work = threads.submit(() -> carryOut(handler, asked, request));
        Map<Object, @Nullable Object> answer = new HashMap<>();
        try {
            answer.putAll(work.get(millis, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            // The function may go on, so it keeps its node, and never meets the next request.
            node = asked.successor();
            work.cancel(true);
            threads.execute(asked::closeAll);
            answer.putAll(error(MAY_HAVE_HAPPENED, "no answer in time"));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Error mistake ? mistake : new AssertionError(e);
        }
        if (!"error".equals(answer.get("type"))) {
            answer.put("type", request.get("type") + "_ok");
        }
        if (!asked.raw().isEmpty()) {
            answer.put("raw", asked.raw());
        }
        return answer;
    }

    /** Answers in the caller's thread, because the nodes' packets wait meanwhile. */
    Map<?, ?> decode(RaftLab.Handler handler, Map<?, ?> request) {
        Map<Object, @Nullable Object> answer = new HashMap<>(carryOut(handler, node, request));
        answer.putIfAbsent("type", "decode_ok");
        return answer;
    }

    private Map<?, ?> carryOut(RaftLab.Handler handler, Node asked, Map<?, ?> request) {
        boolean isCalled = false;
        try {
            asked.reopen(wasRefused);
            wasRefused = false;
            isCalled = true;
            return handler.answer(asked, request);
        } catch (Exception thrown) {
            Throwable error = unwrapped(thrown);
            String words =
                    error.getClass().getSimpleName()
                            + (error.getMessage() == null ? "" : ": " + error.getMessage());
            if (isCalled && (error instanceof NotLeader || error instanceof Aborted)) {
                asked.close();
                return error(error instanceof Aborted ? ABORTED : DID_NOT_HAPPEN, words);
            }
            // A late answer must not be taken for that of the next request.
            asked.closeAll();
            wasRefused = isRefusal(error);
            Map<Object, Object> answer =
                    new HashMap<>(error(isCalled ? MAY_HAVE_HAPPENED : DID_NOT_HAPPEN, words));
            answer.put("try_another", wasRefused || error instanceof LeadershipLost);
            return answer;
        }
    }

    private static Throwable unwrapped(Throwable thrown) {
        Throwable cause = thrown.getCause();
        boolean isWrapper =
                thrown instanceof ExecutionException || thrown instanceof CompletionException;
        return isWrapper && cause != null ? unwrapped(cause) : thrown;
    }

    private static boolean isRefusal(Throwable error) {
        Throwable cause = error;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
            if (cause instanceof ConnectException) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    void close() {
        node.closeAll();
    }

    static Map<?, ?> error(int code, String text) {
        return Map.of("type", "error", "code", code, "text", text);
    }

    static List<?> list(@Nullable Object value) {
        return value instanceof List<?> elements ? elements : List.of();
    }
}
