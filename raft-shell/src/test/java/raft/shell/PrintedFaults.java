package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import raft.checker.history.RunTime;
import raft.shell.live.LiveCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Collects the faults that a shell prints, and compares them with those of the saved run. */
final class PrintedFaults {
    /**
     * @param running the faults that 'history show' had at the same moment
     */
    private record Look(JsonNode faults, String text, String status, JsonNode running) {}

    private final UnaryOperator<String> shell;
    private final List<Look> looks = new ArrayList<>();

    /**
     * @param shell runs a line and returns its output
     */
    PrintedFaults(UnaryOperator<String> shell) {
        this.shell = shell;
    }

    /** No fault may begin or end during this call. */
    void look(LiveCluster up) {
        JsonNode faults = json("faults");
        looks.add(
                new Look(
                        faults,
                        shell.apply("faults"),
                        shell.apply("status"),
                        recorded(up.shownRun())));
    }

    private JsonNode json(String line) {
        return JsonMapper.shared().readTree(shell.apply(line + " -o json"));
    }

    private JsonNode recorded(Path run) {
        return json("history show " + run + " --stats").get("faults");
    }

    void assertSavedIn(Path run) {
        JsonNode saved = recorded(run);
        assertThat(looks).anyMatch(look -> !look.faults.isEmpty());
        for (Look look : looks) {
            List<String> active =
                    look.running
                            .valueStream()
                            .filter(fault -> fault.get("healAskedNanos").asLong() < 0)
                            .filter(fault -> !fault.get("status").asString().equals("skipped"))
                            .map(fault -> fault.get("name").asString())
                            .toList();
            assertThat(look.faults.findValuesAsString("name")).isEqualTo(active);
            assertThat(look.status.lines().filter(line -> line.startsWith("fault ")))
                    .hasSameSizeAs(active);
            look.faults.forEach(fault -> assertSaved(fault, look, saved, run));
        }
    }

    private void assertSaved(JsonNode fault, Look look, JsonNode saved, Path run) {
        JsonNode same =
                saved.valueStream()
                        .filter(one -> one.get("name").equals(fault.get("name")))
                        .findFirst()
                        .orElseThrow();
        for (String field : List.of("action", "status", "askedNanos", "installedNanos")) {
            assertThat(fault.get(field)).as("%s of %s", field, fault).isEqualTo(same.get(field));
        }
        String since = RunTime.millis(same.get("askedNanos").asLong());
        String line = "(?m)^fault " + fault.get("fault") + ": .*, since " + since;
        assertThat(look.text).containsPattern(line);
        assertThat(look.status).containsPattern(line);
        String events =
                shell.apply("history show %s --since '%s' --count 0 -o json".formatted(run, since));
        assertThat(events).contains(same.get("askedNanos").toString());
    }
}
