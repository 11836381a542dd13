package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.judge.Judgment;
import raft.harness.judge.SelfChecking;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Moment;
import raft.harness.virtual.sim.travel.Travel;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The work of the {@link OwnerThread}: it sends requests to the cluster, lets time pass, and hands
 * each completion to the history and to the part that waits for it.
 */
final class Driver implements OwnerThread.Job {
    private static final long SLICE_NANOS = 5_000_000;
    private static final long VIRTUAL_SLICE_NANOS = 1_000_000;
    private static final String LOST_CONTROL = "the shell can no longer control the cluster: ";
    private static final FaultOutcome HALTED =
            Findings.of(FaultOutcome.Status.INSTALLED, "the node halted after a failed fsync");

    final OwnerThread owner = new OwnerThread(this);
    final LiveFaults faults = new LiveFaults();
    final FaultTimers timers = new FaultTimers(faults, this::expire);
    final Waiters waiters = new Waiters();
    final TypedClients clients;
    final WorkloadRunner workloads;
    final Recorder recorder;
    final Cluster cluster;
    final @Nullable Travel travel;
    final Pacer pacer;
    final Lookout lookout;
    final StateFiles states;
    private final Consumer<News> announce;
    private final Observer observer = new Observer();
    private final Path folder;
    private final @Nullable SimulationEnd simulationEnd;

    /** The faults that a timer is healing. */
    private final Set<Long> expiring = new HashSet<>();

    private @Nullable RuntimeException failure;
    private boolean brokenAnnounced;
    private boolean lossAnnounced;

    /**
     * @param firstProcess the first process number of the user's clients
     */
    Driver(
            LiveCluster.Maker maker,
            Path folder,
            HistoryHeader header,
            Consumer<News> announce,
            double speed,
            long firstProcess) {
        this.announce = announce;
        this.folder = folder;
        this.clients = new TypedClients(firstProcess);
        this.workloads = new WorkloadRunner(firstProcess);
        this.recorder =
                new Recorder(
                        folder.resolve(SavedRun.HISTORY),
                        header,
                        problem -> announce.accept(News.warning(problem)));
        // A simulated cluster calls its listener while it starts, which needs the fields above.
        this.cluster = maker.make(new Ear());
        this.travel = cluster instanceof Travel traveller ? traveller : null;
        this.simulationEnd = travel == null ? null : new SimulationEnd(travel);
        this.states = new StateFiles(cluster, folder, announce);
        this.pacer = new Pacer(speed, cluster.nowNanos());
        this.lookout = new Lookout(cluster, this::sampled);
        if (travel != null) {
            travel.setAlarm(timers);
        }
    }

    // ---- Requests to the cluster. A simulated cluster has them recorded through its listener ----

    void invoke(String command, Invocation invocation) {
        if (travel == null) {
            recorder.invoked(invocation, cluster.nowNanos());
            cluster.invoke(invocation);
        } else {
            boolean begun = travel.decide(command, new Decision.Act.Invoke(invocation));
            assert begun;
        }
    }

    /**
     * @param duration null if the fault lasts until the user heals it
     */
    void inject(String command, ActiveFault fault, @Nullable Duration duration) {
        long now = cluster.nowNanos();
        if (duration != null) {
            timers.start(fault, now, duration);
        }
        if (travel == null) {
            recorder.injectionAsked(fault, true, now);
            cluster.inject(fault);
        } else {
            boolean begun = travel.decide(command, new Decision.Act.Inject(fault));
            assert begun;
        }
    }

    void heal(ActiveFault fault) {
        if (travel == null) {
            healAsked(fault, cluster.nowNanos());
            cluster.heal(fault);
        } else {
            boolean begun = travel.decide("heal " + fault.id(), new Decision.Act.Heal(fault));
            assert begun;
        }
    }

    private void healAsked(ActiveFault fault, long nanos) {
        faults.healAsked(fault);
        recorder.healAsked(fault, nanos);
    }

    private void expire(ActiveFault fault) {
        expiring.add(fault.id());
        heal(fault);
    }

    /** Catches up with a simulated cluster that a command has moved in time. */
    void travelled(Travel traveller) {
        pacer.rebase(traveller.nowNanos());
        // Do not announce a broken rule: the calling command reports it.
        brokenAnnounced = !traveller.brokenRules().isEmpty();
        lookout.read(traveller);
        noteBrokenRules();
    }

    void warn(String problem) {
        announce.accept(News.warning(problem));
    }

    private void noteBrokenRules() {
        if (simulationEnd != null) {
            simulationEnd.look();
        }
    }

    void sawViolation() {
        if (simulationEnd != null) {
            simulationEnd.sawViolation();
        }
    }

    // ---- Time ----

    @Override
    public void turn() throws InterruptedException {
        long now = cluster.nowNanos();
        // If time stands still, the workload does too, so that scripts are repeatable.
        boolean goesOn = travel == null || pacer.speed() > 0 || isHurried();
        long wakeNanos =
                goesOn ? workloads.startDue(now, cluster, due -> invoke("", due)) : Long.MAX_VALUE;
        if (travel != null) {
            virtualTurn(now, wakeNanos);
            noteBrokenRules();
            announceBroken(travel.brokenRules());
        } else {
            if (timers.dueNanos() <= now) {
                timers.ring();
            }
            Completion completion = cluster.poll(Math.min(now + SLICE_NANOS, wakeNanos));
            if (completion != null) {
                take(completion, cluster.nowNanos());
            }
            if (!lossAnnounced && !cluster.whyLost().isEmpty()) {
                lossAnnounced = true;
                warn(cluster.whyLost());
            }
        }
        lookout.look(owner);
        if (waiters.isAwaited()) {
            boolean stuck =
                    cluster instanceof SelfChecking checked && !checked.brokenRules().isEmpty();
            waiters.settle(lookout.latest(), stuck ? Long.MAX_VALUE : cluster.nowNanos());
        }
    }

    private void virtualTurn(long now, long wakeNanos) throws InterruptedException {
        boolean hurry = isHurried();
        long target =
                pacer.speed() > 0
                        ? pacer.target(now)
                        : Math.min(
                                hurry ? now + VIRTUAL_SLICE_NANOS : now, waiters.deadlineNanos());
        if (target > now) {
            // Completions arrive through the listener, so the result is not needed.
            var _ = cluster.poll(Math.max(now, Math.min(target, wakeNanos)));
        }
        if (pacer.speed() > 0 || !hurry || cluster.nowNanos() == now) {
            owner.idle(SLICE_NANOS / 2);
        }
    }

    private boolean isHurried() {
        return clients.isAwaited() || faults.isAwaited() || waiters.isAwaited();
    }

    // ---- What the cluster reports ----

    private void take(Completion completion, long nanos) {
        switch (completion) {
            case Completion.Operation ended -> operationEnded(ended, nanos);
            case Completion.FaultChange change -> faultChanged(change, nanos);
            case Completion.Observation _, Completion.Heard _ -> {}
        }
    }

    private void operationEnded(Completion.Operation ended, long nanos) {
        HistoryEvent event = recorder.completed(ended, nanos);
        if (clients.owns(ended.invocation().process())) {
            clients.ended(ended);
        } else if (event != null) {
            workloads.ended(event);
        }
    }

    private void faultChanged(Completion.FaultChange change, long nanos) {
        ActiveFault fault = faults.withId(change.faultId());
        if (fault != null) {
            recorder.faultChanged(fault, change, nanos);
            // If 'heal' waits for this outcome, that command prints it.
            if (expiring.remove(fault.id()) && !faults.isAwaited(fault)) {
                announce.accept(News.expired(fault.id(), faults.words(fault), change.outcome()));
            }
            faults.changed(fault, change);
        }
    }

    private void sampled(List<NodeStatus> seen) {
        states.save(seen, recorder.record().run());
        observer.news(seen).forEach(announce);
    }

    private void announceBroken(List<Judgment> broken) {
        if (broken.isEmpty()) {
            return;
        }
        if (isHurried()) {
            // The simulation has stopped, so waiting would never end.
            failAwaited(new BrokenRuleException(broken.getFirst()));
        }
        if (!brokenAnnounced) {
            brokenAnnounced = true;
            announce.accept(News.broken(broken.getFirst()));
            announce.accept(News.plain("the simulator has stopped; 'why' explains it"));
        }
    }

    private void failAwaited(RuntimeException problem) {
        clients.failAwaited(problem);
        faults.failAwaited(problem);
        waiters.failAwaited(problem);
    }

    @Override
    public void failed(RuntimeException problem) {
        failure = problem;
        warn(LOST_CONTROL + problem);
    }

    @Override
    public void end(RuntimeException answer) {
        failAwaited(answer);
    }

    // ---- After the owner thread has ended, while the cluster still runs ----

    /** Completes the record with what the cluster knows. */
    void conclude() {
        try {
            if (simulationEnd != null) {
                simulationEnd.returnFromPast();
            } else if (states.witness() == null) {
                // The session was shorter than the first request for the nodes' status.
                states.save(List.of(), recorder.record().run());
            }
            recorder.record().end(cluster, states.witness());
        } catch (RuntimeException e) {
            failure = e;
        }
        if (simulationEnd != null) {
            simulationEnd.conclude(recorder.record(), folder);
        }
        if (failure != null) {
            recorder.record().add(Judgment.error(LOST_CONTROL + failure));
        }
    }

    void closeFiles() {
        recorder.close();
        states.close();
    }

    /** Records the events of a simulated cluster, also while it replays its past. */
    private final class Ear implements Travel.Listener {
        @Override
        public void restarted() {
            recorder.restart();
            if (simulationEnd != null) {
                simulationEnd.wentBack();
            }
            brokenAnnounced = false;
            expiring.clear();
            faults.clearActive();
            clients.freeAll();
            workloads.forget();
            UsageException turned = new UsageException("you went back in time");
            clients.failAwaited(turned);
            faults.failAwaited(turned);
        }

        @Override
        public void decided(Decision decision) {
            long now = decision.timeNanos();
            switch (decision.act()) {
                case Decision.Act.Invoke(Invocation asked) -> {
                    clients.invoked(asked.process());
                    recorder.invoked(asked, now);
                }
                case Decision.Act.Inject(ActiveFault fault) -> {
                    faults.learn(fault, decision.words());
                    recorder.injectionAsked(fault, decision.byHand(), now);
                }
                case Decision.Act.Heal(ActiveFault fault) -> healAsked(fault, now);
                case Decision.Act.FailSync(long _, ActiveFault fault) -> {
                    faults.learn(fault, decision.words());
                    recorder.injectionAsked(fault, true, now);
                    faultChanged(new Completion.FaultChange(fault.id(), true, HALTED), now);
                }
                case Decision.Act.HealAll() -> faults.clearActive();
                case Decision.Act.Observe(),
                        Decision.Act.Hasten(_),
                        Decision.Act.Drop(_),
                        Decision.Act.Duplicate(_),
                        Decision.Act.Delay(_, _) -> {}
            }
        }

        @Override
        public void completed(Completion completion, long nowNanos) {
            take(completion, nowNanos);
        }

        @Override
        public void changed(Moment moment) {
            recorder.changed(moment);
            if (travel != null && !travel.isRepeating()) {
                observer.news(moment, travel).forEach(announce);
            }
        }
    }
}
