package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.SubjectRunDefaults;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code ./raft dev bench storms}: how many mistakes the search finds in Rafts with sockets. */
@Command(
        name = "storms",
        header = "Score the search on mutants in two Rafts with sockets",
        mixinStandardHelpOptions = true,
        description =
                "Put each mutant into examples/sockets (S) or into a Raft with threads and TCP"
                        + " (T), and search with 'raft search --run'. OKS and OKT are correct.",
        footer = {"Example: raft dev bench storms S01 T --slow"})
final class StormsBench implements Callable<Integer> {
    private static final String FOLDER = "raft-shell/bench/";
    private static final String EXAMPLE = "examples/sockets/";
    private static final String SINGLE_FAULTS = "test with single faults";

    @Parameters(
            paramLabel = "ID",
            description = "only programs whose IDs begin like this (default: S and T)")
    List<String> prefixes = List.of("S", "T");

    @Option(names = "--slow", description = "with timers that are ten times slower")
    boolean slow;

    @Option(
            names = "--compose",
            description = "run T in three containers of $IMAGE (default: python:3-slim)")
    boolean compose;

    @Option(
            names = "--leaders",
            description = "instead, compare the changes of leader in a test and in a search")
    boolean leaders;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "time for each search (default: 120)")
    int seconds = 120;

    @Option(names = "--seed", paramLabel = "N", description = "the first seed (default: 1)")
    long firstSeed = 1;

    @Mixin KeptProjects projects = new KeptProjects();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * @param rule the broken rule; "" if nothing was found
     */
    private record Searched(String rule, double seconds, long leaderCount) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (leaders) {
            compareLeaders(out);
            return ExitStatus.VALID;
        }
        Map<String, Map<String, Integer>> score = new TreeMap<>();
        List<Blame> blames = new ArrayList<>();
        boolean hasAccused = false;
        for (Mistake mistake : mistakes()) {
            Path folder = projects.create(mistake);
            Searched searched = search(write(mistake, folder), folder);
            boolean isFound =
                    !searched.rule.isEmpty()
                            && (mistake.isHarmless() || searched.seconds <= seconds);
            Map<String, Integer> group =
                    score.computeIfAbsent(
                            mistake.id().replaceAll("[0-9]", ""), _ -> new TreeMap<>());
            group.merge("found", isFound ? 1 : 0, Integer::sum);
            group.merge("of", 1, Integer::sum);
            out.printf(
                    Locale.ROOT,
                    "%-4s %5.1f s %5d leaders  %s: %s%n",
                    mistake.id(),
                    searched.seconds,
                    searched.leaderCount,
                    mistake.title(),
                    isFound ? searched.rule : "NOT FOUND");
            if (isFound && mistake.isHarmless()) {
                hasAccused = true;
                out.println("The false positive is saved in " + folder);
            } else {
                if (isFound) {
                    blames.add(
                            Blame.of(
                                    mistake,
                                    folder.resolve("node.py"),
                                    folder.resolve("histories/latest")));
                    out.println("     " + blames.getLast());
                }
                projects.release(folder);
            }
            out.flush();
        }
        out.println(Blame.score(blames));
        out.println(JsonMapper.shared().writeValueAsString(score));
        out.flush();
        return hasAccused ? ExitStatus.VIOLATION : ExitStatus.VALID;
    }

    private List<Mistake> mistakes() throws IOException {
        return Stream.of(
                        Mistake.in(FOLDER + "sockets/mistakes"),
                        Mistake.in(FOLDER + "threads/mistakes"))
                .flatMap(List::stream)
                .filter(one -> !compose || one.id().contains("T"))
                .filter(one -> prefixes.stream().anyMatch(one.id()::startsWith))
                .toList();
    }

    /** Writes the program and its client. Returns the command of a node. */
    private String write(Mistake mistake, Path folder) throws IOException {
        Files.copy(
                Home.folder().resolve(FOLDER + "sockets/client.py"), folder.resolve("client.py"));
        String command = "python3 node.py {index} {count}";
        if (mistake.id().contains("T")) {
            Files.copy(
                    Home.folder().resolve(FOLDER + "threads/compose.yml"),
                    folder.resolve("compose.yml"));
            Files.writeString(
                    folder.resolve("node.py"),
                    mistake.witnessed(mistake.appliedTo(FOLDER + "threads/node.py")));
            return command + (slow ? " 10" : "");
        }
        String text = mistake.witnessed(mistake.appliedTo(EXAMPLE + "node.py"));
        Files.writeString(
                folder.resolve("node.py"),
                slow
                        ? text.replace("uniform(0.3, 0.6)", "uniform(3, 6)")
                                .replace("sleep(0.05)", "sleep(0.5)")
                        : text);
        Files.copy(Home.folder().resolve(EXAMPLE + "raft.names"), folder.resolve("raft.names"));
        return command;
    }

    private ProcessBuilder lab(String command, Path folder, String... words) {
        List<String> all = new ArrayList<>();
        all.add(Home.folder().resolve("raft").toAbsolutePath().toString());
        all.addAll(List.of(words));
        all.addAll(
                compose
                        ? List.of("--compose=compose.yml")
                        : List.of("--run", command, "--port={8000+index}"));
        all.add("--client=python3 client.py");
        all.add("--store=histories");
        return new ProcessBuilder(all)
                .directory(folder.toFile())
                .redirectError(folder.resolve("lab.log").toFile());
    }

    private Searched search(String command, Path folder) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        ProcessBuilder search =
                lab(
                                command,
                                folder,
                                "search",
                                "--no-shrink",
                                "--fail-fast",
                                "--budget=" + seconds + "s",
                                "--seed=" + firstSeed)
                        .redirectOutput(folder.resolve("findings.txt").toFile());
        SavedSearch saved = SavedSearch.run(search, folder.resolve("histories"));
        return new Searched(
                saved.rules().isEmpty() ? "" : saved.rules().getFirst(),
                (System.nanoTime() - startNanos) / 1e9,
                saved.figures().path("leaderChanges").asLong());
    }

    private void compareLeaders(PrintWriter out) throws IOException, InterruptedException {

        TestRounds.compare(
                List.of(SINGLE_FAULTS, "search"),
                1,
                (way, store) -> {
                    Path folder = Files.createTempDirectory(store, "project");
                    String command = write(Mistake.NONE, folder);
                    if (!way.equals(SINGLE_FAULTS)) {
                        Searched searched = search(command, folder);
                        return 60 * searched.leaderCount / searched.seconds;
                    }
                    JsonNode results =
                            TestRounds.results(
                                    lab(
                                            command,
                                            folder,
                                            "test",
                                            "--faults=" + SubjectRunDefaults.USUAL_FAULTS,
                                            "--time-limit=" + seconds + "s",
                                            "--seed=" + firstSeed,
                                            "--output=json"));
                    return 60.0 * (SavedRun.results(results).leaders().size() - 1) / seconds;
                },
                (way, median, ratio) ->
                        String.format(
                                Locale.ROOT,
                                "%-24s %4.0f changes of leader per minute (%.0f times)",
                                way,
                                median,
                                ratio),
                out);
    }
}
