package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.RunList;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Questions to a history in the report. */
@Tag("browser")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FilterInBrowserTest {
    private static final String STALE_READ = "../histories/corpus/bad/docker-L1-stale-read.jsonl";
    private static final String TWO_HOLDERS = "../histories/corpus/bad/docker-X2-two-holders.jsonl";

    private Browser browser;
    private Path root;
    private String questions;
    private String violation;
    private String longLabels;
    private String manyFaults;
    private String withMessages;

    @BeforeAll
    void writeReports(@TempDir Path folder) throws IOException {
        browser = Browser.require();
        root = folder;
        var commands = new Commands(root);
        FilterCase.importHistory(commands);
        questions = latestReport();
        commands.run("history", "import", STALE_READ, "--name", "stale");
        violation = latestReport();
        commands.run("history", "import", TWO_HOLDERS, "--name", "holders");
        longLabels = latestReport();
        commands.simulate("--time-limit 60s --rate 50 --seed 4 --fault-length 1s");
        manyFaults = latestReport();
        commands.simulate("--bug L1 --faults partition --time-limit 30s --seed 3");
        withMessages = latestReport();
    }

    private String latestReport() throws IOException {
        assertThat(new Commands(root).run("history", "open", "--no-browser").status()).isZero();
        Path run = new RunList(root).find("latest").toRealPath();
        return run.resolve("report.html").toUri().toString();
    }

    @AfterAll
    void close() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void useADesktop() {
        browser.media("", false);
        browser.size(1280, 900);
    }

    /** A change of the fragment alone would keep the page's state. */
    private void load(String url) {
        browser.leave();
        browser.open(url);
        // The lists and the picture of a key follow the timeline after a moment.
        browser.until("document.getElementById('list').hasChildNodes()");
    }

    private void filter(String text) {
        browser.value("raft.search(" + JsonMapper.shared().writeValueAsString(text) + ")");
    }

    private String texts(String selector) {
        return (String)
                browser.value(
                        "[...document.querySelectorAll('%s')].map(e => e.textContent).join('|')"
                                .formatted(selector));
    }

    @ParameterizedTest
    @MethodSource("raft.shell.FilterCase#all")
    void aFilterGivesTheAnswerOfTheTable(FilterCase row) {
        if (!browser.url().startsWith(questions)) {
            load(questions);
        }
        filter(row.filter());

        String problem = texts("#filter-problem");
        assertThat(problem.isEmpty() ? browser.value("raft.matches().join(' ')") : "! " + problem)
                .isEqualTo(row.answer());
    }

    @Test
    void aTypedFilterListsItsOperations() throws IOException {
        load(questions);
        browser.find("#search").sendKeys("op:write outcome:unknown during:partition:2");
        browser.until("document.getElementById('matches').textContent === '1 match'");

        assertThat(texts("#match-rows td"))
                .isEqualTo("13.900 s|1|write 5 4|unknown|500.0 ms|n2|timeout|#20");
        assertThat(browser.inaccessible()).isEmpty();
        browser.find("#match-rows button").click();
        assertThat(browser.text("#selected")).contains("write 5 4");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void aLinkOpensTheSameView() {
        load(questions);
        filter("key:\"a b\" or #30");
        browser.value("raft.setView(20e6, 25.5e6)");
        browser.until("location.hash.endsWith('to=25.5')");

        load(browser.url());

        assertThat(browser.value("raft.matches().join(' ')")).isEqualTo("18 30 32");
        assertThat(browser.value("[raft.view.from, raft.view.to].join()"))
                .isEqualTo("20000000,25500000");
    }

    @Test
    void oneKeyGetsItsLinearizationPoints() {
        load(questions + "#filter=key:5");

        assertThat(browser.text("#order-title")).isEqualTo("Linearization of key 5");
        assertThat(texts("#order .point text")).isEqualTo("nil|1|1|6|6|6");
        filter("client:1");
        browser.until("document.getElementById('order').hidden");
    }

    @Test
    void aViolationShowsTheOperationThatDoesNotFit() throws IOException {
        load(violation);

        assertThat(browser.text("#order-title")).startsWith("The longest order that works");
        assertThat(texts("#order .misfit text")).matches("client \\d+: read .* does not fit");
        assertThat(browser.count("#order .point")).isPositive();
        assertThat(browser.inaccessible()).isEmpty();
    }

    @Test
    void aPartDoesNotBlameTheReadOfAValueFromBeforeIt() throws IOException {
        Path part =
                Files.writeString(
                        root.resolve("part.jsonl"),
"""
{"schema":1,"run":"p","workload":"register","model":"register","nodes":[],"seed":1,"part":{"missing":["writes"]}}
{"time":1,"process":0,"type":"invoke","f":"read"}
{"time":2,"process":0,"type":"ok","f":"read","value":99}
{"time":3,"process":0,"type":"invoke","f":"write","value":1}
{"time":4,"process":0,"type":"ok","f":"write","value":1}
{"time":5,"process":0,"type":"invoke","f":"write","value":2}
{"time":6,"process":0,"type":"ok","f":"write","value":2}
{"time":7,"process":0,"type":"invoke","f":"read"}
{"time":8,"process":0,"type":"ok","f":"read","value":1}
""");
        assertThat(new Commands(root).run("history", "import", part.toString()).status()).isOne();

        load(latestReport());

        assertThat(browser.text("#order")).contains("no order for this key").doesNotContain("99");
    }

    @Test
    void unknownIsOrangeAndFailedIsPink() {
        load(questions + "#filter=%235+or+%2314");

        assertThat(
                        browser.value(
                                "[...document.querySelectorAll('#match-rows .swatch')]"
                                        + ".map(e => getComputedStyle(e).backgroundColor)"))
                .isEqualTo(List.of("rgb(217, 130, 0)", "rgb(214, 64, 143)"));
    }

    @Test
    void anInconclusiveReportBeginsWithItsReason() throws IOException {
        Commands.Ended ended = new Commands(root).simulate("--time-limit 1s --rate 2 --seed 1");
        assertThat(ended.status()).as(ended.out()).isEqualTo(2);
        Path results = new RunList(root).find("latest").resolve("results.json");
        String reason =
                JsonMapper.shared().readTree(Files.readString(results)).at("/reasons/0").asString();

        load(latestReport());

        assertThat(browser.text("main section")).containsIgnoringCase(reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 390})
    void noLabelsOverprint(int width) throws IOException {
        String script =
                Files.readString(Path.of("src/test/resources/raft/shell/filter/overprinted.js"));
        browser.size(width, 900);
        for (String url :
                List.of(
                        questions + "#filter=key:5",
                        violation,
                        longLabels,
                        withMessages,
                        manyFaults + "#filter=key:3",
                        manyFaults + "#from=10&to=16")) {
            load(url);
            assertThat(browser.value("(() => {%s\nreturn overprinted();})()".formatted(script)))
                    .as(url)
                    .isEqualTo(List.of());
            assertThat(browser.number("document.documentElement.scrollWidth"))
                    .isLessThanOrEqualTo(width);
        }
    }
}
