package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryReader;
import raft.checker.history.TxnStep;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Transactions on lists, from a file or a program to the explanation and the report. */
@Timeout(300)
@Tag("slow")
final class TransactionsTest {

    private static final String WRITE_SKEW =
            """
            {:type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]], :process 0, :time 1000}
            {:type :invoke, :f :txn, :value [[:r :y nil] [:append :x 1]], :process 1, :time 2000}
            {:type :info, :f :start-partition, :value nil, :process :nemesis, :time 2500}
            {:type :ok, :f :txn, :value [[:r :x nil] [:append :y 1]], :process 0, :time 3000}
            {:type :ok, :f :txn, :value [[:r :y []] [:append :x 1]], :process 1, :time 4000}
            """;

    private static final String TRANSACT =
            """
            def transact(self, op):
                    for step in op["txn"]:
                        if step[0] == "append":
                            self.values[step[1]] = self.values.get(step[1], []) + [step[2]]
                        yield step if step[0] == "append" else ["r", step[1], self.values.get(step[1])]

                def execute(self, op):
                    return {"type": "txn_ok", "txn": list(self.transact(op))}
            """;

    private static final String LOCAL_READS =
            """
            if kind == "txn" and all(step[0] == "r" for step in body["txn"]):
                        return self.send(source, in_reply_to=body["msg_id"], **self.execute(body))
                    if kind == "txn":\
            """;

    @TempDir private Path folder;

    private Path file(String name, String text) throws IOException {
        Path file = Files.writeString(folder.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Commands.Ended run(int status, String line) {
        Commands.Ended ended = new Commands(folder).run(line.split(" ", -1));
        assertThat(ended.status()).as("%s%n%s", ended.err(), ended.out()).isEqualTo(status);
        return ended;
    }

    private static String check(int status, String line) {
        var out = new StringWriter();
        assertThat(Commands.execute(out, out, ("check " + line).split(" ", -1)))
                .as("%s", out)
                .isEqualTo(status);
        return out.toString();
    }

    /** Returns the example's Raft with transactions. */
    private Path raft(String dispatch) throws IOException {
        String source = Files.readString(Path.of("../examples/raft.py"));
        return file(
                "txn.py",
                source.replace("if kind in (\"read\", \"write\", \"cas\"):", dispatch)
                        .replace("def execute(self, op):\n", TRANSACT));
    }

    @Test
    void fileIsCheckedAtTheLevelThatTheUserNames() throws IOException {
        Path file = file("skew.edn", WRITE_SKEW);

        assertThat(check(1, file.toString()))
                .contains("strict-serializable", "Write skew (G2-item)", "assumed to be strictly");
        assertThat(check(1, "--model serializable " + file)).doesNotContain("assumed");
        check(0, "--model snapshot-isolation " + file);
        check(0, "--model list-append --consistency-models read-committed " + file);
        check(1, "--model list-append " + file);
        assertThat(check(254, "--consistency-models cursor-stability " + file))
                .contains("choose from read-uncommitted");
        JsonNode anomaly = JsonMapper.shared().readTree(check(1, "-o json " + file)).get("anomaly");
        assertThat(anomaly.get("name").asString()).isEqualTo("G2-item");
        assertThat(anomaly.get("cycle").findValuesAsString("dependency"))
                .containsExactly("rw", "rw");
    }

    @ParameterizedTest
    @EnumSource(names = {"JEPSEN_JSON", "JSON_LINES", "JEPSEN_LOG"})
    void otherFormatsGetTheSameVerdict(HistoryFormat format) throws IOException {
        Path copy = copy(format, "skew", WRITE_SKEW);

        assertThat(check(1, copy.toString())).contains("Write skew (G2-item)");
    }

    @Test
    void transactionAfterManySingleStepsIsNotMissed() throws IOException {
        var text = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            text.append(
                    "{:type :invoke, :value [[:append 0 %d]]}%n{:type :ok, :value [[:append 0 %<d]]}%n"
                            .formatted(i));
        }

        assertThat(
                        check(
                                1,
                                file("late.edn", text + WRITE_SKEW.replaceAll(", :time \\d+", ""))
                                        .toString()))
                .contains("502 operations", "Write skew");
    }

    @Test
    void clientThatMissesItsOwnAppendBreaksTheSessionLevels() throws IOException {
        String history =
                """
                {:process 0, :type :invoke, :value [[:append 1 5]]}
                {:process 0, :type :ok, :value [[:append 1 5]]}
                {:process 7, :type :invoke, :value [[:r 1 nil]]}
                {:process 7, :type :ok, :value [[:r 1 nil]]}
                """;
        Path other = file("other.edn", history);
        Path same = file("same.edn", history.replace("7", "0"));
        Path unnamed = file("unnamed.edn", history.replaceAll(":process .,", ""));

        for (String level : new String[] {"serializable", "snapshot-isolation"}) {
            String option = "--consistency-models " + level + ",strong-session-" + level + " ";
            check(0, option + other);
            assertThat(check(1, option + same))
                    .contains("G-single-process", "process 0 ran T1 and then T3")
                    .doesNotContain("assumed");
            assertThat(check(1, option + unnamed)).contains("without a process are assumed");
        }
        check(1, "--model strong-snapshot-isolation " + other);
        assertThat(
                        check(
                                254,
                                "--consistency-models serializable,strong-snapshot-isolation "
                                        + other))
                .contains("check one at a time");
    }

    @ParameterizedTest
    @EnumSource(names = {"EDN", "JEPSEN_JSON", "JSON_LINES", "JEPSEN_LOG"})
    void completionsAloneShowEveryAnomalyButThoseOfRealTime(HistoryFormat format)
            throws IOException {
        Path skew = copy(format, "skew", WRITE_SKEW.replaceAll(".*:invoke.*\n", ""));
        Path old =
                copy(
                        format,
                        "old",
                        """
                        {:index 0, :process :a, :type :info, :value [[:append 1 4]]}
                        {:index 1, :process :b, :type :ok, :value [[:append 1 5]]}
                        {:index 5, :process :b, :type :fail, :value [[:append 1 6]]}
                        {:index 6, :process :b, :type :ok, :value [[:r 1 [4]]]}
                        """);

        assertThat(check(1, skew.toString())).contains("Write skew (G2-item)", "(not recorded)");
        check(0, "--model snapshot-isolation " + skew);
        assertThat(check(0, "--model serializable " + old)).contains("4 operations");
        check(1, "--model strong-session-serializable " + old);
        assertThat(check(254, old.toString()))
                .contains("has no invocations", "add --model serializable");
    }

    private Path copy(HistoryFormat format, String name, String edn) throws IOException {
        Path file = file(name, edn);
        HistoryFormat.write(file, format, HistoryFormat.read(file, warning -> {}));
        return file;
    }

    @Test
    void completionBeforeItsInvocationIsRefused() throws IOException {
        Path file =
                file("cut.edn", "{:type :ok, :value [[:append :z 1]], :process 5}\n" + WRITE_SKEW);

        assertThat(check(254, "--model serializable " + file))
                .contains("cut.edn:1:1: process 5 completes its txn but has invoked nothing");
    }

    @Test
    void missingAnswerIsNotTakenForEmptyLists() throws IOException {
        Path file =
                file("mute.edn", WRITE_SKEW.replace(":value [[:r :y []] [:append :x 1]], ", ""));

        assertThat(check(254, file.toString()))
                .contains("mute.edn:5:1: this transaction succeeded, but has no value");
    }

    @Test
    void registersHaveTheLevelsOfLists() throws IOException {
        Path registers =
                file("registers.edn", WRITE_SKEW.replace(":append", ":w").replace("[]", "nil"));

        assertThat(check(1, registers.toString()))
                .contains("G2-item", "--model snapshot-isolation");
        assertThat(check(0, "--model snapshot-isolation " + registers))
                .endsWith(": snapshot-isolated\n");
        assertThat(check(0, "--model read-uncommitted " + registers))
                .contains("Registers do not show");
    }

    @Test
    void otherKindsAreRefusedByName() throws IOException {
        Path bank =
                file(
                        "bank.edn",
                        "{:type :invoke, :f :transfer, :value {:from 1, :to 2, :amount 3}, :process"
                                + " 0}");

        assertThat(check(254, "--model serializable " + bank)).contains("--model bank");
        assertThat(run(254, "test --cluster sim -w bank").err()).contains("accounts (bank)");
        assertThat(run(254, "test --cluster sim -w txn-rw-register").err())
                .contains("transactions on registers");
        assertThat(run(254, "test --cluster sim -w txn-list-append").err())
                .contains("the lab's own node has no transactions");
        assertThat(run(254, "search -w txn-list-append").err())
                .contains("the lab's own node has no transactions");
    }

    @Test
    @NeedsPrograms("python3")
    @Tag("nightly")
    void programWithoutTheWorkloadsOperationsIsNotAccused() throws IOException {
        String test = "test --time-limit 2 --bin ";

        assertThat(run(255, test + "../examples/raft.py -w txn-list-append").out())
                .contains("do not support txn;");
        assertThat(run(255, test + raft("if kind == \"txn\":")).out())
                .contains("do not support read and write;");
        assertThat(run(255, "search --count 3 --bin ../examples/raft.py -w txn-list-append").err())
                .contains("do not support txn;");
    }

    @Test
    @NeedsPrograms("python3")
    @Tag("nightly")
    void programThatAbortsEveryAppendIsNotValid() throws IOException {
        Path program =
                raft(
                        """
                        if kind == "txn" and any(step[0] == "append" for step in body["txn"]):
                                    return self.send(source, in_reply_to=body["msg_id"], type="error", code=30)
                                if kind == "txn":\
                        """);

        Commands.Ended ended =
                new Commands(folder)
                        .run(
                                ("test -w txn-list-append --seed 1 --time-limit 5 --faults none"
                                                + " --bin "
                                                + program)
                                        .split(" ", -1));

        assertThat(ended.out())
                .contains("NOT ENOUGH EVIDENCE", "no transaction with an append succeeded")
                .containsOnlyOnce("docs/troubleshooting.md");
        assertThat(
                        run(
                                        2,
                                        "search --count 1 --time-limit 2s -w txn-list-append --bin"
                                                + " "
                                                + program)
                                .out())
                .contains("NOT ENOUGH: no append succeeded in any run");
    }

    @Test
    @NeedsPrograms("python3")
    void correctRaftIsStrictlySerializable() throws IOException {
        String out =
                run(
                                0,
                                "test -w txn-list-append --seed 1 --time-limit 8 --rate 40"
                                        + " --max-txn-length 6 --bin "
                                        + raft("if kind == \"txn\":"))
                        .out();

        assertThat(out).contains("operations are strictly serializable");
        assertThat(
                        HistoryReader.read(folder.resolve("latest/history.jsonl")).events().stream()
                                .filter(event -> event.f().equals("txn"))
                                .mapToInt(event -> TxnStep.of(event.value()).size())
                                .max())
                .hasValue(6);
    }

    @Test
    @NeedsPrograms("python3")
    void staleReadsAreExplainedWithTheirCycleAndTheFaults() throws IOException {
        String test =
                "test -w txn-list-append --seed 1 --time-limit 8 --rate 40 --faults partition --bin"
                        + " "
                        + raft(LOCAL_READS);
        assertThat(run(0, test + " --consistency-models serializable").out())
                .contains("operations are serializable");

        assertThat(run(1, test).out())
                .contains(
                        "VIOLATION: the history is not strictly serializable",
                        "Stale read (G-single-realtime)");

        Path saved = folder.resolve("saved");
        assertThat(run(1, "why latest --save " + saved).out())
                .containsPattern("T\\d+ before T\\d+: T\\d+ read key")
                .contains("What the cluster was doing:");
        assertThat(check(1, saved + ".jsonl")).contains("Stale read (G-single-realtime)");
        assertThat(folder.resolve("latest/report.html"))
                .content()
                .contains(
                        "The history is not strictly serializable",
                        "The cycle",
                        "did not see (rw)",
                        "ended before (rt)");
    }

    @Test
    @NeedsPrograms("python3")
    void programCanBuildOnAServiceThatItAsksBeforeItAnswersInit() throws IOException {
        Path program =
                file(
                        "on_service.py",
                        """
                        #!/usr/bin/env python3
                        import json, sys
                        waiting = []
                        def send(dest, **body):
                            print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
                        def ask(**body):
                            send("lin-kv", msg_id=1, key="all", **body)
                            while (answer := json.loads(input()))["src"] != "lin-kv":
                                waiting.append(answer)
                            return answer["body"]
                        while True:
                            message = waiting.pop(0) if waiting else json.loads(sys.stdin.readline() or sys.exit())
                            body = message["body"]
                            old = ask(type="read").get("value", {})
                            new = dict(old)
                            for step in body.get("txn", []):
                                if step[0] == "r":
                                    step[2] = new.get(str(step[1]))
                                else:
                                    new[str(step[1])] = new.get(str(step[1]), []) + [step[2]]
                            done = ask(type="cas", to=new, create_if_not_exists=True, **{"from": old})["type"] == "cas_ok" or "txn" not in body
                            send(message["src"], in_reply_to=body["msg_id"], type=body["type"] + "_ok" if done else "error", code=30, txn=body.get("txn"))
                        """);

        assertThat(
                        run(
                                        0,
                                        "test -w txn-list-append --node-count 2 --faults none"
                                                + " --time-limit 3 --rate 50 --bin "
                                                + program)
                                .out())
                .contains("operations are strictly serializable");
    }
}
