package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.shell.command.ExitStatus;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code ./raft dev bench episodes}: how much a search of containers does in each kind of time. */
@Command(
        name = "episodes",
        header = "Compare a search of containers in virtual and in real time",
        mixinStandardHelpOptions = true,
        description =
                "Search a store in virtual and in real time, and count the fault sequences per"
                        + " minute. The machine must be idle.",
        footer = {"Example: raft dev bench episodes --system zookeeper --rounds 1"})
final class EpisodesBench implements Callable<Integer> {
    private static final String REAL = "--no-virtual-time";
    private static final String VIRTUAL = "--virtual-time";

    @Option(names = "--system", paramLabel = "NAME", description = "the store (default: etcd)")
    String system = "etcd";

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "searches of each kind; the result has their medians (default: 3)")
    int rounds = 3;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "budget of a search (default: 120)")
    int seconds = 120;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || seconds < 1) {
            throw new ParameterException(
                    spec.commandLine(), "choose at least one round and one second");
        }
        PrintWriter out = spec.commandLine().getOut();
        Path runs = Files.createTempDirectory("raft-episodes");
        Map<String, List<Double>> rates = new LinkedHashMap<>();
        for (int round = 1; round <= rounds; round++) {
            for (String time : List.of(REAL, VIRTUAL)) {
                double rate = episodesPerMinute(runs, time, round);
                rates.computeIfAbsent(time, _ -> new ArrayList<>()).add(rate);
                out.printf(
                        Locale.ROOT,
                        "round %d %-17s %5.1f fault sequences per minute%n",
                        round,
                        time,
                        rate);
                out.flush();
            }
        }
        Map<String, Double> figures = Medians.of(rates);
        figures.put("ratio", figures.getOrDefault(VIRTUAL, 0.0) / figures.getOrDefault(REAL, 0.0));
        out.println("The runs are in " + runs);
        out.println(JsonMapper.shared().writeValueAsString(figures));
        return ExitStatus.VALID;
    }

    private double episodesPerMinute(Path runs, String time, int round)
            throws IOException, InterruptedException {
        Path store = runs.resolve(round + time);
        ProcessBuilder search =
                StoresBench.lab(
                                runs,
                                store,
                                "search",
                                "--system=" + system,
                                "--budget=" + seconds + "s",
                                "--seed=" + 1000 * round,
                                "--no-shrink",
                                time)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        JsonNode figures = SavedSearch.run(search, store).figures();
        return 60 * figures.path("episodes").asDouble() / figures.path("seconds").asDouble();
    }
}
