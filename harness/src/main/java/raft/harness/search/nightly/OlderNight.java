package raft.harness.search.nightly;

import com.google.common.base.Splitter;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/** Converts the files that nightly runs of earlier releases have saved. */
final class OlderNight {
    private OlderNight() {}

    /** Returns whether this night.json lists only its shard's combinations, not the matrix. */
    static boolean isOne(JsonNode options) {
        return options.has("cells") && !options.has("matrix");
    }

    static void upgradeOptions(JsonNode document) {
        if (isOne(document) && document instanceof ObjectNode options) {
            int number = options.path("shard").asInt(1);
            int of = options.path("shards").asInt(1);
            // The shards take combinations in turn. Those of the other shards are unknown, so
            // copies hold their places.
            ArrayNode matrix = options.putArray("matrix");
            for (JsonNode cell : options.path("cells")) {
                for (int i = 0; i < of; i++) {
                    matrix.add(cell);
                }
            }
            options.putObject("shard").put("number", number).put("of", of);
            options.put("source", "");
        }
    }

    /** Returns whether this summary.json lacks the fields that {@link #upgradeSummary} adds. */
    static boolean isSummary(JsonNode summary) {
        return !summary.has("finished");
    }

    /** That version wrote a summary only at the end of a night. */
    static void upgradeSummary(ObjectNode summary, NightOptions options, List<NightRun> runs) {
        List<NightRun> tests = runs.stream().filter(run -> !run.isCanary()).toList();
        summary.put("finished", true)
                .put("source", "")
                .put("combinations", options.cells().size())
                .put("tested", tests.stream().map(NightRun::cell).distinct().count())
                .put("newFailures", FailureKey.byFailure(tests).size());
    }

    /**
     * @param log returns the log file of a combination's round
     */
    static void upgradeRun(JsonNode line, BiFunction<String, Integer, Path> log) {
        if (line instanceof ObjectNode run && !run.has("explain")) {
            Path file = log.apply(run.path("cell").asString(""), run.path("round").asInt(0));
            run.put("explain", NightRun.explain(run.path("run").asString(""), file));
        }
    }

    /**
     * Returns whether the command that began {@code older} gives the options {@code now}. That
     * version had no searches, and one combination for each item of {@code --faults}.
     */
    static boolean isContinuedBy(NightOptions older, NightOptions now) {
        return now.subject().identity().isEmpty()
                && singleFaults(older.cells()).equals(singleFaults(now.cells()))
                && now.with(older.matrix(), older.source()).with(older.subject()).equals(older);
    }

    private static Set<Cell> singleFaults(List<Cell> cells) {
        Set<Cell> all = new HashSet<>();
        for (Cell cell : cells) {
            for (String fault : Splitter.on('+').split(cell.faults() + "+none")) {
                all.add(new Cell(cell.workload(), fault, cell.cluster(), cell.nodes()));
            }
        }
        return all;
    }

    /**
     * Returns the key that a failure had before it got a signature. A crash had none that tells it
     * from other crashes.
     */
    static FailureKey named(FailureKey failure) {
        if (!(failure
                        instanceof
                        FailureKey.Violation(
                                FindingSignature signature,
                                List<String> preconditions,
                                _))
                || signature.kind() == FindingKind.CRASH) {
            return failure;
        }
        String name =
                signature.kind() == FindingKind.BROKEN_RULE
                        ? signature.rule()
                        : signature.kind().words();
        return new FailureKey.Named(
                "",
                name
                        + (preconditions.isEmpty()
                                ? ""
                                : " [" + String.join(", ", preconditions) + "]"));
    }
}
