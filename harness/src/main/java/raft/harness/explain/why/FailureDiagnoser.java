package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Breakpoint;
import raft.harness.explain.why.Diagnosis.Message;
import raft.harness.explain.why.Diagnosis.Pointer;
import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the {@link Diagnosis} of a failed run. It finds the symptom, and the node's action that
 * caused it.
 */
public final class FailureDiagnoser {
    public static final String DURING_START = "This happened during the start, without any fault.";

    private static final int RULES_NAMED = 2;
    private static final int MESSAGES_AROUND = 8;

    /** A judge may see a broken rule only in a message that follows the wrong answer. */
    static final long JUDGES_LAG_NANOS = 1_000_000_000;

    private final RecordedFacts facts;
    private final IndexedEvidence evidence;
    private final Symptom symptom;
    private final DetectedFailure failure;
    private final @Nullable SuspectNodeAction step;
    private final @Nullable SourceLocator sourceLocator;

    /** Null unless the failure is a stall. */
    private final @Nullable StallPeriod stall;

    private final ContributingFaults contributingFaults;
    private final ReplayEvidence replays;
    private final @Nullable TriggeringEvent trigger;

    /**
     * @param facts must have a failure
     */
    public FailureDiagnoser(RecordedFacts facts) {
        this.facts = facts;
        this.evidence = IndexedEvidence.of(facts);
        this.symptom = Symptom.of(evidence);
        this.failure = symptom.failure();

        this.sourceLocator =
                facts.project() == null
                        ? null
                        : new SourceLocator(facts.project(), evidence.messages().names());
        this.stall = failure.isStall() ? new StallPeriod(evidence, failure.toNanos()) : null;
        this.step = findStep();
        this.contributingFaults = new ContributingFaults(evidence, failure, step);
        this.replays = new ReplayEvidence(evidence, failure, step, contributingFaults.ending());
        this.trigger = findTrigger();
    }

    /** Returns the failure that the diagnosis starts from. */
    public DetectedFailure failure() {
        return failure;
    }

    /** Returns the events that prove the wrong answer; none if only the checker knows them. */
    public List<HistoryEvent> events() {
        return symptom.wrong() == null ? List.of() : symptom.wrong().events();
    }

    private @Nullable SuspectNodeAction findStep() {
        DetectedFailure broken =
                facts.failures().stream()
                        .filter(one -> one.isOfRaft() && !one.node().isEmpty())
                        .filter(one -> !one.isOfDelivery() || failure.isOfDelivery())
                        .min(Comparator.comparingLong(DetectedFailure::toNanos))
                        .orElse(null);
        Call answer = symptom.answer();
        if (broken == null || broken.toNanos() > failure.toNanos() + JUDGES_LAG_NANOS) {
            SuspectNodeAction step =
                    answer != null && !answer.node().isEmpty()
                            ? new WrongAnswerAnalysis(evidence, answer, symptom.wrong()).find()
                            : stall != null
                                    ? new StallAnalysis(evidence, stall).find(this::stacksOf)
                                    : failure.isOfProcess() ? beforeCrash() : null;
            if (step != null || broken == null) {
                return step;
            }
        }
        SuspectNodeAction earlier =
                BrokenRuleCauseFinder.mayBeConsequence(broken)
                        ? new LogDivergenceAnalysis(evidence, broken.toNanos()).find()
                        : null;
        earlier = earlier != null ? earlier : beforeWrongCommand(broken);
        if (earlier == null && broken.rule().equals(Rules.COMMITTED_ON_MAJORITY)) {
            earlier =
                    new LostCommitAnalysis(evidence, broken.toNanos())
                            .falseAcknowledgement(broken.node());
        }
        // The members are compared at rest, long after the step that set them apart.
        boolean isAtRest = broken.rule().equals(Rules.SAME_STATE) && !facts.coverage().reportsLog();
        return earlier != null || isAtRest ? earlier : BrokenRuleCauseFinder.of(evidence, broken);
    }

    private @Nullable TriggeringEvent findTrigger() {
        if (!facts.roles().containsKey(node())) {
            return null;
        }
        TriggeringEventFinder triggeringEventFinder = new TriggeringEventFinder(evidence, node());
        return step == null
                ? triggeringEventFinder.withoutStep(symptom.answer(), failure.toNanos())
                : triggeringEventFinder.of(step, replays.suspect());
    }

    /** Returns where a debugger should stop, or null. */
    public @Nullable TriggeringEvent trigger() {
        return trigger;
    }

    /**
     * Returns an append after which a follower may have applied an entry that was not committed.
     */
    private @Nullable SuspectNodeAction beforeWrongCommand(DetectedFailure broken) {
        return broken.rule().equals(Rules.STATE_MACHINE_SAFETY)
                        && broken.proof().isEmpty()
                        && !facts.coverage().reportsLog()
                ? new WrongAppendAnalysis(evidence, broken.toNanos()).uncheckedCommit(broken.node())
                : null;
    }

    private @Nullable SuspectNodeAction beforeCrash() {
        return failure.node().isEmpty() || failure.rule().equals(Rules.LOG_LINE)
                ? null
                : new CrashAnalysis(evidence, failure).find();
    }

    /**
     * Returns where a replay should take a stack, or null.
     *
     * @param beginNanos when the run began, since 1970
     */
    public @Nullable Breakpoint breakpoint(long beginNanos) {
        return replays.breakpoint(beginNanos);
    }

    /** Returns the explanation. */
    public Diagnosis diagnosis() {
        List<NodeExceptionTriage.Found> exceptions =
                new NodeExceptionTriage(evidence, failure, node()).all(sourceLocator);
        StallExplanation account =
                stall == null
                        ? StallExplanation.NONE
                        : StallExplanation.of(evidence, stall, step, sourceLocator);
        SuspectRanking suspectRanking =
                sourceLocator == null
                        ? null
                        : new SuspectRanking(facts, sourceLocator, failure, step, replays);
        long nanos = step == null ? failure.toNanos() : step.nanos();
        LogEntryId entry = entry();
        List<Pointer> places =
                suspectRanking == null
                        ? List.of()
                        : suspectRanking.best(exceptions, account.blocked(), account.differences());
        Diagnosis.WrongStep wrongStep = step == null ? null : wrongStep(step);
        return new Diagnosis(
                symptom.kind(),
                name(wrongStep),
                symptom.words(),
                (symptom.others() + " " + otherRules()).strip(),
                wrongStep,
                Stream.of(contributingFaults.words(), replays.files(), account.situation())
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining(" ")),
                entry == null
                        ? null
                        : LogEntryLifecycle.of(evidence, entry, Math.max(nanos, failure.toNanos())),
                messages(nanos),
                failure.hasMoment()
                        ? NodeOutputExcerpts.around(
                                facts, involved(), nanos, Math.max(nanos, failure.toNanos()))
                        : List.of(),
                exceptions.stream().map(NodeExceptionTriage.Found::trace).toList(),
                account.stacks(),
                places,
                LeaderAndFaultSentences.of(facts, failure, contributingFaults.ending()),
                missing(places, suspectRanking != null && suspectRanking.usesLibrary),
                account.differences(),
                replays.sentences(sourceLocator),
                Stream.concat(
                                step == null ? Stream.empty() : step.claims().stream(),
                                account.claims().stream())
                        .distinct()
                        .toList());
    }

    private String name(Diagnosis.@Nullable WrongStep wrongStep) {
        Diagnosis.Kind kind = symptom.kind();
        String rule =
                wrongStep != null && Diagnosis.isNamed(kind, wrongStep)
                        ? wrongStep.rule()
                        : kind == Diagnosis.Kind.BROKEN_RULE ? failure.rule().name() : "";
        // The names of some invariants are sentences, which must not seem to hold.
        String separator = kind == Diagnosis.Kind.BROKEN_RULE ? ": " : "; broken: ";
        return kind.words + (rule.isEmpty() ? "" : separator + rule);
    }

    /**
     * Returns the node in question, or "". The finding of a stall names the nodes that were cut
     * off.
     */
    private String node() {
        return step != null
                ? step.node()
                : failure.rule().equals(Rules.LIVENESS) ? "" : failure.node();
    }

    private List<Diagnosis.Stack> stacksOf(String node) {
        return sourceLocator == null
                ? List.of()
                : ThreadDumpParser.of(facts.threadDumps().getOrDefault(node, ""), sourceLocator);
    }

    private String otherRules() {
        List<String> names =
                facts.failures().stream()
                        .filter(one -> !one.isOfHistory() && !one.rule().equals(failure.rule()))
                        .filter(one ->
                                step == null
                                        || !(one.claim().equals(step.words())
                                                || one.rule().name().equals(step.rule().name())))
                        .map(one -> one.rule().name())
                        .distinct()
                        .toList();
        if (names.size() > RULES_NAMED) {
            return "Also broken: " + names.size() + " other invariants.";
        }
        return names.isEmpty() ? "" : "Also broken: " + String.join("; ", names) + ".";
    }

    private Diagnosis.WrongStep wrongStep(SuspectNodeAction step) {
        return new Diagnosis.WrongStep(
                step.node(),
                step.nanos() / 1e9,
                step.rule().name(),
                Rules.speaksForItself(step.rule()) ? "" : step.rule().requirement(),
                step.isProven(),
                step.words().equals(symptom.words()) ? "" : step.words(),
                step.isAboutClient() || step.behaviour() != null
                        ? ""
                        : LastKnownNodeState.before(evidence, step),
                step.behaviour());
    }

    /** Returns the entry of the write that a client misses, or else that of the step. */
    private @Nullable LogEntryId entry() {
        Call write = symptom.wrong() == null ? null : symptom.wrong().write();
        Stream<LogEntryId> ofWrite =
                write == null
                        ? Stream.empty()
                        : evidence.writes().entriesOf(write.invocation()).stream();
        return Stream.concat(Stream.ofNullable(step == null ? null : step.entry()), ofWrite)
                .filter(entry -> !evidence.logs().of(entry).isEmpty())
                .findFirst()
                .orElse(null);
    }

    private Set<String> involved() {
        Set<String> nodes = new TreeSet<>(List.of(node()));
        if (step != null) {
            step.messages().forEach(sent -> nodes.addAll(List.of(sent.from(), sent.to())));
        }
        Call write = symptom.wrong() == null ? null : symptom.wrong().write();
        nodes.addAll(write == null ? List.of() : List.of(write.node(), failure.node()));
        nodes.remove("");
        return nodes.isEmpty() || failure.rule().isLiveness() ? Set.copyOf(facts.nodes()) : nodes;
    }

    /** Returns the messages that show the step, and the node's last ones before it. */
    private List<Message> messages(long nanos) {
        String node = node();
        Stream<SentMessage> cause =
                Stream.ofNullable(
                        step == null || trigger == null || stall != null
                                ? null
                                : trigger.message());
        List<SentMessage> proof =
                step == null ? List.of() : Stream.concat(cause, step.messages().stream()).toList();
        Set<String> seen = new HashSet<>();
        Stream<SentMessage> before =
                facts.messages().reversed().stream()
                        .filter(sent ->
                                failure.hasMoment()
                                        && sent.nanos() <= nanos + 999_999
                                        && sent.nanos() > nanos - JUDGES_LAG_NANOS)
                        .filter(sent ->
                                node.isEmpty()
                                        || sent.from().equals(node)
                                        || sent.to().equals(node))
                        .filter(sent -> seen.add(sent.from() + sent.to() + sent.words()))
                        .limit(MESSAGES_AROUND);
        return Stream.concat(proof.stream(), before)
                .distinct()
                .sorted(
                        Comparator.comparingLong(SentMessage::nanos)
                                .thenComparingLong(SentMessage::arrivedNanos))
                .map(sent ->
                        new Message(
                                sent.nanos() / 1e9,
                                sent.arrivedNanos() == SentMessage.LOST
                                        ? null
                                        : sent.arrivedNanos() / 1e9,
                                sent.from(),
                                sent.to(),
                                sent.words(),
                                SentenceFormat.harmless(sent.content()),
                                proof.contains(sent)))
                .toList();
    }

    private List<String> missing(List<Pointer> places, boolean usesLibrary) {
        List<String> hints = new ArrayList<>();
        if (!facts.coverage().isOwnRun()) {
            return List.of(
                    "A history alone cannot show which step went wrong. A run of 'raft test' also"
                            + " records the nodes' messages and output.");
        }
        if (facts.project() != null
                && !evidence.messages().areUnderstood()
                && facts.changes().isEmpty()
                && (step == null || !step.isProven())) {
            hints.add(
                    "With the messages between the nodes, the lab could follow each entry and vote."
                            + " It has understood none; see docs/messages.md.");
        }
        if (sourceLocator != null
                && places.isEmpty()
                && step != null
                && !step.concerns().isEmpty()) {
            hints.add(
                    sourceLocator.hasSource()
                            ? "No place in the source stands out for this step."
                                    + (usesLibrary
                                            ? " If a library does the work, put its source into the"
                                                    + " test's working folder."
                                            : "")
                            : "With the source of the nodes in the test's working folder, the lab"
                                    + " could point into it.");
        }
        if (facts.project() != null && !facts.coverage().hasOutput()) {
            hints.add(
                    "If the nodes printed their decisions, the lines around this moment would be"
                            + " here.");
        }
        return List.copyOf(hints);
    }
}
