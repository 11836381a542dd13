package raft.shell.command;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;

import java.io.PrintWriter;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports errors of the JVM, such as a full heap. By default the JVM would exit with 1, which means
 * "violation", or would only lose a thread and go on to a verdict.
 */
public final class Crashes {
    private final PrintWriter err;
    private final AtomicBoolean crashed = new AtomicBoolean();

    private Crashes(PrintWriter err) {
        this.err = err;
    }

    /** Watches all threads of this process. Call this in the main thread. */
    public static Crashes watch(PrintWriter err) {
        var crashes = new Crashes(err);
        Thread main = Thread.currentThread();
        Thread.setDefaultUncaughtExceptionHandler((thread, problem) -> {
            try {
                crashes.report(problem);
            } finally {
                if (thread.equals(main)) {
                    System.exit(ExitStatus.FAILURE);
                }
            }
        });
        return crashes;
    }

    private void report(Throwable problem) {
        // The threads of libraries may end with an exception when their connection closes. That
        // says nothing about the command.
        if (problem instanceof Error) {
            crashed.set(true);
        }
        err.println("raft: " + sentence(problem));
        if (System.getenv("RAFT_DEBUG") != null) {
            problem.printStackTrace(err);
        }
    }

    /** Adds an error if a thread has crashed. */
    public void addTo(CommandRecord record) {
        if (crashed.get()) {
            record.add(Outcome.ERROR, "");
        }
    }

    public static String sentence(Throwable problem) {
        return problem instanceof OutOfMemoryError
                ? "Java ran out of memory; give it more, for example with RAFT_JAVA_OPTIONS=-Xmx8g"
                : "the lab failed: " + problem + "; RAFT_DEBUG=1 shows where";
    }
}
