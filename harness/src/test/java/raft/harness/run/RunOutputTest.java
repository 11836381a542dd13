package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.Exit;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.support.files.OutputFile;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The cut of a flooded log changes no verdict. */
final class RunOutputTest {
    private static final String FLOOD = ("x".repeat(999) + "\n").repeat(2_500);

    @TempDir private Path folder;
    private RunOutput output;
    private OutputFile log;

    @BeforeEach
    void open() {
        var policy = SubjectRunDefaults.STORE.with(Trait.REPORTS_DELIVERIES, true);
        output = new RunOutput(folder, List.of("^corrupt", "left out"), policy);
        output.startJudging();
        log = OutputFile.of(OutputWatch.log(folder, "n1"));
    }

    @AfterEach
    void close() {
        output.close();
    }

    private List<Judgment> findings(Exit... exits) throws IOException {
        return output.finish(List.of(exits), Map.of()).findings();
    }

    @Test
    void aFloodIsOnlyAWarningThatNamesTheNodeAndTheLimit() throws IOException {
        log.append("not corrupt".repeat(400_000));

        assertThat(findings()).isEmpty();
        assertThat(output.warnings())
                .singleElement()
                .asString()
                .contains("2 MB", "n1 printed 5 MB");
    }

    @Test
    void aForbiddenLineInTheMiddleCountsAndStaysInTheFile() throws IOException {
        log.append(FLOOD + "corrupt page\n" + FLOOD);

        assertThat(findings()).extracting(Judgment::words).containsExactly("n1 corrupt page");
        assertThat(log.text(0, log.size()).lines().filter("corrupt page"::equals)).hasSize(1);
    }

    @Test
    void aCrashAmongManySurvivedExceptionsKeepsItsCauseAndItsTrace() throws IOException {
        String survived = "panic: recovered\n".repeat(3_000);
        log.append(FLOOD + survived + "panic: nil map\n\tlog.go:7\n");
        var exit = new Exit("n1", 0, log.size());
        log.keepPresent();
        log.append(survived + FLOOD);

        List<Judgment> findings = findings(exit);

        assertThat(findings).extracting(Judgment::words).containsExactly("n1 panic: nil map");
        assertThat(findings.getFirst().trace()).startsWith("panic: nil map\n\tlog.go:7\n");
    }

    @Test
    void theLinesBeforeTheFirstViolationStayInTheFile() {
        log.append(FLOOD + "became leader\n");
        output.sawViolation();
        log.append(FLOOD + "stepped down\n");
        output.sawViolation();
        log.append(FLOOD);

        assertThat(
                        log.text(0, log.size())
                                .lines()
                                .filter(line -> line.matches("became leader|stepped down")))
                .containsExactly("became leader");
    }

    @Test
    void anErrorThatAFaultHasProvokedStaysExcused() throws IOException {
        log.append(FLOOD);
        long from = log.size();
        log.append("stopped by a bug: damaged file\n");
        var provoked = new Exit("n1", from, log.size(), true);
        log.append(FLOOD);

        assertThat(findings(provoked)).isEmpty();
    }

    @Test
    void aWrongDeliveryInTheMiddleCounts() throws IOException {
        log.append(FLOOD + "raftlab-delivery {\"millis\":1,\"after\":3,\"index\":5}\n" + FLOOD);

        assertThat(output.lookAtDeliveries())
                .extracting(Judgment::rule)
                .containsExactly(Rules.DELIVERY);
    }

    @Test
    void aTriggerSeesALineInTheMiddle() throws IOException {
        log.append("started\n");
        NodeLogTail tail = output.newTail();
        assertThat(tail.newLines()).containsExactly("started");

        log.append(FLOOD + "elected\n" + FLOOD);

        assertThat(tail.newLines().stream().filter("elected"::equals)).hasSize(1);
    }

    @Test
    void outputThatNeverArrivedProvesNoAbsenceOfAForbiddenLine() throws IOException {
        log.noteHole();

        assertThat(findings())
                .extracting(Judgment::outcome)
                .containsExactly(Outcome.INSUFFICIENT_EVIDENCE);
    }
}
