package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.shell.test.SimOutput;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code ./raft dev bench program}: speed of the lab with programs that speak JSON lines. */
@Command(
        name = "program",
        header = "Measure the lab's speed with external programs",
        mixinStandardHelpOptions = true,
        description =
                "Run five copies of a small Python program; they exchange messages. Measure"
                        + " messages per second in real time, and steps per second in the simulator"
                        + ". In a step, one copy handles one input.",
        footer = {"Example: raft dev bench program --quick"})
public final class ProgramBenchCommand implements Callable<Integer> {
    @Option(names = "--quick", description = "one short round per measurement; under 30 s in all")
    boolean quick;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        var figures =
                ProgramBench.measure(
                        quick ? 1 : 5, quick ? 3 : 5, line -> SimOutput.print(out, line));
        Map<String, Object> all = new LinkedHashMap<>(figures);
        all.put("search", SearchBench.measure(quick ? 1 : 5, line -> SimOutput.print(out, line)));
        SimOutput.print(out, JsonMapper.shared().writeValueAsString(all));
        return 0;
    }
}
