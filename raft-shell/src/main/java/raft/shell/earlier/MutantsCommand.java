package raft.shell.earlier;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.harness.plan.Scenario;
import raft.harness.run.PlantedBug;
import raft.harness.subject.Simulated;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.SimRun;
import raft.shell.command.Home;
import raft.shell.command.Verb;
import raft.shell.live.UsageException;
import raft.shell.subject.LabFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code sim mutants}: plants one small mistake after another, and lists those that no seed finds.
 */
@Command(
        name = "mutants",
        description = "Make small changes to the node's source, and list the mutants that survive.")
final class MutantsCommand extends Verb {
    private static final long RUN_MILLIS = 60_000;

    private enum Fate {
        CAUGHT,
        SURVIVED,
        INVALID
    }

    @Option(
            names = "--files",
            split = ",",
            paramLabel = "LIST",
            defaultValue =
                    "Raft.java,RaftLog.java,Durability.java,Progress.java,Quorum.java,Role.java",
            description = "names of source files (default: ${DEFAULT-VALUE})")
    List<String> files = List.of();

    @Option(names = "--seeds", description = "maximum number of seeds for each (default: 40)")
    int seeds = 40;

    @Option(names = "--jobs", description = "number of threads (default: 2)")
    int jobs = 2;

    @Option(names = "--every", description = "try only every N-th mutant (default: 1)")
    int every = 1;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        requireAtLeast("--jobs", jobs, 1);
        requireAtLeast("--every", every, 1);
        long start = System.nanoTime();
        List<Mutants.Mutant> mutants = mutants();
        List<Fate> fates = new ArrayList<>();
        try (ExecutorService workers = Executors.newFixedThreadPool(jobs)) {
            List<Callable<Fate>> tasks =
                    mutants.stream().<Callable<Fate>>map(one -> () -> fate(one)).toList();
            for (Future<Fate> fate : workers.invokeAll(tasks)) {
                fates.add(fate.get());
            }
        }
        List<String> survivors =
                IntStream.range(0, fates.size())
                        .filter(i -> fates.get(i) == Fate.SURVIVED)
                        .mapToObj(i -> "survived: " + mutants.get(i).words())
                        .sorted()
                        .toList();
        say(survivors);
        say(
                String.format(
                        Locale.ROOT,
                        "%d mutants in %.0f s: %d caught, %d survived %d seeds, %d do not compile",
                        mutants.size(),
                        (System.nanoTime() - start) / 1e9,
                        fates.stream().filter(Fate.CAUGHT::equals).count(),
                        survivors.size(),
                        seeds,
                        fates.stream().filter(Fate.INVALID::equals).count()));
        return 0;
    }

    private List<Mutants.Mutant> mutants() throws IOException {
        Path root = Home.nodeSources();
        List<Mutants.Mutant> all = new ArrayList<>();
        for (String file : files) {
            try (Stream<Path> paths = Files.walk(root)) {
                Path found =
                        paths.filter(path -> path.endsWith(file))
                                .findFirst()
                                .orElseThrow(() ->
                                        new UsageException("the node has no source file " + file));
                all.addAll(Mutants.of(root, root.relativize(found).toString()));
            }
        }
        return IntStream.range(0, all.size())
                .filter(i -> i % every == 0)
                .mapToObj(all::get)
                .toList();
    }

    private Fate fate(Mutants.Mutant mutant) throws IOException {
        Path root = Home.nodeSources();
        String text = Files.readString(root.resolve(mutant.file()));
        NodeCode code;
        try {
            code =
                    Simulated.code(
                            new PlantedBug(
                                    "mutant", mutant.what(), mutant.file(), text, mutant.text()),
                            LabFiles.HERE);
        } catch (IOException e) {
            return Fate.INVALID;
        }
        for (int seed = 1; seed <= seeds && !Thread.currentThread().isInterrupted(); seed++) {
            String rule = brokenRule(code, seed);
            if (!rule.isEmpty()) {
                err().println(mutant.words() + " | " + rule + " | seed " + seed);
                return Fate.CAUGHT;
            }
        }
        err().println("survived: " + mutant.words());
        return Fate.SURVIVED;
    }

    private static String brokenRule(NodeCode code, int seed) {
        try {
            SimRun.Result result = SimRun.run(Scenario.ofSeed(seed, RUN_MILLIS), code, null);
            return result.failed() ? result.judgment().rule().name() : "";
        } catch (RuntimeException e) {
            return "the simulator failed: " + e;
        }
    }
}
