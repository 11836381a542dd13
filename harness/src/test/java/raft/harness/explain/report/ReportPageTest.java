package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.harness.judge.Readings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** The page must show what the run's files contain, and must escape any HTML in them. */
final class ReportPageTest {
    @TempDir private Path folder;

    private static HistoryEvent event(
            int index, long process, Type type, String f, Value value, String error) {
        return new HistoryEvent(
                index,
                index * 1_000_000L,
                process,
                type,
                f,
                process < 0 ? Value.of("kill-one #1") : Value.of(7),
                value,
                process < 0 ? null : "n1",
                error,
                0,
                0);
    }

    private void history() throws IOException {
        List<HistoryEvent> events = new ArrayList<>();
        events.add(event(0, 0, Type.INVOKE, "write", Value.of(1), null));
        events.add(event(1, -1, Type.INVOKE, "inject", Value.of(Value.of("kill [n1]")), null));
        events.add(event(2, 0, Type.OK, "write", Value.of(1), null));
        events.add(event(3, -1, Type.OK, "inject", Value.of(Value.of("it is dead")), null));
        events.add(event(4, 1, Type.INVOKE, "read", Value.NIL, null));
        events.add(event(5, -1, Type.INVOKE, "heal", Value.of(), null));
        events.add(event(6, 1, Type.OK, "read", Value.NIL, null));
        events.add(event(7, 0, Type.INVOKE, "write", Value.of(2), null));
        events.add(event(8, 0, Type.INFO, "write", Value.of(2), "<script>alert(1)</script>"));
        events.add(event(9, -1, Type.OK, "heal", Value.of(Value.of("it answers")), null));
        HistoryWriter.write(
                folder.resolve("history.jsonl"),
                new History(
                        new HistoryHeader(1, "r", "register", "cas-register", List.of("n1"), 3),
                        events));
    }

    private String page() throws IOException {
        return Files.readString(ReportPage.write(folder));
    }

    private static JsonNode data(String page) throws IOException {
        Matcher matcher = Pattern.compile("id=\"data\">([A-Za-z0-9+/=]+)</script>").matcher(page);
        assertThat(matcher.find()).isTrue();
        byte[] packed = Base64.getDecoder().decode(matcher.group(1));
        return JsonMapper.shared()
                .readTree(new GZIPInputStream(new ByteArrayInputStream(packed)).readAllBytes());
    }

    @Test
    void messagesBetweenNodesAreOnTheClockOfTheHistory() throws IOException {
        history();
        for (String node : List.of("n1", "n2")) {
            Files.createDirectories(folder.resolve("nodes").resolve(node));
            Files.writeString(folder.resolve("nodes").resolve(node).resolve("node.log"), "");
        }
        String line =
                "{\"sent\":%s,\"arrives\":[%s],\"message\":{\"src\":\"%s\",\"dest\":\"%s\","
                        + "\"body\":{\"type\":\"%s\",\"term\":3}}}\n";
        Files.writeString(
                folder.resolve("messages.jsonl"),
                line.formatted("100.000", "100.001", "c1", "n1", "write")
                        + line.formatted("101.500", "103.000,150.000", "n1", "n2", "append")
                        + line.formatted("102.000", "", "n2", "n1", "vote")
                        + "{\"sent\":10");
        String page = page();
        JsonNode data = data(page);
        assertThat(data.path("messageTypes").toString())
                .isEqualTo("[[\"append\",\"append\"],[\"vote\",\"vote\"]]");
        assertThat(data.path("messages").toString())
                .isEqualTo(
                        "[[1500,1500,0,1,0,\"term: 3\"],[1500,48500,0,1,0,\"term: 3\"],"
                                + "[2000,-1,1,0,1,\"term: 3\"]]");
        assertThat(page).contains("messages.jsonl has a line that cannot be read");
    }

    @Test
    void leadershipsBetweenTwoStatusSamplesAreTakenFromTheTrace() throws IOException {
        history();
        Path node = Files.createDirectories(folder.resolve("nodes/n1"));
        String sample =
                "{\"time\":%d000000,\"utc\":%d,\"status\":{\"role\":\"follower\",\"term\":%d}}\n";
        Files.writeString(
                node.resolve("status.jsonl"),
                sample.formatted(1, 1001, 1) + sample.formatted(9, 1009, 3));
        String change =
                "{\"node\":\"n1\",\"number\":1,\"millis\":%d,\"topic\":\"%s\",\"term\":%d,"
                        + "\"value\":\"%s\",\"words\":\"\"}\n";
        Files.writeString(
                folder.resolve("raft.jsonl"),
                change.formatted(1002, "role", 2, "candidate")
                        + change.formatted(1003, "role", 2, "leader")
                        + change.formatted(1004, "commit", 2, "17")
                        + change.formatted(1005, "term", 3, ""));
        JsonNode lane = data(page()).path("nodes").path(0);
        assertThat(lane.path("roles").toString())
                .isEqualTo(
                        "[[1000,\"follower\",1],[2000,\"candidate\",2],[3000,\"leader\",2],"
                                + "[5000,\"follower\",3]]");
        assertThat(lane.path("changes").toString()).isEqualTo("[[4000,\"commit\",2,\"17\"]]");
    }

    @Test
    void logTimesAreCorrectedForTheClockOffset() throws IOException {
        history();
        Path node = Files.createDirectories(folder.resolve("nodes/n1"));
        Files.writeString(node.resolve("status.jsonl"), "{\"time\":0,\"utc\":1000}\n");
        Files.writeString(node.resolve("clock.jsonl"), "{\"time\":0,\"offsetMillis\":5000}\n");
        Files.writeString(node.resolve("node.log"), "1970-01-01T00:00:06.002Z INFO  n1 ahead\n");
        assertThat(data(page()).path("nodes").path(0).path("logs").toString())
                .isEqualTo("[[2000,0,\"ahead\"]]");
    }

    @Test
    void aBrokenRuleIsShownLikeAContradiction() throws IOException {
        history();
        Files.writeString(
                folder.resolve("results.json"),
                "{\"verdict\":\"violation\",\"linearizability\":\"valid\",\"run\":\"runs/7\","
                        + "\"reasons\":[\"n1 and n2 both led term 2\"],\"brokenRules\":["
                        + "{\"rule\":\"one leader per term (§5.2)\",\"millis\":5,"
                        + "\"words\":\"n1 and n2 both led term 2\"}]}");
        String page = page();
        assertThat(data(page).path("failures").toString())
                .isEqualTo(
                        "[[5000,5000,\"one leader per term (§5.2)\",\"n1 and n2 both led term 2. At"
                                + " most one node may lead a term (Raft paper, section 5.2).\"]]");
        assertThat(page)
                .contains("An invariant is broken: one leader per term (§5.2)")
                .contains("<div class=\"why\"><p>n1 and n2 both led term 2")
                .contains("data-failing")
                .contains("kill-one was ")
                .containsOnlyOnce("<p>n1 and n2 both led term 2")
                .contains("data-copy=\"./raft why " + folder + "\"");
    }

    @Test
    void faultThatTheViolationInterruptedIsInProgress() throws IOException {
        history();
        Path file = folder.resolve("history.jsonl");
        Files.write(
                file,
                Files.readAllLines(file).stream()
                        .takeWhile(line -> !line.contains("\"ok\",\"f\":\"inject\""))
                        .toList());
        Files.writeString(
                folder.resolve("results.json"),
                """
                {"verdict":"violation","brokenRules":[{"rule":"durability","words":"n1 forgot"}]}
                """);
        assertThat(page())
                .contains("had been requested, but not proven, since", "must save its term");
    }

    @Test
    void ruleWithAnAddedWarningIsShownOnce() throws IOException {
        history();
        Files.writeString(
                folder.resolve("results.json"),
                """
                {"verdict":"violation","reasons":["up-to-date (§5.4.1): n1 voted for n2"],
                "brokenRules":[{"rule":"up-to-date (§5.4.1)","millis":5,"words":"n1 voted for n2"}]}
                """);
        assertThat(page()).containsOnlyOnce("n1 voted for n2").contains("writes can be lost");
    }

    @Test
    void operationsFaultsNodesAndTheContradictionAreInThePage() throws IOException {
        history();
        Files.writeString(
                folder.resolve("test.json"),
                "{\"cluster\":\"docker\",\"nodes\":1,\"concurrency\":2,\"seed\":3}");
        Files.writeString(
                folder.resolve("results.json"),
                "{\"verdict\":\"violation\",\"linearizability\":\"violation\",\"operations\":3,"
                        + "\"explanation\":\"read 4 is stale\",\"counterexample\":["
                        + "\"       0        0.000 ms  process 0     invoke write\","
                        + "\"       4        4.000 ms  process 1     invoke read\","
                        + "\"       6        6.000 ms  process 1     ok     read\"]}");
        Path node = folder.resolve("nodes/n1");
        Files.createDirectories(node);
        Files.writeString(
                node.resolve("status.jsonl"),
                "{\"time\":0,\"utc\":1000,\"status\":{\"role\":\"follower\",\"term\":1}}\n"
                        + "{\"time\":5000000,\"utc\":1005,\"status\":null}\n{torn");
        Files.writeString(
                node.resolve("node.log"),
                "1970-01-01T00:00:01.002Z WARN  n1 something\n\tat a place\n");
        Files.writeString(
                node.resolve("clock.jsonl"), "{\"time\":3000000,\"offsetMillis\":-12.5}\n");
        String page = page();
        JsonNode data = data(page);
        assertThat(data.path("ops").path("t").toString()).isEqualTo("[0,4000,3000]");
        assertThat(data.path("ops").path("d").toString()).isEqualTo("[2000,2000,1000]");
        assertThat(data.path("ops").path("o").toString()).isEqualTo("[1,1,3]");
        assertThat(data.path("ops").path("v").toString()).isEqualTo("[1,null,2]");
        assertThat(data.path("accused").toString()).isEqualTo("[0,4]");
        JsonNode fault = data.path("faults").path(0);
        assertThat(fault.path("proven").asBoolean()).isTrue();
        assertThat(fault.path("from").asLong()).isEqualTo(1000);
        assertThat(fault.path("unprovenUntil").asLong()).isEqualTo(3000);
        assertThat(fault.path("to").asLong()).as("the request of the heal").isEqualTo(5000);
        JsonNode lane = data.path("nodes").path(0);
        assertThat(lane.path("roles").toString())
                .isEqualTo("[[0,\"follower\",1],[5000,\"down\",0]]");
        assertThat(lane.path("logs").toString())
                .isEqualTo("[[2000,1,\"something\"],[2000,1,\"\\tat a place\"]]");
        assertThat(lane.path("clock").toString()).isEqualTo("[[3000,-12.5]]");
        assertThat(page)
                .contains("Stale read of key 7", "or it has lost the write")
                .contains("1 lines of nodes/n1/status.jsonl");
    }

    @Test
    void theCommandToRepeatNamesTheRunWhereItIsNow() throws IOException {
        Path run = Files.createDirectory(folder.resolve("my run"));
        Files.writeString(run.resolve("plan.json"), "{}");
        Files.writeString(run.resolve("test.json"), "{\"source\":{}}");
        Files.writeString(run.resolve("results.json"), "{\"repeat\":\"./raft replay old\"}");

        assertThat(Files.readString(ReportPage.write(run)))
                .contains(Html.text("./raft replay '" + run + "'"));
    }

    @Test
    void htmlInTheFilesIsEscaped() throws IOException {
        history();
        Files.writeString(
                folder.resolve("test.json"),
                "{\"repeat\":\"<img src=x onerror=alert(1)>\",\"image\":\"\\\"><script>x\"}");
        String page = page();
        assertThat(page)
                .doesNotContain("<script>alert")
                .doesNotContain("<img")
                .doesNotContain("\"><script>x")
                .contains("&lt;script&gt;alert(1)&lt;/script&gt;");
    }

    @Test
    void pageHasNoExternalLinksOrResources() throws IOException {
        history();
        String page = page();
        assertThat(page).contains("default-src 'none'");
        assertThat(Pattern.compile("(src|href)=\"(?!#)").matcher(page).results()).isEmpty();
        assertThat(page).doesNotContain("@import").doesNotContain("url(http");
    }

    @Test
    void aHalfWrittenFolderIsShownAsFarAsItGoes() throws IOException {
        Files.createDirectories(folder.resolve("nodes"));
        String nothing = page();
        assertThat(nothing)
                .contains("there is no history.jsonl")
                .contains("there is no results.json")
                .contains("This run has no results");
        history();
        String text = Files.readString(folder.resolve("history.jsonl"));
        Files.writeString(folder.resolve("history.jsonl"), text.substring(0, text.length() - 20));
        Files.writeString(folder.resolve("results.json"), "{\"verdict\":\"valid\",");
        String half = page();
        assertThat(half)
                .contains("results.json cannot be read")
                .contains("the last line is cut off");
        assertThat(data(half).path("ops").path("t").size()).isEqualTo(3);
        Files.writeString(folder.resolve("history.jsonl"), "what is this");
        assertThat(page()).contains("the history cannot be read");
    }

    @Test
    void pageOfATimeRangeHoldsOnlyItsOperations() throws IOException {
        history();
        Path part = folder.resolve("part.html");
        ReportPage.write(folder, part, 4_000_000, 7_000_000);
        assertThat(data(Files.readString(part)).path("ops").path("t").size()).isEqualTo(1);
    }

    private String pageWithMessages(String messages) throws IOException {
        history();
        Files.writeString(
                folder.resolve("results.json"),
                "{\"verdict\":\"valid\",\"operations\":3,\"messages\":" + messages + "}");
        return page();
    }

    @Test
    void warningsNotesAndUnusedNamesAreShown() throws IOException {
        String messages = JsonMapper.shared().writeValueAsString(Readings.warning("<vote>"));

        assertThat(pageWithMessages(messages))
                .contains("n1 voted twice", "&lt;vote&gt;", "Indexes start at 0.", "line 2: term");
    }

    @Test
    void olderOrDamagedReadingsStillOpen() throws IOException {
        String older = "{\"encodings\":[],\"count\":7,\"checked\":[\"votes\"],\"unchecked\":[]}";

        assertThat(pageWithMessages(older)).contains("read 7; checked votes");
        assertThat(pageWithMessages(older.replace("7", "[]"))).contains("All 3 operations");
    }
}
