package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file with a fraction in place of a whole number runs, and gets a warning. */
@Tag("slow")
final class FractionsTest {
    @TempDir private Path folder;

    private String errorOutput(String json, String command) throws IOException {
        Path file = Files.writeString(folder.resolve("file.json"), json);
        StringWriter err = new StringWriter();
        int status = Commands.execute(new StringWriter(), err, (command + " " + file).split(" "));
        assertThat(status).as("%s", err).isIn(0, 2);
        return err.toString();
    }

    @Test
    void planNamesEachFieldThatLosesAFraction() throws IOException {
        String plan =
                """
                {"schema": 3, "faults": [{"id": 1, "kind": "packets-delay",
                  "startMillis": 1.5, "endMillis": 500.0, "parameters": {"delayMillis": 20.5}}]}
                """;

        assertThat(
                        errorOutput(
                                plan,
                                "test --cluster sim --seed 1 --time-limit 2s --store "
                                        + folder
                                        + " --plan"))
                .containsOnlyOnce(
                        "file.json: the field faults[0].startMillis is 1.5, but counts as 1;")
                .contains("faults[0].parameters.delayMillis is 20.5")
                .doesNotContain("endMillis");
    }

    @Test
    void scenarioDoesSoToo() throws IOException {
        String scenario =
                Files.readString(Releases.FOLDER.resolve("51923053/scenario-L1.json"))
                        .replaceFirst("\"concurrency\" *: *\\d+", "$0.5");

        assertThat(errorOutput(scenario, "replay"))
                .containsOnlyOnce("write a whole number")
                .contains("the field concurrency is");
    }
}
