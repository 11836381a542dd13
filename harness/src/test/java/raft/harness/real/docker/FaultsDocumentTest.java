package raft.harness.real.docker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.FaultKind;
import raft.harness.real.docker.engine.ProjectFolder;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that docs/faults.md lists every kind of fault once, under the heading of its family. */
final class FaultsDocumentTest {
    private static final Pattern ROW = Pattern.compile("\\| `([a-z`, -]+)` \\| [^|]+ \\|");

    @Test
    void everyKindIsListedUnderItsFamily() throws Exception {
        List<String> kinds = new ArrayList<>();
        String family = "";
        for (String line :
                Files.readAllLines(ProjectFolder.find().resolve("docs").resolve("faults.md"))) {
            if (line.equals("## Recipes")) {
                break;
            }
            if (line.startsWith("## ")) {
                family = line.substring(3);
            }
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                for (String kind : row.group(1).split("`, `", -1)) {
                    kinds.add(kind);
                    assertThat(FaultKind.ofLabel(kind).family().label()).as(kind).isEqualTo(family);
                }
            }
        }
        assertThat(kinds)
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(FaultKind.values()).map(FaultKind::label).toList());
    }
}
