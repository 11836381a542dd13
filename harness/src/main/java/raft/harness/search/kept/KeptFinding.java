package raft.harness.search.kept;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.why.StaleReader;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Rules;
import raft.harness.support.files.UserJson;
import raft.harness.virtual.sim.ScenarioFile;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file of one finding in a project. It has nothing about the machine on which it was found.
 *
 * @param words what happened, for a reviewer
 * @param accepted null for a regression test
 * @param nodes see {@link Violation#nodes}
 * @param symptoms the violations of its run, the worst first
 * @param readers see {@link Violation#readers}
 * @param plan the content of plan.json; null if it has a scenario
 * @param scenario the content of scenario.json, for nodes in the simulation
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record KeptFinding(
        String title,
        String words,
        @Nullable Acceptance accepted,
        String nodes,
        List<FindingSignature> symptoms,
        Cause cause,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<StaleReader> readers,
        NavigableSet<FaultNeed> needs,
        @Nullable JsonNode plan,
        @Nullable JsonNode scenario) {

    public KeptFinding {
        readers = readers == null ? Set.of() : Sets.immutableEnumSet(readers);
    }

    /**
     * @param project paths in it become relative
     * @throws IOException with one sentence, if the run has no finding that can be played again
     */
    public static KeptFinding of(Path folder, Path project) throws IOException {
        SavedRun run = new SavedRun(folder);
        DiagnosedRun diagnosed =
                run.results().signatures().isEmpty() || !RepeatCommand.canReplay(run)
                        ? null
                        : DiagnosedRun.of(folder);
        if (diagnosed == null) {
            throw new IOException(
                    ShortPath.of(folder)
                            + " has no violation that can be replayed; name the run of a finding");
        }
        Violation violation = Violation.of(folder);
        boolean isSimulated =
                Files.exists(folder.resolve(ScenarioFile.NAME))
                        && !run.parameters().kind().hasPorts();
        JsonNode faults =
                UserJson.read(
                                folder.resolve(isSimulated ? ScenarioFile.NAME : SavedRun.PLAN),
                                "a fault schedule")
                        .tree();
        if (faults.path("recording") instanceof ObjectNode recording) {
            recording.remove(List.of("environment", "replayOf"));
        }
        var whole =
                new KeptFinding(
                        title(run, diagnosed),
                        diagnosed.diagnosis().words(),
                        null,
                        violation.nodes(),
                        violation.signatures(),
                        violation.cause(),
                        violation.readers(),
                        new TreeSet<>(violation.needs()),
                        isSimulated ? null : faults,
                        isSimulated ? faults : null);
        return JsonMapper.shared()
                .treeToValue(
                        new Anonymizer(project).json(JsonMapper.shared().valueToTree(whole)),
                        KeptFinding.class);
    }

    /** Only its place tells a crash from another. */
    public static String title(SavedRun run, DiagnosedRun diagnosed) {
        return run.results().signatures().stream()
                .limit(1)
                .filter(first -> first.kind() == FindingKind.CRASH)
                .map(FindingSignature::words)
                .findFirst()
                .orElse(diagnosed.diagnosis().name());
    }

    public KeptFinding with(@Nullable Acceptance other) {
        return new KeptFinding(
                title, words, other, nodes, symptoms, cause, readers, needs, plan, scenario);
    }

    /**
     * Returns whether nothing but a pattern of {@code --log} can tell it from another bug. Two
     * stalls or lost writes of unknown causes look the same. A stale read, an invariant, an anomaly
     * or the place of a crash says what the node did.
     */
    @JsonIgnore
    public boolean needsLog() {
        FindingSignature first = symptoms.getFirst();
        return cause.equals(Cause.UNKNOWN)
                && switch (first.kind()) {
                    case STALE_READ, BROKEN_RULE, WRONG_DELIVERY -> false;
                    case CRASH -> first.place().isEmpty();
                    case LOST_WRITE, WRONG_ANSWER -> first.anomaly().isEmpty();
                    case STALL -> !first.rule().equals(Rules.CHANGES_TAKE_EFFECT.name());
                };
    }

    /** Returns whether neither a proven step nor the place of a crash tells it from other bugs. */
    @JsonIgnore
    public boolean isVague() {
        return !cause.isProven() && symptoms.getFirst().kind() != FindingKind.CRASH;
    }

    /** Returns false if an edit has removed a field. */
    @JsonIgnore
    boolean isWhole() {
        return Stream.of(title, words, nodes, symptoms, cause, needs).allMatch(Objects::nonNull)
                && !symptoms.isEmpty()
                && symptoms.stream()
                        .allMatch(one -> one != null && one.rule() != null && one.kind() != null)
                && Stream.of(cause.rule(), cause.invariant(), cause.behaviour())
                        .allMatch(Objects::nonNull)
                && faults().isObject();
    }

    JsonNode faults() {
        return plan != null && plan.isObject()
                ? plan
                : Objects.requireNonNullElse(scenario, MissingNode.getInstance());
    }

    /** A replay of a finding is the same one, although its plan has other counts and checksums. */
    boolean isSameAs(KeptFinding other) {
        return nodes.equals(other.nodes)
                && cause.equals(other.cause)
                && readers.equals(other.readers)
                && symptoms.getFirst().equals(other.symptoms.getFirst())
                && needs.equals(other.needs)
                && faults().findPath("faults").equals(other.faults().findPath("faults"));
    }

    /** Returns whether a run has the same diagnosis. Its faults may still point at another bug. */
    public boolean isDiagnosedIn(Violation violation) {
        return nodes.equals(violation.nodes())
                && cause.equals(violation.cause())
                && (violation.readers().isEmpty()
                        || !Collections.disjoint(readers, violation.readers()))
                && !violation.signatures().isEmpty()
                && hasSymptom(violation.signatures().getFirst());
    }

    @JsonIgnore
    boolean isToldByLog() {
        return accepted != null && accepted.log() != null;
    }

    boolean fitsLogsOf(Violation violation) throws IOException {
        String log = accepted == null ? null : accepted.log();
        return log == null ? !needsLog() : violation.hasLogged(Pattern.compile(log));
    }

    boolean explainsAllOf(Violation violation) {
        return isDiagnosedIn(violation)
                && violation.signatures().stream().allMatch(this::hasSymptom);
    }

    boolean hasSymptom(FindingSignature shown) {
        return symptoms.contains(shown) || (cause.explainsHarm() && Cause.mayLeadTo(shown));
    }

    /**
     * Returns whether a run has had the needed faults, and lately none with other code in the
     * store.
     */
    boolean fitsFaultsOf(Violation violation) {
        return FaultNeed.of(violation.faults()).containsAll(needs)
                && violation.recentNeeds().stream()
                        .filter(need -> need.hasOwnCode || (need == FaultNeed.RESTART && isVague()))
                        .allMatch(needs::contains);
    }
}
