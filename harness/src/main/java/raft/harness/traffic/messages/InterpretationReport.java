package raft.harness.traffic.messages;

import raft.harness.judge.Overheard;
import raft.harness.judge.RuleCoverage;
import raft.harness.judge.Suspicion;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports to the user how the lab has interpreted the messages, and drafts the missing lines of
 * raft.names.
 */
public final class InterpretationReport {
    private static final int SAMPLES_MAX = 24;
    private static final String NO_MESSAGE =
            "the lab saw no message (separate clusters of one node each look like this)";

    private static final String UNCONFIRMED =
            "the lab did not find or confirm their fields; name them in "
                    + UserFieldNames.FILE
                    + ", which 'raft init' drafts";

    private final UserFieldNames names;

    /** The reading of the newest message; a correction replaces it. */
    private final Supplier<DialectConfidence> current;

    /** See {@link UnreadChannels#firstProblem}. */
    private final Supplier<String> unreadProblem;

    /** One message of each form, by its type and the names of its fields. */
    private final Map<List<Object>, Rpc> samples = new LinkedHashMap<>();

    private long messageCount;

    private long firstMillis;
    private long lastMillis;
    private boolean wasCalm;

    /** For how long all rules were on. */
    private long checkedMillis;

    InterpretationReport(
            UserFieldNames names,
            Supplier<DialectConfidence> current,
            Supplier<String> unreadProblem) {
        this.names = names;
        this.unreadProblem = unreadProblem;
        this.current = current;
    }

    void see(Rpc rpc) {
        if (rpc.body.isMissingNode()) {
            return;
        }
        DialectConfidence dialectConfidence = current.get();
        messageCount++;
        if (messageCount == 1 || (wasCalm && !dialectConfidence.isCalm())) {
            firstMillis = rpc.millis;
            lastMillis = rpc.millis;
            checkedMillis = 0;
            wasCalm = dialectConfidence.isCalm();
        }
        // Findings about candidates wait for their confirmation, so a late one loses nothing.
        if (dialectConfidence.isOn(RulePrerequisite.VOTES)
                && dialectConfidence.isOn(RulePrerequisite.COMMITS)
                && dialectConfidence.isOn(RulePrerequisite.COMPLETE)
                && dialectConfidence.isOn(RulePrerequisite.MEMBERS)) {
            checkedMillis += Math.max(0, rpc.millis - lastMillis);
        }
        lastMillis = Math.max(lastMillis, rpc.millis);

        List<Object> form = List.of(rpc.label, rpc.type, rpc.kind, rpc.body.size());
        Rpc before = samples.get(form);
        // An append with entries shows more names than a heartbeat.
        if (before == null
                ? samples.size() < SAMPLES_MAX
                : !isComplete() && isRicher(rpc, before)) {
            samples.put(form, rpc);
        }
    }

    private static boolean isRicher(Rpc one, Rpc other) {
        return hasList(one) && !hasList(other);
    }

    private static boolean hasList(Rpc rpc) {
        return rpc.body.valueStream().anyMatch(value -> value.isArray() && !value.isEmpty());
    }

    private static Stream<RulePrerequisite> aspects() {
        return Stream.of(RulePrerequisite.values()).filter(RulePrerequisite::needsConfirmation);
    }

    /** Returns whether the names of all fields are known and confirmed. */
    private boolean isComplete() {
        for (RulePrerequisite rulePrerequisite : RulePrerequisite.values()) {
            if (rulePrerequisite.needsConfirmation() && !current.get().isOn(rulePrerequisite)) {
                return false;
            }
        }
        return true;
    }

    public long messageCount() {
        return messageCount;
    }

    /**
     * @param problem why data could not be decoded, or ""
     */
    Overheard.Reading summary(
            List<String> encodings, String problem, List<Suspicion> warnings, List<String> notes) {
        List<RuleCoverage> rules =
                Invariant.ALL.stream().map(one -> coverage(one, problem, warnings)).toList();
        boolean hadAllOn =
                warnings.isEmpty()
                        && current.get().isOn(RulePrerequisite.CANDIDATES)
                        && current.get().isOn(RulePrerequisite.ENTRY_TERMS);
        return Overheard.Reading.of(
                encodings,
                messageCount,
                hadAllOn ? (double) checkedMillis / Math.max(1, lastMillis - firstMillis) : 0,
                rules,
                warnings,
                notes,
                messageCount == 0 ? List.of() : names.unmatched());
    }

    private RuleCoverage coverage(Invariant invariant, String problem, List<Suspicion> warnings) {
        String rule = invariant.rule().name();
        return warnings.stream().anyMatch(warning -> warning.rule().equals(rule))
                ? new RuleCoverage(
                        rule,
                        invariant.group(),
                        0,
                        "the messages can be read in two ways; see the warning")
                : new RuleCoverage(
                        rule,
                        invariant.group(),
                        current.get().cases(invariant),
                        whyOff(invariant, problem));
    }

    /** Returns why a rule is off, and how to turn it on; or "". */
    private String whyOff(Invariant invariant, String problem) {
        DialectConfidence dialectConfidence = current.get();
        if (!problem.isEmpty() && samples.values().stream().noneMatch(Rpc::isOfRaft)) {
            return problem;
        }
        for (RulePrerequisite need : invariant.needs()) {
            if (!dialectConfidence.whyOff(need).isEmpty()) {
                return dialectConfidence.whyOff(need);
            }
            // No name can help with data that was not read.
            if (!dialectConfidence.isOn(need)
                    && !dialectConfidence.whyOff(RulePrerequisite.COMPLETE).isEmpty()) {
                return dialectConfidence.whyOff(RulePrerequisite.COMPLETE);
            }
            if (!dialectConfidence.isOn(need) && !unreadProblem.get().isEmpty()) {
                return unreadProblem.get();
            }
            if (!dialectConfidence.isOn(need)) {
                return messageCount == 0 ? NO_MESSAGE : UNCONFIRMED;
            }
        }
        return "";
    }

    /**
     * Returns the text of a file of names: the user's lines, a sample of each message, and gaps.
     */
    String draft() {
        if (isComplete() || samples.isEmpty()) {
            return "";
        }

        StringBuilder text = new StringBuilder();
        text.append(
                "# What your program calls the parts of Raft's messages; see docs/messages.md.\n");
        text.append("# The lab saw these messages:\n");
        for (Rpc rpc : samples.values()) {
            String kind = rpc.kind == RpcKind.OTHER ? "not understood" : rpc.kind.word;
            text.append("#   (")
                    .append(kind)
                    .append(") ")
                    .append(MessageQuotes.of(rpc))
                    .append('\n');
        }
        names.text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> text.append(line).append('\n'));
        text.append("\n# Complete the lines that your program needs, and remove their '#'.\n");
        FieldNameSuggestions guesses = new FieldNameSuggestions(samples.values());
        aspects()
                .filter(rulePrerequisite -> !current.get().isOn(rulePrerequisite))
                .flatMap(rulePrerequisite -> rulePrerequisite.names.stream())
                .distinct()
                .filter(word -> !guesses.isFound(word))
                .forEach(word ->
                        text.append(("# " + word + " = " + guesses.of(word)).strip()).append('\n'));
        return text.toString();
    }
}
