package raft.shell.test;

import com.google.common.collect.Maps;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

import raft.harness.search.shards.DockerSwarmRunner;
import raft.harness.search.shards.Parcel;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.ProgressLine;
import raft.shell.command.ShutdownHook;
import raft.shell.view.TerminalSize;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Options that split a long search for bugs into parts (shards) for several machines. */
final class ShardOptions {
    /** Options that are not passed on to the shards. */
    private static final Set<String> LOCAL =
            Set.of("--on", "--shards", "--image", "--dry-run", "--store", "--output");

    private static final int SHARDS = 3;

    /** Where shards can run. */
    enum Scheduler {
        SWARM,
        KUBERNETES,
        GITHUB
    }

    /** Merges the results of shards and returns the exit status. */
    @FunctionalInterface
    interface Merger {
        int merge(ShardFolders parts) throws IOException;
    }

    @Option(
            names = "--shard",
            defaultValue = "1/1",
            paramLabel = "I/N",
            converter = ShardConverter.class,
            description = "split the work into N parts (shards) and run only part I")
    Shard shard = Shard.ALL;

    @Option(
            names = "--merge",
            arity = "1..*",
            paramLabel = "FOLDER",
            description = "run nothing; merge the shards' results from these folders or files")
    private List<Path> parts = List.of();

    @Option(names = "--fail-fast", description = "stop at the first violation")
    boolean failFast;

    @Option(
            names = "--on",
            paramLabel = "swarm|kubernetes|github",
            description =
                    "'swarm' runs all shards on Docker Swarm; 'kubernetes' and 'github' need"
                            + " --dry-run and only print a job file")
    private @Nullable Scheduler on;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "number of shards for --on (default: 3; on a Swarm, one per machine)")
    private @Nullable Integer shards;

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description =
                    "image in which the nodes of --run start; with --on, the image of the lab"
                            + " (default: raftlab/lab:VERSION)")
    @Nullable String image;

    @Option(names = "--dry-run", description = "print what --on would start")
    private boolean dryRun;

    @Option(
            names = "--print-results",
            description =
                    "print this shard's results, which you can save in a file for --merge; exit"
                            + " with 0 even after a violation")
    private boolean printResults;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** Whether the shards start containers, and so need the Docker engine of their machine. */
    boolean withEngine;

    /** Whether the shards need files of the user, which the lab's own image lacks. */
    boolean needsOwnImage;

    /** The values of {@code --env}, by name. */
    Map<String, String> variables = Map.of();

    /** Maximum number of shards that the search can be split into. */
    int shardsMax = 1000;

    /** Parses a shard such as "1/3". */
    static final class ShardConverter implements ITypeConverter<Shard> {
        @Override
        public Shard convert(String text) {
            try {
                return Shard.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** Returns into how many parts the user splits the work. */
    int count() {
        return isLocal() || shards == null ? shard.of() : shards;
    }

    /** Returns whether the search runs on this machine. If it does not, call {@link #collect}. */
    boolean isLocal() {
        return parts.isEmpty() && on == null;
    }

    /** Returns whether the user has the shards' results already and only wants to merge them. */
    boolean isMerge() {
        return !parts.isEmpty();
    }

    /**
     * Returns the exit status of a local search. With {@code --print-results}, prints the results
     * and returns 0 instead.
     */
    int ended(Path folder, int exitStatus) throws IOException {
        if (!printResults) {
            return exitStatus;
        }
        Parcel.write(folder, exitStatus, spec.commandLine().getOut());
        return ExitStatus.VALID;
    }

    /**
     * Runs all shards on other machines and merges their results. {@code --merge} only merges, and
     * {@code --dry-run} only prints the job.
     *
     * @param root the folder of all runs
     * @param more options for all shards, in addition to the user's
     */
    int collect(Path root, List<String> more, Merger merger)
            throws IOException, InterruptedException {
        if (isMerge()) {
            return merge(parts, merger);
        }
        Scheduler scheduler = Objects.requireNonNull(on);
        if (shards != null && (shards < 1 || shards > shardsMax)) {
            throw usage("--shards must be between 1 and " + shardsMax + ", got " + shards);
        }
        if (needsOwnImage && image == null && scheduler != Scheduler.GITHUB) {
            throw usage(
                    "the shards run in the image "
                            + image()
                            + ", which lacks your files; build an image from it that has them in"
                            + " its working folder, and name that with --image");
        }
        if (scheduler != Scheduler.SWARM) {
            if (!dryRun) {
                throw usage(
                        "--on "
                                + scheduler.name().toLowerCase(Locale.ROOT)
                                + " needs --dry-run: it prints a job file for you to submit");
            }
            if (scheduler == Scheduler.KUBERNETES && withEngine) {
                throw usage(
                        "Kubernetes pods have no Docker daemon: use --cluster sim, or --on swarm");
            }
            print(scheduler, more);
            return ExitStatus.VALID;
        }
        return onSwarm(root, more, merger);
    }

    private int merge(List<Path> results, Merger merger) throws IOException {
        try (ShardFolders folders = new ShardFolders(results)) {
            return merger.merge(folders);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private int onSwarm(Path root, List<String> more, Merger merger)
            throws IOException, InterruptedException {
        try (DockerSwarmRunner swarm = DockerSwarmRunner.connect()) {
            int count = shards == null ? Math.min(swarm.machineCount(), shardsMax) : shards;
            Map<Shard, List<String>> arguments = new LinkedHashMap<>();
            for (Shard one : Shard.split(count)) {
                arguments.put(
                        one, SecretVariables.withoutValues(inContainer(one.toString(), more)));
            }
            Map<String, String> secrets = Maps.filterKeys(variables, ShardJob::isSecret);
            if (dryRun) {
                for (List<String> words : arguments.values()) {
                    List<String> command = new ArrayList<>(List.of("docker", "run", "--rm"));
                    secrets.keySet().forEach(name -> command.add("--env=" + name));
                    command.add(image());
                    command.addAll(words);
                    out().println(ShellWords.line(command));
                }
                return ExitStatus.VALID;
            }
            Path logs = Files.createDirectories(root.resolve("shards-" + swarm.run()));
            err().println("Collecting the results of the shards in " + logs);
            Thread hook = new Thread(swarm::close, "stop");
            Runtime.getRuntime().addShutdownHook(hook);
            try (ProgressLine line = ProgressLine.onStandardError(err(), "")) {
                swarm.run(
                        image(),
                        withEngine,
                        secrets,
                        arguments,
                        logs,
                        failFast ? ExitStatus.VIOLATION : -1,
                        text -> line.show(text, text, TerminalSize.columns()));
            } catch (IOException e) {
                throw new IOException(
                        e.getMessage()
                                + "; to merge the finished shards, run ./raft "
                                + spec.name()
                                + " --merge "
                                + logs,
                        e);
            } finally {
                ShutdownHook.remove(hook);
            }
            int status = merge(List.of(logs), merger);
            try (Stream<Path> all = Files.list(logs)) {
                for (Path log : all.toList()) {
                    Files.delete(log);
                }
            }
            Files.delete(logs);
            return status;
        }
    }

    private String image() {
        return image == null ? "raftlab/lab:" + Home.VERSION : image;
    }

    /** Returns the user's options for a shard, one word each. */
    private List<String> options() {
        List<String> words = new ArrayList<>();
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptionsSet()) {
            String name = option.longestName();
            if (LOCAL.contains(name)) {
                continue;
            }
            if (option.arity().max() == 0) {
                words.add(name);
            } else {
                option.originalStringValues().forEach(value -> words.add(name + "=" + value));
            }
        }
        return words;
    }

    private List<String> inContainer(String part, List<String> more) {
        List<String> words = new ArrayList<>(List.of(spec.name()));
        words.addAll(options());
        words.addAll(more);
        words.addAll(List.of("--shard=" + part, "--store=/tmp/results", "--print-results"));
        return words;
    }

    private void print(Scheduler scheduler, List<String> more) throws IOException {
        int count = shards == null ? Math.min(SHARDS, shardsMax) : shards;
        ShardJob job = new ShardJob(spec.name(), options(), count);
        if (scheduler == Scheduler.GITHUB) {
            printWorkflow(job);
        } else {
            String part = "$(JOB_COMPLETION_INDEX)/" + count;
            var manifest = new KubernetesManifest(job, image(), inContainer(part, more));
            out().print(manifest.text());
            advise("Before you apply the manifest:", manifest.advice());
        }
    }

    private void printWorkflow(ShardJob job) throws IOException {
        String usualBudget = spec.findOption("--budget").defaultValue();
        var workflow = new GitHubWorkflow(job, usualBudget, RepositoryLayout.here());
        out().print(workflow.text());
        List<String> advice = new ArrayList<>(workflow.advice());
        if (image != null) {
            advice.add("the workflow ignores --image; name your nodes' image with --node-image");
        }
        advise("Save the workflow in .github/workflows/ of your repository. Also:", advice);
    }

    private void advise(String heading, List<String> advice) {
        out().flush();
        if (!advice.isEmpty()) {
            err().println(heading);
            advice.forEach(sentence -> err().println("* " + sentence));
            err().flush();
        }
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
