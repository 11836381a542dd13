package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;
import raft.harness.explain.why.Diagnosis.Difference;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the messages of a stuck cluster with those of its healthy periods. It finds the
 * exchanges that are new, and those that have stopped.
 */
final class StallMessageDiff {
    private static final int EACH_MAX = 2;

    private final IndexedEvidence evidence;
    private final StallPeriod stall;

    /** The links of the step come first. */
    private final Comparator<SentMessage> byRelevance;

    /** The last message of each type that has stopped. */
    private final List<SentMessage> stopped;

    StallMessageDiff(
            IndexedEvidence evidence, StallPeriod stall, @Nullable SuspectNodeAction step) {
        this.evidence = evidence;
        this.stall = stall;
        List<SentMessage> shown = step == null ? List.of() : step.messages();
        this.byRelevance =
                Comparator.comparing((SentMessage sent) ->
                                shown.stream()
                                        .noneMatch(one ->
                                                one.isOn(sent.from(), sent.to())
                                                        && one.label().equals(sent.label())))
                        .thenComparing(sent -> !sent.carriesData())
                        .thenComparing(SentMessage::isUnknown);
        SentMessage led = stall.lastOfLeader();
        Map<String, SentMessage> lastOfType = new TreeMap<>();
        evidence.messages().stream()
                .filter(sent ->
                        sent.nanos() <= stall.endNanos
                                && isReachable(sent.from())
                                && isReachable(sent.to()))
                .forEach(sent -> lastOfType.put(sent.label(), sent));
        this.stopped =
                lastOfType.values().stream()
                        .filter(last ->
                                last.nanos() <= stall.fromNanos
                                        && evidence.healthy().isRegular(last.label()))
                        .filter(last -> !last.isHeartbeat())
                        // What a leader has answered as a follower is rightly over.
                        .filter(last ->
                                !(last.is(RaftFields.Kind.APPEND_ANSWER)
                                        && led != null
                                        && led.from().equals(last.from())))
                        // Without requests for writes, no entries are due.
                        .filter(last -> !last.carriesData() || !stall.clients.isOfReads)
                        .filter(last -> evidence.checker().confirms(claim(last)))
                        .sorted(byRelevance)
                        .limit(EACH_MAX)
                        .toList();
    }

    private boolean isReachable(String node) {
        return stall.present.contains(node) || stall.leaving.contains(node);
    }

    private NonOccurrenceClaim claim(SentMessage last) {
        return stall.claim(NonOccurrenceClaim.Kind.NO_MESSAGE, last.from(), last.to(), last.nanos())
                .about(last.label());
    }

    Stream<NonOccurrenceClaim> claims() {
        return stopped.stream().map(this::claim);
    }

    Stream<Difference> differences() {
        Set<String> types = new HashSet<>();
        // A busy leader may need no heartbeats.
        Stream<MessagesDuringStall> fresh =
                stall.flows.stream()
                        .filter(flow ->
                                flow.repeats()
                                        && !evidence.healthy().hasType(flow.last().label())
                                        && !flow.last().isHeartbeat())
                        .sorted(Comparator.comparing(MessagesDuringStall::last, byRelevance))
                        .filter(flow -> types.add(flow.last().label()))
                        .limit(EACH_MAX);
        return Stream.concat(
                fresh.map(flow -> difference(flow.all().getFirst(), flow.all().size())),
                stopped.stream().map(last -> difference(last, 0)));
    }

    private static Difference difference(SentMessage sent, int count) {
        return new Difference(
                sent.from(),
                sent.to(),
                SentenceFormat.harmless(sent.label()),
                count,
                sent.nanos() / 1e9);
    }
}
