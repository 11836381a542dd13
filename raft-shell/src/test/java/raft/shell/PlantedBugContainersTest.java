package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;

/** One run with a planted bug on real containers: its results and its report. */
@Tag("containers")
final class PlantedBugContainersTest {
    private static CommandRun run;

    /**
     * With this bug, a leader answers reads without a quorum. A stale read is only possible if a
     * new leader is elected before the old one steps down. One partition does not always cause
     * that, so the leader is cut off repeatedly, until the running test reports a violation.
     */
    @BeforeAll
    static void runUntilTheBugIsFound(@TempDir Path folder) throws Exception {
        CommandRun.requireContainers();
        String options =
                "--seed 5 --time-limit 150s --output json --rate 400 --concurrency 20"
                        + " --faults partition-leader-alone --bug L1";
        run = CommandRun.test(folder, List.of(), options.split(" "));
        run.await("violation", () -> run.said().contains("VIOLATION at event"));
        run.interrupt();

        assertThat(run.awaitEnd()).as(run.said()).isEqualTo(1);
        assertThat(run.containers()).as("left behind").isEmpty();
    }

    @Test
    void staleReadIsReportedWithTheOperationsConcerned() throws Exception {
        JsonNode results = run.json();

        assertThat(results.get("verdict").asString()).isEqualTo("violation");
        assertThat(results.get("linearizability").asString()).isEqualTo("violation");
        assertThat(results.get("explanation").asString()).contains("read");
        assertThat(results.get("counterexample").size()).isGreaterThan(1);
    }

    /** This report has the logs of real nodes. {@link ReportInBrowserTest} tests the details. */
    @Test
    @Tag("browser")
    void aPersonZoomsSearchesAndClicksTheFailingOperation() throws Exception {
        try (Browser browser = Browser.require()) {
            String url = run.runFolder().toRealPath().resolve("report.html").toUri().toString();
            browser.media("", false);
            browser.size(1280, 900);
            browser.open(url);
            assertThat(browser.text(".verdict")).isEqualTo("Violation");
            assertThat(browser.text(".facts")).contains("cluster containers").contains("L1");
            assertThat(browser.text("#why")).contains("read");

            // Zoom.
            browser.find("#fit").click();
            double whole = browser.number("raft.view.to - raft.view.from");
            browser.find("#in").click();
            assertThat(browser.number("raft.view.to - raft.view.from")).isLessThan(whole * 0.6);
            browser.find("#fit").click();

            // Search.
            browser.find("#search").sendKeys("f:read", Keys.ENTER);
            browser.until("/^1 of /.test(document.getElementById('matches').textContent)");
            assertThat(browser.text("#selected")).contains("read");
            // A contradiction may end with a cas, so choose its last read.
            long read =
                    Math.round(
                            browser.number(
                                    "raft.accused.findLast(i => raft.matches().some(n =>"
                                            + " raft.indexOf(n) === i))"));

            // The failing operation, and what the nodes logged around it.
            browser.find("#failing").click();
            browser.until("raft.view.to - raft.view.from < " + whole);
            // A read may be narrower than a pixel, so zoom in before the click.
            browser.value("raft.zoomTo(" + read + ")");
            browser.clickOperation(String.valueOf(read));
            assertThat(browser.text("#selected"))
                    .contains("part of the contradiction")
                    .contains("read");
            browser.find("#fit").click();
            browser.until("document.getElementById('loglist').children.length > 0");
            assertThat(browser.find("#logs").isDisplayed()).isTrue();
            assertThat(browser.text("#loglist")).containsPattern("\\bn[1-5]\\b");
            browser.picture("report-containers");

            // The page requested only its own file and reported no errors.
            assertThat(browser.requests())
                    .filteredOn(asked -> !asked.startsWith("data:") && !asked.startsWith("blob:"))
                    .isNotEmpty()
                    .allMatch(asked -> asked.equals(url));
            assertThat(browser.complaints()).isEmpty();
        }
    }
}
