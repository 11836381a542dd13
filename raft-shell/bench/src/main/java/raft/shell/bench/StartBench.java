package raft.shell.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.files.FileTools;
import raft.harness.files.ShellWords;
import raft.shell.command.ClusterKind;
import raft.shell.command.Home;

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
        if (ClusterKind.engineProblem() == null) {
            ways.put("our node in containers", List.of("--cluster", "docker"));
        }
        Map<String, List<Double>> seconds = new LinkedHashMap<>();
        Path store = Files.createTempDirectory("raft-bench");
        try {
            for (int round = 0; round < (quick ? 1 : 5); round++) {
                for (Map.Entry<String, List<String>> way : ways.entrySet()) {
                    seconds.computeIfAbsent(way.getKey(), _ -> new ArrayList<>())
                            .add(measure(way.getValue(), store));
                }
            }
        } finally {
            FileTools.deleteTree(store);
        }
        Map<String, Double> medians = Medians.of(seconds);
        PrintWriter out = spec.commandLine().getOut();
        double first = medians.values().iterator().next();
        medians.forEach(
                (way, median) ->
                        out.printf(
                                Locale.ROOT,
                                "%-24s %5.1f s to the first operation (x %.1f)%n",
                                way,
                                median,
                                median / first));
        out.println(JsonMapper.shared().writeValueAsString(medians));
        out.flush();
        return 0;
    }

    private static double measure(List<String> options, Path store)
            throws IOException, InterruptedException {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                Home.folder().resolve("raft").toString(),
                                "test",
                                "--faults",
                                "none",
                                "--time-limit",
                                "1s",
                                "--output",
                                "json",
                                "--store",
                                store.toString()));
        words.addAll(options);
        Process test =
                new ProcessBuilder(words).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        JsonNode results = JsonMapper.shared().readTree(test.getInputStream().readAllBytes());
        test.waitFor();
        double seconds = results.path("secondsToFirstOperation").asDouble(-1);
        if (seconds < 0) {
            throw new IOException("this test did not start: " + ShellWords.line(words));
        }
        return seconds;
    }
}
