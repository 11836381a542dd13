package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.shell.Commands.Ended;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Histories of Jepsen, Knossos, Porcupine and etcd get a verdict only if they were understood. */
@Tag("slow")
final class OtherToolsHistoriesTest extends HistoryChecks {

    private static final String HEADER = "{\"schema\":1,\"model\":\"cas-register\"}\n";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fail | 0",
                "fail :error nil | 0",
                "fail :error :cas-failed | 0",
                "fail :error [:temporarily-unavailable \"precondition-failed\"] | 0",
                "fail :error [:precondition-failed \"expected 7\"] | 1",
                "fail :error :cas-mismatch | 1",
                "fail :error \"compare-failed\" | 1",
            })
    void failedCasSaysSomethingOnlyIfItsErrorDoes(String end, int status) throws IOException {
        check(status, edn("0 write 7; 1 cas [7 8] -> " + end + "; 0 read nil -> 7"));
    }

    @Test
    void failedCasWithoutAnErrorIsARefusalInOurFormatOrIfTheUserSaysSo() throws IOException {
        check(VIOLATION, edn("0 write 7; 1 cas [7 8] -> fail"), "--assume", "cas-mismatch");
        check(
                VIOLATION,
                HEADER
                        + """
                        {"process":0,"type":"invoke","f":"write","value":7}
                        {"process":0,"type":"ok","f":"write","value":7}
                        {"process":0,"type":"invoke","f":"cas","value":[7,8]}
                        {"process":0,"type":"fail","f":"cas","value":[7,8]}
                        """);
    }

    @Test
    void violationThatDependsOnTheInitialValueSaysSo() throws IOException {
        for (String history :
                List.of(
                        edn("0 read nil -> 0; 1 write 6; 0 read nil -> 6"),
                        edn("0 cas [0 1]; 0 read nil -> 1"),
                        edn("0 write [:a 1]; 0 read [:b nil] -> [:b 0]"),
                        porcupine("{'op':true} => 0", "{'op':false,'value':5} => 0"))) {
            assertThat(check(VIOLATION, history))
                    .contains("assumed to start as nil", "--initial 0");
            check(VALID, history, "--initial", "0");
            assertThat(check(VIOLATION, history, "--initial", "3")).doesNotContain("--initial");
        }
        assertThat(check(VIOLATION, edn("0 write 1; 0 read nil -> 0"))).doesNotContain("--initial");
        check(VIOLATION, edn("0 read nil -> nil; 0 write 1"), "--initial", "0");
        assertThat(check(REFUSED, edn("0 enqueue 1"), "--initial", "0"))
                .contains("no initial value");
    }

    @Test
    void importedRunKeepsItsInitialValue() throws IOException {
        Path history = file(edn("0 read nil -> 0; 1 write 6"));
        var commands = new Commands(folder.resolve("runs"));
        assertThat(commands.run("why", history.toString()).out()).contains("--initial");
        assertThat(commands.run("history", "import", history.toString(), "--initial", "0").status())
                .isZero();
        assertThat(commands.run("why", "latest").out()).contains("nothing to explain");
        check(VALID, folder.resolve("runs/latest"));
    }

    @Test
    void whyShowsTheRightEventsIfTheirIndexesDoNotStartAtZero() throws IOException {
        var text = new StringBuilder();
        List<String> lines = edn("0 write 1; 0 write 2; 1 read nil -> 1").lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            text.append("{:index " + (100 + i) + " " + lines.get(i).substring(1));
        }
        var commands = new Commands(folder.resolve("runs"));
        commands.run("history", "import", file(text.toString()).toString());
        assertThat(commands.run("why", "latest").out()).containsPattern("105 .* ok +read +1");
    }

    @Test
    void readOfNilIsAnAnswerUnlessTheUserFollowsKnossos() throws IOException {
        String history = edn("0 write 1; 0 read nil -> nil");
        assertThat(check(VIOLATION, history)).contains("--assume nil-unknown");
        check(VALID, history, "--assume", "nil-unknown");
    }

    @Test
    void mutexHasNoOwnerAndIsNotReentrant() throws IOException {
        String twice = edn("0 acquire nil; 0 acquire nil");
        String byAnother = edn("0 acquire nil -> info; 5 release nil; 1 acquire nil");
        assertThat(check(VIOLATION, twice, "--model", "mutex")).contains("accepted acquire");
        check(VALID, twice, "--model", "lock");
        check(VALID, byAnother, "--model", "mutex");
        check(VIOLATION, byAnother, "--model", "lock");
        assertThat(check(REFUSED, twice)).contains("--model lock", "--model mutex");
        assertThat(check(REFUSED, byAnother)).contains("--model lock", "--model mutex");
        check(VIOLATION, edn("0 acquire nil; 1 acquire nil"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 read nil -> [40 60] | no write",
                "0 read nil -> {1 4}; 0 sell {:from 1} | the operation sell",
                "0 write 3; 0 read nil -> \"3\" | return texts, but numbers",
                "0 write [1 5]; 0 write [2 6]; 0 read nil -> [1 5] | [key nil]",
                "0 write {:k 1 :v 2 :t 3}; 0 read {:k 1} -> [2] | may be a key",
                "0 cas [1 2 3] | [expected new]",
                "0 write 1; 0 cas 2 | [expected new]",
                "0 add 1.5; 0 read nil -> 1 | a whole number",
                "0 enqueue nil -> 5; 0 dequeue nil -> 5 | invoked with nil",
                "0 enqueue 1; 0 enqueue 2; 0 dequeue nil -> 2 | --model unordered-queue",
                "0 enqueue 1; 0 drain nil -> info | drain is unknown",
            })
    void shapeThatDoesNotFitTheGuessIsRefused(String operations, String cause) throws IOException {
        assertThat(check(REFUSED, edn(operations))).contains(cause);
    }

    @Test
    void oneOddAnswerAmongOthersIsTheStoresMistake() throws IOException {
        check(VIOLATION, edn("0 write 3; 0 read nil -> 3; 0 read nil -> \"garbage\""));
    }

    @Test
    void casMayHaveItsKeyFirst() throws IOException {
        String start = "0 write [:a 1]; 0 cas [:a 1 2]; 1 read [:a nil] -> ";
        check(VALID, edn(start + "[:a 2]"));
        check(VIOLATION, edn(start + "[:a 1]"));
    }

    @Test
    void drainTakesEverythingThatIsLeft() throws IOException {
        String start = "0 enqueue 9; 0 enqueue 10; 1 drain nil -> ";
        check(VALID, edn(start + "[9 10]; 0 enqueue 3; 0 dequeue nil -> 3"));
        check(VIOLATION, edn(start + "[9]"));
        check(VIOLATION, edn(start + "[9 10 10]"));
        check(VIOLATION, edn(start + "[10 9]"), "--model", "queue");
        check(VALID, edn(start + "#{10 9}"), "--model", "queue");
        check(VALID, edn(start + "fail"));
        check(VALID, edn("0 enqueue [:q 1]; 0 drain [:q nil] -> [:q [1]]"));
        String overlapping =
                edn("0 enqueue 1; 0 enqueue 2; 0 enqueue 3")
                        + """
                        {:process 1 :type :invoke :f :drain}
                        {:process 2 :type :invoke :f :drain}
                        {:process 2 :type :ok :f :drain :value [2]}
                        {:process 1 :type :ok :f :drain :value [%s]}
                        """;
        assertThat(check(VALID, overlapping.formatted("1 3"))).contains("order of the elements");
        check(VIOLATION, overlapping.formatted("1"));
    }

    @Test
    void clientsMayHaveNames() throws IOException {
        String fault = "{:process :killer :type :info :f :kill}\n";
        assertThat(check(VIOLATION, fault + edn("0 write 7; :w write 8; \"final\" read nil -> 7")))
                .contains("client final returned 7", "3 operations");
    }

    @Test
    void fileThatListsOneClientAfterTheOtherIsRefused() throws IOException {
        String history =
                """
                {:process 0 :type :invoke :f :read :time 50}
                {:process 0 :type :ok :f :read :value 1 :time 60}
                {:process 1 :type :invoke :f :write :value 1 :time 10}
                {:process 1 :type :ok :f :write :value 1 :time 20}
                """;
        assertThat(check(REFUSED, history)).contains(":3:1: the time jumps back");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Value", "vaule", "val", "result"})
    void misspelledValueIsRefusedInEveryFormat(String name) throws IOException {
        String events =
                """
                {"process":0,"type":"invoke","f":"write","value":7}
                {"process":0,"type":"ok","f":"write","value":7}
                {"process":0,"type":"invoke","f":"read"}
                {"process":0,"type":"ok","f":"read","%s":7}
                """
                        .formatted(name);
        assertThat(check(REFUSED, HEADER + events)).contains('"' + name + '"');
        assertThat(check(REFUSED, events)).contains('"' + name + '"');
        String edn = edn("0 write 7; 0 read nil -> 7").replace(":value", ":" + name);
        assertThat(check(REFUSED, edn)).contains(":" + name);
    }

    @Test
    void otherUnknownFieldsAreNamedOnce() throws IOException {
        String history = edn("0 write 7; 0 read nil -> 7");
        assertThat(check(VALID, history.replace("}", " :debug 1}"), "-o", "json"))
                .contains("\"warnings\":[", "ignored the unknown field :debug");
        assertThat(check(REFUSED, history.replace("}", " :Key 1}"))).contains(":Key");
        String get = porcupine("{'op':'get'} => {'value':1}");
        assertThat(check(REFUSED, get.replace("Return", "Retrun"))).contains("\"Retrun\"");
        assertThat(check(REFUSED, get.replace("Return", "Until"))).contains("\"return\"");
        assertThat(check(REFUSED, get + "x")).contains("text follows the list");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "   ",
                "INFO  jepsen.util - ",
                "INFO [2026-01-05 09:00:00,100] jepsen worker 0 - jepsen.util ",
                "2026-01-05 09:00:00,100{GMT}\tINFO\t[jepsen worker 1] jepsen.print: ",
                "[main] \u001b[32mINFO\u001b[0m jepsen.util - ",
            })
    void logLinesAreReadBehindEveryPrefix(String prefix) throws IOException {
        String log =
                """
                $0\t:invoke\t:write\t7
                $0\t:ok\t:write\t7
                $2\t:invoke\t:write\t9
                $2\t:info\t:write\t9\t[:down link lost; gave "up
                $:nemesis\t:info\t:start\t#object[Foo 0x1 "a
                $0\t:invoke\t:write\t8
                $0\t:ok\t:write\t8
                $1\t:invoke\t:read\tnil
                $1\t:ok\t:read\t7
                """
                        .replace("$", prefix);
        assertThat(check(VIOLATION, "Retrieving a.jar\n".repeat(1000) + log))
                .contains("4 operations", "skipped 1000 lines without an operation (from line 1)");
        assertThat(check(REFUSED, log.replace(":ok\t:read", ":okk\t:read"))).contains(":9:1: ");
    }

    @Test
    void analysisAtTheEndOfALogIsSkippedAndCounted() throws IOException {
        String log = "INFO jepsen.util - 0 :invoke :write 7\nINFO jepsen.util - 0 :ok :write 7\n";
        String end = "INFO jepsen.core - Run complete, writing\n";
        String analysis = "Linearizable prefix was:\n0 :invoke :write 7\n0 :invoke :read 3\n";
        for (String text : List.of(log + analysis, log + end + analysis)) {
            assertThat(check(VALID, text))
                    .contains("1 operations", "2 lines in which the analysis");
        }
        assertThat(check(REFUSED, log + end + log)).contains(":4:1: a second test begins");
        assertThat(check(REFUSED, "0 :invoke :write x 3\n")).contains("[key value]");
    }

    @Test
    void veryLongLogLineIsSkipped() throws IOException {
        String line = "INFO jepsen.core: " + "/opt/jepsen.lib/a.jar:".repeat(200_000) + "\n";
        check(VALID, "0 :invoke :write 1\n" + line + "0 :ok :write 1\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                // the second put's output | status if it is not read | status if it is read
                "{} | 1 | 0",
                "{'Err':'OK'} | 1 | 0",
                "{'ok':true,'error':''} | 1 | 0",
                "{'ok':false,'unknown':false} | 1 | 0",
                "{'Err':'ErrVersion'} | 0 | 1",
                "{'error':'context deadline exceeded'} | 0 | 0",
                "{'Err':'ErrMaybe'} | 0 | 0",
                "{'unknown':true} | 0 | 0",
                "'timeout' | 0 | 0",
                "{'ok':false} | 0 | 254",
                "{'Err':'ErrWrongLeader'} | 0 | 254",
                "{'Err':{}} | 0 | 254",
                "{'status':503} | 0 | 254",
                "false | 0 | 254",
            })
    void porcupinesErrorsAreNoSuccesses(String output, int unread, int read) throws IOException {
        String first = "{'op':'put','key':'k','value':'a'} => {}";
        String second = "{'op':'put','key':'k','value':'b'} => " + output;
        String get = "{'op':'get','key':'k'} => {'value':'%s'}";
        check(unread, porcupine(first, second, get.formatted("a")));
        String history = porcupine(first, second, get.formatted("b"));
        String said = check(read, history);
        if (read == REFUSED) {
            assertThat(said).contains("in line 2", "--assume");
            check(VALID, history, "--assume", "errors-unknown");
            check(VIOLATION, history, "--assume", "errors-failed");
        }
        check(VIOLATION, porcupine(first, second, get.formatted("c")));
    }

    @Test
    void porcupinesFailedGetIsNoAnswer() throws IOException {
        String put = "{'op':'put','value':'a'} => {}";
        check(VALID, porcupine(put, "{'op':'get'} => {'value':'','err':'no leader'}"));
        check(VIOLATION, porcupine(put, "{'op':'get'} => {'value':'','err':'ErrNoKey'}"));
        String bare = porcupine(put, "{'op':'get'} => {'value':'','ok':false}");
        assertThat(check(REFUSED, bare)).contains("\"ok\": false");
        check(VALID, bare, "--assume", "errors-failed");
        check(VIOLATION, bare, "--assume", "errors-not-found");
        String never = porcupine(put, "{'op':'get'} => {'value':''}");
        check(VALID, never.replace("\"Return\":16", "\"Return\":" + Long.MAX_VALUE));
    }

    @Test
    void numbersOfOperationsMustFitTheirValues() throws IOException {
        assertThat(check(REFUSED, porcupine("{'Op':0,'Value':'a'} => {}")))
                .contains("usually means get");
    }

    @Test
    void putWithAVersionIsConditional() throws IOException {
        String put = "{'Op':1,'Key':'k','Value':'%s','Version':%d} => {'Err':'%s'}";
        String get =
                "{'Op':0,'Key':'k','Value':'','Version':0} =>"
                        + " {'Value':'%s','Version':%d,'Err':'%s'}";
        String first = put.formatted("a", 0, "OK");
        check(
                VALID,
                porcupine(
                        get.formatted("", 0, "ErrNoKey"),
                        first,
                        put.formatted("b", 0, "ErrVersion"),
                        put.formatted("c", 1, "ErrMaybe"),
                        get.formatted("c", 2, "OK")));
        check(VIOLATION, porcupine(first, put.formatted("b", 0, "OK")));
        check(VIOLATION, porcupine(first, put.formatted("b", 1, "ErrVersion")));
        check(VIOLATION, porcupine(first, get.formatted("", 0, "ErrNoKey")));
    }

    @Test
    void porcupinesEventsAreRead() throws IOException {
        String events =
                """
                [{"ClientId":0,"Kind":false,"Value":{"op":"put","value":"a"},"Id":0},
                 {"ClientId":1,"Kind":false,"Value":{"op":"put","value":"b"},"Id":1},
                 {"ClientId":0,"Kind":true,"Value":{},"Id":0},
                 {"ClientId":0,"Kind":false,"Value":{"op":"get"},"Id":2},
                 {"ClientId":0,"Kind":true,"Value":{"value":"%s"},"Id":2}]
                """;
        check(VALID, events.formatted("b"));
        check(VIOLATION, events.formatted(""));
    }

    private static String etcdTxn(String step) {
        return "{'Type':'txn','Range':null,'Txn':{'Conditions':null,'OperationsOnSuccess':[%s]}}"
                .formatted(step);
    }

    private static String etcdPut(String value, String output) {
        return etcdTxn(
                        "{'Type':'put-operation','Put':{'Key':'k','Value':{'Value':'"
                                + value
                                + "'},'LeaseID':0}}")
                + " => "
                + output;
    }

    private static String etcdGet(String value, int revision) {
        return "{'Type':'range','Range':{'Start':'k','End':'','Limit':0,'Revision':0},'Txn':null}"
                + " => {'Range':{'KVs':[%s]},'Revision':%d,'Error':''}"
                        .formatted(
                                value.isEmpty() ? "" : "{'Key':'k','Value':" + value + "}",
                                revision);
    }

    private static final String ETCD_DONE =
            "{'Txn':{'Results':[{'Deleted':0}]},'Revision':2,'Error':''}";

    @Test
    void etcdsPutsGetsAndDeletesAreRead() throws IOException {
        String put = etcdPut("a", ETCD_DONE);
        String delete =
                etcdTxn("{'Type':'delete-operation','Delete':{'Key':'k'}}")
                        + " => {'Txn':{'Results':[{'Deleted':%d}]},'Revision':3}";
        String a = etcdGet("{'Value':'a'}", 2);
        assertThat(check(VALID, porcupine(put, a, delete.formatted(1), etcdGet("", 3))))
                .contains("not etcd's revisions");
        check(VIOLATION, porcupine(put, delete.formatted(1), a));
        check(VIOLATION, porcupine(put, delete.formatted(0)));
        String lost = etcdPut("b", "{'Txn':null,'Revision':0,'Error':'no leader'}");
        check(VALID, porcupine(put, lost, a, etcdGet("{'Value':'b'}", 3)));
        // This is the FNV-1a hash of twenty letters x.
        check(
                VALID,
                porcupine(etcdPut("x".repeat(20), ETCD_DONE), etcdGet("{'Hash':1525680021}", 2)));
    }

    @Test
    void etcdsClientsTogetherAreOneHistory() throws IOException {
        String get = porcupine(etcdGet("{'Value':'a'}", 2));
        Path report = folder.resolve("report");
        Path reader =
                Files.createDirectories(report.resolve("client-1")).resolve("operations.json");
        Files.writeString(reader, get);
        assertThat(check(REFUSED, reader)).contains("other clients seem to be missing");
        Path writer =
                Files.createDirectories(report.resolve("client-2")).resolve("operations.json");
        Files.writeString(writer, porcupine(etcdPut("a", ETCD_DONE)));
        Files.writeString(writer.resolveSibling("watch.json"), "{\"Request\":{}}");
        assertThat(check(VALID, report)).contains("all 2 clients", "2 operations");
        check(VALID, reader);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "UTF-8,false", "UTF-32LE,true"})
    void everyFormatOpensAsEditorsSaveIt(String charset, boolean marked) throws IOException {
        var commands = new Commands(folder.resolve("runs"));
        commands.run(
                "history", "import", file(edn("0 write 1; 0 write 2; 1 read nil -> 1")).toString());
        List<String> texts = new ArrayList<>();
        for (String format : List.of("jsonl", "edn", "jepsen-log", "porcupine")) {
            texts.add(commands.run("history", "export", "latest", "--format", format).out());
        }
        String own = texts.getFirst();
        String headless = own.substring(own.indexOf('\n') + 1);
        texts.add(own.replace("{", "{\n  ").replace(",\"", ",\n  \"").replace("}", "\n}"));
        texts.add("[" + own.strip().replace("\n", ",\n") + "]");
        texts.add(headless);
        texts.add("[\n  " + headless.strip().replace("\n", ",\n").replace("{", "{\n") + "]");
        for (String text : texts) {
            Path place = Files.createTempDirectory(folder, "saved");
            Path file = place.resolve("RUN.TXT");
            String saved = (marked ? "\ufeff" : "") + ("\n \n" + text).replace("\n", "\r\n");
            Files.write(file, saved.getBytes(Charset.forName(charset)));
            assertThat(check(VIOLATION, place)).contains("Stale read");
            assertThat(commands.run("why", file.toString()).out()).contains("Stale read");
        }
    }

    @Test
    void controlCharactersOfValuesAreShownAsEscapes() throws IOException {
        String history = edn("0 write \"x\"; 1 read nil -> \"\\u001b[2J\\u009b\"");
        assertThat(check(VIOLATION, history))
                .contains("\\u001b[2J\\u009b")
                .doesNotContain("\u001b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 write 1 -> fail; 1 read nil -> info",
                "0 cas [1 2] -> fail :error :cas-mismatch",
                "0 add 1 -> info",
                "0 enqueue 1 -> fail; 1 drain nil -> fail",
                "0 acquire nil -> fail",
                "0 echo 1 -> info",
                "0 txn [[:append 1 1]] -> fail",
                "0 txn [[:append 1 1] [:r 2 nil]] -> fail; 1 txn [[:r 1 nil] [:r 2 nil]] -> info"
            })
    void historyWithoutASuccessIsNotEnoughEvidence(String operations) throws IOException {
        assertThat(check(NO_EVIDENCE, edn(operations)))
                .contains(": not enough evidence (", "no operation succeeded");
        assertThat(check(NO_EVIDENCE, edn(operations), "-o", "json", "--show-order"))
                .contains("\"verdict\":\"insufficient-evidence\"", "\"reason\":\"no operation");
    }

    @Test
    void everyCommandSaysThatNoOperationSucceeded() throws IOException {
        Path failed = file(edn("0 write 1 -> fail"));

        assertThat(check(NO_EVIDENCE, edn("0 write 1"), failed.toString()))
                .contains("2 histories: 1 valid, 1 not enough evidence");
        for (Ended ended :
                List.of(
                        run("why", failed),
                        run("history", "import", failed, "--store", folder),
                        run("why", "latest", "--store", folder))) {
            assertThat(ended.status()).as(ended.err()).isEqualTo(NO_EVIDENCE);
            assertThat(ended.out()).contains("no operation succeeded");
        }
    }

    @Test
    void readsWithUnclearErrorsAreNoSuccesses() throws IOException {
        String history = porcupine("{'op':'get','key':'x'} => {'ok':false}");

        check(NO_EVIDENCE, history);
        check(VALID, history, "--assume", "errors-not-found");
    }

    @Test
    void historyInWhichOnlyReadsSucceededGetsAWarning() throws IOException {
        assertThat(check(VALID, edn("0 write 1 -> fail; 1 read nil")))
                .contains("only reads succeeded");
        assertThat(check(VALID, edn("0 write 1; 1 read nil -> 1"))).doesNotContain("only reads");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 append 9; 0 append 2; 1 read nil -> #{9 2}",
                "0 append [:k 9]; 0 append [:k 2]; 1 read [:k nil] -> [:k #{9 2}]",
                "0 txn [[:append 1 2]]; 0 txn [[:append 1 9]]; 1 txn [[:r 1 nil]] -> [[:r 1 #{9"
                        + " 2}]]",
                "0 txn [[:append 1 9] [:append 1 2]]; 1 txn [[:r 1 nil]] -> [[:r 1 #{9 2}]]",
                "0 txn #{[:r 1 nil] [:append 1 2]}",
                "0 write 9; 0 cas #{9 2}"
            })
    void setIsNotSortedIntoAList(String operations) throws IOException {
        assertThat(check(REFUSED, edn(operations))).contains("a set, which has no order");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 add 9; 0 add 2; 1 read nil -> #{2 9}",
                "0 txn [[:w 1 #{9 2}]]; 1 txn [[:r 1 nil]] -> [[:r 1 #{2 9}]]",
                "0 append #{9 2}; 1 read nil -> [#{2 9}]",
                "1 read nil -> #{}; 0 append 9; 1 read nil -> #{9}"
            })
    void setIsAcceptedIfItsOrderCannotMatter(String operations) throws IOException {
        check(VALID, edn(operations));
    }

    @Test
    void echoOfMaelstromIsTheFieldOfItsAnswer() throws IOException {
        check(VALID, edn("0 echo 5 -> {:type \"echo_ok\" :echo 5}; 0 echo 6; 0 echo {:echo 7}"));
        check(VIOLATION, edn("0 echo 5 -> {:type \"echo_ok\"}"));
        assertThat(
                        check(
                                VIOLATION,
                                edn("0 echo 5 -> {:type \"echo_ok\" :echo 6}"),
                                "--model",
                                "echo"))
                .contains("Wrong echo: process 0 sent 5, but got 6 back")
                .doesNotContain("state");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 add 3; 1 read nil -> 0; 1 read nil -> 3 | Stale read",
                "0 add -3; 1 read nil -> 0; 1 read nil -> -3 | Stale read",
                "0 add 3; 1 read nil -> 0; 0 add 3; 1 read nil -> 3 | Missing update",
                "0 add 3; 1 read nil -> 0; 1 read nil -> 0 | Lost update",
                "0 add 3; 1 read nil -> #{}; 1 read nil -> #{3} | Stale read",
                "0 enqueue 3; 1 dequeue nil; 1 dequeue nil -> 3 | Missed element",
                "0 enqueue 3; 1 dequeue nil | Lost element"
            })
    void changeIsCalledLostOnlyIfNoLaterAnswerHasIt(String operations, String name)
            throws IOException {
        String said = check(VIOLATION, edn(operations));

        assertThat(said).contains(name + ":", ": not linearizable");
        // Jepsen's checker forbids a lost element too.
        assertThat(said.contains("with the weaker --model"))
                .isEqualTo(!name.equals("Lost element"));
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "900, true"})
    void violationInAnExcerptSaysThatTheBeginningIsMissing(int first, boolean excerpt)
            throws IOException {
        for (String operations :
                List.of(
                        "0 txn [[:append 5 2] [:r 5 nil]] -> [[:append 5 2] [:r 5 [1 2]]]",
                        "0 dequeue nil -> 1")) {
            String history =
                    edn(operations)
                            .replace(":invoke", ":invoke :index " + first)
                            .replace(":ok", ":ok :index 907");

            String said = check(VIOLATION, history);

            assertThat(said.contains("middle of a run")).as(said).isEqualTo(excerpt);
            assertThat(said).doesNotContain("guarantees less");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 txn [[:append 1 1]]; 1 txn [[:r 1 nil]] | serializable, snapshot-isolation or"
                        + " read-committed",
                "0 txn [[:append 1 1] [:append 2 1]]; 1 txn [[:r 1 nil] [:r 2 nil]] -> [[:r 1 [1]]"
                        + " [:r 2 []]] | read-committed",
                "0 txn [[:append 1 1] [:append 2 1]] -> fail; 1 txn [[:r 1 nil]] -> [[:r 1 [1]]] |",
                "0 txn [[:append 1 1]] -> fail; 1 txn [[:r 1 nil]] -> [[:r 1 [1]]] |",
                "0 txn [[:append 1 1]]; 0 txn [[:append 1 1]]; 1 txn [[:r 1 nil]] |",
                // A lost update is reported, but the third transaction breaks every level.
                "0 txn [[:r 1 nil] [:append 1 1]]; 1 txn [[:r 1 nil] [:append 1 2] [:append 2 1]"
                    + " [:r 3 nil]] -> [[:r 1 nil] [:append 1 2] [:append 2 1] [:r 3 [1]]]; 2 txn"
                    + " [[:append 3 1] [:r 2 nil]] -> [[:append 3 1] [:r 2 [1]]] |"
            })
    void onlyLevelsThatAcceptTheHistoryAreSuggested(String operations, String levels)
            throws IOException {
        for (String[] options : new String[][] {{}, {"--model", "list-append"}}) {
            String said = check(VIOLATION, edn(operations), options);
            if (levels == null) {
                assertThat(said).doesNotContain("--model");
            } else {
                assertThat(said)
                        .contains(
                                "assumed to be strictly serializable",
                                "add --model " + levels + ".");
                check(VALID, edn(operations), "--model", levels.split(",", -1)[0]);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2025-02-03 09:00:00,100{GMT}\tINFO\t[jepsen worker 1] jepsen.util: [ 100%d ] ",
                "INFO jepsen.util - [%d.25s] ",
                "[%d] ",
                "[2025-02-03 09:00:0%d,100] ",
                "2025-02-03T09:00:0%d.123Z ",
                "09:00:0%d\t",
                "INFO\u00a0jepsen.util\u00a0-\u00a0"
            })
    void timeMayComeBeforeTheProcessInALog(String head) throws IOException {
        String log =
                head.formatted(1)
                        + "1 :invoke :write 6\n"
                        + head.formatted(2)
                        + "1 :ok :write 6\n"
                        + head.formatted(3)
                        + ":nemesis :info :start nil\n"
                        + head.formatted(4)
                        + "2 :invoke :read nil\n"
                        + head.formatted(5)
                        + "2 :ok :read ";

        assertThat(check(VALID, log + 6)).contains("2 operations").doesNotContain("skipped");
        check(VIOLATION, log + 7);
    }

    @Test
    void logThatListsOneClientAfterTheOtherIsRefused() throws IOException {
        String log =
                """
                [30] 1 :invoke :write 6
                [40] 1 :ok :write 6
                [10] 2 :invoke :read nil
                [20] 2 :ok :read nil
                """;

        assertThat(check(REFUSED, log)).contains("the time jumps back from 40 to 10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void errorNamesItsLineWithEveryKindOfLineEnd(String end) throws IOException {
        String history = edn("0 write 1").repeat(1000).replace("\n", end) + "  oops";

        assertThat(check(REFUSED, history)).contains(":2001:3: expected a map");
    }

    @Test
    void elementThatNoLineOfALogAppendedMayComeFromAnEarlierLine() throws IOException {
        assertThat(check(VIOLATION, "0 :ok :txn [[:append 3 42] [:r 3 [41 42]]]\n"))
                .contains("assumed to have the whole run");
        assertThat(check(VIOLATION, "0 :ok :txn [[:append 3 42] [:r 3 [42 42]]]\n"))
                .doesNotContain("whole run");
    }

    @Test
    void indexesOfEachProcessAreRefusedWithTheRemedy() throws IOException {
        String history =
                edn("0 write 5; 1 read nil -> 6")
                        .replace(":invoke", ":invoke :index 0")
                        .replace(":ok", ":ok :index 1");

        assertThat(check(254, history))
                .contains("through the whole file", "number them in that order");
    }
}
