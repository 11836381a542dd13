package raft.harness.virtual.scheduled;

import com.google.common.collect.Comparators;

import raft.harness.cluster.LossSeverity;
import raft.harness.real.host.PowerSwitch;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The power of one node under the scheduler. The seed chooses the moment and kind of a loss. */
@SuppressWarnings("EnumOrdinal") // LossSeverity repeats an enum of the protocol.
final class ScheduledPower implements PowerSwitch {
    /** Most bugs are a missing sync, which shows best if everything is lost. */
    private static final List<LossSeverity> DRAWN =
            List.of(
                    LossSeverity.WHOLE,
                    LossSeverity.WHOLE,
                    LossSeverity.TORN,
                    LossSeverity.REORDERED,
                    LossSeverity.REORDERED);

    /** One of so many losses comes just before the end of one of the node's next syncs. */
    private static final int LOSSES_PER_SYNC = 2;

    private static final int SYNCS_MAX = 3;
    private static final long SYNC_WAIT_NANOS = 50_000_000;

    private final Scheduler scheduler;
    private final int host;
    private final SplittableRandom random;

    /** After a loss, it has the number of files and names that have lost something. */
    private CompletableFuture<Long> answer = CompletableFuture.completedFuture(0L);

    private boolean losesData = true;
    private LossSeverity worst = LossSeverity.REORDERED;

    ScheduledPower(Scheduler scheduler, int host) {
        this.scheduler = scheduler;
        this.host = host;
        this.random = scheduler.timeline.newRandom();
    }

    /** Takes the number of the scheduler's event POWER. */
    void hear(long number) {
        answer.complete(number);
    }

    void keepUnsyncedData() {
        losesData = false;
    }

    /** All other choices of the seed stay the same. */
    void limitTo(LossSeverity severity) {
        worst = severity;
    }

    @Override
    public void flush() {
        scheduler.send(Request.FLUSH, host, 0);
    }

    @Override
    public void awaitWeakMoment() {
        if (random.nextInt(LOSSES_PER_SYNC) == 0) {
            answer = new CompletableFuture<>();
            scheduler.send(Request.CUT, host, 1L + random.nextInt(SYNCS_MAX));
            scheduler.timeline.joinCondition(answer::isDone, SYNC_WAIT_NANOS);
        }
    }

    @Override
    public void cut() {
        scheduler.send(Request.CUT, host, 0);
    }

    @Override
    public boolean restore() {
        if (!losesData) {
            flush();
        }
        LossSeverity severity = Comparators.min(worst, DRAWN.get(random.nextInt(DRAWN.size())));
        answer = new CompletableFuture<>();
        scheduler.send(
                Request.POWER, host, random.nextLong(), Integer.toString(severity.ordinal()));
        var _ = scheduler.timeline.join(answer);
        return true;
    }

    @Override
    public String evidence() {
        long count = answer.getNow(0L);
        return count == 0
                ? "has lost its power, but no data"
                : "has lost its power; files with unsynced data: " + count;
    }
}
