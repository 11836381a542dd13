package raft.harness.storms;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs trials side by side, and owns their folders. Only one thread may call it. */
public final class Trials implements AutoCloseable {
    /** Runs one trial in a new folder. */
    public interface Runner {
        /**
         * @param events receives the history while it grows
         * @param isOver whether the trial is not needed any more
         */
        Tried run(Trial trial, Consumer<HistoryEvent> events, BooleanSupplier isOver)
                throws IOException, InterruptedException;
    }

    private final Runner runner;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletionService<Tried> ended = new ExecutorCompletionService<>(threads);

    /** The folders that this search has made, and still has. */
    private final Set<Path> folders = ConcurrentHashMap.newKeySet();

    private AtomicBoolean isOver = new AtomicBoolean();
    private int runningCount;

    Trials(Runner runner) {
        this.runner = runner;
    }

    int runningCount() {
        return runningCount;
    }

    void start(Trial trial) {
        start(trial, _ -> {}, () -> false);
    }

    /** Starts a trial that may also end early for a reason of its own. */
    void start(Trial trial, Consumer<HistoryEvent> events, BooleanSupplier givesUp) {
        AtomicBoolean own = isOver;
        runningCount++;
        var _ =
                ended.submit(
                        () -> {
                            Tried tried =
                                    runner.run(
                                            trial,
                                            events,
                                            () -> own.get() || givesUp.getAsBoolean());
                            folders.add(tried.folder());
                            return tried;
                        });
    }

    /** Returns the next trial that ends, or null if none does in this time. */
    @Nullable Tried next(long millis) throws IOException, InterruptedException {
        Future<Tried> done = ended.poll(millis, TimeUnit.MILLISECONDS);
        if (done == null) {
            return null;
        }
        runningCount--;
        try {
            return done.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case null, default -> throw new IOException("a run failed: " + e.getCause(), e);
            }
        }
    }

    /** Ends the running trials early, and returns what they have shown so far. */
    List<Tried> stop() throws IOException, InterruptedException {
        isOver.set(true);
        isOver = new AtomicBoolean();
        return all(List.of(), 1, _ -> false);
    }

    /** Runs trials, at most {@code width} at a time, until one is enough. */
    List<Tried> all(List<Trial> trials, int width, Predicate<Tried> isEnough)
            throws IOException, InterruptedException {
        List<Trial> left = new ArrayList<>(trials);
        List<Tried> tried = new ArrayList<>();
        while (!left.isEmpty() || runningCount > 0) {
            while (!left.isEmpty() && runningCount < width) {
                start(left.removeFirst());
            }
            Tried one = next(Long.MAX_VALUE);
            if (one != null) {
                tried.add(one);
                if (isEnough.test(one)) {
                    tried.addAll(stop());
                    break;
                }
            }
        }
        return tried;
    }

    /** Takes over the folder of a trial that others have run. */
    void adopt(Tried tried) {
        folders.add(tried.folder());
    }

    void discard(Tried tried) throws IOException {
        if (folders.remove(tried.folder())) {
            FileTools.deleteTree(tried.folder());
        }
    }

    /** Deletes the folders of all ended trials but these. */
    void keepOnly(List<Tried> kept) throws IOException {
        for (Path folder : List.copyOf(folders)) {
            if (kept.stream().noneMatch(one -> one.folder().equals(folder))) {
                folders.remove(folder);
                FileTools.deleteTree(folder);
            }
        }
    }

    @Override
    public void close() {
        isOver.set(true);
        threads.close();
    }
}
