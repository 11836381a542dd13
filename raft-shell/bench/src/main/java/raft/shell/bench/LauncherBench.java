package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Launcher;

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

/** {@code ./raft dev bench launcher}: what the launcher costs while all clocks are right. */
@Command(
        name = "launcher",
        header = "Measure etcd's writes with and without the ptrace shim",
        mixinStandardHelpOptions = true,
        description =
                "Start three members of the installed etcd without the ptrace shim, with it for"
                    + " clocks, and with it for clocks and syncs. Each round starts all three in"
                    + " turn.",
        footer = {"Example: raft dev bench launcher --quick"})
final class LauncherBench implements Callable<Integer> {
    private static final int CLIENT_COUNT = 16;

    @Option(names = "--quick", description = "three rounds instead of seven")
    boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        Tool<Path> tools = FaultTools.find(out::println);
        if (tools.value() == null || EtcdCluster.version() == null) {
            throw new IOException(
                    tools.value() == null
                            ? tools.whyNot()
                            : "etcd is missing; run " + EtcdCluster.INSTALL);
        }
        Map<String, Needs> ways = new LinkedHashMap<>();
        ways.put("plain", Needs.NONE);
        ways.put("clocks", Needs.ALL.onlyClocks());
        ways.put("clocks and syncs", Needs.ALL);
        Map<String, List<Double>> rates = new LinkedHashMap<>();
        for (int round = 0; round < (quick ? 3 : 7); round++) {
            for (Map.Entry<String, Needs> way : ways.entrySet()) {
                rates.computeIfAbsent(way.getKey(), _ -> new ArrayList<>())
                        .add(writesPerSecond(tools.get(), way.getValue()));
            }
        }
        Map<String, Double> medians = Medians.of(rates);
        double plain = medians.values().iterator().next();
        medians.forEach((way, median) ->
                out.printf(
                        Locale.ROOT,
                        "%-18s %,7.0f writes/s (%.0f %%)%n",
                        way,
                        median,
                        100 * median / plain));
        out.println(JsonMapper.shared().writeValueAsString(medians));
        out.flush();
        return 0;
    }

    private static double writesPerSecond(Path tools, Needs needs)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("raft-bench");
        // Without a control folder, the launcher leaves everything as it is.
        List<String> launcher =
                needs.launcher()
                        ? Launcher.words(
                                tools.resolve("launcher").toString(),
                                folder.resolve("none").toString(),
                                needs)
                        : List.of();
        try (EtcdCluster cluster = new EtcdCluster(folder, launcher);
                Load load =
                        new Load(
                                "etcd",
                                cluster.clientPort(cluster.leader()),
                                folder.resolve("load.log"))) {
            var _ = load.run(true, CLIENT_COUNT, 1, 2_000);
            return load.run(true, CLIENT_COUNT, 1, 3_000).perSecond();
        }
    }
}
