package raft.harness.explain.report;

import com.google.common.collect.Streams;

import raft.harness.cluster.LinkTraffic;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.FailureDiagnoser;
import raft.harness.explain.why.ObservedRole;
import raft.harness.explain.why.RecordedFacts;
import raft.harness.explain.why.SentMessage;
import raft.harness.judge.Rules;
import raft.harness.support.files.FileFormat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Diagnoses a cluster that has never elected a leader, like any other liveness violation. Such a
 * run has no history.
 */
public final class StartupStallDiagnosis {
    private static final int MESSAGES_MAX = 3;

    private StartupStallDiagnosis() {}

    /**
     * Returns the step, its messages and where to look, one line each. Times count from the first
     * packet.
     */
    public static List<String> lines(Path runFolder) {
        List<LinkTraffic> traffic =
                FileFormat.LINK_LINES.readLines(
                        runFolder.resolve(LinkTraffic.FILE), LinkTraffic.class);
        long beginMicros =
                traffic.stream()
                        .filter(one -> one.bytes() > 0)
                        .mapToLong(LinkTraffic::firstMicros)
                        .min()
                        .orElse(Long.MIN_VALUE);
        NearFailure<SentMessage> messages = NodeMessages.ofStart(runFolder, beginMicros);
        if (messages.items().isEmpty() || beginMicros == Long.MIN_VALUE) {
            return List.of();
        }
        Diagnosis diagnosis =
                new FailureDiagnoser(
                                facts(new TrafficAndDiskRecords(runFolder, beginMicros), messages))
                        .diagnosis();
        Diagnosis.WrongStep step = diagnosis.step();
        return Streams.concat(
                        Stream.ofNullable(step).map(Diagnosis.WrongStep::words),
                        diagnosis.messages().stream()
                                .filter(one -> step == null || one.isProof())
                                .limit(MESSAGES_MAX)
                                .map(one -> one.from() + " → " + one.to() + " " + one.words()),
                        diagnosis.pointers().stream()
                                .limit(1)
                                .map(one -> "Where to look: " + one.place() + " " + one.reason()))
                .toList();
    }

    private static RecordedFacts facts(
            TrafficAndDiskRecords raw, NearFailure<SentMessage> messages) {
        List<SentMessage> sent = List.copyOf(messages.items());
        SortedMap<String, List<ObservedRole>> roles = new TreeMap<>();
        RecordedNodeActivity.read(raw.folder(), 0, _ -> {})
                .forEach(lane -> roles.put(lane.id(), List.of()));
        RecordedFacts.Links links = raw.links(messages, false);
        long endNanos =
                links.seenUntilNanos() > 0 ? links.seenUntilNanos() : sent.getLast().nanos();
        return new RecordedFacts(
                List.of(new DetectedFailure(Rules.LIVENESS, "", "", endNanos, endNanos, List.of())),
                List.of(),
                List.of(),
                null,
                List.of(),
                Set.of(),
                roles,
                sent,
                Map.of(),
                Map.of(),
                List.of(),
                List.of(),
                Map.of(),
                links,
                List.of(),
                List.of(),
                new RecordedFacts.Coverage(
                        !messages.startsLate(), false, true, true, false, raw.isFull(messages)),
                SourceProjectFinder.of(new SavedRun(raw.folder())));
    }
}
