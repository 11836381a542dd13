package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.clients.program.ProcessGuard;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.engine.Search;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;
import raft.shell.command.Home;
import raft.shell.subject.RunOptions;
import raft.shell.subject.SubjectOptions;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** {@code ./raft dev bench mistakes}: how many mistakes the lab finds in a user's Raft. */
@Command(
        name = "mistakes",
        header = "Score the lab on mutants from public bug reports",
        mixinStandardHelpOptions = true,
        description =
                "Put each mutant into examples/raft.py, and search as 'raft search --bin' does,"
                    + " with one thread. A step keeps only one process busy, so the time is about"
                    + " the CPU time.",
        footer = {"Example: raft dev bench mistakes U P01"})
final class MistakesBench implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "only mutants whose IDs begin like this")
    List<String> prefixes = List.of();

    @Option(
            names = "--real-time",
            description =
                    "run one default test instead, with names of messages that the lab does not"
                            + " know")
    boolean realTime;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "time for each search (default: 60)")
    int seconds = 60;

    @Option(names = "--seed", paramLabel = "N", description = "the first seed (default: 1)")
    long firstSeed = 1;

    @Option(names = "--jobs", paramLabel = "N", description = "mutants at a time (default: 1)")
    int jobs = 1;

    @Mixin KeptProjects projects = new KeptProjects();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * @param rule the broken rule; "" if nothing was found
     * @param blame null unless a search has found a mistake
     */
    private record Found(Mistake mistake, String rule, double seconds, @Nullable Blame blame) {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        PrintWriter out = spec.commandLine().getOut();
        List<Blame> blames = new ArrayList<>();
        Map<String, List<Found>> groups = new TreeMap<>();
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            List<Future<Found>> all =
                    Mistake.all().stream()
                            .filter(one ->
                                    prefixes.isEmpty()
                                            || prefixes.stream().anyMatch(one.id()::startsWith))
                            .map(one -> workers.submit(() -> look(one)))
                            .toList();
            for (Future<Found> next : all) {
                Found found = next.get();
                groups.computeIfAbsent(
                                found.mistake.id().replaceAll("[0-9]", ""), _ -> new ArrayList<>())
                        .add(found);
                out.printf(
                        Locale.ROOT,
                        "%-4s %5.1f s  %s: %s%n",
                        found.mistake.id(),
                        found.seconds,
                        found.mistake.title(),
                        found.rule.isEmpty() ? "NOT FOUND" : found.rule);
                if (found.blame != null) {
                    blames.add(found.blame);
                    out.println("     " + found.blame);
                }
                out.flush();
            }
        }
        if (!realTime) {
            out.println(Blame.score(blames));
        }
        Map<String, Map<String, Long>> score = new TreeMap<>();
        groups.forEach((group, all) ->
                score.put(
                        group,
                        new TreeMap<>(
                                Map.of(
                                        "found",
                                        all.stream().filter(found -> !found.rule.isEmpty()).count(),
                                        "of",
                                        (long) all.size()))));
        out.println(JsonMapper.shared().writeValueAsString(score));
        out.flush();
        return groups.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(found -> found.mistake.isHarmless() && !found.rule.isEmpty())
                ? 1
                : 0;
    }

    private Found look(Mistake mistake) throws IOException, InterruptedException {
        Path folder = projects.create(mistake);
        try {
            long start = System.nanoTime();
            Path program = mistake.write(folder, realTime);
            Path store = folder.resolve("histories");
            Path scenario = folder.resolve(ScenarioFile.NAME);
            String rule =
                    realTime
                            ? brokenRule(store, "test", "--bin", program.toString())
                            : search(program, scenario);
            double seconds = (System.nanoTime() - start) / 1e9;
            if (realTime || rule.isEmpty() || mistake.isHarmless()) {
                return new Found(mistake, rule, seconds, null);
            }
            var _ = brokenRule(store, "replay", scenario.toString(), "--bin", program.toString());
            return new Found(
                    mistake, rule, seconds, Blame.of(mistake, program, store.resolve("latest")));
        } finally {
            projects.release(folder);
        }
    }

    /** Returns the rule and the seed of the first failure, whose scenario it saves; or "". */
    private String search(Path file, Path saved) throws IOException, InterruptedException {
        Subject subject = SubjectOptions.subject(new RunOptions().choice(file.toString(), null));
        subject.prepare(List.of("n1", "n2", "n3"));
        var options = new SearchOptions.Builder(ProcessGuard.LAB.temporaryFolder());
        options.firstSeed = firstSeed;
        options.budget = Duration.ofSeconds(seconds);
        options.jobs = 1;
        options.failsFast = true;
        options.shrinking = Duration.ZERO;

        SearchResult result =
                Search.run(
                        subject,
                        options.build(subject),
                        new SearchListener() {},
                        new CommandRecord());
        if (result.failures().isEmpty()) {
            return "";
        }
        CampaignFolder.Failure first = result.failures().getFirst();
        Files.copy(
                result.folder().wholeScenario(first.seed()),
                saved,
                StandardCopyOption.REPLACE_EXISTING);
        return first.rule() + ", seed " + first.seed();
    }

    private static String brokenRule(Path store, String... words)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Home.folder().resolve("raft").toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--output", "json", "--store", store.toString()));
        Process test =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        JsonNode results = JsonMapper.shared().readTree(test.getInputStream().readAllBytes());
        return test.waitFor() == 1
                ? SavedRun.results(results).brokenRules().stream()
                        .map(Results.BrokenRule::rule)
                        .findFirst()
                        .orElse("linearizability")
                : "";
    }
}
