package raft.harness.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.hash.Hashing;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.RunRecord;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.UserJson;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Reads and writes plan.json, a fault plan that users can read, edit and share. */
public final class PlanFile {
    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES).build();

    private PlanFile() {}

    /** Older versions lack some fields, which get default values. */
    private static final int SCHEMA = FileFormat.PLAN.version();

    private static final int SCHEMA_WITH_STORM = 4;
    public static final int SCHEMA_WITH_RECORDING = 10;

    record Document(
            int schema,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean storm,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long electionMillis,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String brokenRule,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean staleRead,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable FindingSignature signature,
            List<PlannedFault.Line> faults,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ReproductionParameters virtualTime,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ReplayMetadata recording,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String recordedFaults) {

        /** Returns a checksum of the faults, for the field "recordedFaults". */
        private String faultChecksum() {
            return Hashing.sha256()
                    .hashString(JSON.writeValueAsString(faults), StandardCharsets.UTF_8)
                    .toString()
                    .substring(0, 8);
        }

        private @Nullable FindingSignature finding() {
            if (brokenRule == null) {
                return null;
            }
            // A user may have changed the rule.
            return signature != null && brokenRule.equals(signature.rule())
                    ? signature
                    : FindingSignature.ofRule(brokenRule, Boolean.TRUE.equals(staleRead));
        }
    }

    /**
     * A plan, and the violation that it once showed, if its file names one.
     *
     * @param reproducer null unless a search in virtual time has saved the plan
     * @param recording null if the file has none, or if the user has changed its faults since
     */
    public record Content(
            int schema,
            FaultPlan plan,
            @Nullable FindingSignature finding,
            @Nullable ReproductionParameters reproducer,
            @Nullable ReplayMetadata recording) {

        /** Returns how often the plan has shown its finding with other seeds. */
        public FailureRate rate() {
            if (reproducer != null) {
                var counted = new FailureRate(reproducer.failures(), reproducer.runs());
                return counted.isPossible() ? counted : FailureRate.UNKNOWN;
            }
            return recording == null ? FailureRate.UNKNOWN : recording.rate();
        }
    }

    /**
     * Returns the content of plan.json. If the record of a run is given, the content also says
     * which action each fault took in that run.
     */
    public static Document document(FaultPlan plan, @Nullable RunRecord record) {
        return document(plan, record, null);
    }

    /** Returns the content of plan.json for a plan that may have shown a violation. */
    public static Document document(
            FaultPlan plan, @Nullable RunRecord record, @Nullable FindingSignature finding) {
        Map<Long, FaultAction> resolved = new HashMap<>();
        if (record != null) {
            record.faults()
                    .forEach(seen -> resolved.put(seen.planned.id(), seen.resolved.action()));
        }
        return new Document(
                SCHEMA,
                stormField(plan),
                electionField(plan),
                finding == null ? null : finding.rule(),
                (finding != null && finding.kind() == FindingKind.STALE_READ) ? true : null,
                finding,
                plan.faults().stream()
                        .map(fault -> PlannedFault.Line.of(fault, resolved.get(fault.id())))
                        .toList(),
                null,
                null,
                null);
    }

    /**
     * Adds to a saved plan how to repeat its run.
     *
     * @param finding what a replay must check
     */
    public static void keep(
            ReproductionParameters reproducer, @Nullable FindingSignature finding, Path file)
            throws IOException {
        keep(file, finding, _ -> reproducer, null);
    }

    /**
     * Adds to a saved plan what its run has tested.
     *
     * @param finding what a replay must check
     */
    public static void keep(
            ReplayMetadata replayMetadata, @Nullable FindingSignature finding, Path file)
            throws IOException {
        FailureRate rate = replayMetadata.rate();
        keep(
                file,
                finding,
                saved -> saved == null ? null : saved.counted(rate.failures(), rate.runs()),
                replayMetadata);
    }

    private static void keep(
            Path file,
            @Nullable FindingSignature finding,
            UnaryOperator<@Nullable ReproductionParameters> reproducer,
            @Nullable ReplayMetadata replayMetadata)
            throws IOException {
        Document saved = UserJson.read(file, "a fault schedule").as(Document.class, JSON);
        Document named = document(FaultPlan.NONE, null, finding);
        var whole =
                new Document(
                        SCHEMA,
                        saved.storm,
                        saved.electionMillis,
                        named.brokenRule,
                        named.staleRead,
                        finding,
                        saved.faults,
                        reproducer.apply(saved.virtualTime),
                        replayMetadata,
                        replayMetadata == null ? null : saved.faultChecksum());
        FileTools.replace(
                file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(whole) + "\n");
    }

    /** Returns a file's field "storm". Null leaves it out. */
    public static @Nullable Boolean stormField(FaultPlan plan) {
        return plan.isStorm() ? true : null;
    }

    /** Returns a file's field "electionMillis". Null leaves it out. */
    public static @Nullable Long electionField(FaultPlan plan) {
        return plan.isPaced() ? plan.electionMillis() : null;
    }

    /**
     * Returns the plan that a plan file or a scenario file means. Older versions of both lack the
     * field "storm". Such a plan is a storm if a fault waits for "recovered".
     */
    public static FaultPlan plan(
            int schema,
            List<PlannedFault> faults,
            @Nullable Boolean storm,
            @Nullable Long electionMillis) {
        return new FaultPlan(
                faults,
                storm != null ? storm : schema < SCHEMA_WITH_STORM && awaitsRecovery(faults),
                electionMillis == null ? 0 : electionMillis);
    }

    private static boolean awaitsRecovery(List<PlannedFault> faults) {
        return faults.stream()
                .anyMatch(fault ->
                        fault.trigger() instanceof Trigger.OfFault other
                                && other.stage() == Trigger.Stage.RECOVERED);
    }

    /**
     * Reads a plan for a cluster of {@code nodes}. The node list of a fault ({@code order}) may
     * also name the spare node, which the cluster starts only if a fault needs it ({@link
     * FaultPlan#spareBeside}).
     *
     * @throws IOException with one sentence that names the file and the problem
     */
    public static FaultPlan read(Path file, List<String> nodes) throws IOException {
        return content(file, nodes).plan();
    }

    /** Returns how many nodes the first fault of a plan names; 0 if it names none. */
    public static int nodeCount(Path file) throws IOException {
        return nodes(file).size();
    }

    private static List<String> nodes(Path file) throws IOException {
        return UserJson.read(file, "a fault schedule")
                .tree()
                .at("/faults/0/order")
                .valueStream()
                .map(node -> node.asString(""))
                .sorted()
                .toList();
    }

    /** Reads a plan for the nodes that it names itself. */
    public static Content content(Path file) throws IOException {
        List<String> nodes = nodes(file);
        return content(file, nodes.isEmpty() ? Scenario.members(SimOptions.defaults(1, 5)) : nodes);
    }

    /** Reads a plan as {@link #read} does, together with its finding. */
    public static Content content(Path file, List<String> nodes) throws IOException {
        UserJson json = UserJson.read(file, "a fault schedule");
        FileFormat.PLAN.known(json.tree(), file);
        json.requireKnownFields(json.tree(), Document.class, "the schedule");
        int number = 0;
        for (JsonNode fault : json.tree().path("faults")) {
            json.requireKnownFields(fault, PlannedFault.Line.class, "fault " + ++number);
            if (!fault.path("kind").isString()) {
                throw new IOException(
                        file
                                + ": fault "
                                + number
                                + " needs a \"kind\"; './raft help faults' lists them");
            }
        }
        Document document = json.as(Document.class, JSON);
        if (document.schema < 1 || document.faults == null) {
            throw new IOException(
                    file
                            + " is not a fault schedule of schema 1 to "
                            + SCHEMA
                            + "; the plan.json of any run shows the format");
        }
        if (document.signature != null
                && FindingSignature.read(json.tree().path("signature")) == null) {
            throw new IOException(
                    file
                            + ": \"signature\" needs a \"rule\" and a \"kind\"; add them, or remove"
                            + " the field");
        }
        List<PlannedFault> faults = new ArrayList<>();
        for (PlannedFault.Line line : document.faults) {
            try {
                PlannedFault fault = line.fault(nodes);
                List<String> members = new ArrayList<>(fault.order());
                members.remove(FaultPlan.spareBeside(nodes));
                if (!members.containsAll(nodes) || members.size() != nodes.size()) {
                    throw new IllegalArgumentException(
                            "its field 'order' is "
                                    + fault.order()
                                    + ", but the cluster's nodes are "
                                    + nodes);
                }
                faults.add(fault);
            } catch (IllegalArgumentException | NullPointerException e) {
                throw new IOException(file + ", fault " + line.id() + ": " + e.getMessage(), e);
            }
        }
        ReplayMetadata replayMetadata = document.recording;
        boolean isRecorded =
                replayMetadata != null
                        && replayMetadata.isWhole()
                        && document.faultChecksum().equals(document.recordedFaults);
        try {
            return new Content(
                    document.schema,
                    plan(document.schema, faults, document.storm, document.electionMillis),
                    document.finding(),
                    document.virtualTime,
                    isRecorded ? replayMetadata : null);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }
}
