package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.why.FaultSpan;
import raft.shell.live.News;
import raft.shell.live.RecordedFault;
import raft.shell.live.Session;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Faults on a simulated cluster: their record, '--for', and the report so far. */
@Tag("slow")
final class ShellFaultsTest {
    private static final long SECOND = 1_000_000_000;

    private static final List<String> FAULTS =
            List.of(
                    "partition n1",
                    "partition n2->n3",
                    "kill n2",
                    "pause n3",
                    "clock n1 +5s",
                    "disk n4 slow",
                    "packets delay 5ms");

    @TempDir private Path folder;

    private final List<News> news = new CopyOnWriteArrayList<>();
    private Session session;

    @BeforeEach
    void up() {
        session = new Session(folder, news::add);
        typed("up sim --seed 7");
    }

    @AfterEach
    void close() {
        session.close();
    }

    private String typed(String line) {
        return typed(0, line);
    }

    private String typed(int status, String line) {
        StringWriter said = new StringWriter();
        PrintWriter writer = new PrintWriter(said, true);
        assertThat(Verbs.engine(session, writer, writer).line(line))
                .as("%s%n%s", line, said)
                .isEqualTo(status);
        return said.toString();
    }

    private List<FaultSpan> spans() {
        return session.cluster().recordedFaults().stream().map(RecordedFault::span).toList();
    }

    private List<Long> durations() {
        return spans().stream().map(span -> span.healAskedNanos() - span.askedNanos()).toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void thePrintedFaultsAreThoseOfTheSavedRun(long seed) {
        Random random = new Random(seed);
        PrintedFaults printed = new PrintedFaults(this::typed);
        for (int step = 0; step < 12; step++) {
            String fault = "try " + FAULTS.get(random.nextInt(FAULTS.size()));
            typed(
                    switch (random.nextInt(5)) {
                        case 0 -> "heal";
                        case 1 -> "wait " + random.nextInt(900) + "ms";
                        case 2 -> fault;
                        default -> fault + " --for " + (1 + random.nextInt(900)) + "ms";
                    });
            printed.look(session.cluster());
        }
        Path run = session.cluster().folder();
        typed("down");

        printed.assertSavedIn(run);
    }

    @Test
    void statusShowsCutLinks() {
        assertThat(typed("partition n1; status")).containsPattern("(?m)^n1 .* no n2,n3,n4,n5$");
        assertThat(typed("status -o json")).contains("\"cutTo\":[\"n1\"]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "partition leader",
                "packets loss 10%",
                "kill n1",
                "stop n1",
                "pause n1",
                "clock n1 -200ms",
                "disk n1 full",
                "inject kill-leader",
                "partition n1 n2"
            })
    void aFaultEndsAfterItsTime(String fault) {
        assertThat(typed(fault + " --for 2s; wait 1s; faults")).contains("it ends at", ", until ");

        assertThat(typed("wait 2s; faults")).isEqualTo("no active faults\n");
        assertThat(durations()).containsExactly(2 * SECOND);
        assertThat(news).anyMatch(line -> line.words().startsWith("fault 1 healed"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"goto 5s", "step 3000", "workload register; wait 3s", "try wait term>=9"})
    void aFaultEndsHoweverTimePasses(String passing) {
        typed("kill n1 --for 1s; " + passing);

        assertThat(durations()).containsExactly(SECOND);
    }

    @Test
    void aFaultEndsWhileThePromptWaits() throws InterruptedException {
        typed("kill n1 --for 1s; speed 100");

        boolean isBack =
                session.cluster().await(nodes -> nodes.getFirst().reachable(), Duration.ofHours(1));

        assertThat(isBack).isTrue();
        assertThat(durations()).containsExactly(SECOND);
    }

    @Test
    void anEarlyHealLeavesNothingForTheTimer() {
        typed("kill n1 --for 2s; wait 1s; heal; kill n1; wait 3s");

        assertThat(durations().getFirst()).isLessThan(2 * SECOND);
        assertThat(typed("faults")).startsWith("fault 2: kill n1");
    }

    @Test
    void aTimeThatIsOverBeforeTheProofEndsTheFaultAfterIt() {
        typed("kill n1 --for 1ms; wait 1s");

        assertThat(spans().getFirst().healAskedNanos())
                .isEqualTo(spans().getFirst().installedNanos());
    }

    @Test
    void aFaultEndsOnceAfterALookAtThePastAndAfterAChangeOfIt() {
        typed("partition n1 --for 2s; wait 3s; put x 1");
        String script = typed("save");

        assertThat(typed("goto 1s; faults")).contains("fault 1");
        typed("goto end");
        assertThat(typed("save")).isEqualTo(script);

        typed("goto 1s; put y 1; wait 3s");
        assertThat(durations()).containsExactly(2 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "save DIR/a.raft; source DIR/a.raft",
                "save DIR/a.json; load DIR/a.json; goto end"
            })
    void aSavedRunRepeatsTheEnd(String line) {
        typed("kill n1 n2 --for 1s; partition n3 --for 500ms; wait 2s; put x 1");
        List<FaultSpan> before = spans();

        typed(line.replace("DIR", folder.toString()));

        assertThat(spans()).isEqualTo(before);
    }

    @Test
    void theEndOfTheClusterDoesNotWaitForAFault() {
        Path run = session.cluster().folder();

        assertThat(typed("put x 1; kill n1 --for 999999999h; down")).contains("VALID");
        assertThat(typed("history show " + run + " --stats")).containsPattern("kill #1 .* - ");
    }

    @Test
    void aTimeWithoutMeaningIsRefused() {
        Stream.of("kill n1 --for 0", "clock n1 reset --for 1s", "inject raft-snapshot --for 1s")
                .forEach(line -> assertThat(typed(254, line)).contains("--for").hasLineCount(1));
        assertThat(spans()).isEmpty();
    }

    @Test
    void theReportSoFarLeavesTheRunAsItWas() throws IOException {
        typed("put x 1; partition leader --for 1s");
        Path run = session.cluster().folder();

        Path page = Path.of(typed("report").strip());

        assertThat(Files.readString(page))
                .contains("shell/" + run.getFileName())
                .doesNotContain("raft-report");
        assertThat(run.resolve("nodes")).isEmptyDirectory();
        assertThat(typed("wait 2s; put x 2; down")).contains("VALID (2 operations, 1 fault)");
        assertThat(Files.readString(page)).contains("<title>VALID");
    }

    @Test
    void theClientsOfAWorkloadHaveShortNames() {
        String said =
                typed("workload register --rate 2000; wait 50ms; pending; step 200; history show");

        assertThat(said).contains("of client w1.").doesNotContain("100000000");
    }
}
