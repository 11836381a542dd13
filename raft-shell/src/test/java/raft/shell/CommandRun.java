package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import raft.harness.explain.report.FaultFile;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs {@code ./raft} in a separate process. The results go into the test's folder. */
final class CommandRun {
    static final Path HOME = Path.of("..").toAbsolutePath().normalize();
    private static final long PATIENCE_MINUTES = 3;

    /** A search with its shrinking and its experiments can take four minutes on any machine. */
    static final long SEARCH_MINUTES = 10;

    private final Path folder;
    private final Process process;

    private CommandRun(Path folder, Process process) {
        this.folder = folder;
        this.process = process;
    }

    /** Skips the test if no Docker engine answers. */
    static void requireContainers() {
        try (Engine engine = Engine.connect()) {
            System.out.println("containers: engine " + engine);
        } catch (EngineException e) {
            System.out.println("SKIPPED the tests on containers:  " + e.getMessage());
            abort(e.getMessage());
        }
    }

    /** Starts {@code ./raft test --store FOLDER/runs WORDS}. */
    static CommandRun test(Path folder, List<String> environment, String... words)
            throws IOException {
        List<String> all =
                new ArrayList<>(List.of("test", "--store", folder.resolve("runs").toString()));
        all.addAll(List.of(words));
        return start(folder, environment, all);
    }

    /**
     * Runs {@code test} with these options and returns its results. Checks that no container is
     * left behind. The command runs in this JVM, which saves several seconds of processor time.
     *
     * @param status the expected exit status
     * @param more options that may contain spaces
     */
    static JsonNode results(Path folder, int status, String options, String... more)
            throws Exception {
        List<String> words = new ArrayList<>(List.of(("test --output json " + options).split(" ")));
        words.addAll(List.of(more));
        Commands.Ended ended =
                new Commands(folder.resolve("runs")).run(words.toArray(String[]::new));
        assertThat(ended.status()).as("%s%n%s", ended.err(), ended.out()).isEqualTo(status);
        JsonNode results = JsonMapper.shared().readTree(ended.out());
        assertThat(containers(Path.of(results.get("run").asString()))).as("left behind").isEmpty();
        // This output shows how close the run came to "not enough evidence".
        System.out.println(options + ": " + results.get("gates").findValuesAsString("words"));
        return results;
    }

    /** Returns the options from which a replay of this run takes its nodes. */
    static String savedOptions(JsonNode results) {
        JsonNode test = new SavedRun(Path.of(results.get("run").asString())).test();
        return String.join(
                " ", test.at("/source/arguments").valueStream().map(JsonNode::asString).toList());
    }

    /**
     * Writes a plan that kills the only node after 500 ms and keeps it down until the workload
     * ends. No client can then overwrite a lost value, so the final reads always show the loss.
     */
    static String killUntilTheEnd(Path folder, String node) throws IOException {
        String plan =
                """
                {"schema": 3, "faults": [{"id": 1, "kind": "kill-one", "order": ["%s"],
                  "startMillis": 500, "endMillis": 60000}]}
                """;
        return Files.writeString(folder.resolve("kill.json"), plan.formatted(node)).toString();
    }

    /**
     * Checks that each fault is proven active and proven healed. The exceptions are a pause of a
     * node that is already dead, and a wrong clock that a dead or frozen node could not read.
     */
    static void assertEachFaultIsProven(JsonNode results) {
        for (JsonNode fault : results.get("faults")) {
            if (fault.get("injectEvidence")
                    .toString()
                    .contains("cannot be frozen, container is exited")) {
                assertThat(fault.get("injected").asString()).as("%s", fault).isEqualTo("skipped");
                continue;
            }
            if (!isSkewOfAbsentNode(fault, results)) {
                assertThat(fault.get("injected").asString()).as("%s", fault).isEqualTo("installed");
            }
            assertThat(fault.get("healed").asString()).as("%s", fault).isEqualTo("installed");
        }
    }

    /** Returns whether another fault held a node of this skew while it waited for its proof. */
    private static boolean isSkewOfAbsentNode(JsonNode fault, JsonNode results) {
        Map<String, FaultEffect> effects = FaultFile.read(Path.of(results.get("run").asString()));
        FaultEffect own = effects.get(name(fault));
        return own != null
                && own.skew() != null
                && results.get("faults")
                        .valueStream()
                        .filter(other ->
                                other.get("askedMillis").asLong()
                                        <= fault.get("installedMillis").asLong())
                        .filter(other ->
                                other.get("healedMillis").asLong()
                                        >= fault.get("askedMillis").asLong())
                        .anyMatch(other ->
                                !Collections.disjoint(
                                        effects.get(name(other)).nodes(), own.skew().nodes()));
    }

    private static String name(JsonNode fault) {
        return ActiveFault.name(fault.get("kind").asString(), fault.get("id").asLong());
    }

    /** Returns the containers of this run only, because other runs may be active. */
    List<String> containers() throws IOException, InterruptedException {
        return containers(runFolder());
    }

    private static List<String> containers(Path run) throws IOException, InterruptedException {
        return lines(
                "docker",
                "ps",
                "-a",
                "--filter",
                "label=raftlab.run=" + runId(run),
                "--format",
                "{{.Names}}");
    }

    /**
     * @param environment variables as NAME=VALUE
     */
    static CommandRun start(Path folder, List<String> environment, List<String> words)
            throws IOException {
        return start(folder, Path.of(""), environment, words);
    }

    /**
     * Runs lines in a shell whose runs are in {@code project}/histories, and goes on after errors.
     */
    static Commands.Ended shell(Path project, String lines) throws IOException {
        Files.writeString(project.resolve("raft.options"), "");
        return Commands.inFolder(project, List.of("shell", "--keep-going", "-c", lines));
    }

    /** Runs the command in a working folder. */
    static CommandRun start(Path folder, Path working, List<String> environment, List<String> words)
            throws IOException {
        Files.createDirectories(folder);
        List<String> command = new ArrayList<>(List.of(HOME.resolve("raft").toString()));
        command.addAll(words);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(working.toAbsolutePath().toFile());
        // Everything is already built, and a second build would disturb the one that runs this
        // test.
        builder.environment().put("RAFT_NO_BUILD", "1");
        for (String one : environment) {
            int equals = one.indexOf('=');
            builder.environment().put(one.substring(0, equals), one.substring(equals + 1));
        }
        builder.redirectError(folder.resolve("err.txt").toFile());
        builder.redirectOutput(folder.resolve("out.txt").toFile());
        return new CommandRun(folder, builder.start());
    }

    /** Sends a line to the process's standard input. */
    void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    long pid() {
        return process.pid();
    }

    int awaitEnd() throws InterruptedException {
        return awaitEnd(PATIENCE_MINUTES);
    }

    int awaitEnd(long minutes) throws InterruptedException {
        assertThat(process.waitFor(minutes, TimeUnit.MINUTES)).as("ends in time").isTrue();
        return process.exitValue();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM, which is handled like Ctrl-C. */
    void interrupt() {
        process.destroy();
    }

    /** Kills the process, like {@code kill -9}. */
    void kill() throws InterruptedException {
        process.destroyForcibly();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
    }

    String out() throws IOException {
        return Files.readString(folder.resolve("out.txt"));
    }

    String err() throws IOException {
        return Files.readString(folder.resolve("err.txt"));
    }

    /** Returns everything that the process has printed so far. */
    String said() {
        try {
            return out() + err();
        } catch (IOException e) {
            return ""; // The process is in the middle of writing a multi-byte character.
        }
    }

    JsonNode json() throws IOException {
        return JsonMapper.shared().readTree(out());
    }

    /** Returns the run's folder. Waits until it exists. */
    Path runFolder() throws IOException, InterruptedException {
        // Keep the files that the wait finds. Searching again could fail while the run renames
        // files.
        List<Path> files = new ArrayList<>();
        await("run folder", () -> files.addAll(found("test.json")));
        return files.getFirst().getParent();
    }

    /** Returns the run's id, which is in the names and labels of its containers. */
    String runId() throws IOException, InterruptedException {
        return runId(runFolder());
    }

    private static String runId(Path run) throws IOException {
        return JsonMapper.shared()
                .readTree(Files.readString(run.resolve("test.json")))
                .get("run")
                .asString();
    }

    /** Returns the history recorded so far, or "". */
    String history() {
        try {
            List<Path> found = found("history.jsonl");
            return found.isEmpty()
                    ? ""
                    : Files.readString(found.getFirst(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    private List<Path> found(String name) {
        try (Stream<Path> all = Files.walk(folder.resolve("runs"))) {
            return all.filter(path -> path.endsWith(name) && !path.toString().contains("latest"))
                    .toList();
        } catch (IOException | java.io.UncheckedIOException e) {
            return List.of();
        }
    }

    /** Waits until a condition is true. Fails after three minutes or if the process ends. */
    void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(PATIENCE_MINUTES);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline || !process.isAlive()) {
                throw new AssertionError("no " + what + ": " + err() + out());
            }
            Thread.sleep(50);
        }
    }

    /** Runs a program and returns its output. The program must end with status 0. */
    static List<String> lines(String... command) throws IOException, InterruptedException {
        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
        program.getOutputStream().close();
        List<String> lines = program.inputReader().lines().toList();
        assertThat(program.waitFor()).as("%s: %s", List.of(command), lines).isZero();
        return lines;
    }
}
