package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.ShellWords;
import raft.shell.command.ClusterOption;
import raft.shell.command.Home;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code ./raft dev bench start}: the time from the command to the first operation. */
@Command(
        name = "start",
        header = "Measure how soon a test begins, with --run and with containers",
        mixinStandardHelpOptions = true,
        description =
                "Start tests of five nodes in turn: the example with sockets in namespaces, the"
                    + " same in containers, and our node in containers. The times include the start"
                    + " of the nodes and their first election.",
        footer = {"Example: raft dev bench start --image python:3"})
final class StartBench implements Callable<Integer> {
    @Option(names = "--quick", description = "one round instead of five")
    boolean quick;

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description = "an image with python3, for the example in containers")
    @Nullable String image;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path example = Home.folder().resolve("examples/sockets").toAbsolutePath().normalize();
        List<String> run =
                List.of(
                        "--run",
                        "python3 node.py {index} {count}",
                        "--workdir",
                        example.toString(),
                        "--port",
                        "{8000+index}",
                        "--client",
                        example.resolve("client.py").toString());
        Map<String, List<String>> ways = new LinkedHashMap<>(Map.of("namespaces", run));
        if (image != null) {
            ways.put(
                    "containers",
                    Stream.concat(run.stream(), Stream.of("--image", image)).toList());
        }
        if (ClusterOption.engineProblem() == null) {
            ways.put("our node in containers", List.of("--cluster", "docker"));
        }
        TestRounds.compare(
                ways.keySet(),
                quick ? 1 : 5,
                (way, store) -> measure(Objects.requireNonNull(ways.get(way)), store),
                (way, median, ratio) ->
                        String.format(
                                Locale.ROOT,
                                "%-24s %5.1f s to the first operation (x %.1f)",
                                way,
                                median,
                                ratio),
                spec.commandLine().getOut());
        return 0;
    }

    private static double measure(List<String> options, Path store)
            throws IOException, InterruptedException {
        ProcessBuilder test = TestRounds.calmTest(1, store, options);
        double seconds = SavedRun.results(TestRounds.results(test)).secondsToFirstOperation();
        if (seconds < 0) {
            throw new IOException("this test did not start: " + ShellWords.line(test.command()));
        }
        return seconds;
    }
}
