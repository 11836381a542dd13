package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.bin.ProgramRuns;
import raft.harness.files.FileTools;
import raft.harness.plan.Scenario;
import raft.harness.program.Contact;
import raft.harness.program.Program;
import raft.harness.search.Campaign;
import raft.harness.shards.Shard;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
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
        header = "Score the lab on mistakes from public bug reports",
        mixinStandardHelpOptions = true,
        description =
                "Put each mistake into examples/raft.py, and search as 'sim run --bin' does, with"
                    + " one thread. A step keeps only one process busy, so the time is about the"
                    + " processor time.",
        footer = {"Example: raft dev bench mistakes U P01"})
final class MistakesBench implements Callable<Integer> {
    @Parameters(paramLabel = "ID", description = "only mistakes whose IDs begin like this")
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

    @Option(names = "--jobs", paramLabel = "N", description = "mistakes at a time (default: 1)")
    int jobs = 1;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * @param rule the broken rule; "" if nothing was found
     */
    private record Found(Mistake mistake, String rule, double seconds) {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        PrintWriter out = spec.commandLine().getOut();
        Path folder = Files.createTempDirectory("raft-bench");
        Map<String, List<Found>> groups = new TreeMap<>();
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            List<Future<Found>> all =
                    Mistake.all().stream()
                            .filter(
                                    one ->
                                            prefixes.isEmpty()
                                                    || prefixes.stream()
                                                            .anyMatch(one.id()::startsWith))
                            .map(one -> workers.submit(() -> look(one, folder)))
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
                out.flush();
            }
        } finally {
            FileTools.deleteTree(folder);
        }
        Map<String, Map<String, Long>> score = new TreeMap<>();
        groups.forEach(
                (group, all) ->
                        score.put(
                                group,
                                new TreeMap<>(
                                        Map.of(
                                                "found",
                                                all.stream()
                                                        .filter(found -> !found.rule.isEmpty())
                                                        .count(),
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

    private Found look(Mistake mistake, Path folder) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Path program = mistake.write(folder, realTime);
        String rule = realTime ? test(program, folder.resolve(mistake.id())) : search(program);
        return new Found(mistake, rule, (System.nanoTime() - start) / 1e9);
    }

    private String search(Path file) throws IOException, InterruptedException {
        Program program = Program.find(file.toString(), List.of());
        ProgramRuns runs =
                new ProgramRuns(program, Contact.with(program, List.of("n1", "n2", "n3")));
        List<String> rules = new ArrayList<>();
        var _ =
                Campaign.run(
                        runs.code(),
                        firstSeed,
                        Integer.MAX_VALUE,
                        Shard.ALL,
                        Duration.ofSeconds(seconds),
                        1,
                        () -> false,
                        seed ->
                                runs.scenario(
                                        seed, 0, ProgramRuns.SEARCH_MILLIS, Scenario.REGISTER),
                        (seed, result) ->
                                !rules.add(result.judgment().rule().name() + ", seed " + seed),
                        _ -> {});
        return rules.isEmpty() ? "" : rules.getFirst();
    }

    private static String test(Path program, Path store) throws IOException, InterruptedException {
        Process test =
                new ProcessBuilder(
                                Home.folder().resolve("raft").toString(),
                                "test",
                                "--bin",
                                program.toString(),
                                "--output",
                                "json",
                                "--store",
                                store.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        JsonNode results = JsonMapper.shared().readTree(test.getInputStream().readAllBytes());
        return test.waitFor() == 1
                ? results.path("brokenRules").path(0).path("rule").asString("linearizability")
                : "";
    }
}
