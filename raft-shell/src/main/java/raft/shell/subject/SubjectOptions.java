package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import raft.harness.explain.report.RunParameters;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.support.files.ShellWords;
import raft.shell.command.Candidates;
import raft.shell.command.ClusterOption;
import raft.shell.live.UsageException;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The options that name what is under test. {@code test}, {@code up} and {@code nightly} share
 * them.
 */
public class SubjectOptions extends RunOptions {
    /** These options in the order of the help text, under their headings. */
    public static final List<String> COMPOSE = List.of("--compose", "--services", "--data");

    public static final List<String> CLIENT =
            List.of(
                    "--client",
                    "--port",
                    "--leader",
                    "--redis",
                    "--http-read",
                    "--http-write",
                    "--http-cas",
                    "--http-field",
                    "--http-ok",
                    "--http-missing",
                    "--http-unequal",
                    "--not-leader");

    public static final List<String> CONTAINERS =
            List.of(
                    "--env",
                    "--startup",
                    "--shutdown",
                    "--log-failure",
                    "--files",
                    "--no-self-test");

    @Option(
            names = "--bin",
            paramLabel = "PROGRAM",
            description = "your node, speaking JSON lines on stdin and stdout")
    @Nullable Path bin;

    @Option(
            names = "--system",
            defaultValue = SystemLoader.OURS,
            paramLabel = "SYSTEM[:K=V]",
            completionCandidates = SystemLoader.Names.class,
            description =
                    "${COMPLETION-CANDIDATES}, or the jar or folder of your driver; K=V sets an"
                            + " option (docs/stores.md)")
    String system = SystemLoader.OURS;

    @Option(
            names = "--bug",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description = "a mutant: the lab's own node with a deliberate bug, for example L1")
    @Nullable String bug;

    @Option(
            names = "--tls",
            description = "encrypt all connections (only for the lab's own node in Docker)")
    boolean tls;

    @Option(
            names = "--compose",
            paramLabel = "FILE",
            description = "your services from a Compose file")
    @Nullable Path file;

    @Option(
            names = "--services",
            split = ",",
            paramLabel = "LIST",
            description = "with --compose: the services that are nodes (default: all)")
    List<String> services = List.of();

    /**
     * The options of a command in which {@code --image} and {@code --cluster} have no other
     * meaning.
     */
    public static final class All extends SubjectOptions {
        @Option(
                names = "--image",
                paramLabel = "IMAGE",
                description =
                        "your node as a container image that speaks raft-node/PROTOCOL.md; with"
                                + " --run: the image in which the command runs")
        @Nullable String image;

        @Option(
                names = "--cluster",
                paramLabel = "docker|sim",
                description =
                        "run the lab's own node in Docker or in the simulator (default: Docker if"
                                + " available); see docs/modes.md")
        @Nullable ClusterOption cluster;

        /**
         * @param arguments more arguments for the program of {@code --bin}
         */
        public Choice choice(List<String> arguments) {
            return choice(image, cluster, arguments);
        }
    }

    public final Choice choice(
            @Nullable String image, @Nullable ClusterOption cluster, List<String> arguments) {
        return new Choice(
                bin == null ? null : bin.toString(),
                arguments,
                image,
                system.equals(SystemLoader.OURS) ? null : system,
                bug,
                cluster == null ? null : cluster.kind(),
                tls,
                diskBytes,
                file,
                services,
                run,
                workingFolder,
                client.choice(),
                nodes());
    }

    /**
     * Returns the subject of a choice.
     *
     * @throws UsageException if the options clash, or name something that does not exist
     */
    public static Subject subject(Choice choice) {
        try {
            return Subjects.of(choice, LabFiles.HERE);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns what a run has tested, or null if its version of the lab did not record that.
     *
     * @param test the run's test.json
     * @param consent is shown the options if they name a program, and may throw
     * @throws UsageException if the subject's files are gone
     */
    public static @Nullable Subject read(RunParameters test, Consumer<String> consent) {
        RunParameters.Source source = test.source();
        if (source == null) {
            return null;
        }
        List<String> words = source.arguments();
        All options = parse(RelativePaths.rebased(words, Path.of(source.folder())));

        // A guest starts no nodes, so it does not need their secrets.
        options.environment.values().removeIf(INHERITED::equals);
        Choice choice = options.choice(List.of());
        if (!choice.isOwnNode()) {
            consent.accept(ShellWords.line(words));
        }
        return subject(choice);
    }

    /**
     * @throws picocli.CommandLine.ParameterException if the words have any other option
     */
    static All parse(List<String> words) {
        All options = new All();
        new CommandLine(options)
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(words.toArray(String[]::new));
        return options;
    }
}
