package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.harness.cluster.FileChange;
import raft.harness.cluster.LinkTraffic;
import raft.harness.cluster.Outcomes;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * All recorded data of a failed run, as the input of its diagnosis. Every list may be empty, except
 * the failures.
 *
 * @param failures what the judges found; that of the checker comes first
 * @param events the history; empty if it is too large for the memory
 * @param wrongAnswers those of the whole history
 * @param wrongAnswer the completion that the checker calls wrong
 * @param withoutLeader the names of the faults that were meant for the leader, and knew none
 * @param messages in the order in which they were sent
 * @param changes empty if the messages say more about the logs
 * @param starts when each node's process was started
 * @param threadDumps what each node printed when it was asked for its stacks after a stall
 * @param project null if the source of the nodes is not the user's
 */
public record RecordedFacts(
        List<DetectedFailure> failures,
        List<HistoryEvent> events,
        List<WrongAnswer> wrongAnswers,
        @Nullable HistoryEvent wrongAnswer,
        List<FaultSpan> faults,
        Set<String> withoutLeader,
        SortedMap<String, List<ObservedRole>> roles,
        List<SentMessage> messages,
        Map<String, List<LogOrVoteChange>> changes,
        Map<String, List<Long>> starts,
        List<Printed> output,
        List<Thrown> exceptions,
        Map<String, String> threadDumps,
        Links links,
        List<FileChange> fileChanges,
        List<ReplayExperiment> experiments,
        Coverage coverage,
        @Nullable SourceProject project) {
    /**
     * What has passed the links between the nodes.
     *
     * @param traffic empty if the messages are all that a node can send, as with --bin
     * @param seenUntilNanos up to here, each packet is in the traffic or among the messages
     * @param keptFromNanos from here to {@code keptUntilNanos}, the facts have each message that
     *     was decoded
     */
    public record Links(
            List<LinkTraffic> traffic,
            long seenUntilNanos,
            long keptFromNanos,
            long keptUntilNanos) {}

    /**
     * How much the records cover.
     *
     * @param hasAllMessages whether no message before the failure was left out
     * @param reportsLog whether a node reports its whole log, also after a restart
     * @param isOwnRun whether the lab itself has recorded the run, with all its faults
     * @param hasOutput whether any node has printed anything, with or without times
     * @param hasAllOutput whether no timed line was left out
     * @param isFull whether the record of messages may end before the nodes' last message
     */
    public record Coverage(
            boolean hasAllMessages,
            boolean reportsLog,
            boolean isOwnRun,
            boolean hasOutput,
            boolean hasAllOutput,
            boolean isFull) {}

    /**
     * A line of a node's output.
     *
     * @param isError whether its level is ERROR or worse
     */
    public record Printed(long nanos, String node, String text, boolean isError) {}

    /**
     * An exception in a node's output.
     *
     * @param nanos {@link #UNKNOWN_TIME} if the output has no times
     * @param isUncaught whether it ended a thread or the process
     * @param trace the whole report
     */
    public record Thrown(long nanos, String node, String words, boolean isUncaught, String trace) {
        public static final long UNKNOWN_TIME = Long.MIN_VALUE;
    }

    List<String> nodes() {
        return List.copyOf(roles.keySet());
    }

    /** Returns the last role that a node had shown by a moment, or null. */
    @Nullable ObservedRole role(String node, long nanos) {
        return roles.getOrDefault(node, List.of()).reversed().stream()
                .filter(role -> role.micros() <= nanos / 1000)
                .findFirst()
                .orElse(null);
    }

    /**
     * Returns whether a node has told its state in the moment of a start. Otherwise its log is
     * unknown then.
     */
    boolean reportsAt(String node, long startNanos) {
        ObservedRole role = role(node, startNanos);
        return coverage.reportsLog() && role != null && !role.isSilence() && !role.role().isEmpty();
    }

    /** Returns when a node last showed a higher term than at a moment; otherwise that moment. */
    long higherTermAt(String node, long nanos) {
        ObservedRole now = role(node, nanos);
        return roles.getOrDefault(node, List.of()).stream()
                .filter(role -> now != null && role.term() > now.term())
                .mapToLong(role -> role.micros() * 1000)
                .filter(shown -> shown <= nanos)
                .max()
                .orElse(nanos);
    }

    /** Returns the last fault that ended a node's process between two of its signs of life. */
    @Nullable FaultSpan ending(String node, long fromNanos, long toNanos) {
        List<FaultSpan> all =
                faults.stream().filter(fault -> fault.restarts(node, fromNanos, toNanos)).toList();
        return all.reversed().stream()
                .filter(FaultSpan::isPowerLoss)
                .findFirst()
                .orElse(all.isEmpty() ? null : all.getLast());
    }

    /** Returns the operations that succeeded between two moments. */
    Stream<HistoryEvent> successes(long fromNanos, long toNanos) {
        return events.stream()
                .dropWhile(event -> event.timeNanos() <= fromNanos)
                .takeWhile(event -> event.timeNanos() <= toNanos)
                .filter(event ->
                        event.type() == HistoryEvent.Type.OK
                                && event.process() != HistoryEvent.NEMESIS);
    }

    /** Returns the operation of a completion, or null if the history lacks its invocation. */
    WrongAnswer.@Nullable Call callOf(HistoryEvent end) {
        return events.reversed().stream()
                .filter(event -> event.index() < end.index() && event.process() == end.process())
                .findFirst()
                .map(invocation -> new WrongAnswer.Call(invocation, end))
                .orElse(null);
    }

    static boolean isRead(HistoryEvent event) {
        return Outcomes.isRead(event.f()) || TxnStep.onlyReads(event.f(), event.value());
    }

    /** Returns when writes succeeded between two moments. */
    LongStream writeNanos(long fromNanos, long toNanos) {
        return successes(fromNanos, toNanos)
                .filter(event -> !isRead(event))
                .mapToLong(HistoryEvent::timeNanos);
    }

    boolean tookWrite(long fromNanos, long toNanos) {
        return writeNanos(fromNanos, toNanos).findAny().isPresent();
    }

    /** Returns whether a fault may have kept two nodes from talking at a moment. */
    boolean maySeparate(String one, String other, long nanos) {
        return faults.stream()
                .anyMatch(fault -> fault.mayBeActive(nanos, nanos) && fault.separates(one, other));
    }

    /** Unlike {@link #isCutOff}, this counts unproven faults, and all nodes as members. */
    boolean mayLackMajority(String node, long nanos) {
        return 2 * nodes().stream().filter(other -> !maySeparate(node, other, nanos)).count()
                <= roles.size();
    }

    /** Returns whether a node was started again between two moments. */
    boolean restarted(String node, long fromNanos, long toNanos) {
        return ending(node, fromNanos, toNanos) != null
                || starts.getOrDefault(node, List.of()).stream()
                        .anyMatch(start -> start > fromNanos && start <= toNanos);
    }

    /**
     * Returns whether proven faults cut a node off from every majority, from one time to another.
     */
    boolean isCutOff(String node, long fromNanos, long toNanos) {
        long lostCount =
                nodes().stream()
                        .filter(other ->
                                faults.stream()
                                        .filter(fault -> fault.lasts(fromNanos, toNanos))
                                        .anyMatch(fault -> fault.separates(node, other)))
                        .count();
        // While a member is away, fewer nodes may be a majority.
        int memberCount =
                roles.size()
                        - (faults.stream()
                                        .anyMatch(
                                                fault -> fault.mayChangeMembers(fromNanos, toNanos))
                                ? 1
                                : 0);
        return lostCount > 0 && roles.size() - lostCount <= memberCount / 2;
    }
}
