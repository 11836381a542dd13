package raft.node;

import java.util.List;

/**
 * The thread of a {@link NodeCore}. It never waits for a disk or a socket, except to print a log
 * line.
 */
final class EventLoop implements Runnable {
    private final NodeCore core;
    private final Mailbox<Input> inbox;
    private final NodeClock clock;
    private final Fatal fatal;

    EventLoop(NodeCore core, Mailbox<Input> inbox, NodeClock clock, Fatal fatal) {
        this.core = core;
        this.inbox = inbox;
        this.clock = clock;
        this.fatal = fatal;
    }

    /** Passes the waiting inputs to {@link NodeCore#turn}, in a loop, until the node stops. */
    @Override
    public void run() {
        List<Input> inputs = List.of();
        try {
            while (!core.isStopped() && !inbox.isClosed()) {
                inputs = inbox.take(Math.max(0, core.deadlineNanos() - clock.nanoTime()));
                core.turn(inputs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            fatal.stop(Fatal.BUG, core.dump(inputs), e);
        }
    }
}
