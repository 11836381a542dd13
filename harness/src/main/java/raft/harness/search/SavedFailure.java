package raft.harness.search;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.FailureRate;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReplayMetadata;
import raft.harness.plan.ReproductionParameters;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.SavedTestSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a command plays again: a saved run, a copy of its plan or scenario, a seed, or a failure of
 * an earlier search. No other type reads those for a replay. A user may also name a run that has
 * passed.
 *
 * <p>The factories throw an IOException with one sentence for the user. Their result never changes.
 */
public final class SavedFailure {
    /** In real time, a search retries so many episodes of a whole storm. */
    private static final int LAST_EPISODES = 3;

    private @Nullable SavedRun run;
    private @Nullable Path planFile;
    private PlanFile.@Nullable Content plan;
    private @Nullable Path scenarioFile;
    private List<Scenario> scenarios = List.of();
    private Showed showed = Showed.NOTHING;
    private @Nullable Seed seed;

    /** What the search that has saved it says about it, or null. */
    private @Nullable FindingSignature findingOfSearch;

    private SavedFailure() {}

    // ---- What the user names

    public static SavedFailure ofRun(SavedRun run) throws IOException {
        var saved = new SavedFailure();
        saved.run = run;
        saved.readPlan(run.folder().resolve(SavedRun.PLAN));
        Path scenario = run.folder().resolve(ScenarioFile.NAME);
        if (Files.exists(scenario)) {
            saved.readScenario(scenario);
        }
        return saved;
    }

    /** Reads a plan, and the run in whose folder it lies. */
    public static SavedFailure ofPlan(Path file) throws IOException {
        SavedRun run = new SavedRun(file.toAbsolutePath().resolveSibling(""));
        if (file.endsWith(SavedRun.PLAN) && Files.exists(run.history())) {
            return ofRun(run);
        }
        var saved = new SavedFailure();
        saved.readPlan(file);
        return saved;
    }

    public static SavedFailure ofScenario(Path file) throws IOException {
        var saved = new SavedFailure();
        saved.readScenario(file);
        return saved;
    }

    /**
     * @param planned the scenario that this simulation plans for the seed
     */
    public static SavedFailure ofSeed(Seed seed, Scenario planned, Showed showed) {
        var saved = new SavedFailure();
        saved.seed = seed;
        saved.scenarios = List.of(planned);
        saved.showed = showed;
        return saved;
    }

    private void readPlan(Path file) throws IOException {
        planFile = file;
        plan = PlanFile.content(file);
    }

    private void readScenario(Path file) throws IOException {
        scenarioFile = file;
        scenarios = List.of(ScenarioFile.read(file));
        showed = ScenarioFile.showed(file);
    }

    // ---- What a search plays

    /**
     * Reads the plan of a search's finding, for warm clusters with these options.
     *
     * @throws IOException if it is another plan
     */
    public static SavedFailure ofFindingPlan(Path file, SearchOptions options) throws IOException {
        if (size(file) < 1 || size(file) > SearchOptions.NODES_MAX) {
            throw refusal(file);
        }
        Scenario storm = stormOfPlan(file, options.firstSeed(), options);
        if (PlanFile.content(file).finding() == null || !storm.plan().isPaced()) {
            throw refusal(file);
        }
        return ofStorm(file, storm, options);
    }

    private static SavedFailure ofStorm(Path file, Scenario storm, SearchOptions options)
            throws IOException {
        SavedFailure saved = ofPlan(file);
        saved.seed = Seed.here(options.firstSeed());
        saved.scenarios = List.of(storm);
        return saved;
    }

    /**
     * Reads the plan or the scenario of a kept finding. Only its faults and requests are used.
     *
     * @return null if this search cannot play it
     */
    public static @Nullable SavedFailure ofKept(Path file, Subject subject, SearchOptions options)
            throws IOException {
        boolean isScenario = ScenarioFile.isOne(file);
        SavedFailure whole = isScenario ? ofScenario(file) : ofPlan(file);
        if (whole.isOfTest() && !subject.mode().runsInMemory()) {
            return whole.fitsAsTest(subject, options) ? whole : null;
        }
        if (isScenario != subject.mode().runsInMemory() || !(isScenario || isOfSearch(file))) {
            return null;
        }
        SavedFailure saved =
                isScenario
                        ? whole
                        : ofStorm(file, stormOfPlan(file, options.firstSeed(), options), options);
        saved.seed = Seed.here(saved.scenario().options().seed());
        return saved.finding() != null && fits(saved.scenario(), subject, options) ? saved : null;
    }

    private boolean fitsAsTest(Subject subject, SearchOptions options) throws IOException {
        FaultPlan faults = plan == null ? scenario().plan() : plan.plan();
        int size = plan == null ? scenario().options().nodeCount() : nodeCount();
        return finding() != null
                && (plan != null || subject.choice().bin() != null)
                && (options.nodes() == 0 || options.nodes() == size)
                && options.allowed(Set.of(FaultKind.values())).containsAll(faults.kinds());
    }

    /** A plan without faults is not paced, but virtual time has recorded its episodes. */
    private static boolean isOfSearch(Path plan) throws IOException {
        return size(plan) >= 1
                && size(plan) <= SearchOptions.NODES_MAX
                && (PlanFile.content(plan).plan().isPaced() || EpisodeScript.read(plan) != null);
    }

    private static IOException refusal(Path file) {
        return new IOException(
                file
                        + " is not the fault schedule of a search's finding; run it with 'raft test"
                        + " --plan'");
    }

    /**
     * Reads a failure of an earlier search of the same nodes. Only its faults and requests are
     * used, and never a program or a name from its files.
     *
     * @return null if today's options rule it out
     */
    public static @Nullable SavedFailure ofSearch(
            CampaignFolder search,
            CampaignFolder.Failure failure,
            Subject subject,
            SearchOptions options)
            throws IOException {
        var saved = new SavedFailure();
        saved.seed = Seed.here(failure.seed());
        saved.findingOfSearch = failure.finding();
        saved.scenarios =
                scenarios(search, failure.seed(), subject.mode().runsInMemory(), options).stream()
                        .filter(one -> fits(one, subject, options))
                        .sorted(Comparator.comparingInt(one -> one.plan().faults().size()))
                        .toList();
        if (saved.scenarios.isEmpty()) {
            return null;
        }
        Path plan = search.plan(failure.seed());
        if (Files.isRegularFile(plan)
                && EpisodeScript.read(plan) != null
                && fits(stormOfPlan(plan, 0, options), subject, options)) {
            saved.readPlan(plan);
        }
        return saved;
    }

    private static List<Scenario> scenarios(
            CampaignFolder search, long seed, boolean runsInMemory, SearchOptions options)
            throws IOException {
        List<Scenario> all = new ArrayList<>();
        Path shrunk = runsInMemory ? search.scenario(seed) : search.plan(seed);
        if (Files.isRegularFile(shrunk)) {
            all.add(runsInMemory ? ScenarioFile.read(shrunk) : stormOfPlan(shrunk, seed, options));
        }
        if (Files.isRegularFile(search.wholeScenario(seed))) {
            Scenario whole = ScenarioFile.read(search.wholeScenario(seed));
            all.add(runsInMemory ? whole : lastEpisodes(whole));
        }
        all.removeIf(one -> !runsInMemory && one.plan().faults().isEmpty());
        return all;
    }

    /** In real time, a shrunk plan may have lost the faults that made its failure likely. */
    private static Scenario lastEpisodes(Scenario whole) {
        FaultPlan plan =
                PlanParts.joined(
                        whole.plan(),
                        PlanParts.last(PlanParts.episodes(whole.plan()), LAST_EPISODES));
        return Scenario.ofRealNodes(
                whole.options().seed(), Scenario.members(whole.options()), plan, Load.USUAL);
    }

    private static Scenario stormOfPlan(Path file, long seed, SearchOptions options)
            throws IOException {
        List<String> members = options.members(size(file));
        FaultPlan plan = PlanFile.read(file, members);
        EpisodeScript episodeScript = EpisodeScript.read(file);
        // A plan without faults is saved without the time of an election.
        return Scenario.ofRealNodes(
                seed,
                members,
                episodeScript != null && plan.faults().isEmpty()
                        ? episodeScript.scenarios().getFirst().plan()
                        : plan,
                Load.USUAL);
    }

    private static int size(Path plan) throws IOException {
        EpisodeScript episodeScript = EpisodeScript.read(plan);
        return episodeScript == null
                ? PlanFile.nodeCount(plan)
                : episodeScript.scenarios().getFirst().options().nodeCount();
    }

    /** A file must not make the search do what it would not do by itself. */
    private static boolean fits(Scenario saved, Subject subject, SearchOptions options) {
        int size = saved.options().nodeCount();
        Set<FaultKind> allowed =
                options.allowed(
                        subject.mode().runsInMemory()
                                ? Set.of(FaultKind.values())
                                : options.possibleFaults(subject));
        return (options.nodes() == 0
                        ? size >= 1 && size <= SearchOptions.NODES_MAX
                        : size == options.nodes())
                && Scenario.members(saved.options()).equals(options.members(size))
                && saved.plan().isPaced() != subject.mode().runsInMemory()
                && saved.runNanos() / 1e9
                        <= Math.max(SearchOptions.FULL_SECONDS, options.workSeconds(subject))
                && saved.plan().faults().stream().allMatch(fault -> allowed.contains(fault.kind()));
    }

    // ---- Where it is

    /** Returns the folder or file that the user has named. A seed has none. */
    public Path path() {
        return run != null
                ? run.folder()
                : Objects.requireNonNull(planFile != null ? planFile : scenarioFile);
    }

    /** Returns null for a copy of a file. */
    public @Nullable SavedRun run() {
        return run;
    }

    public @Nullable Path planFile() {
        return planFile;
    }

    /** Returns null if it has no scenario, or if this simulation has planned that from a seed. */
    public @Nullable Path scenarioFile() {
        return scenarioFile;
    }

    /** Returns null if the user has named a file. */
    public @Nullable Seed seed() {
        return seed;
    }

    /**
     * Returns what this run has replayed, if it has not failed itself and that still exists;
     * otherwise null.
     */
    public @Nullable Path replayed() throws IOException {
        ReplayMetadata replayMetadata = recording();
        if (run == null
                || replayMetadata == null
                || replayMetadata.replayOf() == null
                || hasFailed()) {
            return null;
        }
        Path original =
                run.folder()
                        .toRealPath()
                        .resolve(replayMetadata.replayOf().replace("\0", ""))
                        .normalize();
        return Files.exists(original) ? original : null;
    }

    // ---- What it has shown

    /** Returns what its scenario or its seed has shown. */
    public Showed showed() {
        return showed;
    }

    /** Returns null if the run has passed, or if its files do not say what it showed. */
    public @Nullable FindingSignature finding() {
        return Stream.of(
                        plan == null ? null : plan.finding(),
                        run == null ? null : Iterables.getFirst(run.results().signatures(), null),
                        findingOfSearch,
                        showed.finding())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    public boolean hasFailed() {
        return finding() != null
                || Outcome.VIOLATION
                        .label()
                        .equals(run == null ? showed.verdict() : run.results().verdict());
    }

    /** Returns whether its run is known to have had no violation. */
    public boolean hasPassed() {
        return !hasFailed() && (run != null || !showed.verdict().isEmpty());
    }

    /** Returns whether it is a test case that has not run yet, such as that of a seed. */
    public boolean isUntried() {
        return run == null && scenarioFile != null && showed.verdict().isEmpty();
    }

    /** Returns whether its finding needs the promise of {@code --availability}. */
    public boolean brokeAvailability() {
        FindingSignature finding = finding();
        return finding != null && finding.rule().equals(Rules.AVAILABILITY.name());
    }

    public FailureRate rate() {
        return plan == null ? FailureRate.UNKNOWN : plan.rate();
    }

    public FindingOrigin origin() {
        ReplayMetadata replayMetadata = recording();
        FindingOrigin saved = replayMetadata == null ? null : replayMetadata.origin();
        return saved == null ? FindingOrigin.UNKNOWN : saved;
    }

    /** Returns the kinds of messages that came while a fault of its run waited for them. */
    public Set<Cue> triggers() {
        ReproductionParameters episodes = plan == null ? null : plan.reproducer();
        return episodes == null ? Set.of() : episodes.cues();
    }

    // ---- How to play it

    /**
     * Returns its scenarios, the smallest first. A search may have saved two, and a plan has none.
     * For warm clusters in real time, only their faults and their size count.
     */
    public List<Scenario> scenarios() {
        return scenarios;
    }

    public Scenario scenario() {
        return scenarios.getFirst();
    }

    /** Returns the number of nodes that its plan was made for, or 0 if the files do not say. */
    public int nodeCount() throws IOException {
        SavedTestSettings test = settings();
        ReproductionParameters episodes = Objects.requireNonNull(plan).reproducer();
        return IntStream.of(
                        episodes == null ? 0 : episodes.nodes(),
                        test == null ? 0 : test.nodes(),
                        PlanFile.nodeCount(Objects.requireNonNull(planFile)))
                .filter(count -> count != 0)
                .findFirst()
                .orElse(0);
    }

    public @Nullable ReplayMetadata recording() {
        return plan == null ? null : plan.recording();
    }

    /** Returns the limit of {@code --max-outage} that its run had, or null. */
    public @Nullable Duration maxOutage() {
        ReplayMetadata replayMetadata = recording();
        Long millis =
                run != null
                        ? run.parameters().maxOutageMillis()
                        : replayMetadata == null ? null : replayMetadata.maxOutageMillis();
        return millis == null ? null : Duration.ofMillis(millis);
    }

    public Set<Promise> waived() {
        ReplayMetadata replayMetadata = recording();
        List<String> labels =
                run != null
                        ? run.results().waived()
                        : replayMetadata == null ? List.of() : replayMetadata.waived();
        return labels.stream().map(Promise::ofLabel).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the settings of its test, or null if the file has none. */
    public @Nullable SavedTestSettings settings() {
        ReplayMetadata replayMetadata = recording();
        return run != null && plan != null
                ? run.settings(plan.plan())
                : replayMetadata == null ? null : replayMetadata.test();
    }

    /** Returns whether a search has played its episodes under the scheduler. */
    public boolean hasEpisodes() {
        return plan != null && plan.reproducer() != null;
    }

    /**
     * Returns the exact repetition of those episodes. Only if it {@link #hasEpisodes}.
     *
     * @param names those of the nodes; empty for n1, n2, …
     */
    public EpisodeScript episodes(List<String> names) throws IOException {
        return Objects.requireNonNull(EpisodeScript.read(Objects.requireNonNull(planFile)))
                .on(names);
    }

    /**
     * Returns whether it has episodes, but is older than the checksums of its program and its run.
     */
    public boolean isOfOlderScheduler() {
        return hasEpisodes()
                && Objects.requireNonNull(plan).schema() < PlanFile.SCHEMA_WITH_RECORDING;
    }

    /**
     * Returns whether it is the copy of a failure on real processes that only a test can repeat.
     */
    public boolean isOfTest() {
        if (plan == null) {
            return showed.simulation().equals(Showed.REAL_TIME);
        }
        SavedTestSettings test = settings();
        return test != null && !hasEpisodes() && (test.scheduled() || !plan.plan().isPaced());
    }

    /**
     * A search counts the failures of a plan only after shrinking it, and lists the operations of a
     * test case.
     */
    boolean wasShrunkBySearch() {
        return run != null
                && run.parameters().fromSearch()
                && (rate().runs() > 0 || (scenarioFile != null && scenario().script() != null));
    }

    public boolean wasScheduled() {
        SavedTestSettings settings = settings();
        return hasEpisodes() || (settings != null && settings.scheduled());
    }

    /** Returns whether it is the finding of a test under the scheduler, in a known episode. */
    public boolean isOfScheduledStorm() {
        SavedTestSettings test = settings();
        return test != null
                && test.scheduled()
                && scenarioFile == null
                && finding() != null
                && origin().lastFault() > 0;
    }

    /**
     * Returns whether it is known to be the finding of a search of warm clusters, and has faults.
     */
    public boolean isOfWarmSearch() {
        boolean isOfSearch =
                run == null
                        ? !origin().equals(FindingOrigin.UNKNOWN)
                        : run.parameters().fromSearch();
        return isOfSearch && plan != null && plan.finding() != null && hasPacedFaults();
    }

    /**
     * Returns whether a search's finding can show with fast clocks, which give more tries in the
     * same time.
     */
    public boolean suitsFastClocks() {
        FindingSignature finding = finding();
        return (run == null || run.parameters().fromSearch())
                && finding != null
                && finding.kind().countsAtAnySpeed()
                && hasPacedFaults();
    }

    private boolean hasPacedFaults() {
        return plan != null && plan.plan().isPaced() && !plan.plan().faults().isEmpty();
    }

    /** Returns null unless the scheduler has run it. */
    public @Nullable SavedNodeEnvironment environment() {
        ReplayMetadata replayMetadata = recording();
        return replayMetadata == null ? null : replayMetadata.environment();
    }
}
