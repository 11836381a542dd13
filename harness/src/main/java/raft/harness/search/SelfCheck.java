package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TemporaryFiles;
import raft.harness.plan.Scenario;
import raft.harness.run.PlantedBug;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a scenario always gives the same events.
 *
 * <p>It runs the scenario twice in this JVM. For the lab's own node, it also runs the scenario in a
 * second JVM, with different hash codes and without a JIT compiler. Neither change may affect the
 * events.
 */
public final class SelfCheck {
    private SelfCheck() {}

    /** One event, and the digest of the run up to it. */
    public record Seen(long digest, String what) {}

    /** Returns every event of a run, in order. */
    public static List<Seen> events(Scenario scenario, NodeCode code) {
        List<Seen> seen = new ArrayList<>();
        SimRun.run(
                scenario, code, (number, nanos, digest, what) -> seen.add(new Seen(digest, what)));
        return seen;
    }

    /** Describes the first difference in one sentence; "" if there is none. */
    public static String difference(List<Seen> first, List<Seen> second) {
        int common = Math.min(first.size(), second.size());
        for (int i = 0; i < common; i++) {
            if (first.get(i).digest != second.get(i).digest) {
                return "event "
                        + (i + 1)
                        + " differs: "
                        + first.get(i).what
                        + " versus "
                        + second.get(i).what;
            }
        }
        return first.size() == second.size()
                ? ""
                : "one run has " + first.size() + " events, the other " + second.size();
    }

    /**
     * Checks a scenario.
     *
     * @return "" if all runs are equal, otherwise the first difference
     */
    public static String check(Scenario scenario, NodeCode code)
            throws IOException, InterruptedException {
        List<Seen> first = events(scenario, code);
        String difference = difference(first, events(scenario, code));
        if (!difference.isEmpty()) {
            return "in one JVM: " + difference;
        }
        if (!code.runsElsewhere()) {
            return "";
        }
        difference = difference(first, inOtherJvm(scenario, code.plant()));
        return difference.isEmpty() ? "" : "in another JVM: " + difference;
    }

    /**
     * Runs the scenario and prints one line per event, with its digest and its description. The
     * first JVM reads this output.
     */
    public static void printDigests(Scenario scenario, NodeCode code, PrintWriter out) {
        for (Seen seen : events(scenario, code)) {
            out.println(Long.toHexString(seen.digest) + " " + seen.what.replace('\n', ' '));
        }
        out.flush();
    }

    private static List<Seen> inOtherJvm(Scenario scenario, NodeCode.@Nullable Plant plant)
            throws IOException, InterruptedException {
        Path folder = TemporaryFiles.folder("raft-self-check");
        Path file = folder.resolve("scenario.json");
        Path output = folder.resolve("digests");
        Path bug = folder.resolve("bug.json");
        try {
            ScenarioFile.write(file, scenario, Showed.NOTHING);
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(
                    List.of(
                            "-XX:+UnlockExperimentalVMOptions",
                            "-XX:hashCode=2",
                            "-Xint",
                            "-XX:+UseSerialGC",
                            "-cp",
                            System.getProperty("java.class.path"),
                            SelfCheck.class.getName(),
                            file.toString()));
            if (plant != null) {
                JsonMapper.shared().writeValue(bug, plant.bug());
                command.add(bug.toString());
                command.add(plant.sourceRoot().toString());
            }
            Process process =
                    new ProcessBuilder(command)
                            .redirectOutput(output.toFile())
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            if (process.waitFor() != 0) {
                throw new IOException("the second JVM failed; its output is above");
            }
            List<Seen> seen = new ArrayList<>();
            for (String line : Files.readAllLines(output, StandardCharsets.UTF_8)) {
                int space = line.indexOf(' ');
                seen.add(
                        new Seen(
                                Long.parseUnsignedLong(line.substring(0, space), 16),
                                line.substring(space + 1)));
            }
            return seen;
        } finally {
            Files.deleteIfExists(file);
            Files.deleteIfExists(output);
            Files.deleteIfExists(bug);
            Files.deleteIfExists(folder);
        }
    }

    /**
     * Entry point of the second JVM. The arguments are a scenario file and, optionally, the file of
     * a planted bug and the root of the node's sources.
     */
    public static void main(String[] args) throws IOException {
        NodeCode code =
                args.length < 3
                        ? NodeCode.right()
                        : NodeCode.planted(PlantedBug.named(args[1]), Path.of(args[2]));
        printDigests(
                ScenarioFile.read(Path.of(args[0])),
                code,
                new PrintWriter(System.out, false, StandardCharsets.UTF_8));
    }
}
