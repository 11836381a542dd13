package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.ReportPage;
import raft.shell.Commands.Ended;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Sets, counters, banks and unique IDs get the verdicts of Jepsen and Maelstrom. */
@Tag("slow")
final class JepsenCheckersTest extends HistoryChecks {
    private static final String LATE_COUNTER =
            edn(
                    "0 add 3; 1 read nil -> 0; 0 add 4; 2 read nil -> 3; 1 read nil -> %s :final?"
                            + " true");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0 broadcast 1; 1 read nil -> []; 1 read nil -> [1] | | 0 | the last one had: 1.
                    0 broadcast 1; 0 broadcast 2; 1 read nil -> [2] | | 1 | Lost elements: 1.
                    0 broadcast 1; 1 read nil | | 1 | Lost element:
                    0 broadcast 1 -> info; 1 read nil -> [1]; 1 read nil -> [] | | 1 | returned 1, but
                    0 broadcast 1; 1 read nil -> [1 9] | | 1 | Unexpected elements: 9.
                    0 broadcast 1; 1 read nil -> [1 1] | | 0 | returned twice: 1.
                    0 broadcast 1; 1 read nil -> [1]; 0 broadcast 2 | | 0 | after their add: 2.
                    0 broadcast 1 -> fail :error :busy; 1 read nil -> [1] | | 0 | as failed (busy)
                    0 broadcast 1; 1 read nil -> [] :final? true; 2 read nil -> [1] | | 0 | reads differ
                    0 broadcast 1; 1 read nil -> info | | 2 | no read succeeded
                    0 broadcast 1; 1 read nil -> 1 | | 254 | a list or a set
                    0 add [7 1]; 1 read [7 nil] -> [7 #{}] | --model set-full | 1 | element of key 7
                    0 add 1; 0 remove 1; 1 read nil -> [] | --model set-full | 254 | no operation "remove"
                    0 add 4 -> info; 1 read nil -> 2 | --model bounded-counter | 0 | counter's bounds
                    0 add 4; 1 read nil -> 2 | --model bounded-counter | 1 | at least 4
                    0 add 4 -> fail; 1 read nil -> 4 | --model bounded-counter | 1 | at most 0
                    0 add 4 | --model bounded-counter | 2 | no read succeeded
                    0 add 4 -> info; 1 read nil -> 2 | --model g-counter | 1 | assumed to be final
                    0 add 4; 1 read nil -> 0; 1 read nil -> info | --model g-counter | 2 | no final read
                    0 add 9223372036854775807; 0 add 1 | --model g-counter | 254 | 64 bits
                    0 generate nil -> "a"; 1 generate nil -> [1 2] | | 0 | free of duplicate IDs
                    0 generate nil -> 5; 1 generate nil -> 5 | | 1 | Duplicate ID
                    0 generate nil; 1 generate nil | | 2 | no operation returned an ID
                    0 add [7 1]; 1 read nil -> [7 #{1}] | --model set-full | 254 | with [key nil]
                    0 add 2 -> fail :error :busy; 1 read nil -> 2 | | 1 | as failed (busy)
                    0 add 2 -> fail; 1 read nil -> 2M | --model g-counter | 1 | if failed adds
                    0 add 2 -> fail :error :timeout; 1 read nil -> 2 | | 1 | timeouts-unknown
                    0 add 2; 1 read nil -> []; 1 read nil -> [2] | | 1 | weaker --model set-full
                    0 read nil -> {1 4}; 0 read nil -> {1 4, 2 0} | | 0 | has the total 4
                    0 read nil -> {1 4}; 0 read nil -> [[1 4] [1 4]] | | 1 | sum to 8
                    0 read nil -> {1 4, 2 6} | | 0 | has the total 10
                    0 read nil -> {1 4, 2 6} | --initial 11 | 1 | the bank began with 11
                    0 read nil -> [4 6]; 0 read nil -> [5M 6.0] | --model bank | 1 | sum to 11
                    0 read nil -> {1 11, 2 -1} | | 1 | valid with the weaker --model bank-overdraft
                    0 read nil -> {1 4, 2 nil} | --model bank | 1 | Missing balance
                    0 read nil -> {1 4}; 0 read nil -> {2 4} | | 1 | Unexpected account
                    0 read nil -> {1 4}; 0 transfer {:from 1 :to 2}; 0 read nil -> {2 4} | | 0 | bank
                    0 transfer {:from 1 :to 2}; 0 read nil -> {} | | 2 | no read returned a balance
                    0 read nil -> {1 4}; 0 transfer nil -> {:from 1 :to 9}; 0 read nil -> {9 4} | | 0 | bank
                    0 enqueue 1; 0 enqueue 2; 1 dequeue nil -> 1 | | 0 | 2 went into the queue
                    0 enqueue 1; 0 enqueue 2; 1 dequeue nil -> 1 | --model total-queue | 1 | Lost element
                    0 enqueue 1; 1 dequeue nil -> 1; 1 dequeue nil -> 1 | --model total-queue | 0 | again: 1
                    0 enqueue 1; 1 dequeue nil -> 1; 1 dequeue nil -> 1 | | 1 | weaker --model total-queue
                    0 enqueue 1 -> info; 1 dequeue nil -> 7 | --model total-queue | 1 | Unexpected element
                    """)
    void everyCommandGivesTheVerdict(String operations, String options, int status, String words)
            throws IOException {
        Path history = file(edn(operations));
        String more = options == null ? "" : " " + options;
        for (String command : List.of("check ", "why ", "history import ")) {
            assertThat(said(status, command + history + more)).contains(words);
        }
        if (status != REFUSED) {
            assertThat(check(status, folder.resolve("runs/latest"))).contains(words);
        }
    }

    private String said(int status, String line) {
        String store = line.startsWith("check") ? "" : " --store " + folder.resolve("runs");
        Ended ended = run((Object[]) (line + store).split(" ", -1));
        String said = (ended.out() + ended.err()).replaceAll("\\s+", " ");
        assertThat(ended.status()).as(said).isEqualTo(status);
        return said;
    }

    private String report() throws IOException {
        return ReportPage.html(folder.resolve("runs/latest"), 0, Long.MAX_VALUE, "");
    }

    @Test
    void counterKeepsItsVerdictAndNamesTheWeakerModelFirst() throws IOException {
        Path good = file(LATE_COUNTER.formatted(7));
        for (String command : List.of("check ", "why ", "history import ")) {
            assertThat(said(VIOLATION, command + good))
                    .contains("not linearizable")
                    .containsSubsequence(
                            "valid with the weaker --model eventual-counter", "The read by")
                    .doesNotContain("unknown field");
        }
        assertThat(report()).contains("--model eventual-counter");
        assertThat(said(VALID, "history import --model eventual-counter " + good))
                .doesNotContain("assumed");
        assertThat(report())
                .contains("are free of wrong final reads")
                .doesNotContain("linearizable");
        check(
                VALID,
                new Commands(folder.resolve("runs"))
                        .run("history", "export", "latest", "--format", "edn")
                        .out(),
                "--model",
                "eventual-counter");
    }

    @Test
    void lostAddIsNamedAndStaysLostInTheSavedFile() throws IOException {
        Path lost = file(edn("0 add 3" + "; 0 add 1".repeat(9) + "; 1 read nil -> 9"));
        assertThat(check(VIOLATION, lost)).doesNotContain("valid with");
        said(
                VIOLATION,
                "why --model eventual-counter " + lost + " --save " + folder.resolve("kept"));
        assertThat(check(VIOLATION, folder.resolve("kept.jsonl"), "-o", "json"))
                .contains(
                        "The difference is 3, the amount of the add by process 0 (event 0)",
                        "\"promise\":\"free of wrong final reads\"");
    }

    @Test
    void modelAndKeysMayShowOnlyLateInTheFile() throws IOException {
        check(VIOLATION, edn("0 read nil -> []; ".repeat(150) + "0 broadcast 1; 0 read nil -> []"));
        check(
                VALID,
                edn("0 add [7 1]; ".repeat(150) + "0 read [7 nil] -> [7 [1]]"),
                "--model",
                "set-full");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 write 41 -> %s; 1 read nil -> 41",
                "0 write 41 -> %s; 1 cas [41 2]",
                "0 write 41; 0 write 2; 0 write 41 -> %s; 1 read nil -> 41",
                "0 add 1; 0 add 41 -> %s; 1 read nil -> #{1 41}",
                "0 append 41 -> %s; 1 read nil -> [41]",
                "0 add 41 -> %s; 1 read nil -> 41",
                "0 enqueue 41 -> %s; 1 dequeue nil -> 41"
            })
    void failedWriteThatWasReadIsShownWithItsError(String operations) throws IOException {
        Path history = file(edn(operations.formatted("fail :error :timeout")));
        for (String command : List.of("check ", "why ")) {
            assertThat(said(VIOLATION, command + history))
                    .containsPattern("fail \\w+ 41 \\(timeout\\)")
                    .contains("recorded as :info", "--assume timeouts-unknown")
                    .doesNotContain("--initial");
        }
        said(VIOLATION, "history import " + history);
        said(VALID, "why latest --assume timeouts-unknown");
        check(
                VALID,
                edn(operations.formatted("fail :value :timed-out")),
                "--assume",
                "timeouts-unknown");
        assertThat(
                        check(
                                VIOLATION,
                                edn(operations.formatted("fail :error :aborted")),
                                "--assume",
                                "timeouts-unknown"))
                .doesNotContain("--assume");
    }

    @Test
    void timeoutThatExplainsNothingIsNotBlamed() throws IOException {
        assertThat(
                        check(
                                VIOLATION,
                                edn(
                                        "0 write 1; 0 write 2; 0 write 3 -> fail :error :timeout; 1"
                                                + " read nil -> 1")))
                .doesNotContain("timeout");
    }

    @Test
    void stateIsThatOfTheWholeHistoryOrLeftOut() throws IOException {
        String stale = "0 write 10; 0 write 20; %s1 read nil -> 10";
        assertThat(check(VIOLATION, edn(stale.formatted("0 write 30; "))))
                .contains("was possible: 30");
        String longer = edn(stale.formatted("0 write 30; ".repeat(20)));
        assertThat(check(VIOLATION, longer)).doesNotContain("possible");
        assertThat(check(VIOLATION, longer, "-o", "json")).contains("\"shortened\":true");
    }

    @Test
    void fileWithoutTimesGetsNone() throws IOException {
        Path history = file(edn("0 write 1; 0 write 2; 1 read nil -> 1"));
        for (String command : List.of("check ", "why ", "history import ")) {
            assertThat(said(VIOLATION, command + history)).doesNotContain(" ms");
        }
        for (String view : List.of("", " --operations", " --stats", " --timeline")) {
            assertThat(said(0, "history show latest" + view))
                    .doesNotContainPattern("[\\d,] m?s\\b");
        }
        assertThat(report()).doesNotContain("0.005 s", "Latency, ms");
    }

    @Test
    void everyCommandTakesTheFolderOfOneRunOrOfMany() throws IOException {
        Path good = Files.createDirectories(folder.resolve("store/a"));
        Files.writeString(
                good.resolve("history.txt"), "0 :invoke :generate nil\n0 :ok :generate 1\n");
        Files.writeString(good.resolve("results.edn"), "{:valid? true}");
        Path bad = Files.createDirectories(folder.resolve("store/b"));
        Files.writeString(
                bad.resolve("history.edn"), edn("0 generate nil -> 1; 0 generate nil -> 1"));
        for (String command : List.of("check ", "why ", "history import ")) {
            said(VALID, command + good);
            assertThat(said(VIOLATION, command + bad)).contains("Duplicate ID");
            assertThat(said(VIOLATION, command + bad.getParent()))
                    .contains("Duplicate ID", bad.toString());
        }
        assertThat(bad.toFile().list()).containsExactly("history.edn");
    }

    @Test
    void folderOfRunsIsNotValidIfOneBrokeARuleThatItsHistoryDoesNotShow() throws IOException {
        Path history = file(edn("0 write 1"));
        said(VALID, "history import " + history);
        Path results = folder.resolve("runs/latest/results.json");
        Files.writeString(
                results,
                Files.readString(results)
                        .replaceFirst("\"valid\"", "\"violation\"")
                        .replace("\"reasons\" : [", "\"reasons\" : [\"two leaders\""));
        assertThat(said(VIOLATION, "why " + folder.resolve("runs"))).contains("two leaders");
        said(VALID, "history import " + history);
        assertThat(said(VIOLATION, "why " + folder.resolve("runs"))).contains("two leaders");
    }

    @Test
    void failedWriteIsShownWhateverItsError() throws IOException {
        assertThat(check(VIOLATION, edn("0 write 41 -> fail :error :busy; 1 read nil -> 41")))
                .contains("fail write 41 (busy)", "recorded as :info")
                .doesNotContain("--initial");
    }
}
