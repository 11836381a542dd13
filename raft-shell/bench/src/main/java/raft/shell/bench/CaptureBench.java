package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.shell.command.Home;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code ./raft dev bench capture}: what reading the messages between nodes costs a cluster. */
@Command(
        name = "capture",
        header = "Measure how many writes a cluster loses while the lab reads its messages",
        mixinStandardHelpOptions = true,
        description =
                "Run tests without faults at the highest rate, in turn without and with the"
                        + " capture, and compare the successful writes per second.",
        footer = {"Example: raft dev bench capture --quick"})
final class CaptureBench implements Callable<Integer> {
    private static final String WITHOUT = "without capture";
    private static final String WITH = "with capture";

    @Option(names = "--quick", description = "one short round instead of five")
    boolean quick;

    @Option(
            names = "--project",
            paramLabel = "FOLDER",
            description = "a folder with raft.options (default: examples/sockets)")
    @Nullable Path project;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        TestRounds.compare(
                List.of(WITHOUT, WITH),
                quick ? 1 : 5,
                this::measure,
                (way, median, ratio) ->
                        String.format(
                                Locale.ROOT,
                                "%-16s %,7.0f writes/s (%.0f %%)",
                                way,
                                median,
                                100 * ratio),
                spec.commandLine().getOut());
        return 0;
    }

    private double measure(String way, Path store) throws IOException, InterruptedException {
        int seconds = quick ? 2 : 10;
        Path folder = project == null ? Home.folder().resolve("examples/sockets") : project;
        List<String> load = List.of("--workload=register:cas=off,keys=50", "--rate=100000");
        ProcessBuilder test = TestRounds.calmTest(seconds, store, load).directory(folder.toFile());
        test.environment()
                .put("RAFT_JAVA_OPTIONS", "-Draft.capture=" + (way.equals(WITH) ? "on" : "off"));
        JsonNode results = TestRounds.results(test);
        long writeCount = results.at("/counts/write/ok").asLong(0);
        // A capture that has given up costs nothing.
        boolean hasKeptUp = results.at("/messages/unchecked").isEmpty();
        if (writeCount == 0 || !hasKeptUp) {
            throw new IOException(
                    "the test in "
                            + folder
                            + " made no writes, or did not check all rules; run 'raft test' there"
                            + " to see why");
        }
        return (double) writeCount / seconds;
    }
}
