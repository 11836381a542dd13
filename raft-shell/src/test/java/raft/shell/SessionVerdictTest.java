package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.SavedRun;
import raft.shell.live.News;
import raft.shell.live.Session;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The verdict, the faults and the report that a cluster of the shell gets when it ends. */
@Tag("slow")
final class SessionVerdictTest {
    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private final List<String> announced = new CopyOnWriteArrayList<>();
    private Session session;

    @BeforeEach
    void open() {
        session = new Session(folder, this::hear);
    }

    private void hear(News news) {
        if (news.topic() == News.Topic.VERDICT) {
            announced.add(news.words());
        }
    }

    @AfterEach
    void close() {
        session.close();
    }

    private int type(String line) {
        PrintWriter writer = new PrintWriter(out, true);
        return Verbs.engine(session, writer, writer).script(List.of(line), true, false);
    }

    /** Types a line, leaves the shell, and returns the files of its cluster. */
    private SavedRun after(String line) {
        type(line);
        Path run = session.cluster().folder();
        session.close();
        return new SavedRun(run);
    }

    private static String verdict(SavedRun run) {
        return run.resultsJson().path("verdict").asString();
    }

    @Test
    void aSessionEndsWithItsVerdictItsFaultsAndAReport() {
        SavedRun run = after("up sim --seed 7; put x 1; kill n1; start n1; partition leader");

        assertThat(verdict(run)).isEqualTo("valid");
        JsonNode faults = run.resultsJson().path("faults");
        assertThat(faults.findValuesAsString("kind")).containsExactly("kill", "partition");
        assertThat(faults.findValuesAsString("injected")).containsOnly("installed");
        assertThat(faults.findValuesAsString("healed")).containsExactly("installed", "never");
        assertThat(run.resultsJson().path("leaders").findValuesAsString("leader")).contains("n4");
        assertThat(run.folder().resolve("report.html")).content().contains("not healed");
        assertThat(run.folder().resolve("raft.jsonl")).content().contains("leader");
        assertThat(new Commands(folder).run("history", "list").out())
                .containsPattern("valid .* kill,part");
        assertThat(announced)
                .containsExactly(
                        "the cluster is down: VALID (1 operation, 2 faults)",
                        "its report is " + run.folder().resolve("report.html"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait 1s", "partition majority; put x 1 --node n1 --timeout 100ms"})
    void aSessionWithoutASuccessIsNotValid(String line) {
        assertThat(verdict(after("up sim --seed 7; " + line))).isEqualTo("insufficient-evidence");
    }

    @Test
    void whatTheUserDoesOnPurposeAccusesNoNode() {
        SavedRun run =
                after(
                        "up sim --seed 7; put x 1; get x --read stale; get; transfer n2; disk n1"
                                + " log-missing; workload register; wait 200ms; kill n1,n2,n3; wait"
                                + " 700ms");

        assertThat(verdict(run)).isEqualTo("valid");
        // A request to Raft does not stay active.
        assertThat(run.resultsJson().at("/faults/0/healed").asString()).isEqualTo("installed");
    }

    @Test
    void timeInWhichTheUserSendsNothingIsNoOutage() {
        SavedRun run = after("up sim --seed 7; put x 1; wait 5s; put x 2; wait 5s");

        assertThat(run.resultsJson().at("/availability/longestUnavailableMillis").asLong())
                .isLessThan(1_000);
    }

    @Test
    void whatAChangeInThePastHasReplacedIsNotInTheResults() {
        SavedRun run =
                after(
                        "up sim --seed 7; put x 1; branch a; step; kill n1; put x 2; branch a; get"
                                + " x");

        assertThat(run.resultsJson().path("operations").asLong()).isEqualTo(2);
        assertThat(run.test().path("faults")).isEmpty();
    }

    @Test
    void aViolationCountsEvenIfTheUserWentBackAndChangedThePast() {
        SavedRun run =
                after(
                        "up sim --seed 4 --bug L1; put x old; partition leader; wait term>=2; wait"
                                + " 150ms; put x new --node n1; get x --node n4; goto 1; get y");

        assertThat(verdict(run)).as("%s", out).isEqualTo("violation");
        Commands.Ended why = new Commands(folder).run("why");
        assertThat(why.status()).isOne();
        assertThat(why.out()).contains("n4", "reads are linearizable", "you went back in time");
    }

    @Test
    void theBeginningOfARunThatFailsIsNotValid() {
        SavedRun run = after("load 1 --bug L1 --time-limit 10s --workload register; goto 1s");

        assertThat(run.results().whyNotValid())
                .singleElement()
                .asString()
                .contains("the loaded run fails");
    }

    @Test
    @NeedsPrograms("python3")
    void aProgramThatSavesNothingIsNotBlamedForWhatARestartLost() {
        SavedRun run =
                after("up --bin ../examples/store.py --nodes 1; put 1 1; kill n1; start n1; get 1");

        assertThat(verdict(run)).isEqualTo("insufficient-evidence");
        assertThat(run.results().whyNotValid())
                .singleElement()
                .asString()
                .contains("fault 1 restarted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"up sim", "load 42 --time-limit 1s", "tour first-steps"})
    void aVerbThatReplacesTheClusterSaysSoAndNamesItsReport(String line) {
        type("up sim --seed 7; put x 1");
        Path report = session.cluster().folder().resolve("report.html");

        assertThat(type(line)).isZero();

        assertThat(announced)
                .containsExactly(
                        "the previous cluster is down: VALID (1 operation, 0 faults)",
                        "its report is " + report);
    }

    @Test
    void theScriptHasTheWholeLineThatStartedTheCluster() {
        SavedRun run = after("up sim --seed 7; put x 'a b'; kill n1");

        Path script = run.folder().resolve("session.raft");
        assertThat(run.resultsJson().path("repeat").asString())
                .endsWith("raft replay " + run.folder());
        assertThat(script).content().endsWith("--seed 7\nput x 'a b'\nkill n1\n");
    }

    @Test
    void downKeepsItsExitStatusAndItsJson() {
        assertThat(type("up sim --seed 7 --output json; down --output json")).isZero();

        JsonNode down = JsonMapper.shared().readTree(out.toString().lines().toList().getLast());
        assertThat(down.propertyNames()).containsExactly("run");
        assertThat(Path.of(down.path("run").asString(), "results.json")).exists();
    }
}
