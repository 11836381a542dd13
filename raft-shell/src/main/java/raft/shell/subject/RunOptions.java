package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.subject.Choice;
import raft.shell.command.DurationOption;
import raft.shell.command.SizeOption;
import raft.shell.live.UsageException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The option {@code --run}, and those that go with it. */
public class RunOptions {
    /** The value of {@code --env NAME}. No real value can have this character. */
    static final String INHERITED = "\0";

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description =
                    "your node with real sockets; {index} and other placeholders differ for each"
                            + " node (docs/sockets.md)")
    @Nullable String run;

    @Option(
            names = "--workdir",
            paramLabel = "DIR",
            description = "with --run: where the command runs (default: here)")
    @Nullable Path workingFolder;

    @Mixin ClientOptions client = new ClientOptions();

    @Option(
            names = "--env",
            paramLabel = "K[=V]",
            mapFallbackValue = INHERITED,
            description =
                    "environment variable for all nodes; K alone takes the value from your"
                            + " environment; repeatable")
    Map<String, String> environment = new LinkedHashMap<>();

    @Option(
            names = "--startup",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "how long a node may take to start (default: 60s; with --run: 2m)")
    @Nullable Duration startup;

    @Option(
            names = "--shutdown",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "how long a node may take to end after SIGTERM (default: 10s)")
    @Nullable Duration shutdown;

    @Option(
            names = "--log-failure",
            paramLabel = "REGEX",
            description = "node output that counts as a violation; repeatable")
    List<Pattern> logFailures = new ArrayList<>();

    @Option(
            names = "--files",
            paramLabel = "PATTERN",
            description =
                    "files that disk faults may damage, such as '*.wal' (default: those that a node"
                            + " wrote)")
    @Nullable String files;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "with --compose or --run: the folder of a node's files; needed only if it is"
                            + " outside the node's volumes and your project")
    @Nullable String data;

    @Option(
            names = "--no-self-test",
            description = "skip the short check of the client that comes before the test")
    boolean skipsSelfTest;

    @Option(
            names = "--disk-size",
            paramLabel = "SIZE",
            converter = SizeOption.class,
            description =
                    "give each node a small volume (8m to 1g) that can fill up; with --run: how"
                            + " much a node may write")
    @Nullable Long diskBytes;

    /** Returns the choice of these options, with a program or a planted bug. */
    public final Choice choice(@Nullable String bin, @Nullable String bug) {
        return new Choice(
                bin,
                List.of(),
                null,
                null,
                bug,
                null,
                false,
                diskBytes,
                null,
                List.of(),
                run,
                workingFolder,
                client.choice(),
                nodes());
    }

    private static String inherited(String name) {
        String exported = System.getenv(name);
        // A command that the lab has printed leaves out the value of a secret.
        String value = exported == null ? ProjectFile.variable(name) : exported;
        if (value == null) {
            throw new UsageException(
                    "--env %1$s takes its value from your environment, which has none; export %1$s, or write --env %1$s=VALUE"
                            .formatted(name));
        }
        return value;
    }

    final Choice.Nodes nodes() {
        Map<String, String> values = new LinkedHashMap<>(environment);
        values.replaceAll((name, value) -> value.equals(INHERITED) ? inherited(name) : value);
        return new Choice.Nodes(
                values,
                startup,
                shutdown,
                logFailures.stream().map(Pattern::pattern).toList(),
                skipsSelfTest,
                files,
                data);
    }
}
