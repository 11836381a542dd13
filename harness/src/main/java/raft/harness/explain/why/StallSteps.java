package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Gist.Kind;
import raft.harness.explain.why.Diagnosis.Behaviour;
import raft.harness.judge.Rules;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the node that a stuck cluster waits for, and what that node does instead. */
final class StallSteps {
    private final Evidence evidence;
    private final Standstill stall;
    private final long endNanos;

    StallSteps(Evidence evidence, long endNanos) {
        this.evidence = evidence;
        this.endNanos = endNanos;
        Facts facts = evidence.facts();
        // A tight loop fills the record. What follows is no silence.
        boolean endsEarly = facts.coverage().isFull() && !facts.messages().isEmpty();
        this.stall =
                new Standstill(
                        evidence,
                        endsEarly
                                ? Math.min(endNanos, facts.messages().getLast().nanos())
                                : endNanos);
    }

    /** The stacks of a node may show a deadlock where the messages show nothing. */
    @Nullable Step find(Function<String, List<Diagnosis.Stack>> stacksOf) {
        Step shown = fromMessages();
        return shown != null ? shown : deadlock(stacksOf);
    }

    private @Nullable Step deadlock(Function<String, List<Diagnosis.Stack>> stacksOf) {
        for (String node : new Standstill(evidence, endNanos).present) {
            List<Diagnosis.Stack> stacks = stacksOf.apply(node);
            int count =
                    stacks.stream()
                            .filter(Diagnosis.Stack::awaitsLock)
                            .mapToInt(Diagnosis.Stack::count)
                            .sum();
            if (count >= Standstill.REPEATS_MIN && !Stacks.blockers(stacks).isEmpty()) {
                return Step.likely(
                                node,
                                endNanos,
                                Rules.LIVENESS,
                                "%d threads of %s wait for a lock.".formatted(count, node))
                        .stalling(Diagnosis.Behaviour.SILENT);
            }
        }
        return null;
    }

    private @Nullable Step fromMessages() {
        if (!evidence.messages().areUnderstood() || !isRecorded()) {
            return null;
        }
        if (hasAbsentLeader()) {
            return muteNode();
        }
        ReplicationStalls replication = new ReplicationStalls(evidence, stall);
        return Stream.<Supplier<@Nullable Step>>of(
                        replication::idleLeader,
                        this::muteNode,
                        replication::find,
                        new ElectionStalls(evidence, stall)::find)
                .map(Supplier::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** A leader that is being removed, or that can only send, keeps the others from electing. */
    private boolean hasAbsentLeader() {
        return evidence.messages().stream()
                .anyMatch(
                        sent ->
                                sent.is(Kind.APPEND)
                                        && sent.nanos() >= stall.fromNanos
                                        && sent.arrivedNanos()
                                                < stall.endNanos - Inquiry.JUDGES_LAG_NANOS
                                        && !stall.present.contains(sent.from())
                                        && stall.present.contains(sent.to()));
    }

    /** Writes that succeed long after the last message show that the recording has ended early. */
    private boolean isRecorded() {
        long lastNanos = evidence.facts().messages().getLast().nanos();
        return !evidence.facts().tookWrite(lastNanos + Inquiry.JUDGES_LAG_NANOS, endNanos);
    }

    /**
     * A node sends nothing at all while others do. Even a node that hears nothing must ask for
     * votes.
     */
    private @Nullable Step muteNode() {
        List<String> mute =
                stall.present.stream()
                        .filter(node -> lastSentNanos(node) < stall.fromNanos)
                        .toList();
        if (mute.isEmpty() || stall.recent.isEmpty()) {
            return null;
        }
        String node = Collections.max(mute, Comparator.comparingInt(one -> unanswered(one).size()));
        List<Sent> unanswered = unanswered(node);
        List<Sent> recent = stall.all(sent -> sent.to().equals(node));
        if (lastSentNanos(node) == Long.MIN_VALUE
                || (!recent.isEmpty() && recent.stream().allMatch(this::mayNeedNoAnswer))) {
            return null;
        }
        List<String> others = mute.stream().filter(one -> !one.equals(node)).toList();
        String words =
                "%s has sent nothing since %s%s.%s"
                        .formatted(
                                node,
                                Words.time(lastSentNanos(node)),
                                unanswered.size() > 1
                                        ? ", although " + unanswered.size() + " messages reached it"
                                        : "",
                                others.isEmpty()
                                        ? ""
                                        : " Also silent: " + Words.list(others) + ".");
        return Step.likely(
                        node,
                        stall.endNanos,
                        stall.all(sent -> sent.is(Kind.APPEND)).isEmpty()
                                ? Rules.LIVENESS_OF_ELECTIONS
                                : Rules.LIVENESS_OF_REPLICATION,
                        words)
                .stalling(Behaviour.SILENT)
                .shownBy(unanswered.stream().limit(1).toList());
    }

    private long lastSentNanos(String node) {
        Sent last = evidence.messages().lastSent(node, stall.endNanos, _ -> true);
        return last == null ? Long.MIN_VALUE : last.nanos();
    }

    private List<Sent> unanswered(String node) {
        long sinceNanos = lastSentNanos(node);
        return evidence.messages().stream()
                .filter(
                        sent ->
                                sent.to().equals(node)
                                        && sent.arrivedNanos() > sinceNanos
                                        && sent.arrivedNanos() <= stall.endNanos)
                .toList();
    }

    /** Some followers answer only appends with entries. */
    private boolean mayNeedNoAnswer(Sent sent) {
        return sent.gist() == null
                || sent.is(Kind.OTHER)
                || (sent.isHeartbeat() && !evidence.messages().areHeartbeatsAnswered());
    }
}
