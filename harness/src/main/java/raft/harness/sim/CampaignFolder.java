package raft.harness.sim;

import com.fasterxml.jackson.annotation.JsonProperty;

import org.jspecify.annotations.Nullable;

import raft.harness.files.FileFormat;
import raft.harness.files.NewerFormatException;
import raft.harness.files.UserJson;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.shards.Shard;
import raft.harness.shards.ShardFolders;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder of a campaign, which is a search through many seeds.
 *
 * <p>It contains {@code campaign.json} (parameters and results), {@code coverage.json}, {@code
 * failures.jsonl} (each failure is added when it is found) and the minimised scenarios of a few
 * failures.
 */
public final class CampaignFolder {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);
    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final JsonMapper PRETTY =
            JSON.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    /** Number of recent searches in which to look for the original run of a seed. */
    private static final int SEARCHES_COMPARED = 20;

    private final Path path;

    /**
     * What a campaign searches. All shards of a search have the same parameters, except for the
     * shard's number.
     *
     * @param count number of seeds, for all shards together
     * @param workSeconds how long clients send requests, in simulated time
     * @param plant the planted bug, or null
     * @param workload the workload, or null if each seed picks its own
     * @param program the user's program, or null for our own node
     */
    public record Parameters(
            long fromSeed,
            int count,
            int workSeconds,
            @Nullable String plant,
            @Nullable String workload,
            @Nullable String program,
            Shard shard,
            String commit,
            String java) {
        private boolean fit(Scenario scenario, NodeChoice nodes) {
            return scenario.runNanos() == workSeconds * 1_000_000_000L
                    && nodes.equals(new NodeChoice(program, plant));
        }

        private Parameters withShard(Shard other) {
            return new Parameters(
                    fromSeed, count, workSeconds, plant, workload, program, other, commit, java);
        }
    }

    /**
     * A seed that failed.
     *
     * @param scenario the seed's cluster and faults, in words
     * @param rule the broken rule
     * @param digest a hash of the run's events
     * @param repeat the command that repeats the run
     * @param explain the command that explains the failure
     * @param simulation see {@link Showed#simulation}
     */
    public record Failure(
            long seed,
            String scenario,
            String rule,
            String what,
            String digest,
            String repeat,
            String explain,
            String simulation) {
        /** See {@link Rule#finder}. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String finder() {
            return Rules.named(rule).finder();
        }

        public Showed showed() {
            return new Showed(simulation, Outcome.VIOLATION.label(), rule, digest, null);
        }
    }

    /**
     * The results of all shards of a search.
     *
     * @param failures sorted by seed
     * @param missing shards without results
     */
    public record Merged(
            CampaignFolder folder,
            Parameters parameters,
            Campaign.Totals totals,
            List<Failure> failures,
            List<Shard> missing) {}

    /**
     * The newest failure of the newest search that found any.
     *
     * @param folder the folder of that search
     */
    public record Newest(Path folder, Failure failure) {}

    private CampaignFolder(Path path) {
        this.path = path;
    }

    /**
     * Creates the folder.
     *
     * @param root the folder of all runs, usually histories/
     * @throws IOException if it cannot be created
     */
    public static CampaignFolder create(Path root, long fromSeed, Instant now) throws IOException {
        Path path = root.resolve("sim-seeds").resolve(TIME.format(now) + "-" + fromSeed);
        for (int again = 2; Files.exists(path); again++) {
            path = path.resolveSibling(TIME.format(now) + "-" + fromSeed + "." + again);
        }
        Files.createDirectories(path);
        return new CampaignFolder(path);
    }

    /**
     * Combines the results of all shards in a new folder, as if one machine had run everything. If
     * a shard ran twice, the result with more seeds counts.
     *
     * @param root the folder of all runs
     * @throws IllegalArgumentException if the parts belong to different searches; the message is
     *     meant for the user
     */
    public static Merged merge(Path root, ShardFolders parts) throws IOException {
        Map<Shard, CampaignFolder> largest = new TreeMap<>();
        List<CampaignFolder> all =
                parts.with("campaign.json").stream().map(CampaignFolder::new).toList();
        CampaignFolder first = all.getFirst();
        int shardCount = first.parameters().shard().of();
        for (CampaignFolder folder : all) {
            Shard shard = folder.parameters().shard();
            ShardFolders.checkSame(
                    first.path,
                    first.parameters().withShard(new Shard(1, shardCount)),
                    folder.path,
                    folder.parameters().withShard(new Shard(1, shard.of())));
            CampaignFolder other = largest.get(shard);
            if (other == null || folder.totals().seedCount() > other.totals().seedCount()) {
                largest.put(shard, folder);
            }
        }
        Parameters parameters = first.parameters().withShard(Shard.ALL);
        CampaignFolder merged = create(root, parameters.fromSeed(), Instant.now());
        List<Failure> failures = new ArrayList<>();
        List<Campaign.Totals> each = new ArrayList<>();
        for (CampaignFolder folder : largest.values()) {
            each.add(folder.totals());
            for (Failure failure : folder.failures()) {
                failures.add(failure);
                if (Files.exists(folder.scenario(failure.seed()))) {
                    Files.copy(folder.scenario(failure.seed()), merged.scenario(failure.seed()));
                }
            }
        }
        failures.sort(Comparator.comparingLong(Failure::seed));
        for (Failure failure : failures) {
            merged.failed(failure);
        }
        Campaign.Totals totals = each.stream().reduce(Campaign.Totals::plus).orElseThrow();
        merged.ended(parameters, totals);
        List<Shard> missing = new ArrayList<>(Shard.split(shardCount));
        missing.removeAll(largest.keySet());
        return new Merged(merged, parameters, totals, failures, missing);
    }

    /**
     * Returns the newest failure, or null if no search found any.
     *
     * @param root the folder of all runs
     */
    public static @Nullable Newest newestFailure(Path root) throws IOException {
        for (CampaignFolder search : newestFirst(root)) {
            List<Failure> failures = search.failures();
            if (!failures.isEmpty()) {
                return new Newest(search.path, failures.getLast());
            }
        }
        return null;
    }

    /**
     * Returns what the newest search of this simulation found for a seed, or {@link Showed#NOTHING}
     * if the seed failed in no recent search with the same options.
     *
     * @param root the folder of all runs
     * @param words see {@link Failure#scenario}
     */
    public static Showed showed(Path root, Scenario scenario, String words, NodeChoice nodes)
            throws IOException {
        for (CampaignFolder search : newestFirst(root).stream().limit(SEARCHES_COMPARED).toList()) {
            try {
                for (Failure failure : search.failures()) {
                    if (failure.seed == scenario.options().seed()
                            && failure.scenario.equals(words)
                            && failure.showed().isRepeatable()
                            && search.parameters().fit(scenario, nodes)) {
                        return failure.showed();
                    }
                }
            } catch (IOException | JacksonException | NewerFormatException e) {
                // An unfinished or unreadable search must not prevent the replay of a seed.
            }
        }
        return Showed.NOTHING;
    }

    private static List<CampaignFolder> newestFirst(Path root) throws IOException {
        Path searches = root.resolve("sim-seeds");
        if (!Files.isDirectory(searches)) {
            return List.of();
        }
        try (Stream<Path> folders = Files.list(searches)) {
            return folders.sorted(Comparator.reverseOrder()).map(CampaignFolder::new).toList();
        }
    }

    public Path path() {
        return path;
    }

    /** Returns the file for the minimised scenario of a seed. */
    public Path scenario(long seed) {
        return path.resolve("seed-" + seed + ".json");
    }

    /** Saves a failure. */
    public void failed(Failure failure) throws IOException {
        Files.writeString(
                path.resolve("failures.jsonl"),
                JSON.writeValueAsString(FileFormat.SEARCH_LINES.stamped(failure)) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private List<Failure> failures() throws IOException {
        Path file = path.resolve("failures.jsonl");
        return !Files.exists(file)
                ? List.of()
                : Files.readAllLines(file).stream()
                        .map(
                                line ->
                                        failure(
                                                FileFormat.SEARCH_LINES.known(
                                                        JSON.readTree(line), file)))
                        .toList();
    }

    private static Failure failure(JsonNode line) {
        if (line instanceof ObjectNode older) {
            List.of("scenario", "explain", "simulation")
                    .forEach(field -> older.putIfAbsent(field, StringNode.valueOf("")));
        }
        return JSON.treeToValue(line, Failure.class);
    }

    /** Saves the results of the whole campaign. */
    public void ended(Parameters parameters, Campaign.Totals totals) throws IOException {
        Map<String, Object> document = new LinkedHashMap<>();
        JSON.valueToTree(parameters).forEachEntry(document::put);
        document.put("seeds", totals.seedCount());
        document.put("failures", totals.failureCount());
        document.put("unknown", totals.unknownSeeds().size());
        document.put("unknownSeeds", totals.unknownSeeds());
        document.put("simulatedSeconds", totals.simulatedSeconds());
        document.put("seconds", totals.seconds());
        document.put("heapBytes", totals.heapBytes());
        Files.writeString(
                path.resolve("campaign.json"),
                PRETTY.writeValueAsString(FileFormat.SEARCH.stamped(document)) + "\n");
        Coverage coverage = totals.coverage();
        if (coverage != null) {
            keep(coverage, path);
        }
    }

    private Parameters parameters() throws IOException {
        JsonNode document = document("campaign.json", FileFormat.SEARCH);
        // Version 0.1.0 had no shards, and another way to say that each seed picks its workload.
        if (!document.has("shard") && document instanceof ObjectNode older) {
            older.set("shard", JSON.valueToTree(Shard.ALL));
            if (older.path("workload").asString("").equals("drawn")) {
                older.putNull("workload");
            }
        }
        return JSON.treeToValue(document, Parameters.class);
    }

    private Campaign.Totals totals() throws IOException {
        JsonNode document = document("campaign.json", FileFormat.SEARCH);
        JsonNode coverage =
                Files.exists(path.resolve("coverage.json"))
                        ? document("coverage.json", FileFormat.COVERAGE)
                        : MissingNode.getInstance();
        return new Campaign.Totals(
                document.path("seeds").asLong(),
                document.path("failures").asLong(),
                document.path("unknownSeeds").valueStream().map(JsonNode::asLong).toList(),
                document.path("simulatedSeconds").asDouble(),
                document.path("seconds").asDouble(),
                document.path("heapBytes").asLong(),
                coverage.has("roles") ? Coverage.of(coverage) : null);
    }

    private JsonNode document(String name, FileFormat format) throws IOException {
        Path file = path.resolve(name);
        return format.known(UserJson.read(file, "a file of a search").tree(), file);
    }

    /** Saves the coverage of a campaign or of one run in its folder. */
    public static void keep(Coverage coverage, Path folder) throws IOException {
        Files.writeString(
                folder.resolve("coverage.json"),
                PRETTY.writeValueAsString(FileFormat.COVERAGE.stamped(coverage.document())) + "\n");
    }
}
