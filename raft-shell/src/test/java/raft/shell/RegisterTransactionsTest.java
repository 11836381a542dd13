package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.report.RunList;
import raft.harness.explain.report.RunsPage;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Transactions on registers, as the commands read them and word their verdicts. */
final class RegisterTransactionsTest {
    private static final String WRITE_SKEW =
            "w(1,1,0,0) w(2,1,0,0) r(1,1,1,1) r(2,1,2,2) w(2,2,1,1) w(1,2,2,2)";

    @TempDir private Path folder;

    private Path text(String steps) throws IOException {
        return Files.writeString(folder.resolve("steps.txt"), steps.replace(' ', '\n'));
    }

    private static Commands.Ended run(String line) {
        var out = new StringWriter();
        var err = new StringWriter();
        int status = Commands.execute(out, err, line.split(" ", -1));
        return new Commands.Ended(status, out.toString(), err.toString());
    }

    private static JsonNode json(String line) {
        return JsonMapper.shared().readTree(run(line + " --output json").out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "r(1,0,0,0) w(1,1,0,0) r(1,1,1,1); ; valid",
                "w(1,0,0,0) w(2,0,0,0) r(1,0,1,1) w(1,1,1,1); ; valid",
                WRITE_SKEW + "; ; G2-item",
                WRITE_SKEW + "; strong-session-snapshot-isolation; valid",
                "w(1,1,0,0) r(1,0,0,1); ; G-single-process",
                "w(1,1,0,0) r(1,0,0,1); serializable; valid",
                "w(1,1,0,0) r(1,0,1,0); ; valid",
                "w(1,1,0,-1) w(2,1,0,0) r(1,1,1,1); ; G1a",
                "w(1,1,0,0) r(1,7,1,1); ; unknown-element"
            })
    void theTextOfPolySiHasItsVerdict(String steps, String level, String name) throws IOException {
        JsonNode result = json("check " + text(steps) + (level == null ? "" : " --model " + level));

        assertThat(result.path("anomaly").path("name").asString(result.path("verdict").asString()))
                .isEqualTo(name);
    }

    @Test
    void aTextFromWindowsHasTheSameVerdictAndNamesItsLevel() throws IOException {
        String saved = WRITE_SKEW.replace(" ", "\r\n") + "\r\n\r\n";
        Path file = Files.writeString(folder.resolve("steps.txt"), saved, StandardCharsets.UTF_16);

        assertThat(json("check " + file).path("explanation").asString())
                .startsWith("Write skew (G2-item)")
                .contains("assumed to be serializable in the order of each session");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "w(1,1,0,0) r(1,1,1); steps.txt:2:1:",
                "w(1,1,0,0) w(1,99999999999999999999,1,1); steps.txt:2:1:",
                "r(1,0,0,0) w(1,1,0,0) r(1,1,1,1) w(1,0,1,1); cannot be told from the initial value"
            })
    void aTextThatCannotBeJudgedIsRefused(String steps, String cause) throws IOException {
        Commands.Ended ended = run("check " + text(steps));

        assertThat(ended.status()).isEqualTo(254);
        assertThat(ended.err()).contains(cause);
    }

    @Test
    void aSavedExplanationLeavesOutTheReadsOfOtherTransactionsWrites() throws IOException {
        Path file = text("w(3,9,5,5) " + WRITE_SKEW + " r(3,9,1,1)");
        Path saved = folder.resolve("saved");

        run("why " + file + " --save " + saved);

        JsonNode again = json("check " + saved + ".jsonl");
        assertThat(again.path("operations").asInt()).isEqualTo(3);
        assertThat(again.path("anomaly").path("name").asString()).isEqualTo("G2-item");
    }

    @Test
    void aStatedInitialValueTurnsEveryOtherUnwrittenOneIntoAViolation() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("named.edn"),
                        """
                        {:process "c1", :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 1]]}
                        {:process "c1", :type :ok, :f :txn, :value [[:r 1 5] [:w 2 1]]}
                        """);

        assertThat(run("check " + file).status()).isZero();
        assertThat(run("check --initial 5 " + file).status()).isZero();
        Commands.Ended accused = run("check --initial nil " + file);
        assertThat(accused.status()).isEqualTo(1);
        assertThat(accused.out()).contains("client c1");
    }

    /** Returns blind writes and their reads, that no search decides in minutes. */
    private Path hard() throws IOException {
        var random = new Random(1);
        var steps = new StringBuilder();
        int count = 600;
        for (int writer = 0; writer < count; writer++) {
            String ownTxn = ",%d,%d) ".formatted(writer, writer);
            String readerTxn = ",%d,%d) ".formatted(count + writer, count + writer);
            steps.append("w(%d,%d".formatted(writer / 2, writer + 1)).append(ownTxn);
            steps.append("w(%d,1".formatted(count + writer)).append(ownTxn);
            steps.append("r(%d,%d".formatted(writer / 2, writer + 1)).append(readerTxn);
            for (int read = 0; read < 7; read++) {
                int other = (writer + 2 + random.nextInt(count - 3)) % count;
                steps.append("r(%d,1".formatted(count + other)).append(readerTxn);
            }
        }
        return text(steps.toString());
    }

    @Test
    void aSearchThatItsBudgetEndsHasNoVerdict() throws IOException {
        String check = "check --memory 1m --model serializable " + hard();

        Commands.Ended ended = run(check);
        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.out().lines().findFirst().orElseThrow())
                .contains(": unknown (1200 operations")
                .endsWith(": not shown to be serializable");
        assertThat(ended.out()).contains("the memory budget ended");
        assertThat(json(check).path("verdict").asString()).isEqualTo("unknown");
        assertThat(json(check + " --show-order").path("verdict").asString()).isEqualTo("unknown");
    }

    @Test
    @Tag("slow")
    void aSavedRunOfSuchASearchClaimsNoMoreEither() throws IOException {
        String store = " --store " + folder.resolve("runs");

        JsonNode saved = json("history import --timeout 5s --model serializable " + hard() + store);

        assertThat(saved.path("verdict").asString()).isEqualTo("unknown");
        assertThat(json("why latest --timeout 5s" + store).path("verdict").asString())
                .isEqualTo("unknown");
        assertThat(run("history list" + store).out()).contains("unknown").doesNotContain("valid");
        assertThat(json("history list" + store).path("verdict").asString()).isEqualTo("unknown");
        Path report = folder.resolve("report.html");
        assertThat(run("history open latest --no-browser --file " + report + store).status())
                .isZero();
        assertThat(report)
                .content()
                .contains("verdict unknown")
                .doesNotContain("class=\"verdict valid");
        assertThat(RunsPage.html(new RunList(folder.resolve("runs")).read(), false))
                .contains("unknown <b>1</b>", "? 0/1");
    }
}
