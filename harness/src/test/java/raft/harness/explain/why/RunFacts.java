package raft.harness.explain.why;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.FileChange;
import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;
import raft.harness.faults.FaultEffect;
import raft.harness.judge.Rule;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the facts of a run, event by event. Each takes a millisecond. */
final class RunFacts {
    static final long SECOND = 1_000_000_000;
    static final RecordedFacts.Links ALL_LINKS =
            new RecordedFacts.Links(List.of(), Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);

    final List<SentMessage> messages = new ArrayList<>();
    final List<FileChange> fileChanges = new ArrayList<>();
    final List<ReplayExperiment> experiments = new ArrayList<>();
    RecordedFacts.Links links = ALL_LINKS;
    SourceProject project;
    long now;

    final List<RecordedFacts.Thrown> exceptions = new ArrayList<>();
    private final List<HistoryEvent> events = new ArrayList<>();
    private final List<FaultSpan> faults = new ArrayList<>();
    private final List<RecordedFacts.Printed> output = new ArrayList<>();
    private final TreeMap<String, List<ObservedRole>> roles = new TreeMap<>();

    RunFacts(String... nodes) {
        Stream.of(nodes).forEach(node -> roles.put(node, List.of()));
    }

    private long tick() {
        now += 1_000_000;
        return now;
    }

    /**
     * @param fields those of a {@link RaftFields} in JSON, with single quotes
     */
    void send(String from, String to, Kind kind, String fields) {
        String json =
                "{'number': %d, 'isSure': true, 'kind': '%s', %s}"
                        .formatted(messages.size(), kind, fields);
        long nanos = tick();
        messages.add(
                new SentMessage(
                        nanos,
                        nanos,
                        from,
                        to,
                        kind == Kind.OTHER ? "Ping" + from : kind.name(),
                        "",
                        JsonMapper.shared().readValue(json.replace('\'', '"'), RaftFields.class)));
    }

    /** Answers the last message. */
    void answer(Kind kind, boolean yes) {
        SentMessage request = messages.getLast();
        send(
                request.to(),
                request.from(),
                kind,
                "'term': %d, 'yes': %b, 'answers': %d"
                        .formatted(request.term(), yes, messages.size() - 1));
    }

    /** n1 sends an entry of term 1, which is accepted. */
    void replicate(String to, long index) {
        send(
                "n1",
                to,
                Kind.APPEND,
                "'term': 1, 'index': %d, 'indexTerm': 1, 'terms': [1], 'commit': %1$d"
                        .formatted(index - 1));
        answer(Kind.APPEND_ANSWER, true);
    }

    /**
     * @param error null for a success
     */
    void end(String f, String error) {
        events.add(
                new HistoryEvent(
                        events.size(),
                        tick(),
                        0,
                        HistoryEvent.Type.INVOKE,
                        f,
                        Value.of(1),
                        Value.of(1),
                        "n1",
                        null,
                        -1,
                        -1));
        events.add(
                new HistoryEvent(
                        events.size(),
                        now,
                        0,
                        error == null ? HistoryEvent.Type.OK : HistoryEvent.Type.FAIL,
                        f,
                        Value.of(1),
                        Value.of(1),
                        "n1",
                        error,
                        -1,
                        -1));
    }

    void print(String node, String text) {
        output.add(new RecordedFacts.Printed(tick(), node, text, text.startsWith("ERROR")));
    }

    void logException(String node, String words) {
        exceptions.add(new RecordedFacts.Thrown(tick(), node, words, false, words));
    }

    void cutPower(String node) {
        fault(
                "disk-lost-writes #1",
                FaultEffect.onNodes("", FaultEffect.Sort.POWER_LOSS, List.of(node)),
                true);
    }

    void fault(String name, FaultEffect effect, boolean ends) {
        faults.add(
                new FaultSpan(
                        name,
                        "",
                        "installed",
                        tick(),
                        now,
                        ends ? tick() : -1,
                        ends ? now : -1,
                        List.of(),
                        ends,
                        List.of(),
                        false,
                        effect));
    }

    RecordedFacts facts(DetectedFailure... failures) {
        return new RecordedFacts(
                List.of(failures),
                events,
                List.of(),
                null,
                faults,
                Set.of(),
                roles,
                messages,
                Map.of(),
                Map.of(),
                output,
                exceptions,
                Map.of(),
                links,
                fileChanges,
                experiments,
                new RecordedFacts.Coverage(true, false, true, true, true, false),
                project);
    }

    /** Explains a rule that a node breaks now. */
    Diagnosis explain(Rule rule, String node, Long... proof) {
        return new FailureDiagnoser(
                        facts(
                                new DetectedFailure(
                                        rule, "broken", node, tick(), now, List.of(proof))))
                .diagnosis();
    }
}
