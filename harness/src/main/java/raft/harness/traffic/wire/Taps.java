package raft.harness.traffic.wire;

import raft.harness.real.host.Shell;
import raft.harness.traffic.decode.Backlog;
import raft.harness.traffic.messages.ObservedNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs harness/native/tap.c on each host, and reads all outputs in one thread. If that thread falls
 * far behind, the capture ends; it never slows the nodes down.
 */
final class Taps implements Source {
    private static final long BACKLOG_BYTES_MAX = Backlog.BYTES_MAX;
    private static final long ANSWER_SECONDS = 60;

    private record Running(Tap tap, Shell shell, Answers answers) {}

    private final Capture capture;
    private final Consumer<String> onGivingUp;
    private final Object lock;
    private final Map<ObservedNode, Running> running = new ConcurrentHashMap<>();
    private final ExecutorService reader =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("wire").daemon(true).factory());
    private final AtomicLong backlogBytes = new AtomicLong();
    private final Set<CountDownLatch> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean isOver;

    /**
     * @param lock guards the capture and everything that it calls
     */
    Taps(Capture capture, Consumer<String> onGivingUp, Object lock) {
        this.capture = capture;
        this.onGivingUp = onGivingUp;
        this.lock = lock;
    }

    void start(ObservedNode node, String address, Shell shell, String command) throws IOException {
        Tap tap;
        synchronized (lock) {
            tap = capture.add(node, address);
        }
        Answers answers = new Answers();
        running.put(node, new Running(tap, shell, answers));
        shell.become(
                command,
                output -> {
                    answers.scan(output);
                    read(tap, output);
                },
                () -> giveUp("the program that captures packets does not run at " + node));
    }

    private void read(Tap tap, byte[] output) {
        if (backlogBytes.addAndGet(output.length) > BACKLOG_BYTES_MAX) {
            giveUp("the nodes send more than the lab can read");
            return;
        }
        try {
            reader.execute(() -> readNow(tap, output));
        } catch (RejectedExecutionException e) {
            // The capture has ended.
        }
    }

    private void readNow(Tap tap, byte[] output) {
        backlogBytes.addAndGet(-output.length);
        synchronized (lock) {
            try {
                if (!isOver) {
                    tap.read(output);
                    capture.advance();
                }
            } catch (RuntimeException e) {
                giveUp("the lab failed to read them (" + e + ")");
            }
        }
    }

    @Override
    public void now(ObservedNode node, Runnable action) {
        Running at = running.get(node);
        if (isOver || at == null) {
            return;
        }
        CountDownLatch answered;
        synchronized (at.answers) {
            answered = at.answers.expect();
            capture.atNextMark(at.tap, action);
        }
        try {
            at.shell.ask();
            await(answered);
        } catch (IOException e) {
            giveUp("the program that captures packets does not run at " + node);
        }
    }

    @Override
    public void catchUp() {
        CountDownLatch done = new CountDownLatch(running.isEmpty() ? 0 : 1);
        running.keySet().stream().findFirst().ifPresent(node -> now(node, done::countDown));
        await(done);
    }

    private void await(CountDownLatch latch) {
        waiting.add(latch);
        try {
            if (!isOver && !latch.await(ANSWER_SECONDS, TimeUnit.SECONDS)) {
                giveUp("the capture fell behind by " + ANSWER_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            giveUp("the lab was interrupted");
        } finally {
            waiting.remove(latch);
        }
    }

    @Override
    public boolean isReading() {
        return !isOver;
    }

    @Override
    public void giveUp(String why) {
        synchronized (lock) {
            if (isOver) {
                return;
            }
            isOver = true;
            onGivingUp.accept(why);
        }
        // A shell may be reporting its own end, and cannot wait for it.
        Thread.ofPlatform().daemon().start(this::close);
    }

    @Override
    public void close() {
        isOver = true;
        waiting.forEach(CountDownLatch::countDown);
        reader.shutdownNow();
        List.copyOf(running.values()).forEach(one -> one.shell.close());
    }
}
