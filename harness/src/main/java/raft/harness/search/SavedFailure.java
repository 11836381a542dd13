package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.ShortPath;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Overheard;
import raft.harness.plan.Load;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Scenario;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A failure of an earlier search of the same nodes. Only its faults and requests are used, and
 * never a program or a name from its files.
 *
 * @param scenarios the smallest first. In real time, only their plans and their size count
 * @param planFile the plan that the user has named, or one that the scheduler can repeat
 */
public record SavedFailure(
        long seed, FindingSignature finding, List<Scenario> scenarios, @Nullable Path planFile) {
    private static final int COUNT_MAX = 10;
    private static final int LAST_EPISODES = 3;

    /** What became of it. */
    public enum Retry {
        CAME_BACK("came back"),
        SUSPECTED("came back, but with fast clocks"),

        PASSED("did not come back this time"),
        UNCHECKED("could not be checked"),
        NO_TIME("got no time; raise --budget");

        private final String words;

        Retry(String words) {
            this.words = words;
        }
    }

    /**
     * @param other what showed instead of it, or null
     * @param evidence sentences about its runs, or ""
     */
    public record Result(Retry retry, @Nullable FindingSignature other, String evidence) {
        public static final Result NO_TIME = new Result(Retry.NO_TIME, null);

        public Result(Retry retry, @Nullable FindingSignature other) {
            this(retry, other, "");
        }
    }

    /**
     * Reads the plan that the user has named.
     *
     * @throws IOException with one sentence, if a search cannot play it
     */
    public static SavedFailure named(
            Path file, Subject subject, SearchOptions options, CampaignFolder.Parameters wanted)
            throws IOException {
        if (subject.mode().runsInMemory()) {
            throw refusal(file);
        }
        SavedFailure saved = ofPlan(file, options);
        if (!fits(saved.scenarios.getFirst(), options, wanted, subject)) {
            throw new IOException(
                    file
                            + " has nodes or faults that this search rules out; check --nodes,"
                            + " --faults and --waive, or use 'raft test --plan'");
        }
        return saved;
    }

    /**
     * @throws IOException with one sentence, unless the plan is that of a search's finding
     */
    public static SavedFailure ofPlan(Path file, SearchOptions options) throws IOException {
        if (size(file) < 1 || size(file) > SearchOptions.NODES_MAX) {
            throw refusal(file);
        }
        Scenario whole = ofPlan(file, options.firstSeed(), options);
        FindingSignature finding =
                PlanFile.content(file, Scenario.members(whole.options())).finding();
        if (finding == null || !whole.plan().isPaced()) {
            throw refusal(file);
        }
        return new SavedFailure(options.firstSeed(), finding, List.of(whole), file);
    }

    private static IOException refusal(Path file) {
        return new IOException(
                file + " is not the plan of a search's finding; play it with 'raft test --plan'");
    }

    public String words(Result result) {
        String other =
                result.other == null ? "" : ". Another finding showed: " + result.other.words();
        return "Saved failure %d (%s) %s%s%s"
                .formatted(
                        seed,
                        finding.words(),
                        result.retry.words,
                        other,
                        result.evidence.isEmpty() ? "" : ". " + result.evidence);
    }

    /** Returns what a valid run of it means. */
    public Retry passed(Overheard.@Nullable Reading messages, Set<Promise> waived) {

        return finding.failedGate(messages, waived) == null ? Retry.PASSED : Retry.UNCHECKED;
    }

    /** Returns the newest failures that the options allow, each once. */
    public static List<SavedFailure> all(
            Subject subject,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            SearchListener listener)
            throws IOException {
        Map<List<Object>, SavedFailure> all = new LinkedHashMap<>();
        for (CampaignFolder search : CampaignFolder.newestFirst(options.root())) {
            Path record = search.path().resolve("campaign.json");
            try {
                if (!Files.isRegularFile(record)
                        || !listener.trusts(record)
                        || !search.parameters().testsTheSameAs(wanted)) {
                    continue;
                }
                for (CampaignFolder.Failure failure : search.failures()) {
                    if (all.size() == COUNT_MAX) {
                        return List.copyOf(all.values());
                    }
                    List<Scenario> scenarios =
                            read(search, failure.seed(), subject.mode().runsInMemory(), options);
                    scenarios.removeIf(one -> !fits(one, options, wanted, subject));
                    if (!scenarios.isEmpty()) {
                        all.putIfAbsent(
                                List.of(failure.seed(), failure.finding()),
                                new SavedFailure(
                                        failure.seed(),
                                        failure.finding(),
                                        scenarios,
                                        ifFitting(
                                                search.plan(failure.seed()),
                                                options,
                                                wanted,
                                                subject)));
                    }
                }
            } catch (IOException | RuntimeException e) {
                listener.tell(
                        "the saved failures in "
                                + ShortPath.of(search.path())
                                + " cannot be read, so they are left out");
            }
        }
        return List.copyOf(all.values());
    }

    public static List<Scenario> read(
            CampaignFolder search, long seed, boolean runsInMemory, SearchOptions options)
            throws IOException {
        List<Scenario> all = new ArrayList<>();
        Path shrunk = runsInMemory ? search.scenario(seed) : search.plan(seed);
        if (Files.isRegularFile(shrunk)) {
            all.add(runsInMemory ? ScenarioFile.read(shrunk) : ofPlan(shrunk, seed, options));
        }
        if (Files.isRegularFile(search.wholeScenario(seed))) {
            Scenario whole = ScenarioFile.read(search.wholeScenario(seed));
            all.add(runsInMemory ? whole : lastEpisodes(whole));
        }
        all.removeIf(one -> !runsInMemory && one.plan().faults().isEmpty());
        all.sort(Comparator.comparingInt(one -> one.plan().faults().size()));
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

    private static Scenario ofPlan(Path file, long seed, SearchOptions options) throws IOException {
        List<String> members = options.members(size(file));
        FaultPlan plan = PlanFile.read(file, members);
        Playback playback = Playback.read(file);
        // A plan without faults is saved without the time of an election.
        return Scenario.ofRealNodes(
                seed,
                members,
                playback != null && plan.faults().isEmpty()
                        ? playback.scenarios().getFirst().plan()
                        : plan,
                Load.USUAL);
    }

    private static int size(Path plan) throws IOException {
        Playback playback = Playback.read(plan);
        return playback == null
                ? PlanFile.nodeCount(plan)
                : playback.scenarios().getFirst().options().nodeCount();
    }

    private static @Nullable Path ifFitting(
            Path plan, SearchOptions options, CampaignFolder.Parameters wanted, Subject subject)
            throws IOException {
        return Files.isRegularFile(plan)
                        && Playback.read(plan) != null
                        && fits(ofPlan(plan, 0, options), options, wanted, subject)
                ? plan
                : null;
    }

    /** A file must not make the search do what it would not do by itself. */
    private static boolean fits(
            Scenario saved,
            SearchOptions options,
            CampaignFolder.Parameters wanted,
            Subject subject) {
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
                        <= Math.max(SearchOptions.FULL_SECONDS, wanted.workSeconds())
                && saved.plan().faults().stream().allMatch(fault -> allowed.contains(fault.kind()));
    }
}
