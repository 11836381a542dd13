package raft.harness.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.harness.judge.Rules;
import raft.harness.why.Diagnosis.Message;
import raft.harness.why.Diagnosis.Pointer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the symptom of a failed run and the step behind it, and puts the diagnosis together. */
public final class Inquiry {
    public static final String DURING_START = "This happened during the start, without any fault.";

    private static final int POINTERS_MAX = 3;
    private static final int RULES_NAMED = 2;
    private static final int MESSAGES_AROUND = 8;

    /** A judge may see a broken rule only in a message that follows the wrong answer. */
    static final long JUDGES_LAG_NANOS = 1_000_000_000;

    private final Facts facts;
    private final Evidence evidence;
    private final Symptom symptom;
    private final Failure failure;
    private final @Nullable Step step;
    private final @Nullable Pointers pointers;

    /**
     * @param facts must have a failure
     */
    public Inquiry(Facts facts) {
        this.facts = facts;
        this.evidence = Evidence.of(facts);
        this.symptom = Symptom.of(evidence);
        this.failure = symptom.failure();
        this.step = findStep();
        this.pointers =
                facts.project() == null
                        ? null
                        : new Pointers(facts.project(), evidence.messages().names());
    }

    /** Returns the failure that the diagnosis starts from. */
    public Failure failure() {
        return failure;
    }

    /** Returns the events that prove the wrong answer; none if only the checker knows them. */
    public List<HistoryEvent> events() {
        return symptom.wrong() == null ? List.of() : symptom.wrong().events();
    }

    private @Nullable Step findStep() {
        Failure broken =
                facts.failures().stream()
                        .filter(one -> one.isOfRaft() && !one.node().isEmpty())
                        .filter(one -> !one.isOfDelivery() || failure.isOfDelivery())
                        .min(Comparator.comparingLong(Failure::toNanos))
                        .orElse(null);
        Call answer = symptom.answer();
        if (broken == null || broken.toNanos() > failure.toNanos() + JUDGES_LAG_NANOS) {
            Step step =
                    answer != null && !answer.node().isEmpty()
                            ? new ClientSteps(evidence, answer, symptom.wrong()).find()
                            : failure.rule().isLiveness()
                                    ? new StallSteps(evidence, failure.toNanos()).find()
                                    : failure.isOfProcess() ? beforeCrash() : null;
            if (step != null || broken == null) {
                return step;
            }
        }
        Step earlier =
                RuleSteps.mayBeConsequence(broken)
                        ? new LogSteps(evidence, broken.toNanos()).find()
                        : null;
        earlier = earlier != null ? earlier : beforeWrongCommand(broken);
        return earlier != null ? earlier : RuleSteps.of(evidence, broken);
    }

    /**
     * Returns an append after which a follower may have applied an entry that was not committed.
     */
    private @Nullable Step beforeWrongCommand(Failure broken) {
        return broken.rule().equals(Rules.STATE_MACHINE_SAFETY)
                        && broken.proof().isEmpty()
                        && !facts.coverage().reportsLog()
                ? new AppendSteps(evidence, broken.toNanos()).uncheckedCommit(broken.node())
                : null;
    }

    private @Nullable Step beforeCrash() {
        return failure.node().isEmpty() || failure.rule().equals(Rules.LOG_LINE)
                ? null
                : new CrashSteps(evidence, failure).find();
    }

    /** Returns the explanation. */
    public Diagnosis diagnosis() {
        List<OwnWords.Found> exceptions = OwnWords.exceptions(facts, failure, pointers);
        long nanos = step == null ? failure.toNanos() : step.nanos();
        Entry entry = entry();
        List<Pointer> places = pointers(exceptions);
        return new Diagnosis(
                symptom.kind(),
                symptom.words(),
                (symptom.others() + " " + otherRules()).strip(),
                step == null ? null : wrongStep(step),
                situation(),
                entry == null
                        ? null
                        : EntryLife.of(evidence, entry, Math.max(nanos, failure.toNanos())),
                messages(nanos),
                failure.hasMoment() ? OwnWords.around(facts, involved(), nanos) : List.of(),
                exceptions.stream().map(OwnWords.Found::trace).toList(),
                places,
                Surroundings.of(facts, failure),
                missing(places));
    }

    private String otherRules() {
        List<String> names =
                facts.failures().stream()
                        .filter(one -> !one.isOfHistory() && !one.rule().equals(failure.rule()))
                        .filter(one -> step == null || !one.claim().equals(step.words()))
                        .map(one -> one.rule().name())
                        .distinct()
                        .toList();
        if (names.size() > RULES_NAMED) {
            return "Also broken: " + names.size() + " other rules.";
        }
        return names.isEmpty() ? "" : "Also broken: " + String.join("; ", names) + ".";
    }

    private Diagnosis.WrongStep wrongStep(Step step) {
        return new Diagnosis.WrongStep(
                step.node(),
                step.nanos() / 1e9,
                step.rule().name(),
                Rules.speaksForItself(step.rule()) ? "" : step.rule().requirement(),
                step.isProven(),
                step.words().equals(symptom.words()) ? "" : step.words(),
                isAboutClient(step) ? "" : KnownState.before(evidence, step));
    }

    /** Returns the entry of the write that a client misses, or else that of the step. */
    private @Nullable Entry entry() {
        Call write = symptom.wrong() == null ? null : symptom.wrong().write();
        Stream<Entry> ofWrite =
                write == null
                        ? Stream.empty()
                        : evidence.writes().entriesOf(write.invocation()).stream();
        return Stream.concat(Stream.ofNullable(step == null ? null : step.entry()), ofWrite)
                .filter(entry -> !evidence.logs().of(entry).isEmpty())
                .findFirst()
                .orElse(null);
    }

    /** For such a step, the node's role and the faults say more than its log. */
    private static boolean isAboutClient(Step step) {
        return List.of(Rules.READS, Rules.ANSWERS_AFTER_COMMIT, Rules.REFUSED_MEANS_NEVER)
                .contains(step.rule());
    }

    /** Most steps are wrong whatever the network does. Then an active fault is only noise. */
    private String situation() {
        if (step != null && step.nanos() < 0) {
            return DURING_START;
        }
        if (step != null && step.ending() != null) {
            return step.ending().words() + ".";
        }
        if (step != null && !isAboutClient(step)) {
            return "";
        }
        FaultSpan ending =
                step == null
                        ? facts.ending(failure.node(), failure.fromNanos(), failure.toNanos())
                        : null;
        if (ending != null) {
            return ending.words() + ".";
        }
        return step != null
                ? Situation.of(facts.roles(), facts.faults(), step.node(), step.nanos())
                : failure.node().isEmpty() || !failure.hasMoment()
                        ? ""
                        : Situation.of(
                                facts.roles(), facts.faults(), failure.node(), failure.toNanos());
    }

    private Set<String> involved() {
        Set<String> nodes = new TreeSet<>(List.of(step == null ? failure.node() : step.node()));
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
        String node = step == null ? failure.node() : step.node();
        List<Sent> proof = step == null ? List.of() : step.messages();
        Set<String> seen = new HashSet<>();
        Stream<Sent> before =
                facts.messages().reversed().stream()
                        .filter(
                                sent ->
                                        failure.hasMoment()
                                                && sent.nanos() <= nanos + 999_999
                                                && sent.nanos() > nanos - JUDGES_LAG_NANOS)
                        .filter(sent -> sent.from().equals(node) || sent.to().equals(node))
                        .filter(sent -> seen.add(sent.from() + sent.to() + sent.words()))
                        .limit(MESSAGES_AROUND);
        return Stream.concat(proof.stream(), before)
                .distinct()
                .sorted(Comparator.comparingLong(Sent::nanos).thenComparingLong(Sent::arrivedNanos))
                .map(
                        sent ->
                                new Message(
                                        sent.nanos() / 1e9,
                                        sent.arrivedNanos() == Sent.LOST
                                                ? null
                                                : sent.arrivedNanos() / 1e9,
                                        sent.from(),
                                        sent.to(),
                                        sent.words(),
                                        Words.harmless(sent.content()),
                                        proof.contains(sent)))
                .toList();
    }

    /**
     * An exception is a better lead than a step that is only likely, unless it follows that step.
     */
    private List<Pointer> pointers(List<OwnWords.Found> exceptions) {
        if (pointers == null) {
            return List.of();
        }
        List<Pointer> ofStep =
                step == null
                        ? List.of()
                        : step.concerns().stream()
                                .map(pointers::of)
                                .filter(Objects::nonNull)
                                .toList();
        List<Pointer> thrown =
                exceptions.stream()
                        .filter(one -> one.trace().isSuspicious())
                        .map(OwnWords.Found::places)
                        .filter(places -> !places.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        boolean stepLeads =
                step != null
                        && !(failure.isOfProcess() && step.rule().equals(failure.rule()))
                        && (step.isProven()
                                || failure.isOfProcess()
                                || exceptions.stream()
                                        .map(OwnWords.Found::trace)
                                        .noneMatch(this::precedesStep));
        Set<List<String>> functions = new HashSet<>();
        return Stream.of(
                        ofStep.stream().limit(stepLeads ? POINTERS_MAX - 1 : 0),
                        thrown.stream(),
                        ofStep.stream())
                .flatMap(some -> some)
                .filter(
                        place ->
                                functions.add(
                                        List.of(
                                                place.file(),
                                                place.function(),
                                                Integer.toString(place.line() / 40))))
                .limit(POINTERS_MAX)
                .toList();
    }

    private boolean precedesStep(Diagnosis.Trace trace) {
        Double seconds = trace.seconds();
        return trace.isSuspicious()
                && (seconds == null || step == null || seconds < step.nanos() / 1e9);
    }

    private List<String> missing(List<Pointer> places) {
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
        if (pointers != null && places.isEmpty() && step != null && !step.concerns().isEmpty()) {
            hints.add(
                    pointers.hasSource()
                            ? "No place in the source has the usual names for this step."
                            : "With the source of the nodes in the test's working folder, the lab"
                                    + " could point into it.");
        }
        if (facts.project() != null && !facts.coverage().hasOutput()) {
            hints.add(
                    "If the nodes printed their decisions, the lines around this moment would be"
                            + " here.");
        }
        return hints;
    }
}
