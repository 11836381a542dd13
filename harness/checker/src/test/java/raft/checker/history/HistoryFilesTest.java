package raft.checker.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.checker.model.Samples;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

class HistoryFilesTest {
    private static final List<HistoryFormat> WRITTEN =
            List.copyOf(EnumSet.range(HistoryFormat.JSON_LINES, HistoryFormat.JEPSEN_JSON));

    private static final int MUTATED_COUNT = 10_000;

    @TempDir private Path folder;

    private static final HistoryHeader HEADER =
            new HistoryHeader(1, "r1", "register", "cas-register", List.of("n1", "n2"), -7);

    private static HistoryEvent event(
            long index, long process, HistoryEvent.Type type, Value value) {
        return new HistoryEvent(
                index, index * 5, process, type, "write", Value.NIL, value, null, null, 0, 0);
    }

    /** The key holds 1, so a comparison with 1 cannot fail. */
    @ParameterizedTest
    @ValueSource(strings = {"", ",\"error\":null"})
    void aNullErrorIsAMissingError(String error) throws IOException {
        String text =
                """
                {"schema":1,"model":"cas-register"}
                {"process":0,"type":"invoke","f":"write","value":1}
                {"process":0,"type":"ok","f":"write","value":1}
                {"process":0,"type":"invoke","f":"cas","value":[1,2]}
                {"process":0,"type":"fail","f":"cas"%s}
                """
                        .formatted(error);
        assertThat(verdict(Files.writeString(folder.resolve("history.jsonl"), text)))
                .isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void everyFieldSurvivesWritingAndReading() throws IOException {
        var events =
                List.of(
                        new HistoryEvent(
                                0,
                                3,
                                4,
                                HistoryEvent.Type.INVOKE,
                                "cas",
                                Value.of("k\"\\\n\ud83d"),
                                Value.of(Value.NIL, Value.of(Long.MIN_VALUE)),
                                "n1",
                                null,
                                0,
                                0),
                        new HistoryEvent(
                                1,
                                9,
                                HistoryEvent.NEMESIS,
                                HistoryEvent.Type.INFO,
                                "kill",
                                Value.NIL,
                                Value.of(Value.of("n1"), new Value.Bool(true)),
                                null,
                                "no",
                                0,
                                0),
                        new HistoryEvent(
                                2,
                                12,
                                4,
                                HistoryEvent.Type.INFO,
                                "cas",
                                Value.of("k\"\\\n\ud83d"),
                                Value.of("ä €"),
                                "n2",
                                "timeout",
                                8,
                                77));
        Path file = folder.resolve("h.jsonl");
        try (var writer = new HistoryWriter(file, HEADER)) {
            for (HistoryEvent event : events) {
                writer.append(event);
                // The writer buffers nothing: a reader sees each line at once.
                assertThat(HistoryReader.read(file).events()).endsWith(event);
            }
        }
        assertThat(HistoryReader.read(file)).isEqualTo(new History(HEADER, events));
        HistoryWriter.write(file, new History(HEADER, events));
        assertThat(HistoryReader.read(file)).isEqualTo(new History(HEADER, events));
    }

    @Test
    void orderOfAnObjectsMembersDoesNotMatter() throws IOException {
        String line = "{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":";
        assertThat(HistoryReader.event(line + "{\"b\":2,\"a\":{\"y\":1,\"x\":0}}}"))
                .isEqualTo(HistoryReader.event(line + "{\"a\":{\"x\":0,\"y\":1},\"b\":2}}"));
    }

    @Test
    void tornLastLineIsLeftOutWithAWarning() throws IOException {
        Path file = folder.resolve("torn.jsonl");
        var history =
                new History(
                        HEADER,
                        List.of(
                                event(0, 0, HistoryEvent.Type.INVOKE, Value.of(1)),
                                event(1, 0, HistoryEvent.Type.OK, Value.of(1))));
        HistoryWriter.write(file, history);
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - 9));
        List<String> warnings = new ArrayList<>();
        assertThat(HistoryReader.read(file, warnings::add).events()).hasSize(1);
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains(file + ":3:")
                .contains("incomplete");
    }

    @Test
    void errorsNameFileLineAndColumn() throws IOException {
        String header = "{\"schema\":1,\"run\":\"\",\"model\":\"register\"}\n";
        reads(header + "{\"process\":0,\"type\":\"invoke\",\"f\":5}\n{}", ":2:34: \"f\" must be");
        reads(header + "{\"process\":0,\"type\":\"maybe\",\"f\":\"read\"}\n{}", ":2:21: \"type\"");
        reads(header + "{\"process\":0,\"type\":\"ok\",\"f\":\"read\"}", "has invoked nothing");
        reads(header + "{\"process\":0 \"type\"}\n{}", ":2:14: ',' or '}' was expected");
        reads("{\"schema\":9}\n", "schema 9 is not known");
        reads("hello\n", ":1:1: this is not a history");
        reads("", "empty");
        reads("{:process 0, :type :invoke, :f :read, :value [1}", ":1:48:");
        reads("{:process 0, :type :ok, :f :read, :value 1}", "has invoked nothing");
        reads("[{:process 0 :type :invoke :f :read}]\n[]", ":2:1: text follows the vector");
        reads("[{\"call\": 5, \"return\": 3, \"input\": {\"op\": 0}}]", "returns before");
    }

    /**
     * If the reader turned invalid bytes into U+FFFD, two different values could look equal and
     * hide a stale read.
     */
    @Test
    void bytesThatAreNotUtf8AreRefused() throws IOException {
        String header = "{\"schema\":1,\"run\":\"\",\"model\":\"register\"}\n";
        String event = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"\u00ff\"}\n";
        String edn = "\n{:process 0, :type :invoke, :f :write, :value \"\u00ff\"}\n";
        Path file = folder.resolve("latin");
        for (String text : List.of(header + event, header + event + event, edn)) {
            Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
            assertThatThrownBy(() -> HistoryFormat.read(file, w -> {}))
                    .isInstanceOf(HistoryFormatException.class)
                    .hasMessageEndingWith("save it as UTF-8");
        }
    }

    @Test
    void aLastLineThatEndsInsideACharacterIsLeftOut() throws IOException {
        String header = "{\"schema\":1,\"run\":\"\",\"model\":\"register\"}\n";
        String event = "{\"process\":%d,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"\u00ff";
        byte[] whole =
                (header + event.formatted(0) + "\"}\n" + event.formatted(1))
                        .getBytes(StandardCharsets.UTF_8);
        Path file = Files.write(folder.resolve("torn"), Arrays.copyOf(whole, whole.length - 1));
        List<String> warnings = new ArrayList<>();

        assertThat(HistoryFormat.read(file, warnings::add).events()).hasSize(1);
        assertThat(warnings).singleElement().asString().contains("the last line is incomplete");
    }

    @Test
    void utf16WithoutAMarkIsRefusedByName() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("bare"),
                        "{:process 0, :type :invoke, :f :read}",
                        StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> HistoryFormat.read(file, w -> {}))
                .hasMessageContaining("without a byte order mark");
    }

    private void reads(String text, String error) throws IOException {
        Path file = folder.resolve("bad");
        Files.writeString(file, text);
        assertThatThrownBy(() -> HistoryFormat.read(file, w -> {}))
                .isInstanceOf(HistoryFormatException.class)
                .hasMessageStartingWith(file + ":")
                .hasMessageContaining(error);
    }

    /**
     * A damaged file is either read, or refused with a line and column. Streaming the file gives
     * the same result as reading it whole. A history that was read can be checked, or the checker
     * refuses it with a clear message.
     */
    @Test
    @Tag("slow")
    void mutatedAndTruncatedFilesAreReadOrRefusedClearly() throws IOException {
        int read = 0;
        for (long seed = 0; seed < MUTATED_COUNT; seed++) {
            var random = new SplittableRandom(seed);
            HistoryFormat format = WRITTEN.get((int) (seed % WRITTEN.size()));
            Model model = seed % 8 < 4 ? Models.CAS_REGISTER : any(random);
            Path file = folder.resolve("mutated");
            Files.deleteIfExists(file);
            var history = new History(HEADER, Samples.history(model, random, 8));
            HistoryFormat.write(file, format, history);
            byte[] bytes = Files.readAllBytes(file);
            if (format == HistoryFormat.EDN && random.nextBoolean()) {
                bytes = JEPSEN.getBytes(StandardCharsets.UTF_8);
            }
            // Delete the file first. Overwriting is slow, because ext4 then flushes the file.
            Files.delete(file);
            Files.write(file, mutated(bytes, random));
            try {
                History back = HistoryFormat.read(file, w -> {});
                read++;
                if (seed % 7 == 0) {
                    assertThat(streamed(file)).as("seed " + seed).isEqualTo(back);
                }
                Checker.check(back, model, Budget.DEFAULT);
            } catch (HistoryFormatException e) {
                assertThat(e.getMessage())
                        .as(format + " seed " + seed)
                        .matches("(?s)" + Pattern.quote(file.toString()) + ":\\d+:\\d+: .+");
                if (seed % 7 == 0) {
                    assertThatThrownBy(() -> streamed(file)).hasMessage(e.getMessage());
                }
            } catch (IllegalArgumentException e) {
                assertThat(e).as("seed " + seed).hasMessageMatching("(?s)event -?\\d+: .+");
            }
        }
        assertThat(read).isBetween(MUTATED_COUNT / 20, MUTATED_COUNT * 19 / 20);
    }

    private static History streamed(Path path) throws IOException {
        List<HistoryHeader> headers = new ArrayList<>();
        List<HistoryEvent> events = new ArrayList<>();
        try (var file = new HistoryFile(path, HistoryFormat.detect(path))) {
            // Stream twice, because the second pass reuses cached results of the first.
            for (int time = 1; time <= 2; time++) {
                headers.clear();
                events.clear();
                file.stream(
                        new EventSink() {
                            @Override
                            public void header(HistoryHeader header) {
                                headers.add(header);
                            }

                            @Override
                            public void event(HistoryEvent event) {
                                events.add(event);
                            }
                        },
                        bytes -> {});
            }
        }
        return new History(headers.getFirst(), events);
    }

    /**
     * Reads an EDN file and a JSON file, each with a line longer than the read buffer. The JSON
     * operations are not ordered by time.
     */
    @Test
    @Tag("slow")
    void longFilesAreReadInPiecesAndSortedInParts() throws IOException {
        Path file = folder.resolve("long");
        var edn = new StringBuilder("[");
        var operations = new StringBuilder("[");
        String longest = "x".repeat(200_000);
        for (int i = 0; i < 70_000; i++) {
            String value = i == 40_000 ? longest : "é" + i;
            edn.append("{:process 0 :type :invoke :f :write :value \"" + value + "\"} ");
            edn.append("{:process 0 :type :ok :f :write}");
            long call = (i * 31L) % 70_000;
            operations.append("{\"call\":" + call + ",\"return\":" + (call + 5));
            operations.append(",\"input\":{\"op\":1,\"value\":\"" + value + "\"}},");
        }
        int ednLength = edn.length();
        Files.writeString(file, edn + "]");
        assertThat(streamed(file)).isEqualTo(HistoryFormat.read(file, w -> {}));
        reads(edn + "{:process 1}", ":1:" + (ednLength + 1) + ": this operation has no :type");

        operations.setLength(operations.length() - 1);
        Files.writeString(file, operations + "]");
        assertThat(streamed(file)).isEqualTo(HistoryFormat.read(file, w -> {}));
        assertThat(streamed(file).events()).isSortedAccordingTo(OperationsJson.ORDER);
        int bad = operations.length() + 2;
        reads(operations + "\n,{}]", ":2:2: this operation has no \"input\"");
        reads(operations + ",{}]", ":1:" + bad + ": this operation has no \"input\"");
    }

    private static Model any(SplittableRandom random) {
        List<Model> models = Samples.models();
        return models.get(random.nextInt(models.size()));
    }

    /** A sample of the files that Jepsen itself writes. */
    private static final String JEPSEN =
            """
            ; a comment
            {:type :info, :f :start, :process :nemesis, :time 12, :index 0, :value nil}
            #jepsen.history.Op{:index 1, :time 20, :type :invoke, :process 0, :f :write, :value [3 1]}
            #jepsen.history.Op{:index 2, :time 21, :type :invoke, :process 1, :f :read, :value [3 nil]}
            {:process :nemesis, :type :info, :f :start, :time 22,
             :value [:isolated {"n1" #{"n2" "n3"}, :ratio 1/3, :nan ##NaN, :c \\a}],
             :error #inst "2020-01-01T00:00:00.000-00:00", :clojure.core/x #"a b"}
            {:index 4, :time 30, :type :ok, :process 0, :f :write, :value [3 1], :node "n1"}
            {:index 5, :time 31, :type :ok, :process 1, :f :read, :value [3 1]}
            {:index 6, :time 40, :type :invoke, :process 1, :f :cas, :value [3 [1 2]]}
            {:index 7, :time 50, :type :info, :process 1, :f :cas, :value [3 [1 2]], :error [:timeout "5 s"]}
            {:index 8, :time 51, :type :invoke, :process 2, :f :read, :value [4 nil]}
            {:index 9, :time 52, :type :fail, :process 2, :f :read, :value [4 nil], :error :unavailable}
            {:index 10, :time 60, :type :invoke, :process 3, :f :read, :value [3 nil]}
            {:index 11, :time 61, :type :ok, :process 3, :f :read, :value [3 2]}
            """;

    @Test
    void jepsensOwnFilesAreUnderstood() throws IOException {
        for (String text : List.of(JEPSEN, "[" + JEPSEN + "]", "\ufeff(" + JEPSEN + ")")) {
            Path file = folder.resolve("history.edn");
            Files.writeString(file, text);
            History history = HistoryFormat.read(file, w -> {});
            assertThat(history.events()).hasSize(12);
            assertThat(history.events().get(1).key()).isEqualTo(Value.of(3));
            assertThat(history.events().get(1).value()).isEqualTo(Value.of(1));
            assertThat(history.events().get(7).value())
                    .isEqualTo(Value.of(Value.of(1), Value.of(2)));
            assertThat(history.header().model()).isEqualTo("cas-register");
            assertThat(Checker.check(history, Models.CAS_REGISTER, Budget.DEFAULT))
                    .isInstanceOf(Verdict.Valid.class);
        }
    }

    @Test
    void aProcessThatGoesOnToAnotherKeyIsFollowed() throws IOException {
        Path file = folder.resolve("keys.edn");
        Files.writeString(
                file,
                """
                {:type :invoke, :process 0, :f :write, :value ["x" 1]}
                {:type :ok, :process 0, :f :write, :value ["x" 1]}
                {:type :invoke, :process 0, :f :read, :value ["y" nil]}
                {:type :ok, :process 0, :f :read, :value ["y" nil]}
                """);
        assertThat(HistoryFormat.read(file, w -> {}).events())
                .extracting(event -> event.key() + " " + event.value())
                .containsExactly("\"x\" 1", "\"x\" 1", "\"y\" nil", "\"y\" nil");
    }

    @Test
    void tuplesPrintedAsRecordsAreKeyAndValue() throws IOException {
        Path file = folder.resolve("tuples.edn");
        Files.writeString(
                file,
                """
                {:type :invoke, :process 0, :f :read, :value #jepsen.independent.Tuple{:key "x" :value nil}}
                {:type :ok, :process 0, :f :read, :value #jepsen.independent.Tuple{:key "x" :value 5}}
                """);
        List<HistoryEvent> events = HistoryFormat.read(file, w -> {}).events();
        assertThat(events.get(1).key()).isEqualTo(Value.of("x"));
        assertThat(events.get(1).value()).isEqualTo(Value.of(5));
    }

    @Test
    void everyKindOfJepsensLogLinesIsUnderstood() throws IOException {
        Path file = folder.resolve("jepsen.log");
        Files.writeString(
                file,
                """
                INFO  jepsen.util - 3 \t:invoke :write \t54 \t:hint 0
                2017-07-28 11:38:41,180{GMT}\tINFO\t[jepsen worker 1] jepsen.util: 1\t:invoke\t:cas\t[54 7]
                something else
                4\t:invoke\t:read\tnil
                :nemesis\t:info\t:start\tnil
                INFO  jepsen.util - 3 \t:ok :write \t54 \t:hint 2
                INFO  jepsen.util - 1 \t:fail :cas \t[54 7] \t:hint 2
                4\t:ok\t:read\t54
                """);
        List<HistoryEvent> events = HistoryFormat.read(file, w -> {}).events();
        assertThat(events).hasSize(7);
        assertThat(events.get(4).error()).isNull();
        assertThat(events.get(5).refusedCas()).isFalse();
        assertThat(events.get(6).value()).isEqualTo(Value.of(54));
    }

    @Test
    void modelsAreGuessedFromWhatWasRead() throws IOException {
        guesses("counter", ":add, :value 2", ":read, :value 2");
        guesses("set", ":add, :value 2", ":read, :value #{2}");
        guesses("list-append", ":append, :value 2", ":read, :value [2]");
        guesses("versioned-register", ":write, :value [nil 3]", ":read, :value [1 3]");
        guesses("lock", ":acquire", ":release");
        guesses("queue", ":enqueue, :value 2", ":dequeue, :value 2");
        guesses("cas-register", ":write, :value 3", ":cas, :value [3 4]");
    }

    private void guesses(String model, String... ends) throws IOException {
        var text = new StringBuilder();
        for (String end : ends) {
            String asked = end.replaceFirst("^(:read|:dequeue),.*", "$1");
            text.append("{:process 0 :type :invoke :f ").append(asked).append("}\n");
            text.append("{:process 0 :type :ok :f ").append(end).append("}\n");
        }
        Path file = folder.resolve("guessed.edn");
        Files.writeString(file, text);
        assertThat(HistoryFormat.read(file, w -> {}).header().model()).as(model).isEqualTo(model);
    }

    private static byte[] mutated(byte[] bytes, SplittableRandom random) {
        if (random.nextInt(3) == 0) {
            return Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
        }
        byte[] interesting = "{}[]\"\\:,n0-\n#(é".getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i <= random.nextInt(3); i++) {
            bytes[random.nextInt(bytes.length)] = interesting[random.nextInt(interesting.length)];
        }
        return bytes;
    }

    @Test
    void otherFormatsKeepWhatMatters() throws IOException {
        for (long seed = 0; seed < 200; seed++) {
            var events = Samples.history(Models.CAS_REGISTER, new SplittableRandom(seed), 8);
            Path file = folder.resolve("other");
            for (HistoryFormat format : List.of(HistoryFormat.EDN, HistoryFormat.JEPSEN_LOG)) {
                HistoryFormat.write(file, format, new History(HEADER, events));
                assertThat(HistoryFormat.detect(file)).isEqualTo(format);
                assertThat(essence(HistoryFormat.read(file, w -> {}).events()))
                        .as(format + " seed " + seed)
                        .isEqualTo(essence(events));
            }
        }
    }

    @Test
    void porcupinesOutputMayBeAList() throws IOException {
        String appends =
                """
                {"call":0, "return":1, "input":{"op":"append", "value":1}}
                {"call":2, "return":3, "input":{"op":"append", "value":2}}
                {"call":4, "return":5, "input":{"op":"read"}, "output":
                """;
        assertThat(isValid(appends + "[1,2]}")).isTrue();
        assertThat(isValid(appends + "{\"value\":[1,2]}}")).isTrue();
        assertThat(isValid(appends + "[2,1]}")).isFalse();
        reads(appends + "{\"list\":[1,2]}}", ":3:1: the output is an object without \"value\"");
    }

    @Test
    void porcupinesLocksHaveHoldersAndTokens() throws IOException {
        String lock =
                """
                {"clientId":7, "call":0, "return":1, "input":{"op":"acquire"}, "output":5}
                {"clientId":8, "call":2, "return":3, "input":{"op":"acquire"}, "output":false}
                {"clientId":7, "call":4, "return":5, "input":{"op":"release"}}
                {"clientId":8, "call":6, "return":7, "input":{"op":"acquire"}, "output":6}
                """;
        assertThat(isValid(lock)).isTrue();
        assertThat(isValid(lock.replace("\"output\":6", "\"output\":4"))).isFalse();
        assertThat(isValid(lock.replace("\"output\":6", "\"output\":5"))).isFalse();
        assertThat(isValid(lock.replace("7, \"call\":4", "8, \"call\":4"))).isFalse();
        reads(lock.replace("\"clientId\":8,", ""), ":2:1: this acquire has no \"clientId\"");
        assertThatThrownBy(() -> isValid(lock.replace("\"return\":1,", "")))
                .hasMessageContaining("starts an operation before its previous one has ended");
    }

    @Test
    void porcupinesIncrementsHaveTotals() throws IOException {
        String increments =
                """
                {"call":0, "return":1, "input":{"op":"increment"}, "output":1}
                {"call":2, "return":3, "input":{"op":"increment", "value":2}, "output":3}
                """;
        assertThat(isValid(increments)).isTrue();
        assertThat(isValid(increments.replace("\"output\":1", "\"output\":2"))).isFalse();
        assertThat(isValid(increments.replace("\"output\":3", "\"output\":2"))).isFalse();

        // In a Jepsen log, :ok may repeat the amount added. That amount is not the total.
        Path file = folder.resolve("amounts");
        Files.writeString(file, "0 :invoke :increment 2\n0 :ok :increment 2\n".repeat(2));
        assertThat(isValid(OperationsJson.write(HistoryFormat.read(file, w -> {})))).isTrue();
    }

    @Test
    void porcupinesFormatKeepsTheVerdictOfEveryModel() throws IOException {
        for (Model model : Samples.models()) {
            for (long seed = 0; seed < 10; seed++) {
                var history =
                        new History(HEADER, Samples.history(model, new SplittableRandom(seed), 8));
                assertThat(isValid(operations(OperationsJson.write(history)), model))
                        .as("%s seed %d", model.name(), seed)
                        .isEqualTo(isValid(history, model));
            }
        }
    }

    private History operations(String text) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "operations", ""), text);
        return HistoryFormat.read(file, HistoryFormat.OPERATIONS_JSON, w -> {});
    }

    private boolean isValid(String text) throws IOException {
        History history = operations(text);
        return isValid(history, Models.named(history.header().model()));
    }

    private static boolean isValid(History history, Model model) {
        Verdict verdict = Checker.check(history, model, Budget.DEFAULT);
        assertThat(verdict).isNotInstanceOf(Verdict.Unknown.class);
        return verdict instanceof Verdict.Valid;
    }

    /** A cas from 1 to 2 was refused, but the register held 1 before and after it. */
    private static final String LOG =
            """
            0 :invoke :write 1
            0 :ok :write 1
            0 :invoke :cas [1 2]
            0 :fail :cas [1 2] :compare-failed
            0 :invoke :read nil
            0 :ok :read 1
            """;

    @Test
    void refusedCasIsTheSameInEveryFormat() throws IOException {
        Path file = folder.resolve("refused");
        Files.writeString(file, LOG);
        History history = HistoryFormat.read(file, w -> {});
        for (HistoryFormat format : WRITTEN) {
            HistoryFormat.write(file, format, history);
            assertThat(verdict(file)).as("%s", format).isInstanceOf(Verdict.Violation.class);
        }
        String edn = "{:type :$1, :process 0, :f :$2, :value $3}\n";
        Files.writeString(
                file,
                LOG.replace(":compare", ":error :compare")
                        .replaceAll("0 :(\\w+) :(\\w+) (.*)\n", edn));
        assertThat(verdict(file)).isInstanceOf(Verdict.Violation.class);
    }

    @Test
    void refusedCasMayTellWhatItFound() throws IOException {
        Path file = folder.resolve("detail.jsonl");
        Files.writeString(file, LOG);
        HistoryWriter.write(file, HistoryFormat.read(file, w -> {}));
        String lines = Files.readString(file);
        Files.writeString(file, lines.replace("compare-failed", "compare-failed: found 7"));
        assertThat(verdict(file)).isInstanceOf(Verdict.Violation.class);
    }

    private static Verdict verdict(Path file) throws IOException {
        return Checker.check(
                HistoryFormat.read(file, w -> {}), Models.CAS_REGISTER, Budget.DEFAULT);
    }

    /** Swapped lines could hide a violation. */
    @Test
    void swappedLinesAreRefused() throws IOException {
        Path file = folder.resolve("swapped.jsonl");
        var events =
                List.of(
                        event(0, 0, HistoryEvent.Type.INVOKE, Value.of(1)),
                        event(1, 0, HistoryEvent.Type.OK, Value.of(1)),
                        event(2, 1, HistoryEvent.Type.INVOKE, Value.of(2)),
                        event(3, 1, HistoryEvent.Type.OK, Value.of(2)));
        HistoryWriter.write(file, new History(HEADER, events));
        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        Collections.swap(lines, 2, 3);
        reads(String.join("\n", lines), ":4:1: event 1 comes after event 2");
        lines.replaceAll(line -> line.replaceFirst("\"index\":\\d+,", ""));
        reads(String.join("\n", lines), ":4:1: time 5 comes after time 10");
    }

    private static List<String> essence(List<HistoryEvent> events) {
        return events.stream()
                .map(e -> e.process() + " " + e.type() + " " + e.f() + " " + e.value())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM"})
    void everyValidCharacterIsRead(String encoding) throws IOException {
        String odd = "\ufffe\uffff\ufffd\ufeff" + Character.toString(Character.MAX_CODE_POINT);
        // The long text has a surrogate pair across the end of a buffer.
        String value = odd + "a" + Character.toString(Character.MAX_CODE_POINT).repeat(20_000);
        List<String> forms =
                List.of(
                        "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"%s\"}\n",
                        "{:process 0, :type :invoke, :f :write, :value \"%s\"}\n",
                        "{:process 10, :type :invoke, :f :write, :value \"%s\"}\n",
                        "INFO  jepsen.util - 0\t:invoke\t:write\t\"%s\"\n",
                        "client,op,key,value,start,end\n0,write,k,%s,1,2\n");
        Path file = folder.resolve("odd");
        for (String form : forms) {
            Files.write(file, form.formatted(value).getBytes(encoding));

            assertThat(HistoryFormat.read(file, w -> {}).events().getFirst().value())
                    .as(form)
                    .isEqualTo(Value.of(value));
        }
    }

    @Test
    void halfOfASurrogatePairIsPrintedAsItsEscape() {
        assertThat(Value.printable("\udc00a\ud83d\ude00\ud800"))
                .isEqualTo("\\udc00a\ud83d\ude00\\ud800");
    }
}
