package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.SavedRun;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;

final class LookAtThePastTest {
    private static final String SESSION =
            "up sim --seed 3; branch early; put a 1; partition leader; wait 2s; put a 2; heal; get"
                    + " a; ";

    @TempDir private Path folder;

    private String shell(String lines) {
        Commands.Ended ended = new Commands(folder).run("shell", "-c", lines);
        assertThat(ended.status()).as("%s", ended).isZero();
        return ended.out() + ended.err();
    }

    private JsonNode results() {
        return new SavedRun(folder.resolve("latest")).resultsJson();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "goto 1",
                "goto start; step 3; back; status; log; trace",
                "back 1s; check",
                "branch early",
                "goto 1; goto end"
            })
    void lookRemovesNothing(String look) {
        shell(SESSION + look);

        assertThat(results().path("verdict").asString()).isEqualTo("valid");
        assertThat(results().path("operations").asInt()).isEqualTo(3);
        assertThat(results().path("faults")).hasSize(1);
    }

    @Test
    void changeInThePastReplacesTheFutureButOneAtTheEndDoesNot() {
        shell(SESSION + "branch early; put b 1");
        assertThat(results().path("operations").asInt()).isEqualTo(1);

        shell(SESSION + "goto 1; goto end; put b 1");
        assertThat(results().path("operations").asInt()).isEqualTo(4);
    }

    @Test
    void usualFormsOfVerbsWork() {
        String said =
                shell(
                        "up sim --seed 5; partition n1 n2 | n3 n4 n5; clock n3 2x; faults; workload"
                                + " --rate 20; wait 2s");

        assertThat(said).contains("clock n3 rate 2", "clients run the workload register");
        assertThat(results().at("/faults/0/action").asString())
                .contains("n1->n3")
                .doesNotContain("n1->n2");
    }
}
