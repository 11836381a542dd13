package raft.harness.cluster;

import java.util.function.Consumer;

/** Prints a progress message if a step takes more than two seconds. */
public final class SlowStep implements AutoCloseable {
    private static final long MOMENT_MILLIS = 2_000;

    private final Thread timer;

    /**
     * Begins a step, which ends with {@link #close}.
     *
     * @param words for example "starting the containers"
     * @param progress receives the words at most once, from another thread
     */
    public SlowStep(String words, Consumer<String> progress) {
        this.timer =
                Thread.startVirtualThread(() -> {
                    try {
                        Thread.sleep(MOMENT_MILLIS);
                        progress.accept(words);
                    } catch (InterruptedException e) {
                        // The step has ended in time.
                    }
                });
    }

    @Override
    public void close() {
        timer.interrupt();
    }
}
