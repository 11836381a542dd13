package raft.harness.virtual.bin;

import raft.harness.clients.program.ProcessGuard;
import raft.harness.clients.program.Program;
import raft.harness.support.files.FileTools;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps the processes of a program that can be reused from one run to the next. Each has a folder
 * of its own. Thread-safe.
 */
final class ProcessPool {
    /** The fifth node must outlast several runs of smaller clusters. */
    private static final long IDLE_SECONDS = 6;

    private final Program program;
    private final boolean watchesDisk;
    private final Map<String, Deque<Pooled>> idle = new ConcurrentHashMap<>();

    ProcessPool(Program program, boolean watchesDisk) {
        this.program = program;
        this.watchesDisk = watchesDisk;
    }

    /** Returns a node with an empty disk. Closing it brings it back to this pool. */
    StepNode take(String node) throws IOException {
        Pooled free = idle(node).pollLast();
        return free != null ? free : new Pooled(node, ProcessGuard.LAB.temporaryFolder());
    }

    private Deque<Pooled> idle(String node) {
        return idle.computeIfAbsent(node, _ -> new ConcurrentLinkedDeque<>());
    }

    private final class Pooled extends LiveSteps {
        private final String node;
        private final Path folder;
        private final AtomicLong useCount = new AtomicLong();

        Pooled(String node, Path folder) {
            super(program, node, folder, watchesDisk, true);
            this.node = node;
            this.folder = folder;
        }

        @Override
        public void close() {
            try {
                erase();
            } catch (IOException e) {
                end();
                return;
            }
            long use = useCount.incrementAndGet();
            idle(node).addLast(this);
            CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> {
                        if (useCount.get() == use && idle(node).remove(this)) {
                            end();
                        }
                    });
        }

        private void end() {
            super.close();
            var _ = ProcessGuard.LAB.endLeftBehind(folder);
            try {
                FileTools.deleteTree(folder);
            } catch (IOException e) {
                // The guard deletes it when the lab ends.
            }
        }
    }
}
