package raft.harness.virtual.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.plan.Keyed;
import raft.harness.plan.Scenario;
import raft.harness.run.PlantedBug;
import raft.harness.search.SelfCheck;
import raft.harness.search.Shrinker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Tests whole simulated runs: the correct node, planted bugs, and repeatability. */
@Execution(ExecutionMode.CONCURRENT)
final class SimulationTest {
    private static final Path SOURCES = Path.of("../raft-node/src/main/java");

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 9})
    void correctNodeBreaksNoRule(long seed) {
        SimRun.Result result = SimRun.run(Scenario.ofSeed(seed, 60_000), NodeCode.right(), null);
        assertThat(result.judgment().words()).as("./raft replay %d", seed).isEmpty();
        assertThat(result.operationCount()).isGreaterThan(500);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"C5", "C6", "C8", "E1", "E12", "L1", "L2", "P1", "P6", "R2", "T6", "V1"})
    @Tag("slow")
    void plantedBugIsCaughtWithinAFewSeeds(String id) throws IOException {
        NodeCode code = NodeCode.planted(PlantedBug.named(id), SOURCES);
        assertThat(IntStream.rangeClosed(1, 20))
                .anyMatch(seed -> SimRun.run(Scenario.ofSeed(seed, 60_000), code, null).failed());
    }

    @Test
    @Tag("slow")
    void sameScenarioGivesTheSameEventsHereAndInAnotherJvm() throws Exception {
        assertThat(SelfCheck.check(Scenario.ofSeed(5, 10_000), NodeCode.right())).isEmpty();
    }

    /**
     * {@link SelfCheck} repeats a run in another JVM, and must notice if the runs differ. The
     * planted code depends on an identity hash code.
     *
     * <p>That hash code is 1 for every object in the other JVM (-XX:hashCode=2), and random in this
     * one. So the two runs certainly differ.
     */
    @Test
    @Tag("nightly")
    void plantedDifferenceBetweenJvmsIsFound() throws Exception {
        // Copy the planted bug K1 under a new name, to check that a user-defined bug also reaches
        // the other JVM.
        PlantedBug known = PlantedBug.named("K1");
        var mine = new PlantedBug("mine", "", known.file(), known.find(), known.replace());
        NodeCode code = NodeCode.planted(mine, SOURCES);
        assertThat(SelfCheck.check(Scenario.ofSeed(5, 10_000), code))
                .startsWith("in another JVM: event ");
    }

    /** Each row has a planted bug and the rule that must find it. */
    @ParameterizedTest
    @CsvSource({
        "E4,election (§5.2)",
        "E9,election timer (§5.2)",
        "R7,acknowledged (Figure 2)",
        "M14,but without the others",
        "P21,believes that its log ended"
    })
    @Tag("nightly")
    void subtleBugIsFoundByItsRule(String id, String rule) throws IOException {
        NodeCode code = NodeCode.planted(PlantedBug.named(id), SOURCES);
        assertThat(
                        IntStream.rangeClosed(1, 150)
                                .mapToObj(seed ->
                                        SimRun.run(Scenario.ofSeed(seed, 60_000), code, null))
                                .filter(SimRun.Result::failed)
                                .findFirst())
                .hasValueSatisfying(result -> assertThat(result.judgment().words()).contains(rule));
    }

    @Test
    void comparisonNamesTheFirstDifferentEvent() {
        List<String> words = new ArrayList<>(Set.of("a", "b", "c", "d", "e", "f", "g", "h"));
        List<SelfCheck.Seen> first = new ArrayList<>();
        List<SelfCheck.Seen> second = new ArrayList<>();
        long digest = 1;
        for (String word : words) {
            digest = Keyed.mix(digest ^ word.charAt(0));
            first.add(new SelfCheck.Seen(digest, word));
        }
        digest = 1;
        for (String word : words.reversed()) {
            digest = Keyed.mix(digest ^ word.charAt(0));
            second.add(new SelfCheck.Seen(digest, word));
        }
        assertThat(SelfCheck.difference(first, second)).startsWith("event 1 differs: ");
        assertThat(SelfCheck.difference(first, first)).isEmpty();
        assertThat(SelfCheck.difference(first, first.subList(0, 3))).contains("8 events");
    }

    @Test
    @Tag("slow")
    void minimisedScenarioStillFailsAfterSavingAndLoading() throws IOException {
        NodeCode code = NodeCode.planted(PlantedBug.named("C8"), SOURCES);
        Scenario scenario = Scenario.ofSeed(1, 60_000);
        SimRun.Result first = SimRun.run(scenario, code, null);
        List<Scenario> steps = new ArrayList<>();
        Scenario small =
                Shrinker.smallest(
                        scenario,
                        code,
                        5,
                        () -> false,
                        (smaller, _) -> steps.add(smaller),
                        (_, _) -> {});
        assertThat(steps).endsWith(small);
        assertThat(small.plan().faults().size()).isLessThan(scenario.plan().faults().size());
        Path file = folder.resolve("scenario.json");
        ScenarioFile.write(file, small, Showed.NOTHING);
        assertThat(ScenarioFile.read(file)).isEqualTo(small);
        SimRun.Result again = SimRun.run(ScenarioFile.read(file), code, null);
        assertThat(again.judgment().rule()).isEqualTo(first.judgment().rule());
    }

    @Test
    void badScenarioFileGivesOneSentence() throws IOException {
        Path file = Files.writeString(folder.resolve("bad.json"), "{\"schema\":1}");
        assertThatThrownBy(() -> ScenarioFile.read(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("bad.json is not a test case of schema 2");
    }

    @Test
    void randomKeysDependOnlyOnTheirArguments() {
        long key = Keyed.key(42, Keyed.Purpose.NETWORK, 1, 2, 3);
        assertThat(Keyed.key(42, Keyed.Purpose.NETWORK, 1, 2, 3)).isEqualTo(key);
        assertThat(Keyed.key(42, Keyed.Purpose.NETWORK, 2, 1, 3)).isNotEqualTo(key);
        assertThat(Keyed.key(42, Keyed.Purpose.DISK, 1, 2, 3)).isNotEqualTo(key);
        for (int i = 0; i < 1000; i++) {
            assertThat(Keyed.below(Keyed.mix(i), 7)).isBetween(0, 6);
        }
    }
}
