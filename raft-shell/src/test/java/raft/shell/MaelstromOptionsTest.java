package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Scenario;
import raft.harness.virtual.sim.ScenarioFile;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Each option of Maelstrom's test command has its effect. */
@Timeout(300)
@Tag("slow")
final class MaelstromOptionsTest {
    private static final String RAFT =
            "-w lin-kv --bin ../examples/raft.py --time-limit 12 --rate 20 --seed 1 ";

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({"constant, 10, 10", "uniform, 15, 20", "exponential, 30, 1000"})
    @NeedsPrograms("python3")
    void latencyHasItsMeanAndItsDistribution(String distribution, double leastMax, double mostMax)
            throws IOException {
        test(0, RAFT + "--node-count 3 --faults none --latency 10 --latency-dist " + distribution);

        DoubleSummaryStatistics millis =
                Files.readAllLines(folder.resolve("latest/messages.jsonl")).stream()
                        .map(JsonMapper.shared()::readTree)
                        .filter(line ->
                                line.at("/message/body/type").asString("").startsWith("append"))
                        .mapToDouble(line ->
                                line.at("/arrives/0").asDouble() - line.path("sent").asDouble())
                        .summaryStatistics();
        assertThat(millis.getAverage()).isBetween(8.0, 12.0);
        assertThat(millis.getMax()).isBetween(leastMax - 0.01, mostMax + 0.01);
    }

    @Test
    @NeedsPrograms("python3")
    void keysNamesAndThePaceOfFaultsAreThoseOfTheCommandLine() throws IOException {
        Files.writeString(folder.resolve("nodes"), "oak\r\nelm\r\n");
        Commands.Ended ended =
                test(
                        0,
                        RAFT
                                + "--key-count 1 --max-writes-per-key 3 --nemesis partition"
                                + " --nemesis-interval 1.5 --consistency-models strict-serializable"
                                + " --max-txn-length 4 --topology grid --no-ssh --logging-json"
                                + " --leave-db-running --username root -n ash --nodes-file "
                                + folder.resolve("nodes"));

        Path run = folder.resolve("latest").toRealPath();
        var history = HistoryReader.read(run.resolve("history.jsonl"));
        assertThat(history.header().nodes()).containsExactlyInAnyOrder("oak", "elm", "ash");
        // After the time limit, each key gets one more write.
        List<HistoryEvent> writes =
                history.events().stream()
                        .filter(event -> event.timeNanos() < 12_000_000_000L)
                        .filter(event ->
                                event.type() == HistoryEvent.Type.INVOKE
                                        && event.f().matches("write|cas"))
                        .toList();
        Map<?, Long> perKey =
                writes.stream()
                        .collect(Collectors.groupingBy(HistoryEvent::key, Collectors.counting()));
        assertThat(perKey.values()).hasSizeGreaterThan(3).allMatch(count -> count <= 3);
        assertThat(writes)
                .map(event -> Long.valueOf(event.key().toString()))
                .as("one key at a time")
                .isSorted();
        JsonNode results = JsonMapper.shared().readTree(ended.out());
        assertThat(results.path("faults").size()).isGreaterThanOrEqualTo(3);
        assertThat(new SavedRun(run).test().path("repeat").asString())
                .contains("--nodes oak,elm,ash", "--nemesis-interval 1.5", "keys=1,writes=3");

        assertThat(members(run.resolve(ScenarioFile.NAME))).containsExactly("oak", "elm", "ash");
    }

    @Test
    @NeedsPrograms("python3")
    void replayHasTheNodesOfNodeCountAlsoInOlderFiles() throws IOException {
        test(
                0,
                "--bin ../examples/raft.py --time-limit 4 --rate 20 --seed 1 --node-count 3"
                        + " --nemesis pause");
        Path file = folder.resolve("latest").resolve(ScenarioFile.NAME);
        assertThat(members(file)).containsExactly("n0", "n1", "n2");

        JsonNode older = JsonMapper.shared().readTree(file);
        older.withObject("/options").remove("names");
        assertThat(members(Files.writeString(file, older.toString())))
                .containsExactly("n0", "n1", "n2");
    }

    private static List<String> members(Path scenario) throws IOException {
        return Scenario.members(ScenarioFile.read(scenario).options());
    }

    @ParameterizedTest
    @CsvSource({"0.01", "10s"})
    @NeedsPrograms("python3")
    void intervalThatEarlierReleasesAcceptedStillWorks(String interval) {
        test(
                0,
                "--bin ../examples/raft.py --time-limit 2 --rate 50 --seed 1 --faults none"
                        + " --nemesis-interval "
                        + interval);
    }

    @Test
    @NeedsPrograms("python3")
    void availabilityIsAViolationOnlyIfRequestsWereNotServed() {
        test(
                0,
                "--bin ../examples/store.py --node-count 1 --time-limit 1 --rate 100 --timeout 1m"
                        + " --availability total");
        test(0, RAFT + "--node-count 3 --availability 0.5");

        // The first requests arrive before there is a leader.
        test(1, RAFT + "--node-count 3 --availability total");

        assertThat(new Commands(folder).run("why").out())
                .contains("--availability asks for 100 %")
                .doesNotContain("First wrong step");

        Commands.Ended replay = new Commands(folder).run("replay");
        assertThat(replay.status()).as(replay.out() + replay.err()).isOne();
        assertThat(replay.out()).contains("CAME BACK");
    }

    @Test
    void testCountRunsConsecutiveSeedsAndStopsAtTheFirstFailure() {
        String simulated = "--cluster sim --seed 1 --test-count 3 ";

        assertThat(test(0, simulated + "--time-limit 2s --faults none").out().lines())
                .map(line ->
                        JsonMapper.shared()
                                .readTree(line)
                                .path("run")
                                .asString()
                                .replaceFirst(".*-(\\d+)$", "$1"))
                .containsExactly("1", "2", "3");
        assertThat(
                        test(
                                        1,
                                        simulated
                                                + "--time-limit 20s --bug L1 --faults"
                                                + " partition-leader-alone")
                                .out())
                .hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --availability 99        | write total, or a number from 0 to 1
                    --latency-dist normal    | EXPONENTIAL
                    --latency -1             | must not be negative
                    --nemesis-interval 0     | must be more than 0
                    --test-count 0           | must be at least 1
                    --key-count 0            | a number from 1 to 1000
                    --nodes a,c1             | '''c1'' cannot name a node'
                    --nodes-file nowhere     | cannot read nowhere
                    """)
    void badValueIsRefused(String option, String words) {
        assertThat(test(254, RAFT + option).err()).contains(words);
    }

    private Commands.Ended test(int status, String options) {
        Commands.Ended ended =
                new Commands(folder).run(("test --output json " + options).split(" ", -1));
        assertThat(ended.status()).as("%s%n%s", ended.err(), ended.out()).isEqualTo(status);
        return ended;
    }
}
