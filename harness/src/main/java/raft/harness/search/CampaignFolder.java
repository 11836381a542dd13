package raft.harness.search;

import com.fasterxml.jackson.annotation.JsonProperty;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.earlier.OlderFindings;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.SearchSummary;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Seed;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.episodes.PlayedEpisodeTally;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.ShellWords;
import raft.harness.support.files.UserJson;
import raft.harness.support.os.SudoFiles;
import raft.harness.virtual.sim.Showed;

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
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder of a campaign, which is a search through many seeds.
 *
 * <p>It contains {@code campaign.json} (parameters and results), {@code coverage.json}, {@code
 * failures.jsonl} (each failure is added when it is found), the {@link FindingsFile}, the whole
 * scenarios of the first failures, and the minimised scenarios of a few.
 */
public final class CampaignFolder {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);
    private static final JsonMapper JSON =
            JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final JsonMapper PRETTY =
            JSON.rebuild().enable(SerializationFeature.INDENT_OUTPUT).build();

    /** The file with the parameters and the results. */
    public static final String RECORD = "campaign.json";

    /**
     * The fields of that file that say why the search is not valid, and which valid run it has
     * kept.
     */
    public static final String SHORTFALL = "shortfall";

    public static final String SAMPLE = "sample";

    static final String FAILURES = "failures.jsonl";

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
     * @param commandDigest a checksum of the value of --run, which may hold secrets; or null
     * @param faults the value of --faults, or null
     */
    public record Parameters(
            long fromSeed,
            int count,
            int workSeconds,
            @Nullable String plant,
            @Nullable String workload,
            @Nullable String program,
            @Nullable String commandDigest,
            @Nullable String faults,
            Shard shard,
            String commit,
            String java) {
        /** Earlier releases saved no digest of the command. */
        public boolean testsTheSameAs(Parameters now) {
            return nodes().isSame(now.nodes())
                    && Objects.equals(workload, now.workload)
                    && (commandDigest == null || commandDigest.equals(now.commandDigest));
        }

        public NodeImplementation nodes() {
            return new NodeImplementation(program, plant);
        }

        /**
         * Returns the arguments with which 'replay' and 'load' give the run of a seed.
         *
         * @param nodeCount 0 if the seed chooses
         */
        public String seedArguments(long seed, int nodeCount) {
            List<String> words = new ArrayList<>(List.of(Seed.here(seed).toString()));
            ShellWords.add(words, "--time-limit", workSeconds + "s");
            ShellWords.add(words, "--workload", workload);
            ShellWords.add(words, "--nodes", nodeCount == 0 ? null : nodeCount);
            return ShellWords.line(words) + nodes().words();
        }

        private Parameters withShard(Shard other) {
            return new Parameters(
                    fromSeed,
                    count,
                    workSeconds,
                    plant,
                    workload,
                    program,
                    commandDigest,
                    faults,
                    other,
                    commit,
                    java);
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
     * @param needsFile whether the seed alone means another run
     * @param staleRead whether the failure is only a stale read
     * @param signature null in older files
     */
    public record Failure(
            long seed,
            String scenario,
            String rule,
            String what,
            String digest,
            String repeat,
            String explain,
            String simulation,
            boolean needsFile,
            boolean staleRead,
            @Nullable FindingSignature signature) {
        public FindingSignature finding() {
            // An older search in virtual time did not tell stale reads apart.
            return signature != null
                    ? signature
                    : FindingSignature.ofRule(
                            rule, simulation.equals(Showed.REAL_TIME) ? staleRead : null);
        }

        /** See {@link Rule#finder}. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String finder() {
            return Rules.named(rule).finder();
        }

        public Showed showed() {
            return Showed.violation(simulation, rule, digest, signature);
        }
    }

    /**
     * A failure of a search.
     *
     * @param folder the folder of that search
     */
    public record Found(Path folder, Failure failure) {
        /** Returns the saved test case, or null if the search has saved only the seed. */
        public @Nullable Path testCase() {
            return new CampaignFolder(folder)
                    .scenarios(failure.seed)
                    .filter(Files::exists)
                    .findFirst()
                    .orElse(null);
        }

        public @Nullable NodeImplementation nodes() throws IOException {
            return new CampaignFolder(folder).nodes();
        }
    }

    /** Returns the folder of an existing search. */
    public static CampaignFolder at(Path folder) {
        return new CampaignFolder(folder);
    }

    public static boolean isOne(Path folder) {
        return Files.exists(folder.resolve(RECORD)) || Files.exists(folder.resolve(FAILURES));
    }

    /** Returns the verdict of a search that has ended. */
    public Outcome verdict() throws IOException {
        return SearchSummary.verdict(record());
    }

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
        SudoFiles.writesIn(root);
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
    public static SearchResult merge(Path root, ShardFolders parts, CommandRecord record)
            throws IOException {
        Map<Shard, CampaignFolder> largest = new TreeMap<>();
        List<CampaignFolder> all = parts.with(RECORD).stream().map(CampaignFolder::new).toList();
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
        List<SearchTotals> each = new ArrayList<>();
        Set<AcceptedFinding> accepted = new LinkedHashSet<>();
        for (CampaignFolder folder : largest.values()) {
            each.add(folder.totals());
            record.add(folder.verdict(), folder.record().path(SHORTFALL).asString(""));
            accepted.addAll(folder.accepted());
            for (Failure failure : folder.failures()) {
                failures.add(failure);
                for (Path file :
                        Stream.concat(
                                        folder.scenarios(failure.seed()),
                                        Stream.of(folder.plan(failure.seed())))
                                .filter(Files::exists)
                                .toList()) {
                    Files.copy(
                            file,
                            merged.path.resolve(file.getFileName()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        failures.sort(Comparator.comparingLong(Failure::seed));
        for (Failure failure : failures) {
            merged.failed(failure);
        }
        SearchTotals totals = each.stream().reduce(SearchTotals::plus).orElseThrow();
        merged.takeFindings(largest.values(), root, totals.seconds());
        List<Shard> missing = new ArrayList<>(Shard.split(shardCount));
        missing.removeAll(largest.keySet());
        SearchResult result =
                new SearchResult(
                        record,
                        merged,
                        parameters,
                        totals,
                        failures,
                        missing,
                        null,
                        new PlayedEpisodeTally(),
                        List.copyOf(accepted),
                        List.of());
        String cluster = first.record().path("cluster").asString("");
        result.end();
        merged.ended(result, Map.of("cluster", cluster));
        return result;
    }

    /**
     * Keeps one run for each distinct finding of the shards. Their scenarios must be here already.
     */
    private void takeFindings(Collection<CampaignFolder> shards, Path root, double seconds)
            throws IOException {
        List<SavedFinding> all = new ArrayList<>();
        for (CampaignFolder shard : shards) {
            all.addAll(shard.distinctFindings());
        }
        while (!all.isEmpty()) {
            SavedFinding first = all.getFirst();
            long count = all.stream().filter(first::isSame).mapToLong(SavedFinding::count).sum();
            Path inStore = FindingsFile.inStore(first.evidence());
            Path copy =
                    first.hasRun() ? root.resolve(inStore) : path.resolve(inStore.getFileName());
            // The file of a shard may name any folder of this machine.
            if (Files.exists(first.evidence().resolve(SavedRun.RESULTS))) {
                FileTools.copyTree(first.evidence(), copy);
            }
            findings().add(first.with(count, copy), seconds);
            all.removeIf(first::isSame);
        }
    }

    /**
     * Returns the newest failure, or null if no search found any.
     *
     * @param root the folder of all runs
     */
    public static @Nullable Found newestFailure(Path root) throws IOException {
        for (CampaignFolder search : newestFirst(root)) {
            Found found = lastFailure(search.path);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * Returns the last failure of a search, preferring those with a test case. Returns null if the
     * folder has no failure of a search.
     */
    public static @Nullable Found lastFailure(Path folder) throws IOException {
        List<Found> all =
                new CampaignFolder(folder)
                        .failures().reversed().stream()
                                // A storm in real time has left a run, which explains it.
                                .filter(one -> !one.simulation.equals(Showed.REAL_TIME))
                                .map(one -> new Found(folder, one))
                                .toList();
        return all.stream()
                .filter(one -> one.testCase() != null)
                .findFirst()
                .orElse(all.isEmpty() ? null : all.getFirst());
    }

    public static List<CampaignFolder> newestFirst(Path root) throws IOException {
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

    /** Returns the file for the scenario of a seed as it was planned. */
    public Path wholeScenario(long seed) {
        return path.resolve("whole-" + seed + ".json");
    }

    /** Returns the file for the plan of a storm in real time. */
    public Path plan(long seed) {
        return path.resolve("plan-" + seed + ".json");
    }

    private Stream<Path> scenarios(long seed) {
        return Stream.of(wholeScenario(seed), scenario(seed));
    }

    public FindingsFile findings() {
        return new FindingsFile(path);
    }

    /**
     * Returns the findings. An older or killed search in virtual time has only its failures, of
     * which the first of each rule counts.
     */
    public List<SavedFinding> distinctFindings() throws IOException {
        List<SavedFinding> saved = findings().read();
        if (!saved.isEmpty()) {
            return saved;
        }
        Map<FindingSignature, SavedFinding> bySignature = new LinkedHashMap<>();
        for (Failure failure : failures()) {
            Path file =
                    Files.exists(scenario(failure.seed))
                            ? scenario(failure.seed)
                            : wholeScenario(failure.seed);
            bySignature.merge(
                    failure.finding(),
                    new SavedFinding(failure.finding(), List.of(), failure.what, 1, file),
                    (first, _) -> first.with(first.count() + 1, first.evidence()));
        }
        return List.copyOf(bySignature.values());
    }

    /** Saves a failure. */
    public void failed(Failure failure) throws IOException {
        FileTools.writeText(
                path.resolve(FAILURES),
                JSON.writeValueAsString(FileFormat.SEARCH_LINES.stamped(failure)) + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    public List<Failure> failures() throws IOException {
        Path file = path.resolve(FAILURES);
        return !Files.exists(file)
                ? List.of()
                : Files.readAllLines(file).stream()
                        .map(line ->
                                failure(FileFormat.SEARCH_LINES.known(JSON.readTree(line), file)))
                        .toList();
    }

    private static Failure failure(JsonNode line) {
        if (line instanceof ObjectNode older) {
            OlderFindings.correctRule(older);
            List.of("scenario", "explain", "simulation")
                    .forEach(field -> older.putIfAbsent(field, StringNode.valueOf("")));
            List.of("needsFile", "staleRead")
                    .forEach(field -> older.putIfAbsent(field, older.booleanNode(false)));
        }
        return JSON.treeToValue(line, Failure.class);
    }

    /** Saves the results of the whole campaign, with more fields for campaign.json. */
    public void ended(SearchResult result, Map<String, Object> more) throws IOException {
        SearchTotals totals = result.totals();
        Map<String, Object> document = new LinkedHashMap<>(more);
        JSON.valueToTree(result.parameters()).forEachEntry(document::put);
        document.put("verdict", result.outcome().label());
        document.put("findings", findings().read().stream().map(SavedFinding::title).toList());
        if (!result.accepted().isEmpty()) {
            document.put("accepted", result.accepted());
        }
        if (result.outcome() != Outcome.VALID
                && findings().read().stream().noneMatch(SavedFinding::hasRun)) {
            document.put(SHORTFALL, String.join("; ", result.record().reasons()));
        }
        WarmSearchResults clusters = result.clusters();
        if (clusters != null && clusters.sample() != null) {
            document.put(SAMPLE, clusters.sample().folder().toString());
        }
        document.put("provenFaults", totals.provenFaults());
        document.put("seeds", totals.seedCount());
        document.put("failures", totals.failureCount());
        document.put("unknown", totals.unknownSeeds().size());
        document.put("unknownSeeds", totals.unknownSeeds());
        document.put("simulatedSeconds", totals.simulatedSeconds());
        document.put("seconds", totals.seconds());
        document.put("heapBytes", totals.heapBytes());
        if (totals.messages().orNull() != null) {
            document.put(CoverageTotals.FIELD, totals.messages());
        }
        FileTools.writeText(
                path.resolve(RECORD),
                PRETTY.writeValueAsString(FileFormat.SEARCH.stamped(document)) + "\n");
        Coverage coverage = totals.coverage();
        if (coverage != null) {
            keep(coverage, path);
        }
    }

    /** Returns what the search tested, or null if it did not finish. */
    public @Nullable NodeImplementation nodes() throws IOException {
        return Files.exists(path.resolve(RECORD)) ? parameters().nodes() : null;
    }

    public Parameters parameters() throws IOException {
        JsonNode document = record();
        // Version 0.1.0 had no shards, and another way to say that each seed picks its workload.
        if (!document.has("shard") && document instanceof ObjectNode older) {
            older.set("shard", JSON.valueToTree(Shard.ALL));
            if (older.path("workload").asString("").equals("drawn")) {
                older.putNull("workload");
            }
        }
        return JSON.treeToValue(document, Parameters.class);
    }

    public JsonNode record() throws IOException {
        return document(RECORD, FileFormat.SEARCH);
    }

    public List<AcceptedFinding> accepted() throws IOException {
        return record().path("accepted")
                .valueStream()
                .map(one -> JSON.treeToValue(one, AcceptedFinding.class))
                .toList();
    }

    public SearchTotals totals() throws IOException {
        JsonNode document = record();
        JsonNode coverage =
                Files.exists(path.resolve("coverage.json"))
                        ? document("coverage.json", FileFormat.COVERAGE)
                        : MissingNode.getInstance();
        return new SearchTotals(
                document.path("seeds").asLong(),
                document.path("failures").asLong(),
                document.path("unknownSeeds").valueStream().map(JsonNode::asLong).toList(),
                document.path("simulatedSeconds").asDouble(),
                document.path("seconds").asDouble(),
                document.path("heapBytes").asLong(),
                coverage.has("roles") ? Coverage.of(coverage) : null,
                document.hasNonNull(CoverageTotals.FIELD)
                        ? JSON.treeToValue(document.get(CoverageTotals.FIELD), CoverageTotals.class)
                        : CoverageTotals.NONE,
                FaultTotals.read(document.path("provenFaults")));
    }

    private JsonNode document(String name, FileFormat format) throws IOException {
        Path file = path.resolve(name);
        return format.known(UserJson.read(file, "a file of a search").tree(), file);
    }

    /** Saves the coverage of a campaign or of one run in its folder. */
    public static void keep(Coverage coverage, Path folder) throws IOException {
        FileTools.writeText(
                folder.resolve("coverage.json"),
                PRETTY.writeValueAsString(FileFormat.COVERAGE.stamped(coverage.document())) + "\n");
    }
}
