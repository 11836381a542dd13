package raft.harness.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultPlan;

import java.time.Duration;
import java.util.List;

final class SettingsTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final RequestedSettings NOTHING = faults(null);

    /** An election takes 20 s, and a write 1 s. */
    private static final ClusterSpeed SLOW = new ClusterSpeed(20_000, 1_010, 0.98);

    private static RequestedSettings faults(String names) {
        return new RequestedSettings(
                new RequestedSettings.Clients(null, null, null, null, Duration.ZERO, null),
                new RequestedSettings.Faults(names, null, null, null, null, null),
                null,
                null);
    }

    private static Settings of(RequestedSettings requestedSettings, SubjectRunDefaults policy) {
        return Settings.of(requestedSettings, policy, NODES, 7);
    }

    private static String words(Settings settings) {
        return String.join(" ", settings.words(null));
    }

    @ParameterizedTest
    @CsvSource({", 100, 20", "kill, 100, 20", "storm, 100, 20", "none, 200, 10"})
    void storeWithFaultsGetsFewerRequestsFromMoreClients(String names, double rate, int clients) {
        assertThat(of(faults(names), SubjectRunDefaults.STORE).load())
                .isEqualTo(new Load("register", rate, clients, Duration.ofMillis(500)));
    }

    @Test
    void programInRealTimeGetsAStormIfItHasThreeNodes() {
        Settings three = of(NOTHING, SubjectRunDefaults.REAL_TIME_PROGRAM);
        Settings two =
                Settings.of(NOTHING, SubjectRunDefaults.REAL_TIME_PROGRAM, NODES.subList(0, 2), 7);

        assertThat(three.isUnaskedStorm()).isTrue();
        assertThat(three.load().clients()).isEqualTo(40);
        assertThat(two.faults().names()).isEqualTo(SubjectRunDefaults.USUAL_FAULTS);
        assertThat(of(faults("storm"), SubjectRunDefaults.REAL_TIME_PROGRAM).isUnaskedStorm())
                .isFalse();
    }

    @Test
    void scenarioComesBackUnchanged() {
        Scenario saved = Scenario.ofSeed(11, 8_000);
        Settings settings =
                Settings.of(
                        NOTHING.repeating(saved),
                        SubjectRunDefaults.PROGRAM,
                        Scenario.members(saved.options()),
                        11);

        assertThat(settings.scenario(saved.options(), settings.plan())).isEqualTo(saved);
    }

    @Test
    void slowClusterChangesAllThatWasLeftOpen() {
        Settings first = of(faults("partition,kill"), SubjectRunDefaults.STORE);
        Settings adapted = first.adaptedTo(SLOW);

        assertThat(String.join(" ", adapted.changesSince(first)))
                .isEqualTo(
                        "--timeout 4.5s --rate 0.9 --workload register:keys=1 --fault-length 54s"
                                + " --time-limit 218s");
        assertThat(words(adapted))
                .isEqualTo(
                        "--workload register:keys=1 --faults partition,kill --time-limit 218s"
                                + " --rate 0.9 --concurrency 20 --seed 7 --timeout 4500ms"
                                + " --fault-length 54s");
    }

    @Test
    void slowClusterChangesNothingThatWasAsked() {
        RequestedSettings all =
                new RequestedSettings(
                        new RequestedSettings.Clients(
                                "set", 50.0, 3, Duration.ofSeconds(1), Duration.ZERO, null),
                        new RequestedSettings.Faults(
                                "kill", Duration.ofSeconds(9), null, null, null, null),
                        Duration.ofSeconds(10),
                        null);
        Settings settings = of(all, SubjectRunDefaults.STORE);

        assertThat(settings.adaptedTo(SLOW)).isEqualTo(settings);
    }

    @Test
    void fastClusterChangesNothing() {
        Settings settings = of(NOTHING, SubjectRunDefaults.STORE);

        assertThat(settings.adaptedTo(new ClusterSpeed(1_500, 20, 200))).isEqualTo(settings);
    }

    @Test
    void savedPlanKeepsTheLengthOfItsFaults() {
        FaultPlan plan = Scenario.ofSeed(11, 8_000).plan();
        Settings adapted =
                of(NOTHING.withPlan(plan, null), SubjectRunDefaults.STORE).adaptedTo(SLOW);

        assertThat(adapted.faults().length()).isNull();
        assertThat(words(adapted)).doesNotContain("--faults");
    }

    @Test
    void faultsThatDoNotFitIntoTheTimeLimitAreNotAnnounced() {
        RequestedSettings open = faults("partition,kill");
        Settings first =
                of(
                        new RequestedSettings(
                                open.clients(), open.faults(), Duration.ofSeconds(40), null),
                        SubjectRunDefaults.STORE);
        Settings adapted = first.adaptedTo(SLOW);

        assertThat(adapted.changesSince(first)).doesNotContain("--fault-length");
        assertThat(adapted.whyShorterFaults()).contains("shorter than 54s", "--time-limit 218s");
        assertThat(of(open, SubjectRunDefaults.STORE).adaptedTo(SLOW).whyShorterFaults()).isEmpty();
    }
}
