package raft.harness.search;

import raft.harness.explain.earlier.OlderFindings;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The file findings.jsonl of a search. It has a line for each distinct finding, and leads to its
 * run.
 *
 * @param search the folder of the search
 */
public record FindingsFile(Path search) {
    /** The folder with copies of the runs, if the search's folder must travel alone. */
    private static final String PACKED = "runs";

    private Path file() {
        return search.resolve("findings.jsonl");
    }

    /** Adds a line at once, so that other programs can follow the search. */
    public void add(SavedFinding finding, double seconds) throws IOException {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("seconds", seconds);
        line.put("rule", finding.signature().rule());
        line.put("staleRead", finding.signature().kind() == FindingKind.STALE_READ);
        line.put("preconditions", finding.preconditions());
        line.put("run", finding.evidence().toString());
        line.put("signature", finding.signature());
        line.put("count", finding.count());
        line.put("words", finding.words());
        FileTools.writeText(
                file(),
                FileFormat.FINDING_LINES.stamped(line) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Returns the findings, the most serious first. */
    public List<SavedFinding> read() throws IOException {
        List<SavedFinding> all = new ArrayList<>();
        for (JsonNode line :
                Files.exists(file()) ? lines(file(), FileFormat.FINDING_LINES) : olderLines()) {
            FindingSignature signature =
                    Objects.requireNonNullElseGet(
                            FindingSignature.read(line.path("signature")),
                            () ->
                                    FindingSignature.ofRule(
                                            line.path("rule").asString(""),
                                            line.path("staleRead").asBoolean(false)));
            all.add(
                    new SavedFinding(
                            signature,
                            line.path("preconditions")
                                    .valueStream()
                                    .map(one -> one.asString(""))
                                    .toList(),
                            line.path("words").asString(""),
                            line.path("count").asLong(1),
                            locate(Path.of(line.path("run").asString("-")))));
        }
        all.sort(Comparator.comparing(one -> one.signature().kind()));
        return all;
    }

    private List<JsonNode> olderLines() throws IOException {
        Path failures = search.resolve(CampaignFolder.FAILURES);
        return Files.exists(failures)
                ? OlderFindings.ofFailures(lines(failures, FileFormat.SEARCH_LINES))
                : List.of();
    }

    private static List<JsonNode> lines(Path file, FileFormat format) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            try {
                lines.add(format.known(JsonMapper.shared().readTree(line), file));
            } catch (JacksonException e) {
                // The search was killed while it wrote this line.
            }
        }
        return lines.stream().filter(JsonNode::isObject).toList();
    }

    /** A store may have been moved, but keeps each run in the folder of its workload. */
    private Path locate(Path named) {
        Path store = search.toAbsolutePath().resolve("../..").normalize();
        Path inStore = inStore(named);
        return Stream.of(
                        store.resolve(inStore),
                        search.resolve(PACKED).resolve(inStore),
                        search.resolve(inStore.getFileName()))
                .filter(Files::exists)
                .findFirst()
                .orElse(named);
    }

    /** Returns the place of a run in the folder of all runs. */
    static Path inStore(Path run) {
        return run.subpath(Math.max(0, run.getNameCount() - 2), run.getNameCount());
    }

    /** Copies the runs of the findings into the search's folder. */
    public void packRuns() throws IOException {
        for (SavedFinding finding : read()) {
            if (finding.hasRun()) {
                FileTools.copyTree(
                        finding.evidence(),
                        search.resolve(PACKED).resolve(inStore(finding.evidence())));
            }
        }
    }
}
