package raft.shell.live;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.List;
import java.util.TreeSet;

/**
 * A workload that runs in the background while the user does other things.
 *
 * <p>Each key starts with the workload's name, for example "queue/3", so that it differs from the
 * user's keys. Only the {@link OwnerThread} may use this class.
 */
final class Background {
    private final Workload workload;
    private final int concurrency;
    private final String prefix;
    private final long firstProcess;
    private final long startNanos;
    final long timeoutNanos;
    private final TreeSet<Long> free = new TreeSet<>();
    private long started;
    private long ok;
    private long unequal;
    private long failed;
    private long unknown;

    /**
     * @param prefix prefix of its keys
     * @param firstProcess process number of its first client
     * @param startNanos start time by the cluster's clock
     * @param timeoutNanos longest wait for one answer
     */
    Background(
            Workload workload,
            int concurrency,
            String prefix,
            long firstProcess,
            long startNanos,
            long timeoutNanos) {
        this.workload = workload;
        this.concurrency = concurrency;
        this.prefix = prefix;
        this.firstProcess = firstProcess;
        this.startNanos = startNanos;
        this.timeoutNanos = timeoutNanos;
        for (long i = 0; i < concurrency; i++) {
            free.add(i);
        }
    }

    /** The next operation, or the time at which to ask again. */
    sealed interface Wish {
        record Do(Invocation invocation) implements Wish {}

        /**
         * @param untilNanos Long.MAX_VALUE to wait until an operation ends
         */
        record Wait(long untilNanos) implements Wish {}
    }

    Wish next(long nowNanos, List<String> nodes) {
        Workload.Next next = workload.next(nowNanos - startNanos, List.copyOf(free));
        return switch (next) {
            case Workload.Next.Do(long process, var operation) -> {
                free.remove(process);
                started++;
                yield new Wish.Do(
                        Invocation.of(
                                firstProcess + process,
                                nodes.get((int) (process % concurrency % nodes.size())),
                                new Operation(
                                        operation.f(),
                                        Value.of(prefix + DataText.of(operation.key())),
                                        operation.value()),
                                timeoutNanos,
                                workload.profile().retry()));
            }
            case Workload.Next.WaitUntil(long nanos) ->
                    new Wish.Wait(
                            nanos > Long.MAX_VALUE - startNanos
                                    ? Long.MAX_VALUE
                                    : nanos + startNanos);
        };
    }

    /** Returns whether a process is a client of this workload. */
    boolean owns(long process) {
        return process >= firstProcess;
    }

    /** Tells the workload that one of its operations has ended. */
    void ended(HistoryEvent event) {
        long own = event.process() - firstProcess;
        free.add(event.type() == Type.INFO ? own + concurrency : own);
        String error = event.error();
        switch (event.type()) {
            case OK -> ok++;
            case INFO -> unknown++;
            case FAIL -> {
                if (error != null && error.startsWith("compare-failed")) {
                    unequal++;
                } else {
                    failed++;
                }
            }
            case INVOKE -> throw new IllegalStateException("an invocation is not an end");
        }
        workload.completed(withItsOwnKey(event));
    }

    private HistoryEvent withItsOwnKey(HistoryEvent event) {
        String key = DataText.of(event.key());
        return new HistoryEvent(
                event.index(),
                event.timeNanos(),
                event.process() - firstProcess,
                event.type(),
                event.f(),
                DataText.parse(key.startsWith(prefix) ? key.substring(prefix.length()) : key),
                event.value(),
                event.node(),
                event.error(),
                event.term(),
                event.logIndex());
    }

    Tally tally() {
        return new Tally(workload.name(), started, ok, unequal, failed, unknown);
    }
}
