package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.FileChange;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Set;

/**
 * Finds the {@link TriggeringEvent} of a {@link SuspectNodeAction}, because the step itself often
 * shows only the harm.
 */
final class TriggeringEventFinder {
    /** The times of the history and those of the messages differ by less than this. */
    private static final long MILLI = 1_000_000;

    private static final List<Rule> OF_COMMITS =
            List.of(Rules.COMMIT_RULE, Rules.COMMITTED_ON_MAJORITY, Rules.COMMIT_INDEX);

    private final IndexedEvidence evidence;
    private final RecordedFacts facts;
    private final MessageIndex messages;
    private final String node;

    TriggeringEventFinder(IndexedEvidence evidence, String node) {
        this.evidence = evidence;
        this.facts = evidence.facts();
        this.messages = evidence.messages();
        this.node = node;
    }

    /**
     * @param change one that a fault has undone or prevented, or null
     */
    TriggeringEvent of(SuspectNodeAction step, @Nullable FileChange change) {
        if (change != null && change.number() > 0 && change.node().equals(node)) {
            return changing(change);
        }
        FaultSpan ending = step.ending();
        if (ending != null && (step.messages().isEmpty() || isOfRestart(step))) {
            return aroundRestart(step, ending);
        }
        if (List.of(Rules.CRASH, Rules.PROGRAM).contains(step.rule())) {
            return lastRead(step.nanos());
        }
        SentMessage last = lastOwn(step.messages());
        if (last != null) {
            return last.to().equals(node) ? reading(last) : before(last, step);
        }
        Call call = callEndingAt(step.nanos());
        return call == null ? lastDelivery(step.nanos()) : during(call, step);
    }

    /**
     * Without a step, the node's last snapshot or restart is the last thing that replaced its
     * state.
     */
    @Nullable TriggeringEvent withoutStep(@Nullable Call answer, long nanos) {
        if (answer != null) {
            return request(answer.invocation());
        }
        SentMessage snapshot = messages.lastReceived(node, nanos, sent -> sent.is(Kind.SNAPSHOT));
        FaultSpan ending = facts.ending(node, snapshot == null ? 0 : snapshot.nanos(), nanos);
        return ending != null ? restart(ending) : snapshot == null ? null : reading(snapshot);
    }

    private static boolean isOfRestart(SuspectNodeAction step) {
        return step.rule().equals(Rules.PERSISTENT_STATE);
    }

    private @Nullable SentMessage lastOwn(List<SentMessage> shown) {
        return shown.reversed().stream()
                .filter(sent ->
                        sent.from().equals(node) || (sent.to().equals(node) && sent.hasArrived()))
                .findFirst()
                .orElse(null);
    }

    /**
     * A node that has forgotten a promise has not saved it, unless it has come back with nothing.
     */
    private TriggeringEvent aroundRestart(SuspectNodeAction step, FaultSpan ending) {
        SentMessage promise =
                step.messages().stream()
                        .filter(sent ->
                                sent.from().equals(node)
                                        && sent.nanos() <= ending.installedNanos() + MILLI)
                        .findFirst()
                        .orElse(null);
        boolean isEmpty =
                step.messages().stream()
                        .filter(sent -> sent.from().equals(node) && sent.is(Kind.VOTE_REQUEST))
                        .anyMatch(sent ->
                                sent.nanos() > ending.installedNanos() && sent.index() <= 1);
        if (promise == null || (isEmpty && !ending.isPowerLoss())) {
            return restart(ending);
        }
        TriggeringEvent made = before(promise, step);
        return made.saying(
                "%s To see what it loads after its restart, add --at %.3fs."
                        .formatted(made.words(), restart(ending).nanos() / 1e9));
    }

    /** Returns what has made the node send this message. */
    private TriggeringEvent before(SentMessage own, SuspectNodeAction step) {
        SentMessage cause = messages.requestOf(own);
        if (cause == null && own.is(Kind.APPEND) && OF_COMMITS.contains(step.rule())) {
            return causeOfCommit(own);
        } else if (cause == null && own.is(Kind.APPEND)) {
            cause = causeOfTerm(own);
        } else if (cause == null && own.is(Kind.VOTE_ANSWER)) {
            cause = lastFrom(own.to(), own.nanos(), Kind.VOTE_REQUEST);
        } else if (cause == null && own.is(Kind.APPEND_ANSWER)) {
            cause = lastFrom(own.to(), own.nanos(), Kind.APPEND);
        }
        return cause != null && cause.hasArrived() ? reading(cause) : sending(own);
    }

    private @Nullable SentMessage lastFrom(String peer, long nanos, Kind kind) {
        return messages.lastReceived(
                node, nanos, sent -> sent.from().equals(peer) && sent.is(kind));
    }

    /** Returns the answer or the request after which a leader may have raised its commit index. */
    private TriggeringEvent causeOfCommit(SentMessage append) {
        SentMessage lower =
                messages.lastSent(
                        node,
                        append.nanos(),
                        sent -> sent.is(Kind.APPEND) && sent.commit() < append.commit());
        long since = lower == null ? Long.MIN_VALUE : lower.nanos() - MILLI;
        List<SentMessage> answers =
                messages.received(node, since, append.nanos())
                        .filter(sent -> sent.is(Kind.APPEND_ANSWER))
                        .toList();
        SentMessage confirming =
                answers.stream()
                        .filter(sent -> sent.isYes() && confirmed(sent) >= append.commit())
                        .findFirst()
                        .orElse(null);
        if (confirming != null) {
            return reading(confirming);
        }
        // A leader may also have counted nothing but its own new entry.
        long answeredNanos = answers.isEmpty() ? since : answers.getLast().arrivedNanos();
        HistoryEvent request =
                facts.events().reversed().stream()
                        .filter(event ->
                                event.type() == HistoryEvent.Type.INVOKE
                                        && node.equals(event.node()))
                        .filter(event ->
                                event.timeNanos() <= append.nanos()
                                        && event.timeNanos() > answeredNanos)
                        .findFirst()
                        .orElse(null);
        if (request != null && append.carriesData()) {
            return request(request);
        }
        return answers.isEmpty() ? sending(append) : reading(answers.getLast());
    }

    private long confirmed(SentMessage answer) {
        SentMessage request = messages.requestOf(answer);
        return Math.max(answer.index(), request == null ? SentMessage.NONE : request.end());
    }

    /** Returns the message that has brought the term of a node's first append, or null. */
    private @Nullable SentMessage causeOfTerm(SentMessage append) {
        boolean isFirst =
                messages.lastSent(
                                node,
                                append.nanos() - MILLI,
                                sent -> sent.is(Kind.APPEND) && sent.term() == append.term())
                        == null;
        List<SentMessage> votes = messages.votesBefore(append);
        if (!isFirst || !votes.isEmpty()) {
            return isFirst ? votes.getLast() : null;
        }
        return messages.received(node, Long.MIN_VALUE, append.nanos())
                .filter(sent -> sent.term() == append.term())
                .findFirst()
                .orElse(null);
    }

    private @Nullable Call callEndingAt(long nanos) {
        HistoryEvent end =
                facts.events().stream()
                        .filter(event -> event.timeNanos() == nanos && node.equals(event.node()))
                        .filter(event -> event.type() != HistoryEvent.Type.INVOKE)
                        .findFirst()
                        .orElse(null);
        return end == null ? null : facts.callOf(end);
    }

    /**
     * A read goes wrong when it comes. Another answer is set off by the last news about the log.
     */
    private TriggeringEvent during(Call call, SuspectNodeAction step) {
        long began = call.invocation().timeNanos();
        LogEntryId entry = step.entry();
        ReconstructedRaftLogs.Event commit =
                entry == null || !step.rule().equals(Rules.APPLY)
                        ? null
                        : evidence.logs()
                                .first(
                                        entry,
                                        event ->
                                                event.deed() == ReconstructedRaftLogs.Deed.COMMITS
                                                        && event.node().equals(node));
        if (commit != null) {
            return lastDelivery(commit.nanos());
        }
        SentMessage last =
                messages.lastReceived(
                        node,
                        step.nanos() + MILLI,
                        sent -> sent.arrivedNanos() > began && isNews(sent, began));
        return last == null || step.rule().equals(Rules.READS)
                ? request(call.invocation())
                : reading(last);
    }

    private boolean isNews(SentMessage sent, long sinceNanos) {
        SentMessage request = messages.requestOf(sent);
        return !sent.is(Kind.APPEND_ANSWER) || request == null || request.nanos() >= sinceNanos;
    }

    /** Of the messages that have arrived before a crash, only a replay can tell which were read. */
    private TriggeringEvent lastRead(long nanos) {
        return new TriggeringEvent(
                node,
                nanos,
                "%s has read its last message or request before its crash at %s."
                        .formatted(node, SentenceFormat.time(nanos)),
                null,
                Set.of(Breakpoint.Call.READ),
                Breakpoint.ANYONE,
                0,
                true);
    }

    private TriggeringEvent lastDelivery(long nanos) {
        SentMessage last =
                messages.lastReceived(
                        node,
                        nanos,
                        sent ->
                                sent.arrivedNanos()
                                        > nanos - BrokenRuleCauseFinder.DELIVERY_LAG_NANOS);
        return last == null ? TriggeringEvent.from(node, nanos) : reading(last);
    }

    private TriggeringEvent reading(SentMessage message) {
        long earlierCount =
                messages.stream()
                        .takeWhile(other -> !other.equals(message))
                        .filter(other -> other.isOn(message.from(), node))
                        .filter(other -> other.arrivedNanos() == message.arrivedNanos())
                        .count();
        return new TriggeringEvent(
                node,
                message.arrivedNanos(),
                "At %s, %s has read this message of %s: %s."
                        .formatted(
                                SentenceFormat.time(message.arrivedNanos()),
                                node,
                                message.from(),
                                message.words()),
                message,
                Set.of(Breakpoint.Call.MESSAGE),
                message.from(),
                earlierCount,
                false);
    }

    /** The lab stamps a message a little late, so this may be one just before it. */
    private TriggeringEvent sending(SentMessage message) {
        return new TriggeringEvent(
                node,
                Math.max(messages.previousNanos(message), message.nanos() - MILLI) + 2_000,
                "At %s, %s has sent this message to %s: %s."
                        .formatted(
                                SentenceFormat.time(message.nanos()),
                                node,
                                message.to(),
                                message.words()),
                null,
                Set.of(Breakpoint.Call.SEND),
                message.to(),
                0,
                false);
    }

    private TriggeringEvent request(HistoryEvent invocation) {
        long nanos = invocation.timeNanos();
        return new TriggeringEvent(
                node,
                nanos,
                "At %s, a client began the %s, and %s has read the next request."
                        .formatted(SentenceFormat.time(nanos), invocation.f(), node),
                null,
                Set.of(Breakpoint.Call.READ),
                Breakpoint.CLIENTS,
                0,
                false);
    }

    private TriggeringEvent restart(FaultSpan ending) {
        long nanos = Math.max(ending.installedNanos(), ending.healAskedNanos());
        return TriggeringEvent.from(node, nanos)
                .saying("At %s, %s has started again.".formatted(SentenceFormat.time(nanos), node));
    }

    private TriggeringEvent changing(FileChange change) {
        long nanos = change.micros() * 1000;
        boolean isPrevented = change.fate() == FileChange.Fate.PREVENTED;
        return new TriggeringEvent(
                node,
                nanos,
                isPrevented
                        ? "%s has made its last change of a file before it is killed."
                                .formatted(node)
                        : "%s has made the change of %s that the power loss will undo."
                                .formatted(node, SentenceFormat.harmless(change.path())),
                null,
                Set.of(Breakpoint.Call.CHANGE),
                Breakpoint.ANY_NODE,
                change.number() - (isPrevented ? 1 : 0),
                false);
    }
}
