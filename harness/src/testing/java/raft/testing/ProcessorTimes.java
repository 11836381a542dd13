package raft.testing;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;

/**
 * Writes down the processor time of each test class, for the table at the end of {@code .ci/run}.
 *
 * <p>A class pays for its own thread. The classes that run at the same time share the rest equally:
 * the JVM's other threads, and its descendants. Containers are no descendants, so they do not
 * count. This works only on Linux.
 */
public final class ProcessorTimes implements BeforeAllCallback, AfterAllCallback {
    private static final boolean IS_LINUX = Files.exists(Path.of("/proc/self/stat"));

    private static final long LOOK_MILLIS = 1_000;

    /** The script {@code .ci/verify} empties this folder before the tests, and reads it after. */
    private static final Path REPORT = Path.of("target/time-reports/classes");

    /** A test class that is running. */
    private static final class Account {
        final long beginNanos = System.nanoTime();

        // The client kit is compiled for Java 17, which lacks threadId().
        @SuppressWarnings("deprecation")
        final long thread = Thread.currentThread().getId();

        double seenThreadSeconds = threadSeconds();
        double seconds;

        /** Adds what the thread has used since the last call, and returns that. */
        double chargeThread() {
            double used = threadSeconds() - seenThreadSeconds;
            seenThreadSeconds += used;
            seconds += used;
            return used;
        }

        double threadSeconds() {
            return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread) / 1e9;
        }
    }

    private final Map<Class<?>, Account> running = new HashMap<>();
    private final ProcessTree processes = new ProcessTree();
    private Timer watcher;

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        Class<?> test = context.getRequiredTestClass();
        if (!IS_LINUX || test.getEnclosingClass() != null) {
            return;
        }
        charge();
        running.put(test, new Account());
        // An isolated test may count the open files or the threads of this JVM.
        if (watcher == null && !test.isAnnotationPresent(Isolated.class)) {
            watcher = new Timer("processor-times", true);
            watcher.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            charge();
                        }
                    },
                    LOOK_MILLIS,
                    LOOK_MILLIS);
        }
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) throws IOException {
        Class<?> test = context.getRequiredTestClass();
        if (!running.containsKey(test)) {
            return;
        }
        charge();
        Account account = running.remove(test);
        if (running.isEmpty() && watcher != null) {
            watcher.cancel();
            watcher = null;
        }
        long clockSeconds = Math.round((System.nanoTime() - account.beginNanos) / 1e9);
        Files.createDirectories(REPORT.getParent());
        Files.writeString(
                REPORT,
                "%9d %7d  %s%n"
                        .formatted(Math.round(account.seconds), clockSeconds, test.getName()),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Divides the time since the last call among the running classes. */
    private synchronized void charge() {
        double rest = processes.lapSeconds();
        for (Account account : running.values()) {
            rest -= account.chargeThread();
        }
        for (Account account : running.values()) {
            account.seconds += rest / running.size();
        }
    }
}
