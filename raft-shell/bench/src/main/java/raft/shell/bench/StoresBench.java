package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.SavedRun;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/** {@code ./raft dev bench stores}: how well the plain search works on published programs. */
@Command(
        name = "stores",
        header = "Measure the search on six published Rafts",
        mixinStandardHelpOptions = true,
        description =
                "Install each store from packages, and run 'raft search' and 'test' on it for the"
                        + " same time.",
        footer = {"Example: raft dev bench stores microraft --rounds 1"})
final class StoresBench implements Callable<Integer> {
    private static final List<String> STORES =
            List.of("microraft", "ratis", "sofajraft", "consul", "dqlite", "pysyncobj");
    private static final String TIME = "120s";

    @Parameters(paramLabel = "STORE", description = "only these stores (default: all six)")
    List<String> stores = STORES;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "searches for each store; the table has their medians (default: 3)")
    int rounds = 3;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /**
     * The medians of one store's searches.
     *
     * @param startPercent the share of the clusters' time for their starts and for restarts of
     *     nodes
     * @param verdicts how many searches had enough evidence
     * @param findings the broken rules of all searches
     */
    record Row(
            double secondsToFirstStorm,
            double leadersPerMinute,
            double leadersPerMinuteInTest,
            double startPercent,
            int verdicts,
            Set<String> findings) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!STORES.containsAll(stores) || rounds < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "choose at least one round, and stores from " + String.join(", ", STORES));
        }
        PrintWriter out = spec.commandLine().getOut();
        Path runs = Files.createTempDirectory("raft-stores");
        out.println("           first   leaders per minute");
        out.println("store      storm   search    test   starting  verdicts  findings");
        Map<String, Row> rows = new LinkedHashMap<>();
        for (String store : stores) {
            out.flush();
            Row row = measure(installed(store), Files.createDirectory(runs.resolve(store)));
            rows.put(store, row);
            out.printf(
                    Locale.ROOT,
                    "%-10s %3.0f s %8.0f %7.0f %8.0f %%    %d of %d  %s%n",
                    store,
                    row.secondsToFirstStorm,
                    row.leadersPerMinute,
                    row.leadersPerMinuteInTest,
                    row.startPercent,
                    row.verdicts,
                    rounds,
                    row.findings.isEmpty() ? "none" : String.join(", ", row.findings));
        }
        out.println("The runs are in " + runs);
        out.println(JsonMapper.shared().writeValueAsString(rows));
        out.flush();
        return ExitStatus.VALID;
    }

    private static Path installed(String store) throws IOException, InterruptedException {
        // Unlike the examples, this store has no correct configuration.
        String parent = store.equals("pysyncobj") ? "raft-shell/bench" : "examples/stores";
        Path project = Home.folder().resolve(parent).resolve(store).toAbsolutePath();
        if (!Files.isDirectory(project.resolve("installed"))) {
            install(project);
        }
        return project;
    }

    /**
     * @param version none for the usual one
     */
    static void install(Path project, String... version) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(version));
        command.addFirst(project.resolve("install").toString());
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(
                    project.getFileName()
                            + " could not be installed; examples/stores/README.md says what it"
                            + " needs");
        }
    }

    private Row measure(Path project, Path runs) throws IOException, InterruptedException {
        List<JsonNode> searches = new ArrayList<>();
        Set<String> findings = new TreeSet<>();
        for (int round = 0; round < rounds; round++) {
            Path store = runs.resolve("search-" + round);
            // Shrinking would count as time without elections.
            SavedSearch saved =
                    SavedSearch.run(
                            lab(
                                            project,
                                            store,
                                            "search",
                                            "--no-shrink",
                                            "--budget=" + TIME,
                                            "--seed=" + (1 + 1_000 * round))
                                    .redirectOutput(new File(store + ".txt")),
                            store);
            searches.add(saved.figures());
            findings.addAll(saved.rules());
        }
        return new Row(
                median(searches, one -> one.path("secondsToFirstStorm").asDouble()),
                median(
                        searches,
                        one ->
                                60
                                        * one.path("leaderChanges").asDouble()
                                        / one.path("seconds").asDouble()),
                leadersPerMinuteInTest(project, runs.resolve("test")),
                median(
                        searches,
                        one ->
                                100
                                        * (one.path("startSeconds").asDouble()
                                                + one.path("restartSeconds").asDouble())
                                        / one.path("clusterSeconds").asDouble()),
                (int) searches.stream().filter(one -> one.path("unknown").asInt() == 0).count(),
                findings);
    }

    /** Counts only the cluster whose results the test reports. */
    private static double leadersPerMinuteInTest(Path project, Path store)
            throws IOException, InterruptedException {
        long sinceNanos = System.nanoTime();
        Process test = lab(project, store, "test", "--time-limit=" + TIME, "--output=json").start();
        JsonNode results = JsonMapper.shared().readTree(test.getInputStream().readAllBytes());
        test.waitFor();
        return 60e9
                * Math.max(0, SavedRun.results(results).leaders().size() - 1)
                / (System.nanoTime() - sinceNanos);
    }

    static <T> double median(List<T> runs, ToDoubleFunction<T> figure) {
        return runs.stream().mapToDouble(figure).sorted().toArray()[runs.size() / 2];
    }

    static ProcessBuilder lab(Path project, Path store, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addFirst(Home.folder().resolve("raft").toAbsolutePath().toString());
        all.add("--store=" + store);
        return new ProcessBuilder(all)
                .directory(project.toFile())
                .redirectError(new File(store + ".log"));
    }
}
