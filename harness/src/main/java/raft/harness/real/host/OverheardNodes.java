package raft.harness.real.host;

import raft.harness.cluster.Inspection;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.Transition;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Shows the state of the nodes from their messages, if they do not tell it when asked. */
record OverheardNodes(Inspection asked, Eavesdropper eavesdropper, ScaledClock clock)
        implements Inspection {
    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return asked.statuses(timeoutMillis)
                .thenApply(all ->
                        eavesdropper.showsRoles()
                                ? all.stream().map(eavesdropper::status).toList()
                                : all);
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        return eavesdropper.showsRoles()
                ? CompletableFuture.completedFuture(eavesdropper.logs(fromIndex, count))
                : asked.logs(fromIndex, count, timeoutMillis);
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        return eavesdropper.showsRoles()
                ? CompletableFuture.completedFuture(eavesdropper.transitions(after))
                : asked.transitions(after, timeoutMillis).thenApply(this::inNodesTime);
    }

    /** The lab stamps sampled changes with the true time. */
    private List<Transition> inNodesTime(List<Transition> changes) {
        return !asked.isSampled()
                ? changes
                : changes.stream().map(one -> one.at(clock.utcMillisAt(one.millis()))).toList();
    }

    @Override
    public Timeline timeline() {
        return clock.timeline();
    }

    @Override
    public boolean isSampled() {
        return asked.isSampled();
    }
}
