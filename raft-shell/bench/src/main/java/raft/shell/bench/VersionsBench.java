package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;

/**
 * {@code ./raft dev bench versions}: how much a search does for its processor time, in two versions
 * of the lab.
 */
@Command(
        name = "versions",
        header = "Compare the search of this lab with that of another version",
        mixinStandardHelpOptions = true,
        description =
                "Search each project with both labs in turn, and count fault sequences, kills and"
                    + " changes of leader per CPU minute of the whole command. The machine must be"
                    + " idle.",
        footer = {"Example: raft dev bench versions --against ../old/raft examples/stores/ratis"})
final class VersionsBench implements Callable<Integer> {

    /** The fields of /proc/stat that count work: user, nice, system, irq and softirq. */
    private static final List<Integer> BUSY_FIELDS = List.of(1, 2, 3, 6, 7);

    private static final double TICKS_PER_MINUTE = 6_000;

    @Parameters(
            paramLabel = "DIR",
            arity = "1..*",
            description = "installed projects with a raft.options")
    List<Path> projects = List.of();

    @Option(
            names = "--against",
            paramLabel = "FILE",
            required = true,
            description = "the command 'raft' of the other lab")
    Path other = Path.of("raft");

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "seeds for each row; the table has their medians (default: 3)")
    int rounds = 3;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "budget of a search (default: 180)")
    int seconds = 180;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** The counts of a search, each per processor minute. */
    private record Rates(double episodes, double kills, double leaderChanges) {

        static Rates median(List<Rates> all) {
            return new Rates(
                    median(all, Rates::episodes),
                    median(all, Rates::kills),
                    median(all, Rates::leaderChanges));
        }

        private static double median(List<Rates> all, ToDoubleFunction<Rates> figure) {
            return all.stream().mapToDouble(figure).sorted().toArray()[all.size() / 2];
        }

        Rates dividedBy(Rates base) {
            return new Rates(
                    episodes / base.episodes,
                    kills / base.kills,
                    leaderChanges / base.leaderChanges);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1
                || seconds < 1
                || !Files.isExecutable(other)
                || !projects.stream()
                        .allMatch(project -> Files.exists(project.resolve(Home.PROJECT_FILE)))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "choose at least one round and one second, another lab, and folders with a"
                            + " raft.options");
        }
        Path runs = Files.createTempDirectory("raft-versions");
        print("project      search        sequences   kills  leader changes");
        for (Path project : projects) {
            compare(project.toRealPath(), Files.createTempDirectory(runs, "project"));
        }
        print("The runs are in " + runs);
        return ExitStatus.VALID;
    }

    private void compare(Path project, Path runs) throws IOException, InterruptedException {
        List<Rates> others = new ArrayList<>();
        List<Rates> own = new ArrayList<>();
        for (int seed = 1; seed <= rounds; seed++) {
            others.add(measure(other, project, runs.resolve("other-" + seed), seed));
            print(project, "other, seed " + seed, others.getLast());
            own.add(
                    measure(
                            Home.folder().resolve("raft"),
                            project,
                            runs.resolve("this-" + seed),
                            seed));
            print(project, "this, seed " + seed, own.getLast());
        }
        print(project, "other", Rates.median(others));
        print(project, "this", Rates.median(own));
        print(project, "ratio", Rates.median(own).dividedBy(Rates.median(others)));
    }

    /** Each search has a new store, so it pays for its trial. */
    private Rates measure(Path lab, Path project, Path store, int seed)
            throws IOException, InterruptedException {
        ProcessBuilder search =
                StoresBench.lab(
                                project,
                                store,
                                "search",
                                "--budget=" + seconds + "s",
                                "--jobs=1",
                                "--seed=" + seed,
                                "--no-shrink")
                        .redirectOutput(new File(store + ".out"));
        search.command().set(0, lab.toAbsolutePath().toString());
        long ticksBefore = busyTicks();
        JsonNode figures = SavedSearch.run(search, store).figures();
        double minutes = (busyTicks() - ticksBefore) / TICKS_PER_MINUTE;
        return new Rates(
                figures.path("episodes").asDouble() / minutes,
                figures.path("provenFaults").path("kill").path("count").asDouble(0) / minutes,
                figures.path("leaderChanges").asDouble() / minutes);
    }

    /** Counts the whole machine, because the time of a killed node reaches no parent. */
    private static long busyTicks() throws IOException {
        List<String> fields =
                List.of(Files.readAllLines(Path.of("/proc/stat")).getFirst().split(" +", -1));
        return BUSY_FIELDS.stream().map(fields::get).mapToLong(Long::parseLong).sum();
    }

    private void print(Path project, String search, Rates rates) {
        print(
                String.format(
                        Locale.ROOT,
                        "%-12s %-14s %8.2f %7.2f %15.2f",
                        project.getFileName(),
                        search,
                        rates.episodes,
                        rates.kills,
                        rates.leaderChanges));
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
