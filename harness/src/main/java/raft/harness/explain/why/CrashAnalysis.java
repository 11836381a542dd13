package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the last action of a node that crashed, or an earlier one that may have caused the crash.
 */
final class CrashAnalysis {
    private static final Pattern BAD_INDEX =
            Pattern.compile("(?i)out ?of ?(?:range|bound)|IndexError");

    private final IndexedEvidence evidence;
    private final MessageIndex messages;
    private final DetectedFailure crash;
    private final String node;
    private final RecordedFacts.@Nullable Thrown exception;
    private final long nanos;

    CrashAnalysis(IndexedEvidence evidence, DetectedFailure crash) {
        this.evidence = evidence;
        this.messages = evidence.messages();
        this.crash = crash;
        this.node = crash.node();
        this.exception = fatalException(evidence.facts(), crash);
        this.nanos = exception == null ? crash.toNanos() : exception.nanos();
    }

    /** The lab notices the end of a process later than its exception, and perhaps not the first. */
    private static RecordedFacts.@Nullable Thrown fatalException(
            RecordedFacts facts, DetectedFailure crash) {
        List<RecordedFacts.Thrown> thrown =
                facts.exceptions().stream()
                        .filter(one -> one.node().equals(crash.node()) && one.isUncaught())
                        .filter(one -> one.nanos() != RecordedFacts.Thrown.UNKNOWN_TIME)
                        .filter(one ->
                                one.nanos() < crash.toNanos() + FailureDiagnoser.JUDGES_LAG_NANOS)
                        .toList();
        return thrown.stream()
                .filter(one -> one.words().equals(thrown.getLast().words()))
                .findFirst()
                .orElse(null);
    }

    SuspectNodeAction find() {
        long workedNanos = evidence.lastWorkNanos(node, nanos);
        FaultSpan ending = evidence.facts().ending(node, workedNanos, nanos);
        SuspectNodeAction hidden = new WrongAppendAnalysis(evidence, nanos).beforeCrash(node);
        if (hidden != null) {
            return hidden;
        }
        // A node that has sent nothing since its restart has not handled a message either.
        boolean isStarting =
                ending != null
                        && messages.lastSent(
                                        node, nanos, sent -> sent.nanos() > ending.healAskedNanos())
                                == null;
        SentMessage last =
                isStarting
                        ? null
                        : messages.lastReceived(
                                node,
                                nanos,
                                sent ->
                                        isRecent(sent)
                                                && (ending == null
                                                        || sent.arrivedNanos()
                                                                > ending.healAskedNanos()));
        return SuspectNodeAction.likely(
                        node,
                        nanos,
                        crash.rule(),
                        crash.claim(),
                        (ending != null && last == null
                                        ? List.of(SourcePattern.LOAD)
                                        : indexSources())
                                .toArray(SourcePattern[]::new))
                .proven()
                .shownBy(Stream.ofNullable(last).toList())
                .after(ending);
    }

    private boolean isRecent(SentMessage sent) {
        return sent.arrivedNanos() > nanos - FailureDiagnoser.JUDGES_LAG_NANOS;
    }

    /** A bad index is often set long before its use. Returns the code that has set indexes last. */
    private List<SourcePattern> indexSources() {
        boolean hasSnapshot =
                messages.lastReceived(node, nanos, sent -> sent.is(Kind.SNAPSHOT) && isRecent(sent))
                        != null;
        if (exception == null
                || !BAD_INDEX.matcher(exception.words()).find()
                || !messages.areUnderstood()) {
            return hasSnapshot ? List.of(SourcePattern.INSTALL_SNAPSHOT) : List.of();
        }
        List<SourcePattern> concerns = new ArrayList<>();
        SentMessage accepted =
                messages.lastSent(node, nanos, sent -> sent.is(Kind.APPEND_ANSWER) && sent.isYes());
        if (evidence.facts().restarted(node, accepted == null ? 0 : accepted.nanos(), nanos)) {
            concerns.add(SourcePattern.LOAD);
        }
        if (hasSnapshot) {
            concerns.add(SourcePattern.INSTALL_SNAPSHOT);
        }
        SentMessage last = messages.lastSent(node, nanos, _ -> true);
        if (last != null && (last.is(Kind.APPEND) || last.is(Kind.SNAPSHOT))) {
            concerns.add(SourcePattern.APPEND_ANSWER);
        } else if (accepted != null) {
            concerns.addAll(List.of(SourcePattern.TRUNCATE, SourcePattern.FOLLOWER_COMMIT));
        }
        return concerns;
    }
}
